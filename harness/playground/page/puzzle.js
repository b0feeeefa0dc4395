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
    /** The lines of the scenario that only the solution has. */
    this.answer = Scenario.parse(text.split(/^# solution/m)[1] ?? "").events.map(({ line }) => line);
    this.tour = commentsOf(text, "tour").map((line) => {
      const [control, words] = line.split(" | ");
      return { control, words };
    });
  }

  /**
   * Joins the comments "# KEY TEXT" with this key. They follow the first line, which has the failure signature.
   *
   * - title, task, hint, lesson: the texts
   * - tour: each line is "SELECTOR | TEXT". The text shows until the player has used that control
   * - goal: beginnings of words, of which the signature of a solution must have one
   * - allow: the faults that the player gets
   * - start: the time at which the player begins
   * - cure, remains: for the test, flags with which the solution passes, or else the signature that it then has
   * - solution: the lines below it are left out until the player asks for them
   *
   * @param {string} key
   */
  field(key) {
    return commentsOf(this.text, key).join(" ");
  }

  /** @param {string} failure the signature of a run */
  isSolvedBy(failure) {
    const goals = this.field("goal").split(" ");
    return failure.split(" ").some((word) => goals.some((goal) => word.startsWith(goal)));
  }
}
