// @ts-check

/**
 * Puts operations into words, with the phrases of their workload (harness/run/workload/phrase.h). Values stay texts in EDN, so
 * that no number loses a digit.
 *
 * @typedef {{ name: string, pattern: string, asked?: string, answered?: string }} Phrase
 * @typedef {"asked" | "answered"} Tense
 */

const EDN_TOKEN = /"(?:[^"\\]|\\.)*"?|#?[[{(]|[\]})]|[^\s,"[\]{}()]+/g;
const OPERATION_LINE = /^(op|final)\s+\S+\s+(\d+)\s+(\S+)(.*)/;
const BLANK = /(\$[a-z]+)/g;

/**
 * Splits a text into its values. Returns none if its brackets do not fit.
 * @param {string} text
 */
function valuesIn(text) {
  const values = [];
  let [depth, start] = [0, 0];
  for (const { 0: token, index = 0 } of text.matchAll(EDN_TOKEN)) {
    if (depth === 0) start = index;
    if (/^#?[[{(]/.test(token)) depth++;
    if (/^[\]})]/.test(token) && --depth < 0) return [];
    if (depth === 0) values.push(text.slice(start, index + token.length));
  }
  return depth === 0 ? values : [];
}

/**
 * Returns the items of a vector, or the entries of a map as vectors.
 * @param {string} value
 */
function itemsIn(value) {
  if (!/^[[{]/.test(value) || valuesIn(value).length !== 1) return undefined;
  const items = valuesIn(value.slice(1, -1));
  return value[0] === "[" ? items : items.flatMap((item, i) => (i % 2 === 1 ? [`[${items[i - 1]} ${item}]`] : []));
}

/**
 * @param {string} value
 * @param {string} pattern
 * @param {Map<string, string>} blanks gets what the value has in their places
 * @returns {boolean}
 */
function fitsPattern(value, pattern, blanks) {
  if (pattern[0] === "$") blanks.set(pattern, value);
  if (pattern[0] !== "[" || value[0] !== "[") return pattern[0] === "$" || pattern === value;
  const [items, parts] = [itemsIn(value), itemsIn(pattern) ?? []];
  return items?.length === parts.length && parts.every((part, i) => fitsPattern(items[i], part, blanks));
}

/**
 * Words a value that has no phrase. The members of a map have their names already: "from 4, to 9".
 * @param {string} value
 */
function plainWords(value) {
  const members = value.startsWith("{:") ? itemsIn(value) : undefined;
  return members?.map((member) => member.replace(/^\[:?|\]$/g, "")).join(", ") ?? (value === "nil" ? "" : value);
}

class Phrasebook {
  /** @param {Cluster} cluster */
  constructor({ phrases, unique }) {
    this.phrases = phrases;
    this.unique = unique;
  }

  /**
   * Returns the first phrase that fits, with the contents of its blanks.
   * @param {string} name
   * @param {string} value
   * @param {Tense} tense
   */
  find(name, value, tense) {
    for (const { pattern, [tense]: words } of this.phrases.filter((phrase) => phrase.name === name)) {
      /** @type {Map<string, string>} */
      const blanks = new Map();
      if (words !== undefined && fitsPattern(value, pattern, blanks)) return { pattern, words, blanks };
    }
    return undefined;
  }

  /** @param {string} blank */
  isList(blank) {
    return this.phrases.some(({ name }) => name === blank);
  }

  /**
   * Returns undefined if no phrase fits.
   * @param {string} name
   * @param {string} value
   * @param {Tense} tense
   * @returns {string | undefined}
   */
  fill(name, value, tense) {
    const found = this.find(name, value, tense);
    return found?.words.replace(BLANK, (blank) => {
      const content = found.blanks.get(blank) ?? "";
      const items = this.isList(blank) ? itemsIn(content) : undefined;
      return items ? items.map((item) => this.fill(blank, item, tense) ?? item).join(", ") || "nothing" : content;
    });
  }

  /**
   * @param {string} f
   * @param {string} value
   * @param {Tense} tense
   */
  operation(f, value, tense) {
    return `${f} ${this.fill(f, value, tense) ?? plainWords(value)}`.trim();
  }

  /**
   * Returns the parts of a scenario's line that no other line may have, each in one spelling.
   * @param {string} line
   */
  uniqueParts(line) {
    const [, , , f, rest = ""] = OPERATION_LINE.exec(line) ?? [];
    return this.unique.flatMap(({ name, pattern }) => {
      const [value] = name === f ? valuesIn(rest) : [];
      if (value === undefined) return [];
      return (fitsPattern(value, pattern, new Map()) ? [value] : (itemsIn(value) ?? [])).flatMap((part) => {
        const blanks = new Map();
        if (!fitsPattern(part, pattern, blanks)) return [];
        return pattern.replace(BLANK, (blank) => blanks.get(blank).match(EDN_TOKEN).join(" ")).replace("$_", "…");
      });
    });
  }

  /**
   * Words a scenario's line, without its time.
   * @param {string} line
   */
  event(line) {
    const [, kind, worker, f, rest = ""] = OPERATION_LINE.exec(line) ?? [];
    const [value, ...extra] = valuesIn(rest);
    if (value === undefined) return line.replace(/\s+\S+/, "");
    return [kind, worker, this.operation(f, value, "asked"), ...extra.map((map) => `(${plainWords(map)})`)].join(" ");
  }
}
