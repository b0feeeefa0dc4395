// @ts-check

/**
 * A file of C in the project's style, cut into its definitions. A comment stays with the definition below it.
 *
 * @typedef {{ listing: Listing, name: string, first: number, lines: string[], element: HTMLElement }} Definition
 */

const C_TOKENS = new RegExp(
  [
    /(?<comment>\/\*[^]*?\*\/)/,
    /(?<string>"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')/,
    /(?<defined>^\w+(?=\())/,
    /(?<keyword>^#\w+|\b(?:break|case|const|continue|default|do|else|enum|for|if|return|static|struct|switch|while)\b)/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gm",
);

/** @param {string} code */
function colouredC(code) {
  const coloured = html("code", "");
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
    for (const text of textOfFile(path).split(/\n\n(?=\S)(?!\w+:\n)/)) {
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
    for (const { first, lines, element } of this.definitions) {
      element.append(html("span", "numbers", lines.map((_, i) => first + i).join("\n")), colouredC(lines.join("\n")));
      element.style.setProperty("--lines", String(lines.length));
    }
    return (this.#element = html("div", "", ...this.definitions.map(({ element }) => element)));
  }
}
