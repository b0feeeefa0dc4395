// @ts-check

/** Leads from puzzle to puzzle, and keeps in the browser which ones are solved. */

const SOLVED_KEY = "eddy solved "; // the puzzle's name follows

class PuzzlePath {
  constructor() {
    const texts = [...textsMatching(/\/puzzles\/\d+-(.*)\.scenario$/)];
    this.puzzles = texts.map(([name, text]) => new Puzzle(name, text));
    this.byName = new Map(this.puzzles.map((puzzle) => [puzzle.name, puzzle]));
    this.options = this.puzzles.map(({ name }) => new Option("", name));
    /** @type {Set<Puzzle>} */
    this.solved = new Set();
    /** @type {Puzzle | undefined} The one on the page. */
    this.present = undefined;
    /** The signature of its run so far. */
    this.failure = "";
    /** How many controls of its tour have been used. */
    this.toured = 0;

    byId("puzzle-menu").append(...this.options);
    this.syncProgress();
    document.addEventListener("click", ({ target }) => this.noteUse(target), true);
    document.addEventListener("keydown", ({ key, target }) => key === "Enter" && this.noteUse(target), true);
  }

  /** Joins the progress of this page with the stored one, and shows it in the menu. */
  syncProgress() {
    try {
      for (const puzzle of this.puzzles) if (localStorage.getItem(SOLVED_KEY + puzzle.name)) this.solved.add(puzzle);
      for (const { name } of this.solved) localStorage.setItem(SOLVED_KEY + name, "yes");
    } catch {
      // A browser may refuse to store anything. The progress then lasts as long as the page.
    }
    for (const [i, puzzle] of this.puzzles.entries())
      setText(this.options[i], `${i + 1}. ${puzzle.field("title")}${this.solved.has(puzzle) ? " ★" : ""}`);
  }

  /** Links to the puzzle after the present one, or else to the first one that is not solved. */
  drawNext() {
    const following = this.present && this.puzzles[this.puzzles.indexOf(this.present) + 1];
    const next = following ?? this.puzzles.find((puzzle) => !this.solved.has(puzzle));
    if (!next) return pageLink("All puzzles are solved: write a node of your own", "exercise=echo");
    const lead = this.solved.size === 0 ? "New here? Begin with puzzle" : "Go on with puzzle";
    return pageLink(`${lead} ${this.puzzles.indexOf(next) + 1}`, `puzzle=${next.name}`);
  }

  /**
   * @param {Player} player
   * @param {Puzzle} [puzzle] It only counts if the player has its program and its flags.
   */
  begin(player, puzzle) {
    this.present = puzzle?.solved.head === player.scenario.head ? puzzle : undefined;
    this.toured = 0;
    player.allowed = this.present?.field("allow").split(" ");
    inputById("puzzle-menu").value = this.present?.name ?? "";
    this.takeVerdict("");
  }

  /** @param {string} failure */
  takeVerdict(failure) {
    this.failure = failure;
    if (this.present?.isSolvedBy(failure)) {
      this.solved.add(this.present);
      this.syncProgress();
    }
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
    setText(byId("title"), isSolved ? "★ Solved!" : `${number}: ${puzzle.field("title")}.`);
    setText(byId("task"), isSolved ? puzzle.field("lesson") : puzzle.field("task") + miss);
    setText(byId("tour"), stop ? `${this.toured + 1}/${puzzle.tour.length}. ${stop.words}` : "");
    refill(byId("next"), [puzzle, isSolved], () => (isSolved ? [this.drawNext()] : []));
  }
}
