// @ts-check

/**
 * Draws a value from a node's state by its structure alone: as a log, a ring, a set, a vector or a table. docs/reference/play.md
 * describes these shapes. Any JSON is drawn in some way.
 *
 * @typedef {{ entries: unknown[], first?: unknown, committed?: unknown, labels?: unknown }} Log
 * @typedef {{ ring: Record<string, unknown> } & Record<string, unknown>} Ring
 */

/** Of a longer collection, the last items are shown. */
const SHOWN = { entries: 10, items: 20, cells: 25, rows: 6, columns: 8, marks: 200, characters: 60, depth: 3 };
const TINTS = 5;

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
const isObject = (value) => isCollection(value) && !Array.isArray(value);

/**
 * @param {unknown} value
 * @returns {value is Log}
 */
const isLog = (value) =>
  isObject(value) &&
  Array.isArray(value.entries) &&
  Object.keys(value).every((key) => ["entries", "first", "committed", "labels"].includes(key));

/**
 * @param {unknown} value
 * @returns {value is Ring}
 */
const isRing = (value) =>
  isObject(value) &&
  isObject(value.ring) &&
  Object.values(value.ring)
    .flat()
    .every((position) => typeof position === "number" && position >= 0 && position <= 1);

/**
 * Returns the entries with their indexes.
 * @param {Log} log
 * @returns {[number, unknown][]}
 */
const entriesOf = ({ entries, first }) => entries.map((item, i) => [i + (typeof first === "number" ? first : 1), item]);

/**
 * A value in words. The tooltip has what is cut off.
 * @param {unknown} value
 */
function drawWords(value, className = "words") {
  const text = value === null ? "–" : plain(value, true);
  const words = html("span", className, shorten(text, SHOWN.characters));
  words.title = text;
  return words;
}

/** @param {number} count */
const drawOmitted = (count) => (count > 0 ? html("span", "omitted", `${count} more`) : "");

// ---- logs

/**
 * Equal values have the same colour, and consecutive numbers different ones.
 * @param {unknown} value
 */
function tintOf(value) {
  const sum = typeof value === "number" ? value : [...plain(value)].reduce((all, c) => all + c.charCodeAt(0), 0);
  return `tint${Math.abs(Math.trunc(sum)) % TINTS}`;
}

/**
 * The number of a role's tint follows from its name alone, so it is the same in each run. It is never the plain tint 0.
 * @param {string} role
 */
const tintOfName = (role) => 1 + ([...role].reduce((hash, c) => (5 * hash + c.charCodeAt(0)) % 997, 0) % (TINTS - 1));

/**
 * @param {number} index
 * @param {unknown} item
 * @param {boolean} isOpen it is not committed
 */
function drawEntry(index, item, isOpen) {
  const [large, ...small] = isObject(item) ? Object.values(item) : [item];
  const box = html(
    "span",
    `box ${isObject(item) ? tintOf(large) : ""}`,
    html("b", "", item === null ? "–" : plain(large ?? "")),
    html("small", "", small.map((one) => plain(one)).join(" ")),
  );
  const whole = html("span", `entry${isOpen ? " open" : ""}`, html("small", "index", String(index)), box);
  whole.title = `${index}: ${plain(item)}${isOpen ? " (not committed)" : ""}`;
  return whole;
}

/**
 * Names the three rows of a log's entries: the index, the first member, and the other members.
 * @param {Record<string, unknown>} labels
 * @param {unknown} item one of the entries
 */
function drawLogKey(labels, item) {
  const renamed = new Map(Object.entries(labels));
  const labelOf = (/** @type {string} */ name) => plain(renamed.get(name) ?? name);
  const [large = "", ...small] = isObject(item) ? Object.keys(item).map(labelOf) : [];
  return html("span", "log-key", ...[labelOf("index"), large, small.join(" ")].map((row) => drawWords(row, "")));
}

/**
 * Only a log with labels gets a key, and a named line behind its committed entries.
 * @param {Log} log
 */
function drawLog(log) {
  const committed = typeof log.committed === "number" ? log.committed : Infinity;
  const entries = entriesOf(log).slice(-SHOWN.entries);
  if (entries.length === 0) return html("span", "log", html("span", "omitted", "no entries"));

  /** @type {(HTMLElement | string)[]} */
  const parts = entries.map(([index, item]) => drawEntry(index, item, index > committed));
  if (!isObject(log.labels)) return html("span", "log", ...parts);
  const [[firstIndex, firstItem]] = entries;
  if (log.labels.committed !== undefined) {
    const place = entries.filter(([index]) => index <= committed).length;
    parts.splice(place, 0, drawWords(log.labels.committed, "boundary"), drawOmitted(firstIndex - committed - 1));
  }
  return html("span", "log", drawLogKey(log.labels, firstItem), ...parts);
}

// ---- rings

/**
 * Position 0 is at the top, and positions grow clockwise.
 * @param {number} position
 * @param {number} radius
 */
const onCircle = (position, radius) => ({
  x: radius * Math.sin(2 * Math.PI * position),
  y: -radius * Math.cos(2 * Math.PI * position),
});

