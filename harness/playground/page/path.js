// @ts-check

/** Leads from puzzle to puzzle, and keeps in the browser which ones are solved. */

const SOLVED_KEY = "eddy solved "; // the puzzle's name follows
const CLICKS_KEY = "eddy clicks "; // the same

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
    /** @type {Set<string>} The lines that no click here has made: they are from a link, or from the given solution. */
    this.given = new Set();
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
    const clicked = stored(CLICKS_KEY + this.present?.name)?.split("\n") ?? []; // the address may be the player's own
    this.given = new Set(this.addedLines.filter((line) => !clicked.includes(line)));
    this.toured = 0;
    player.allowed = this.present?.field("allow").split(" ");
    inputById("puzzle-menu").value = this.present?.name ?? "";
    this.takeVerdict("");
  }

  /** The lines of the scenario that the puzzle does not begin with. */
  get addedLines() {
    const linesOf = (/** @type {Scenario | undefined} */ scenario) => scenario?.events.map(({ line }) => line) ?? [];
    if (!this.present) return [];
    const first = linesOf(Scenario.parse(this.present.unsolved));
    return linesOf(this.player?.scenario).filter((line) => !first.includes(line));
  }

  /** Whether clicks in this browser have made all of them. */
  get isOwn() {
    const { addedLines } = this;
    return addedLines.length > 0 && !addedLines.some((line) => this.given.has(line));
  }

  async reveal() {
    const { present, player } = this;
    if (!present || !player) return;
    for (const line of present.answer) this.given.add(line);
    await player.edit(() => [present.solved, present.start]);
    say("A solution is now in the scenario. Press Play or Step to watch it, or Undo to go back.");
  }

  /** @param {string} failure */
  takeVerdict(failure) {
    this.failure = failure;
    if (this.present && this.isOwn) {
      store(CLICKS_KEY + this.present.name, this.addedLines.join("\n"));
      if (this.present.isSolvedBy(failure)) store(SOLVED_KEY + this.present.name, "yes");
    }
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
    const praise = this.isOwn ? "★ Solved!" : "Solved, but only clicks that you make here earn the star.";
    setText(byId("title"), isSolved ? praise : `${number}: ${puzzle.field("title")}.`);
    setText(byId("task"), isSolved ? puzzle.field("lesson") : puzzle.field("task") + miss);
    setText(byId("tour"), stop ? `${this.toured + 1}/${puzzle.tour.length}. ${stop.words}` : "");
    refill(byId("next"), [puzzle, isSolved], () => (isSolved ? [this.drawNext()] : []));
  }
}
