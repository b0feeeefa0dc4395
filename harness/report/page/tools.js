// @ts-check
"use strict";

/** What all scripts of the page use to write, to count and to draw. */

/** @typedef {null | boolean | number | string | unknown[] | Record<string, unknown>} Json */

// ---- words

/** @param {number} time */
const seconds = (time) => `${(Math.round(time / 1000) / 1000).toFixed(3)} s`;

/**
 * A number that does not fit is left out as a whole, since a part of it would read as another number.
 * @param {string} text
 * @param {number} length
 */
function shorten(text, length) {
  if (text.length <= length) return text;
  const [kept, rest] = [text.slice(0, length - 1), text.slice(length - 1)];
  return `${/^\.?\d/.test(rest) ? kept.replace(/-?(\d+\.?\d*)?$/, "") : kept}…`;
}

/**
 * Returns undefined for a text that was cut. An integer that a double would round becomes the string of its digits.
 * @param {string} text
 * @returns {Json | undefined}
 */
function parse(text) {
  const exact = (/** @type {string} */ token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token;
  try {
    return JSON.parse(/\d{16}/.test(text) ? text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"?|[-+.\deE]+/g, exact) : text);
  } catch {
    return undefined;
  }
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
const isCollection = (value) => typeof value === "object" && value !== null;

/**
 * A value without JSON's quotes: "term 2, type write, value 3". Nested objects are flattened, unless it `keepsNames`.
 * @param {unknown} value
 * @returns {string}
 */
function plain(value, keepsNames = false) {
  if (Array.isArray(value)) return `[${value.map((item) => plain(item, keepsNames)).join(", ")}]`;
  if (!isCollection(value)) return value === "" ? '""' : String(value);
  const nested = (/** @type {unknown} */ item) =>
    isCollection(item) && !Array.isArray(item) && Object.keys(item).length > 0;
  const members = Object.entries(value).map(([key, item]) => {
    const words = plain(item, keepsNames);
    return !nested(item) ? `${key} ${words}` : keepsNames ? `${key} {${words}}` : words;
  });
  return members.join(", ") || "{}";
}

/**
 * The name of the member of a state that says how many items another one leaves out.
 * @param {string} member
 */
const omittedOf = (member) => `${member}_omitted`;

// ---- collections

/**
 * Returns how many items at the beginning of a sorted list pass the test.
 * @template T
 * @param {T[]} items
 * @param {(item: T) => boolean} test
 */
function countWhile(items, test) {
  let low = 0;
  for (let high = items.length; low < high;) {
    const middle = (low + high) >> 1;
    if (test(items[middle])) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Returns the value of a key, which gets `first` if it is new.
 * @template K, V
 * @param {Map<K, V>} map
 * @param {K} key
 * @param {V} first
 */
function entry(map, key, first) {
  if (!map.has(key)) map.set(key, first);
  return /** @type {V} */ (map.get(key));
}

/**
 * @template K
 * @param {Map<K, number>} counts
 * @param {K} key
 */
const tally = (counts, key, amount = 1) => counts.set(key, (counts.get(key) ?? 0) + amount);

/**
 * Returns the keys, with that of the highest count first.
 * @template K
 * @param {Map<K, number>} counts
 */
const ranked = (counts) => [...counts].sort((a, b) => b[1] - a[1]).map(([key]) => key);

// ---- elements

const OTHER_ROWS_MIN = 50; // pixels beside the witnesses in a list of rows

/** @param {string} id */
function byId(id) {
  const found = document.getElementById(id);
  if (!found) throw new Error(`the page lacks #${id}`);
  return found;
}

/** @param {string} id */
const inputById = (id) => /** @type {HTMLInputElement} */ (byId(id));

/**
 * Makes an element. Strings in it stay text.
 * @param {string} tag
 * @param {string} className
 * @param {(Node | string)[]} content
 */
function html(tag, className, ...content) {
  const made = document.createElement(tag);
  made.className = className;
  made.append(...content);
  return made;
}

/**
 * @param {string} text
 * @param {() => unknown} act
 */
function button(text, act, title = "") {
  const made = html("button", "", text);
  made.title = title;
  made.addEventListener("click", act);
  return made;
}

/**
 * Makes a link of each number in "row 5" or "rows 5, 7 and 9", in the texts of an element.
 * @param {Element} element
 */
function linkRows(element) {
  for (const child of [...element.childNodes]) {
    if (child instanceof Element && !child.matches("a, svg, pre, .printed")) linkRows(child);
    if (!(child instanceof Text)) continue;
    const parts = child.data.split(/(\b[Rr]ow \d+\b|\b[Rr]ows \d+(?:(?:, | and | to )\d+\b(?![.:]\d))*)/);
    const link = (/** @type {string} */ text) =>
      Object.assign(html("a", "", text), { href: `#row=${text.replace(/\D/g, "")}` });
    const links = (/** @type {string} */ list) =>
      list.split(/(, | and | to )/).map((one, i) => (i % 2 ? one : link(one)));
    if (parts.length > 1) child.replaceWith(...parts.flatMap((part, i) => (i % 2 ? links(part) : part)));
  }
}

/**
 * Lets the texts of an element break after each comma. A long list would otherwise break within a number.
 * @param {Element} element
 */
function breakAtCommas(element) {
  for (const child of [...element.childNodes]) {
    if (child instanceof Element) breakAtCommas(child);
    const parts = child instanceof Text ? child.data.split(/(?<=,)(?=\S)/) : [];
    if (parts.length > 1) child.replaceWith(...parts.flatMap((part, i) => (i > 0 ? [html("wbr", ""), part] : part)));
  }
}

/**
 * Takes the clicks on such links, and on those in the pictures of the page, in an element.
 * @param {Element} element
 * @param {(row: number) => unknown} show
 */
function followRows(element, show) {
  element.addEventListener("click", (event) => {
    const link = event.target instanceof Element && event.target.closest('a[href^="#row="]');
    if (!link) return;
    event.preventDefault();
    show(Number(link.getAttribute("href")?.slice("#row=".length)));
  });
}

/**
 * Makes each witness in a list of rows stick to the edge of the box in which the list scrolls, so that all are in view
 * however far apart they are. Witnesses that would fill half of the window are only scrolled to.
 * @param {HTMLElement} box
 * @param {Element} list
 */
function pinWitnesses(box, list) {
  const all = /** @type {HTMLElement[]} */ ([...list.children]);
  const heights = all.map((row) => (row.matches(".witness") ? row.getBoundingClientRect().height : 0));
  const total = heights.reduce((sum, height) => sum + height, 0);
  const fit = total < innerHeight / 2;
  box.style.minHeight = `${Math.min(list.scrollHeight, total + OTHER_ROWS_MIN, innerHeight / 2)}px`;
  let above = 0;
  all.forEach((row, i) => {
    const [top, bottom] = fit ? [above, total - above - heights[i]].map((pixels) => `${pixels}px`) : ["", ""];
    if (heights[i] > 0) Object.assign(row.style, { position: fit ? "sticky" : "", top, bottom });
    else row.style.scrollMargin = fit ? `${top} 0 ${bottom}` : "";
    above += heights[i];
  });
  if (total > 0) box.scrollTop = box.scrollHeight;
  if (!fit) for (const row of list.querySelectorAll(".witness")) row.scrollIntoView({ block: "nearest" });
}

/**
 * Adds an element to a picture.
 * @param {Element} parent
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 */
function draw(parent, tag, attributes, text = "") {
  const added = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [key, value] of Object.entries(attributes)) added.setAttribute(key, String(value));
  added.textContent = text;
  parent.append(added);
  return added;
}