/**
 * Returns where to write the names of marks that are sorted by position, so that close ones stay legible.
 * @param {{ position: number }[]} marks
 */
function spreadLabels(marks) {
  const gap = Math.min(0.06, 1 / marks.length);
  let last = -1;
  return marks.map(({ position }, i) => {
    last = Math.min(Math.max(position, last + gap), marks[0].position + 1 - (marks.length - i) * gap);
    return last;
  });
}

/**
 * @param {Ring} value
 * @param {string} self the node whose state it is
 */
function drawRing({ ring, ...pointers }, self) {
  const radius = 40;
  const marks = Object.entries(ring)
    .flatMap(([name, all]) => [all].flat().map((position) => ({ name, position: Number(position) })))
    .slice(0, SHOWN.marks)
    .sort((a, b) => a.position - b.position);
  const pointOf = (/** @type {unknown} */ name) => {
    const mark = marks.find((one) => one.name === name);
    return mark && onCircle(mark.position, radius);
  };
  const whole = html("span", "ring");
  const order = marks.map(({ name }) => name).join(", ");
  const svg = draw(whole, "svg", { viewBox: "-68 -62 136 124", role: "img", "aria-label": `A ring: ${order}` });
  const key = whole.appendChild(html("span", "key"));

  draw(svg, "circle", { r: radius, class: "circle" });
  for (const [i, [name, targets]] of Object.entries(pointers).entries()) {
    const from = pointOf(self);
    for (const to of [targets].flat().slice(0, SHOWN.marks).map(pointOf)) {
      if (from && to)
        draw(svg, "path", { d: `M${from.x} ${from.y}Q${6 * i} 0 ${to.x} ${to.y}`, class: `line${i % 3}` });
    }
    key.append(html("span", "", html("i", `line${i % 3}`), html("span", "label", name), drawWords(targets)));
  }
  for (const [i, label] of spreadLabels(marks).entries()) {
    const { name, position } = marks[i];
    const { x, y } = onCircle(position, radius);
    const own = name === self ? "own" : "";
    draw(svg, "circle", { cx: x, cy: y, r: own ? 4.5 : 3, class: `mark ${own}` });
    if (marks.length <= SHOWN.items) draw(svg, "text", { ...onCircle(label, radius + 14), class: own }, name);
  }
  return whole;
}

// ---- sets, vectors and tables

/** @param {unknown[]} items */
function drawSet(items) {
  const chips = items.slice(-SHOWN.items).map((item) => drawWords(item, "chip"));
  return html("span", "set", drawOmitted(items.length - chips.length), ...chips);
}

/** @param {[string, unknown][]} members */
function drawVector(members) {
  const cells = members
    .slice(-SHOWN.cells)
    .map(([key, item]) => html("span", "cell", drawWords(key, "index"), drawWords(item)));
  return html("span", "vector", drawOmitted(members.length - cells.length), ...cells);
}

/**
 * Rows that are plain objects share their columns. Any other row is one cell.
 * @param {[string, unknown][]} all
 * @param {boolean} hasLabels
 * @param {(value: unknown) => HTMLElement} drawCell
 */
function drawTable(all, hasLabels, drawCell) {
  const rows = all.slice(-SHOWN.rows);
  const records = rows.flatMap(([, row]) => (isObject(row) && !isLog(row) && !isRing(row) ? [row] : []));
  const columns = [...new Set(records.flatMap(Object.keys))];
  const hasColumns = records.length === rows.length && columns.length <= SHOWN.columns;
  const table = html("table", "table");
  const addRow = (/** @type {string} */ label, /** @type {HTMLElement[]} */ cells) =>
    table.append(html("tr", "", hasLabels ? html("th", "", shorten(label, SHOWN.characters)) : "", ...cells));

  if (rows.length < all.length) table.append(html("caption", "", drawOmitted(all.length - rows.length)));
  const headings = columns.map((column) => html("th", "", column));
  if (hasColumns) addRow("", headings);
  for (const [i, [label, row]] of rows.entries()) {
    const values = hasColumns ? columns.map((column) => new Map(Object.entries(records[i])).get(column)) : [row];
    const cells = values.map((value) => html("td", "", value === undefined ? "" : drawCell(value)));
    addRow(label, cells);
  }
  return table;
}

/**
 * @param {unknown} value
 * @param {string} self the node whose state it is
 * @param {number} depth what is nested deeper is put into words
 * @returns {HTMLElement}
 */
function drawShape(value, self, depth = SHOWN.depth) {
  if (!isCollection(value) || depth === 0) return drawWords(value);
  const members = Object.entries(value);
  const isList = Array.isArray(value);
  if (members.length === 0) return html("span", "omitted", "none");
  if (isLog(value)) return drawLog(value);
  if (isRing(value)) return drawRing(value, self);
  if (isList && !value.some(isObject)) return drawSet(value);
  if (!members.some(([, item]) => isCollection(item))) return drawVector(members);
  return drawTable(members, !isList, (item) => drawShape(item, self, depth - 1));
}
