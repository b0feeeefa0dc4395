// @ts-check

/** Leads from puzzle to puzzle, and keeps in the browser which ones are solved. */

const SOLVED_KEY = "eddy solved "; // the puzzle's name follows

/** @param {Puzzle} puzzle */
const hasStar = ({ name }) => stored(SOLVED_KEY + name) !== undefined;

class PuzzlePath {
  constructor() {
    const texts = [...textsMatching(/\/puzzles\/\d+-(.*)\.scenario$/)];
    this.puzzles = texts.map(([name, text]) => new Puzzle(name, text));
    this.byName = new Map(this.puzzles.map((puzzle) => [puzzle.name, puzzle]));
    this.options = this.puzzles.map(({ name }) => new Option("", name));
    /** @type {Player | undefined} */
    this.player = undefined;
    /** Whether the scenario has got the given solution: by its button, or from the address. */
    this.isRevealed = false;
    /** @type {Puzzle | undefined} The one on the page. */
    this.present = undefined;
    /** The signature of its run so far. */
    this.failure = "";
    /** How many controls of its tour have been used. */
    this.toured = 0;

    byId("puzzle-menu").append(...this.options);
    this.showProgress();
    document.addEventListener("click", ({ target }) => this.noteUse(target), true);
    document.addEventListener("keydown", ({ key, target }) => key === "Enter" && this.noteUse(target), true);
  }

  showProgress() {
    for (const [i, puzzle] of this.puzzles.entries())
      setText(this.options[i], `${i + 1}. ${puzzle.field("title")}${hasStar(puzzle) ? " ★" : ""}`);
  }

  /** Links to the puzzle after the present one, or else to the first one that is not solved. */
  drawNext() {
    const following = this.present && this.puzzles[this.puzzles.indexOf(this.present) + 1];
    const next = following ?? this.puzzles.find((puzzle) => !hasStar(puzzle));
    if (!next) return pageLink("All puzzles are solved: write a node of your own", "exercise=echo");
    const lead = !this.puzzles.some(hasStar) ? "New here? Begin with puzzle" : "Go on with puzzle";
    return pageLink(`${lead} ${this.puzzles.indexOf(next) + 1}`, `puzzle=${next.name}`);
  }

  /**
   * @param {Player} player
   * @param {Puzzle} [puzzle] It only counts if the player has its program and its flags.
   */
  begin(player, puzzle) {
    this.present = puzzle?.solved.head === player.scenario.head ? puzzle : undefined;
    this.player = player;
    this.isRevealed = this.present?.answer.every((line) => this.has(line)) ?? false;
    this.toured = 0;
    player.allowed = this.present?.field("allow").split(" ");
    inputById("puzzle-menu").value = this.present?.name ?? "";
    this.takeVerdict("");
  }

  /** @param {string} line */
  has(line) {
    return this.player?.scenario.events.some((event) => event.line === line) ?? false;
  }

  /** Whether the scenario is the player's own work. */
  get isOwn() {
    return (
      Boolean(this.player?.earlier.length) && !(this.isRevealed && this.present?.answer.some((line) => this.has(line)))
    );
  }

  async reveal() {
    const { present, player } = this;
    if (!present || !player) return;
    this.isRevealed = true;
    await player.edit(() => [present.solved, present.start]);
    say("A solution is now in the scenario. Press Play or Step to watch it, or Undo to go back.");
  }

  /** @param {string} failure */
  takeVerdict(failure) {
    this.failure = failure;
    if (this.present?.isSolvedBy(failure) && this.isOwn) store(SOLVED_KEY + this.present.name, "yes");
    this.showProgress();
    this.show();
  }

  /** @param {EventTarget | null} target */
  noteUse(target) {
    const stop = this.present?.tour[this.toured];
    if (!stop || !(target instanceof Element) || !target.closest(stop.control)) return;
    this.toured++;
    this.show();
  }

  show() {
    const { present: puzzle, failure } = this;
    const isSolved = puzzle?.isSolvedBy(failure) ?? false;
    const stop = isSolved ? undefined : puzzle?.tour[this.toured];
    setText(byId("spotlight"), stop ? `${stop.control} { outline: var(--spotlight) !important; }` : "");
    byId("puzzle").hidden = !puzzle;
    if (!puzzle) return;

    const number = `Puzzle ${this.puzzles.indexOf(puzzle) + 1} of ${this.puzzles.length}`;
    const miss = failure === "" ? "" : " (The run fails, but not in this way.)";
    byId("puzzle").classList.toggle("solved", isSolved);
    const praise = hasStar(puzzle) ? "★ Solved!" : "Solved, but only your own clicks earn the star.";
    setText(byId("title"), isSolved ? praise : `${number}: ${puzzle.field("title")}.`);
    setText(byId("task"), isSolved ? puzzle.field("lesson") : puzzle.field("task") + miss);
    setText(byId("tour"), stop ? `${this.toured + 1}/${puzzle.tour.length}. ${stop.words}` : "");
    refill(byId("next"), [puzzle, isSolved], () => (isSolved ? [this.drawNext()] : []));
  }
}
