// @ts-check

/**
 * A file of C in the project's style, cut into its definitions. A comment stays with the definition below it.
 *
 * @typedef {{ listing: Listing, name: string, first: number, lines: string[], element: HTMLElement }} Definition
 */

const C_TOKENS = new RegExp(
  [
    /(?<comment>\/\*.*?(?:\*\/|$)|^\t* \*.*)/,
    /(?<string>"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')/,
    /(?<defined>^\w+(?=\())/,
    /(?<keyword>^#\w+|\b(?:break|case|const|continue|default|do|else|enum|for|if|return|static|struct|switch|while)\b)/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);

/**
 * The pane is narrow. So a level is indented by two characters, and a long line wraps.
 * @param {string} code
 * @param {number} number
 */
function drawLineOfC(code, number) {
  const coloured = html("div", "");
  coloured.dataset.line = String(number);
  coloured.style.setProperty("--indent", `${code.replace(/\t| {4}/g, "  ").search(/\S|$/)}ch`);
  let done = 0;
  for (const { 0: token, index = 0, groups = {} } of code.matchAll(C_TOKENS)) {
    coloured.append(
      code.slice(done, index),
      html("span", Object.keys(groups).find((kind) => groups[kind]) ?? "", token),
    );
    done = index + token.length;
  }
  coloured.append(code.slice(done));
  return coloured;
}

class Listing {
  /** @type {Map<string, Listing>} */
  static #all = new Map();
  /** @type {HTMLElement | undefined} */
  #element;

  /** @param {string} path */
  static of(path) {
    return Listing.#all.get(path) ?? entry(Listing.#all, path, new Listing(path));
  }

  /** @param {string} path */
  constructor(path) {
    this.path = path;
    /** @type {Definition[]} */
    this.definitions = [];
    let first = 1;
    for (const text of textOfFile(path)
      .trimEnd()
      .split(/\n\n(?=\S)(?!\w+:\n)/)) {
      const [lines, name] = [text.split("\n"), /^\w+(?=\()/m.exec(text)?.[0] ?? ""];
      this.definitions.push({ listing: this, name, first, lines, element: html("div", "definition") });
      first += lines.length + 1;
    }
  }

  /** @param {number} line */
  definitionAt(line) {
    return this.definitions[countWhile(this.definitions, ({ first }) => first <= line) - 1];
  }

  /** A turn enters more files than people look at, so a file is only drawn when it is needed. */
  get element() {
    if (this.#element) return this.#element;
    for (const { first, lines, element } of this.definitions)
      element.append(...lines.map((line, i) => drawLineOfC(line, first + i)));
    return (this.#element = html("div", "", ...this.definitions.map(({ element }) => element)));
  }
}
