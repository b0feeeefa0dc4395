// @ts-check

/** Leads from challenge to challenge, with their tasks, hints and solutions. The browser keeps the progress. */

const PASSED_KEY = "eddy passed "; // the challenge's name follows
/** For the tests that decide a challenge, and for the further ones too, unless they are beyond it. */
const MARKS = { deciding: "☆", all: "★" };

/**
 * Reads a section of exercises/tasks.md.
 * @param {Challenge} challenge
 */
function taskOf({ name }) {
  const sections = textOfFile("harness/playground/exercises/tasks.md").split(/^## /m);
  const section = sections.find((one) => one.startsWith(`${name}\n`)) ?? "";
  const [task, ...hints] = section.slice(name.length).split(/^- /m);
  return { task, hints };
}

/** @param {Challenge} challenge */
const solutionOf = ({ name }) =>
  [...textsMatching(/\/solutions\/(.*)\.js$/)].find(([names]) => names.split("-").includes(name))?.[1] ?? "";

class Course {
  /** @type {Challenge[]} */
  #all = [];
  /** @type {Challenge | undefined} */
  #present;
  /** @type {CodeView | undefined} */
  #solution;

  /** @param {(challenge: Challenge) => unknown} choose opens a challenge */
  constructor(choose) {
    this.choose = choose;
    window.addEventListener("storage", () => this.#showProgress());
  }

  /**
   * Returns the best mark so far, or "".
   * @param {Challenge} challenge
   */
  markOf({ name }) {
    return stored(PASSED_KEY + name) ?? "";
  }

  /** @param {Challenge} challenge */
  hasPassed(challenge) {
    return this.markOf(challenge) !== "";
  }

  /**
   * @param {Challenge} challenge
   * @param {string} mark
   */
  award(challenge, mark) {
    if ([mark, MARKS.all].includes(this.markOf(challenge))) return;
    store(PASSED_KEY + challenge.name, mark);
    this.#showProgress();
    byId("assignment").scrollIntoView({ block: "nearest" });
  }

  /**
   * @param {Challenge[]} all
   * @param {Challenge} challenge
   */
  show(all, challenge) {
    if (challenge === this.#present) return;
    [this.#all, this.#present] = [all, challenge];
    setText(byId("editor-title"), `Challenge ${challenge.name}: ${challenge.title}.`);
    byId("editor-task").replaceChildren(...drawRecordText(taskOf(challenge).task));
    this.#showHints(challenge, 0);
    this.hideSolution();
    byId("exam").scrollTo(0, 0);
    this.#showProgress();
    byId("challenges").children[all.indexOf(challenge)].scrollIntoView({ block: "nearest", inline: "center" });
  }

  // ---- the way

  /** @param {Challenge} challenge */
  #drawTab(challenge) {
    const { name, title } = challenge;
    const mark = this.markOf(challenge);
    const progress = mark && (mark === MARKS.all ? ": passed" : ": passed, but not yet its further tests");
    const tab = button(`${name} ${mark}`.trim(), () => this.choose(challenge), title + progress);
    tab.classList.toggle("starred", mark === MARKS.all);
    tab.setAttribute("aria-pressed", String(challenge === this.#present));
    return tab;
  }

  /**
   * Leads to the following challenge, or after the last one to the first that is not passed.
   * @param {Challenge} present
   */
  #drawNext(present) {
    const next = this.#all[this.#all.indexOf(present) + 1] ?? this.#all.find((one) => !this.hasPassed(one));
    if (!next) return pageLink("All challenges are passed: play with Raft", "node=lin-kv");
    return button(`Go on with ${next.name}`, () => this.choose(next), next.title);
  }

  #showProgress() {
    const present = this.#present;
    if (!present) return;
    const facts = [present, ...this.#all.map((one) => this.markOf(one))];
    refill(byId("challenges"), facts, () => this.#all.map((one) => this.#drawTab(one)));
    refill(byId("next-challenge"), facts, () => (this.hasPassed(present) ? [this.#drawNext(present)] : []));
    byId("assignment").classList.toggle("starred", this.markOf(present) === MARKS.all);
  }

  // ---- help

  /**
   * @param {Challenge} challenge
   * @param {number} count
   */
  #showHints(challenge, count) {
    const { hints } = taskOf(challenge);
    byId("hints").replaceChildren(...hints.slice(0, count).map((hint) => html("li", "", ...drawRecordText(hint))));
    setText(byId("next-hint"), count < hints.length ? `Hint ${count + 1} of ${hints.length}` : "Hide the hints");
  }

  /**
   * Shows one more hint. After the last one it hides them all.
   * @param {Challenge} challenge
   */
  nextHint(challenge) {
    this.#showHints(challenge, (byId("hints").childElementCount + 1) % (taskOf(challenge).hints.length + 1));
    byId("hints").lastElementChild?.scrollIntoView({ block: "nearest" });
  }

  hideSolution() {
    byId("model").hidden = true;
    byId("show-solution").setAttribute("aria-expanded", "false");
  }

  /** @param {Challenge} challenge */
  toggleSolution(challenge) {
    if (!byId("model").hidden) return this.hideSolution();
    byId("model").hidden = false;
    byId("show-solution").setAttribute("aria-expanded", "true");
    this.#solution ??= wrappingView(byId("model"), {
      readOnly: true,
      viewportMargin: Infinity,
      theme: "eddy",
      screenReaderLabel: "A solution",
      extraKeys: { Tab: false, "Shift-Tab": false },
    });
    this.#solution.setValue(solutionOf(challenge));
    byId("model").scrollIntoView({ block: "start" });
  }
}
