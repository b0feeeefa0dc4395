// @ts-check

/**
 * The user's own code for each exercise. Each change goes to the browser's storage, and to other tabs. The storage also
 * has the code that was replaced, and the code that the user got from elsewhere.
 *
 * @typedef {{ code: string, date: number }} KeptCode
 */

// The name of a workload follows each key.
const DRAFT_KEY = "eddy.code.";
const EARLIER_KEY = "eddy.earlier.";
const BORROWED_KEY = "eddy.borrowed.";

const KEPT_MAX = 20; // in each of the two lists
const BORROWED_SHARE = 0.9; // of the lines of some other code
const OWN_LINES = 3; // make such code the user's own
const NOT_STORED = "This browser does not let the page save your code. Download it before you leave.";

/**
 * Returns the lines without comments and spaces.
 * @param {string} code
 */
const essenceOf = (code) => new Set(code.replace(/\/\/.*|[ \t]/g, "").match(/.*\w.*/g));

/**
 * Returns a list from the storage, with its newest code first.
 * @param {string} key
 * @returns {KeptCode[]}
 */
function keptCodes(key) {
  const list = parse(stored(key) ?? "");
  return Array.isArray(list) ? list.map(Object).filter(({ code }) => typeof code === "string") : [];
}

/**
 * @param {string} key
 * @param {string} code
 */
function keepCode(key, code) {
  const list = [{ code, date: Date.now() }, ...keptCodes(key).filter((one) => one.code !== code)];
  return store(key, JSON.stringify(list.slice(0, KEPT_MAX)));
}

class Drafts {
  /** @type {Map<string, CodeDocument>} */
  #documents = new Map();

  constructor() {
    /** The files of exercises/, by their workloads. */
    this.skeletons = textsMatching(/\/exercises\/\d-(.*)\.js$/);
    window.addEventListener("storage", ({ key }) => {
      for (const [workload, draft] of this.#documents) {
        if (key !== DRAFT_KEY + workload) continue;
        draft.replaceRange(this.#load(workload), { line: 0, ch: 0 }, { line: Infinity }, "tab");
      }
    });
  }

  /** @param {string} workload */
  of(workload) {
    const known = this.#documents.get(workload);
    if (known) return known;
    const draft = CodeMirror.Doc(this.#load(workload), "javascript");
    draft.on(
      "change",
      (_, { origin }) => origin === "tab" || store(DRAFT_KEY + workload, draft.getValue()) || say(NOT_STORED),
    );
    return entry(this.#documents, workload, draft);
  }

  /** @param {string} workload */
  #load(workload) {
    return stored(DRAFT_KEY + workload) ?? choiceNamed(this.skeletons, workload);
  }

  /**
   * Returns whether a copy of the old code will survive a reload, or needs not.
   * @param {string} workload
   * @param {string} code
   */
  replace(workload, code) {
    const old = this.of(workload).getValue();
    const isKept = old === code || old === this.skeletons.get(workload) || keepCode(EARLIER_KEY + workload, old);
    this.of(workload).setValue(code);
    return isKept;
  }

  /** @param {string} workload */
  earlier(workload) {
    return keptCodes(EARLIER_KEY + workload);
  }

  /**
   * Returns whether the code has nearly all that the other one adds to the skeleton, and little else.
   * @param {string} workload
   * @param {string} code
   * @param {string} other
   */
  #copies(workload, code, other) {
    const [own, given, skeleton] = [code, other, this.skeletons.get(workload) ?? ""].map(essenceOf);
    const added = [...given].filter((line) => !skeleton.has(line));
    const rest = [...own].filter((line) => !skeleton.has(line) && !given.has(line));
    const taken = added.filter((line) => own.has(line));
    return taken.length > 0 && taken.length >= BORROWED_SHARE * added.length && rest.length < OWN_LINES;
  }

  /**
   * Notes that the user has got this code from elsewhere, unless the user has written the same before.
   * @param {string} workload
   * @param {string} code
   */
  borrow(workload, code) {
    const written = [this.of(workload).getValue(), ...this.earlier(workload).map((one) => one.code)];
    if (!written.some((one) => this.#copies(workload, one, code))) keepCode(BORROWED_KEY + workload, code);
  }

  /**
   * @param {string} workload
   * @param {string} code
   */
  isBorrowed(workload, code) {
    return keptCodes(BORROWED_KEY + workload).some((other) => this.#copies(workload, code, other.code));
  }
}
