// @ts-check

/**
 * The user's own code for each exercise. Each change goes to the browser's storage, and to other tabs. The storage also
 * has the code that was replaced.
 *
 * @typedef {{ code: string, date: number }} KeptCode
 */

// The name of a workload follows each key.
const DRAFT_KEY = "eddy.code.";
const EARLIER_KEY = "eddy.earlier.";

const KEPT_MAX = 20; // earlier versions for each workload
const NOT_STORED = "This browser does not let the page save your code. Download it before you leave.";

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
}
