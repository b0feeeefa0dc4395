// @ts-check

/** What the parts of the page use to keep their elements up to date. */

/**
 * @param {Element} element
 * @param {string} text
 */
function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/**
 * @param {Element} element
 * @param {(string | false | undefined)[]} names those that are false are left out
 */
function setClasses(element, ...names) {
  const classes = names.filter(Boolean).join(" ");
  if (element.getAttribute("class") !== classes) element.setAttribute("class", classes);
}

/**
 * Tells the user something, until the next message. "" removes it.
 * @param {string} text
 */
function say(text) {
  setText(byId("message"), text);
  byId("notice").hidden = text === "";
}

/** Lets the browser paint first. A request that begins within a frame would hold up what a click has changed. */
const nextFrame = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));

/** @param {unknown} error */
const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/**
 * @param {unknown[]} facts
 * @param {unknown[] | undefined} old
 */
const areSame = (facts, old) => old?.length === facts.length && old.every((fact, i) => fact === facts[i]);

/** @type {WeakMap<Element, unknown[]>} */
const shownFacts = new WeakMap();

/**
 * Moves a slider, unless it is there already. A browser would paint it again, in every frame of a page that stands still.
 * @param {HTMLInputElement} slider
 * @param {{ min: number, max: number, value: number }} wanted
 */
function setSlider(slider, wanted) {
  const facts = () => [...Object.values(wanted), slider.value];
  if (areSame(facts(), shownFacts.get(slider))) return;
  Object.assign(slider, wanted);
  shownFacts.set(slider, facts());
}

/**
 * Fills an element anew, unless it shows these facts already. The focus stays at its place in the element.
 * Returns whether it has filled it.
 * @param {HTMLElement | SVGElement} element
 * @param {unknown[]} facts
 * @param {() => (Node | string)[]} makeContent
 */
function refill(element, facts, makeContent) {
  if (areSame(facts, shownFacts.get(element))) return false;
  const controls = () => /** @type {HTMLElement[]} */ ([...element.querySelectorAll("button, input")]);
  const focused = controls().findIndex((control) => control === document.activeElement);
  shownFacts.set(element, facts);
  element.replaceChildren(...makeContent());
  if (focused >= 0) (controls()[focused] ?? element).focus({ preventScroll: true });
  return true;
}

/**
 * Returns a frame with a report.html, which reaches nothing of this page.
 * @param {string} title
 * @param {string} report
 */
function reportFrame(title, report) {
  const frame = Object.assign(document.createElement("iframe"), { title });
  frame.sandbox.add("allow-scripts");
  frame.srcdoc = report;
  return frame;
}

/**
 * @param {string} name
 * @param {string} text
 */
function downloadFile(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
}
