// @ts-check

/** Lays out the explanation. Its code and its rows scroll, but the list of what the failure needs is always whole. */

const CODE_MIN = 96; // pixels of the code that stay in view
const LABELLED = /\|.*\S {2}<- |^ +\^ /; // the two forms of a label in harness/source/code_listing.c

/** Marks the lines of the code that have a label. Returns the one that sent the lost message, or else the last one. */
function markCode() {
  const code = document.getElementById("deciding");
  const lines = (code?.textContent ?? "").split("\n");
  code?.replaceChildren(...lines.map((line) => html("span", LABELLED.test(line) ? "marked" : "", `${line}\n`)));
  const marked = [...document.querySelectorAll("#deciding .marked")];
  const sendsLost = (/** @type {Element} */ line) => line.textContent?.match(/\brow (\d+)/)?.[1] === `${decisive?.row}`;
  return (decisive?.dropped ? marked.find(sendsLost) : undefined) ?? marked.pop();
}

const markedLine = markCode();

/** If the explanation does not fit, the first screen grows. What is below the explanation leaves the window first. */
function fitSummary() {
  const [main, summary] = [document.querySelector("main"), document.querySelector(".summary")];
  const code = document.getElementById("deciding");
  if (!main || !summary) return;
  if (code) code.style.minHeight = `${Math.min(code.scrollHeight, CODE_MIN)}px`;
  main.style.removeProperty("--excess");
  main.style.setProperty("--excess", `${summary.scrollHeight - summary.clientHeight}px`);
}

/** If the needs would push the finding out of the window, it goes above them. The player has it above its frame. */
function keepFindingInView() {
  const [explanation, title] = [document.querySelector(".explanation"), document.querySelector("#finding h2")];
  if (!explanation || !title || location.protocol === "about:") return;
  explanation.classList.remove("finding-first");
  const isHidden = title.getBoundingClientRect().bottom + scrollY > innerHeight;
  explanation.classList.toggle("finding-first", isHidden && document.querySelector("#needs ol") !== null);
}

/** Brings the marked line into the middle of the code. */
function showMarkedLine() {
  const code = markedLine?.parentElement;
  if (!markedLine || !code) return;
  const [line, box] = [markedLine.getBoundingClientRect(), code.getBoundingClientRect()];
  code.scrollTop += (line.top + line.bottom - box.top - box.bottom) / 2;
}

document.getElementById("needs")?.addEventListener("toggle", fitSummary, true);
