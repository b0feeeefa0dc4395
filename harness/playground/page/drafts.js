// @ts-check

/** The user's own code for each exercise. Each change goes to the browser's storage, and to other tabs. */

const DRAFT_KEY = "eddy.code.";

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
    draft.on("change", (_, { origin }) => origin === "tab" || this.#save(workload, draft.getValue()));
    return entry(this.#documents, workload, draft);
  }

  /** @param {string} workload */
  #load(workload) {
    const skeleton = choiceNamed(this.skeletons, workload);
    try {
      return localStorage.getItem(DRAFT_KEY + workload) ?? skeleton;
    } catch {
      return skeleton;
    }
  }

  /**
   * @param {string} workload
   * @param {string} code
   */
  #save(workload, code) {
    try {
      localStorage.setItem(DRAFT_KEY + workload, code);
    } catch {
      say("This browser does not let the page save your code. Download it before you leave.");
    }
  }
}
