// @ts-check

/**
 * Points at lines of the code that was tested. Marks and links follow the text of a line when the user's edits move it.
 * If all of that text is replaced, they stay with the line.
 *
 * @typedef {{ line: CodeLine, text?: CodeRange }} Statement
 */

const LINE_MARGIN = 60; // pixels that stay in view around such a line
const EXCEPTION = /^(?! +at )(.*)\n\s*at (?:node\.js:(\d+)$|an unknown line)/gm;

class CodeMarks {
  /** @type {Statement[]} By the numbers of their lines at the time of the test, from 0. */
  #statements = [];
  /** @type {Map<HTMLElement, Statement>} */
  #links = new Map();
  /** @type {Statement | undefined} The one to which a link has led. */
  #chosen;
  /** @type {CodeLine | undefined} */
  #highlighted;
  /** @type {{ clear(): void } | undefined} */
  #exception;

  /** @param {CodeView} view */
  constructor(view) {
    this.view = view;
    view.on("change", () => {
      this.#hideException();
      for (const statement of this.#links.values()) this.#track(statement);
      for (const [link, statement] of this.#links) this.#label(link, statement);
      this.#highlight(this.#chosen);
    });
  }

  /** Removes all marks. From now on, numbers mean the lines of the code as it is now. */
  reset() {
    this.#hideException();
    this.#highlight(undefined);
    for (const { text } of this.#links.values()) text?.clear();
    this.#links.clear();
    this.renumber();
  }

  /** The same, but it keeps the marks and links that exist. */
  renumber() {
    const linked = new Set(this.#links.values());
    this.view.operation(() => {
      for (const statement of this.#statements) if (!linked.has(statement)) statement.text?.clear();
      this.#statements = Array.from({ length: this.view.lineCount() }, (_, index) => this.#statementAt(index));
    });
  }

  /**
   * @param {number} index of its line
   * @returns {Statement}
   */
  #statementAt(index) {
    const line = this.view.getLineHandle(index);
    const [from, to] = [line.text.search(/\S/), line.text.length].map((ch) => ({ line: index, ch }));
    return { line, text: from.ch < 0 ? undefined : this.view.markText(from, to) };
  }

  /**
   * Notes the line to which a statement has moved. If its text is gone, it takes the new text of that line.
   * @param {Statement} statement
   */
  #track(statement) {
    const index = this.#indexOf(statement);
    if (index === null) return;
    if (statement.text?.find()) statement.line = this.view.getLineHandle(index);
    else Object.assign(statement, this.#statementAt(index));
  }

  /**
   * Returns the index of the line on which a statement begins now, or null if it is gone.
   * @param {Statement | undefined} statement
   */
  #indexOf(statement) {
    if (!statement) return null;
    return statement.text?.find()?.from.line ?? this.view.getLineNumber(statement.line);
  }

  /**
   * @param {HTMLElement} link
   * @param {Statement} statement
   */
  #label(link, statement) {
    const index = this.#indexOf(statement);
    link.hidden = index === null;
    if (index !== null) setText(link, `line ${index + 1}`);
  }

  /** @param {Statement | undefined} statement */
  #highlight(statement) {
    const index = this.#indexOf((this.#chosen = statement));
    if (this.#highlighted) this.view.removeLineClass(this.#highlighted, "background", "sender");
    this.#highlighted = index === null ? undefined : this.view.getLineHandle(index);
    if (this.#highlighted) this.view.addLineClass(this.#highlighted, "background", "sender");
  }

  /** @param {Statement | undefined} statement */
  #scrollTo(statement) {
    const index = this.#indexOf(statement);
    if (index !== null) this.view.scrollIntoView({ line: index, ch: 0 }, LINE_MARGIN);
  }

  /** @param {HTMLElement} chosen one of the links */
  #follow(chosen) {
    for (const link of this.#links.keys()) link.setAttribute("aria-pressed", String(link === chosen));
    this.#highlight(this.#links.get(chosen));
    this.#scrollTo(this.#chosen);
  }

  /**
   * Returns a button that shows the line which has sent a message.
   * @param {number} number
   */
  linkTo(number, title = "Show the line that has sent this message") {
    const statement = this.#statements[number - 1];
    if (!statement) return "";
    const link = button("", () => this.#follow(link), title);
    this.#links.set(link, statement);
    this.#label(link, statement);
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
    const statement = this.#statements[Number(number) - 1];
    const index = this.#indexOf(statement);
    if (index === null) return;
    this.#hideException();
    this.#exception = this.view.addLineWidget(index, html("p", "exception", `Line ${index + 1}: ${message.trim()}`));
    this.#scrollTo(statement);
  }
}
