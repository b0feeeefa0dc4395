// @ts-check

/** A puzzle is a scenario that fails, with comments that say what to do. field() lists them. */

class Puzzle {
  /**
   * @param {string} name
   * @param {string} text
   */
  constructor(name, text) {
    this.name = name;
    this.text = text;
    this.start = Math.round(Number(this.field("start")) * SECOND);
    this.unsolved = `${text.split(/^# solution/m)[0]}end ${timeInFile(this.start + MORE_TIME)}\n`;
    this.solved = Scenario.parse(text);
  }

  /**
   * Joins the comments "# KEY TEXT" with this key. They follow the first line, which has the failure signature.
   *
   * - title, task, hint, lesson: the texts
   * - goal: beginnings of words, of which the signature of a solution must have one
   * - allow: the faults that the player gets
   * - start: the time at which the player begins
   * - cure, remains: for the test, flags with which the solution passes, or else the signature that it then has
   * - solution: the lines below it are left out until the player asks for them
   *
   * @param {string} key
   */
  field(key) {
    return [...this.text.matchAll(new RegExp(`^# ${key} (.*)$`, "gm"))].map(([, value]) => value).join(" ");
  }

  /** @param {Player} player */
  begin(player) {
    player.allowed = this.field("allow").split(" ");
    this.show("");
  }

  /** @param {string} failure the signature of the run so far */
  show(failure) {
    const goals = this.field("goal").split(" ");
    const isSolved = failure.split(" ").some((word) => goals.some((goal) => word.startsWith(goal)));
    const miss = failure === "" ? "" : " (The run fails, but not in this way.)";
    byId("puzzle").classList.toggle("solved", isSolved);
    setText(byId("title"), isSolved ? "★ Solved!" : `${this.field("title")}.`);
    setText(byId("task"), isSolved ? this.field("lesson") : this.field("task") + miss);
  }

  /** @param {Player} player */
  async reveal(player) {
    await player.edit(() => [this.solved, this.start]);
    say("A solution is now in the scenario. Press Play or Step to watch it, or Undo to go back.");
  }
}
