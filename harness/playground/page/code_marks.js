// @ts-check

/** Points at lines of the code that was tested. A line keeps its marks and links when the user's edits move it. */

const LINE_MARGIN = 60; // pixels that stay in view around such a line
const EXCEPTION = /^(?! +at )(.*)\n\s*at (?:node\.js:(\d+)$|an unknown line)/gm;

class CodeMarks {
  /** @type {CodeLine[]} By their numbers at the time of the test, from 0. */
  #lines = [];
  /** @type {Map<HTMLElement, CodeLine>} */
  #links = new Map();
  /** @type {{ clear(): void } | undefined} */
  #exception;

  /** @param {CodeView} view */
  constructor(view) {
    this.view = view;
    view.on("change", () => {
      this.#hideException();
      for (const [link, line] of this.#links) this.#label(link, line);
    });
  }

  /** Removes all marks. From now on, numbers mean the lines of the code as it is now. */
  reset() {
    this.#hideException();
    for (const line of this.#links.values()) this.view.removeLineClass(line, "background");
    this.#links.clear();
    this.renumber();
  }

  /** The same, but it keeps the marks and links that exist. */
  renumber() {
    this.#lines = Array.from({ length: this.view.lineCount() }, (_, i) => this.view.getLineHandle(i));
  }

  /**
   * @param {HTMLElement} link
   * @param {CodeLine} line
   */
  #label(link, line) {
    const index = this.view.getLineNumber(line);
    link.hidden = index === null;
    if (index !== null) setText(link, `line ${index + 1}`);
  }

  /** @param {CodeLine} line */
  #scrollTo(line) {
    const index = this.view.getLineNumber(line);
    if (index !== null) this.view.scrollIntoView({ line: index, ch: 0 }, LINE_MARGIN);
  }

  /** @param {HTMLElement} chosen one of the links */
  #follow(chosen) {
    const target = this.#links.get(chosen);
    for (const [link, line] of this.#links) {
      link.setAttribute("aria-pressed", String(link === chosen));
      this.view[line === target ? "addLineClass" : "removeLineClass"](line, "background", "sender");
    }
    if (target) this.#scrollTo(target);
  }

  /**
   * Returns a button that shows the line which has sent a message.
   * @param {number} number
   */
  linkTo(number, title = "Show the line that has sent this message") {
    const line = this.#lines[number - 1];
    if (!line) return "";
    const link = button("", () => this.#follow(link), title);
    this.#links.set(link, line);
    this.#label(link, line);
    return link;
  }

  #hideException() {
    this.#exception?.clear();
    this.#exception = undefined;
  }

  /**
   * Shows the last exception of a text below its line, if it names one. The code may have caught and logged others.
   * @param {string} printed
   */
  showException(printed) {
    const [, message, number] = [...printed.matchAll(EXCEPTION)].pop() ?? [];
    const line = this.#lines[Number(number) - 1];
    const index = line ? this.view.getLineNumber(line) : null;
    if (index === null) return;
    this.#hideException();
    this.#exception = this.view.addLineWidget(index, html("p", "exception", `Line ${index + 1}: ${message.trim()}`));
    this.#scrollTo(line);
  }
}
