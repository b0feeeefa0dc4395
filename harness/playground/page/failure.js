// @ts-check

/**
 * Shows why a test has failed: the rows and the finding beside the code, in a terminal's order, and the nodes' log
 * below it. failure_answer.h describes the members.
 *
 * @typedef {{
 *   number?: number, time: string, who?: string, what?: string, outcome?: string, notes?: string,
 *   role?: "wrong" | "witness", line?: number, replyLine?: number, handlerLine?: number,
 * }} FailureRow
 * @typedef {{ time?: string, node?: string, text?: string }} LogLine
 * @typedef {Partial<Record<
 *   "caveat" | "title" | "seen" | "expected" | "extent" | "trail" | "printed" | "needs" | "cause" | "advice" |
 *   "logExtent" | "cycle",
 *   string
 * >> & { rows?: FailureRow[], log?: LogLine[] }} Failure
 */

/**
 * @param {string} tag
 * @param {string | undefined} text
 */
const drawIfAny = (tag, text, className = "") => (text ? html(tag, className, text) : "");

/** @param {number} number */
function showFailureRow(number) {
  for (const row of byId("exam-finding").querySelectorAll(".rows li")) {
    if (row.classList.toggle("chosen", row.firstChild?.textContent === `${number}`))
      row.scrollIntoView({ block: "nearest" });
  }
}

/** Scrolls no further than a terminal would: to the end of the finding, unless its title would be out of view then. */
function showEndOfFinding() {
  const [pane, finding] = [byId("exam"), byId("exam-finding")];
  const above = (/** @type {HTMLElement} */ part) => part.offsetTop - byId("exam-head").offsetHeight;
  const end = finding.offsetTop + finding.offsetHeight - pane.clientHeight;
  pane.scrollTop = Math.min(Math.max(above(byId("exam-further")), end), above(finding.querySelector("h3") ?? finding));
}

class FailureView {
  /** @param {CodeMarks} marks */
  constructor(marks) {
    this.marks = marks;
  }

  /**
   * Draws a request or a reply. If a node has sent it, it leads to that line.
   * @param {string | undefined} text
   * @param {number | undefined} line
   * @param {boolean} isWrong
   */
  #drawMessage(text, line, isWrong) {
    if (!text) return "";
    const message = html("span", "message", html("span", isWrong ? "wrong" : "", text));
    if (line) message.append(" ", this.marks.linkTo(line));
    return message;
  }

  /** @param {FailureRow} row */
  #drawRow({ number, time, who = "", what, outcome, notes, role, line, replyLine, handlerLine }) {
    const content = html(
      "span",
      "content",
      this.#drawMessage(what, line, role === "wrong" && !outcome),
      this.#drawMessage(outcome, replyLine, role === "wrong"),
      drawIfAny("span", notes && `(${notes})`, "dim"),
    );
    if (handlerLine) content.append(html("span", "handler", "handler: ", this.marks.linkTo(handlerLine, "Show it")));
    const ends = html("span", "who", who.replace("->", "→").replace(/,/g, ", "));
    const row = html("li", "", html("span", "number", `${number ?? ""}`), html("time", "dim", time), ends, content);
    setClasses(row, role && "witness", !who && "event");
    row.addEventListener("click", ({ target }) => {
      if (!(target instanceof Element) || target.closest("button, a")) return;
      (target.closest(".message")?.querySelector("button") ?? row.querySelector("button"))?.click();
    });
    return row;
  }

  /** @param {Failure} failure */
  #showLog({ log, logExtent }) {
    const lines = (log ?? []).map(({ time = "", node = "", text = "" }) =>
      html("li", "", html("time", "dim", time), html("b", "", node), html("span", "", text)),
    );
    byId("node-log").hidden = !log;
    setText(byId("log-extent"), logExtent ?? (lines.length > 0 ? "" : "is empty: use console.log(…)"));
    byId("log-lines").replaceChildren(...lines);
  }

  /** @param {Failure} failure An empty one removes the last. */
  show(failure) {
    const { caveat, title, seen, expected, trail, printed, needs, cause, advice, extent, cycle, rows = [] } = failure;
    this.#showLog(failure);
    const list = html("ol", "rows", ...rows.map((row) => this.#drawRow(row)));
    byId("exam-finding").replaceChildren(
      drawIfAny("p", caveat),
      drawIfAny("p", extent, "dim"),
      list,
      cycle ? new DOMParser().parseFromString(cycle, "text/html").body.children[0] : "",
      drawIfAny("pre", needs, "cause"),
      drawIfAny("p", cause, "cause"),
      drawIfAny("h3", title),
      drawIfAny("p", seen),
      drawIfAny("p", expected && `Expected: ${expected}`),
      drawIfAny("p", trail, "cause"),
      drawIfAny("pre", printed),
      drawIfAny("p", advice, "advice"),
    );
    breakAtCommas(list);
    pinWitnesses(list, list);
    for (const text of byId("exam-finding").querySelectorAll("p, .cause, .rows .dim")) linkRows(text);
    if (printed) this.marks.showException(printed);
  }
}
