// @ts-check

/**
 * Draws the Markdown that the tutorial uses: headings, paragraphs, code, tables, pictures and folded parts. Comments
 * are left out, and anything else stays text.
 *
 * @typedef {{ link: (target: string) => HTMLElement, image: (target: string) => string }} MarkdownTargets
 *   What becomes of the target of a link (an empty element), and of a picture (its address).
 */

/** @param {RegExp[]} patterns */
const anyPattern = (patterns) => new RegExp(patterns.map(({ source }) => source).join("|"), "gm");

const MARKDOWN_TAB = 4; // columns, as in tutorial.css
/** What stands before the content of a line: a mark, space, and in a row of a run its number and time. */
const MARKDOWN_LEAD = /^[>+-]?[\t ]*(\d+ +[\d.]+ s +)?/;

const MARKDOWN_SPANS = anyPattern([
  /`(?<code>[^`]+)`/,
  /\*\*(?<strong>[^*]+)\*\*/,
  /\*(?<emphasis>[^*]+)\*/,
  /(?<isImage>!)?\[(?<label>[^\]]+)\]\((?<target>[^)]+)\)/,
  /[^][^`*![]*/,
]);

const MARKDOWN_BLOCKS = anyPattern([
  /^<!--.*\n/,
  /^```(?<language>\w*)\n(?<fenced>[^]*?)^```\n/,
  /^<details><summary>(?<summary>.*)<\/summary>\n(?<folded>[^]*?)^<\/details>\n/,
  /^(?<level>#{1,5}) (?<heading>.*)\n/,
  /^(?<indented>(?: {4}.*\n)+)/,
  /^(?<table>(?:\|.*\n)+)/,
  /^(?<paragraph>(?:.+\n)+)/,
]);

/**
 * Returns the name under which a link finds a heading.
 * @param {string} heading
 */
const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replace(/ /g, "-")
    .replace(/[^\w-]/g, "");

/**
 * @param {string} text
 * @param {MarkdownTargets} targets
 * @returns {(string | HTMLElement)[]}
 */
function drawMarkdownSpans(text, targets) {
  return [...text.matchAll(MARKDOWN_SPANS)].map(({ 0: plain, groups = {} }) => {
    const { code, strong, emphasis, isImage, label, target } = groups;
    if (code) return html("code", "", code);
    if (strong) return html("b", "", strong);
    if (emphasis) return html("i", "", emphasis);
    if (isImage) return Object.assign(html("img", ""), { alt: label, src: targets.image(target) });
    if (!label) return plain;
    const link = targets.link(target);
    link.append(...drawMarkdownSpans(label, targets));
    return link;
  });
}

/**
 * @param {string} text
 * @param {MarkdownTargets} targets
 */
function drawMarkdownTable(text, targets) {
  const [head, , ...rows] = text.trimEnd().split("\n");
  const drawRow = (/** @type {string} */ row, /** @type {string} */ tag) => {
    const cells = row.split("|").slice(1, -1);
    return html("tr", "", ...cells.map((cell) => html(tag, "", ...drawMarkdownSpans(cell.trim(), targets))));
  };
  return html("table", "", drawRow(head, "th"), ...rows.map((row) => drawRow(row, "td")));
}

/**
 * Each line is an element, so that it can wrap by itself. Its --indent is the width of what MARKDOWN_LEAD finds.
 * @param {string} text
 * @param {boolean} isDiff
 */
function drawMarkdownCode(text, isDiff = false) {
  const lines = text.split(/^/m).map((line) => {
    const element = html((isDiff && { "+": "ins", "-": "del" }[line[0]]) || "span", "", line);
    const lead = [...(MARKDOWN_LEAD.exec(line)?.[0] ?? "")];
    const columns = lead.reduce((at, letter) => at + (letter === "\t" ? MARKDOWN_TAB - (at % MARKDOWN_TAB) : 1), 0);
    element.style.setProperty("--indent", `${columns}ch`);
    return element;
  });
  return html("pre", "", ...lines);
}

/**
 * The page has a title of its own, so each heading is one level lower. Its data-anchor is that of anchorOf().
 * @param {string} text
 * @param {MarkdownTargets} targets
 * @returns {HTMLElement[]}
 */
function drawMarkdown(text, targets) {
  return [...`${text}\n`.matchAll(MARKDOWN_BLOCKS)].flatMap(({ groups = {} }) => {
    const { language, fenced, summary, folded, level, heading, indented, table, paragraph } = groups;
    if (fenced) return drawMarkdownCode(fenced, language === "diff");
    if (indented) return drawMarkdownCode(indented.replace(/^ {4}/gm, ""));
    if (summary) return html("details", "", html("summary", "", summary), ...drawMarkdown(folded, targets));
    if (table) return drawMarkdownTable(table, targets);
    if (paragraph) return html("p", "", ...drawMarkdownSpans(paragraph, targets));
    if (!heading) return [];
    const element = html(`h${level.length + 1}`, "", heading);
    element.dataset.anchor = anchorOf(heading);
    return element;
  });
}
