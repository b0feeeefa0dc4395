// @ts-check

/** The space-time diagram, with a vertical line for each node. Only the part of the layout that is in view is drawn. */

const NAMES_ROW = 20; // stays at the top
const SHORT_OF = 14; // a lost message ends so far before its receiver
const CROWD = 4; // if more arrows are under way on average, those fade that have nothing to do with the chosen step
const PASSING_MAX = 60; // of more arrows that neither begin nor end in view, none is drawn
const CHARACTER = 6.7; // pixels, at most
const OUTPUT_MIN = 250; // pixels of the column of output; the inspector and a tooltip have the whole lines
const NUMBERS = rows.length > 0 ? 36 : 0; // the width of the column with the numbers of rows
const GUTTER = 4; // beside those numbers
const OUTPUT_INDENT = 32; // for the name of the node

/**
 * A change in a few words. Of a list or an object it has the first item that has changed.
 * @param {Change} change
 * @returns {string}
 */
function changeText({ member, before, json }) {
  const value = parse(json);
  if (value === undefined) return `${member} is gone`;
  if (!isCollection(value)) return `${member} ${plain(value)}`;
  const [item, ...others] = pairItems(parse(before), value).filter((one) => one.before !== one.json);
  if (!item) return before === "" ? `${member} empty` : `${member} changes`;
  const more = others.length > 0 ? ` and ${others.length} more` : "";
  if (isLog(parse(item.json))) return changeText({ ...item, member: `${member}[${item.key}]` }) + more;
  return `${member}[${item.key}] ${item.json === "" ? "is gone" : `= ${plain(parse(item.json))}`}${more}`;
}

/** @param {Output} output */
const outputText = ({ text, changes }) => (changes ? changes.map(changeText).join(", ") : text);

class Diagram {
  /**
   * @param {Layout} layout
   * @param {(fold: Fold) => void} unfold is called when the reader clicks on a fold
   */
  constructor(layout, unfold) {
    this.layout = layout;
    this.unfold = unfold;
    this.chosen = -1; // the index of a step
    /** @type {Set<Message>} those that led to the chosen step, each prompting the next, and those that it sends */
    this.chain = new Set();
    this.scroller = byId("scroller");
    this.drawing = byId("drawing");
    this.gap = 0;
    this.lanesEnd = 0; // where the column of output begins
    this.width = 0;
    /** @type {Element | undefined} The heading of the rows' numbers. */
    this.corner = undefined;
    this.scroller.addEventListener("scroll", () => this.redraw());
  }

  /**
   * A partition is named beside the first node.
   * @param {number} lane
   */
  x(lane) {
    return NUMBERS + (lane === CLIENTS ? 76 : 250 + this.gap * Math.max(lane - 1, 0));
  }

  /** Takes the size of the window, and of the layout. */
  resize() {
    const [names, diagram] = [byId("names"), byId("diagram")];
    diagram.setAttribute("height", String(this.layout.height));
    const hasOutput = this.layout.outputEnd > 0;
    byId("view").classList.toggle("with-output", hasOutput);
    const room = this.scroller.clientWidth - (hasOutput ? OUTPUT_MIN : 0);
    this.gap = Math.min(Math.max((room - 350 - NUMBERS) / Math.max(lanes.length - 2, 1), 32), hasOutput ? 160 : 220);
    this.lanesEnd = Math.max(this.x(lanes.length - 1) + 99, hasOutput ? 0 : room);
    this.width = Math.max(this.lanesEnd + (hasOutput ? OUTPUT_MIN : 0), this.scroller.clientWidth);
    for (const svg of [names, diagram]) svg.setAttribute("width", String(this.width));
    names.setAttribute("height", String(NAMES_ROW));
    names.replaceChildren();
    lanes.forEach((name, lane) =>
      draw(names, "text", { class: "name", x: this.x(lane), y: 15, "text-anchor": "middle" }, name),
    );
    if (hasOutput) draw(names, "text", { class: "heading", x: this.lanesEnd + 6, y: 15 }, "printed by the nodes");
    this.corner = NUMBERS ? draw(names, "g", {}) : undefined;
    if (!this.corner) return;
    draw(this.corner, "rect", { class: "corner", width: NUMBERS + GUTTER, height: NAMES_ROW });
    draw(this.corner, "text", { class: "heading", x: NUMBERS, y: 15, "text-anchor": "end" }, "row");
  }

  /**
   * Brings each of these steps into view that fits in with the chosen one, and with those before it in the list.
   * @param {number[]} indices
   */
  showAlso(indices) {
    const { scroller, layout } = this;
    const chosen = layout.blockOf(this.chosen);
    if (!chosen) return;
    const height = scroller.clientHeight - NAMES_ROW;
    let { top, bottom } = chosen;
    for (const index of indices) {
      const block = layout.blockOf(index) ?? chosen;
      if (Math.max(bottom, block.bottom) - Math.min(top, block.top) > height - TEXT_ROW / 2) continue;
      [top, bottom] = [Math.min(top, block.top), Math.max(bottom, block.bottom)];
    }
    scroller.scrollTop = (top + bottom - height) / 2;
    this.redraw();
  }

  /**
   * Marks a step. If it is out of view, or `anew`, it is brought to that share of the view's height.
   * @param {number} index
   * @param {number} share
   * @param {boolean} anew
   */
  choose(index, share, anew) {
    const { scroller } = this;
    const block = this.layout.blockOf(index);
    const height = scroller.clientHeight - NAMES_ROW;
    this.chosen = index;
    this.chain = new Set(steps[index].sent);
    for (let link = steps[index].got ?? steps[index].lost; link && !this.chain.has(link);) {
      this.chain.add(link);
      link = steps[link.sent].got;
    }
    if (
      block &&
      (anew || block.top < scroller.scrollTop + TEXT_ROW || block.bottom > scroller.scrollTop + height - TEXT_ROW)
    ) {
      scroller.scrollTop = Math.min(block.top - TEXT_ROW, block.bottom - share * height);
    }
    const x = this.x(block?.step.lane ?? CLIENTS);
    if (x < scroller.scrollLeft + NUMBERS + GUTTER || x > scroller.scrollLeft + scroller.clientWidth)
      scroller.scrollLeft = x - scroller.clientWidth / 2;
    if (block?.output.some(({ found, style }) => found || style.includes("told"))) scroller.scrollLeft = this.width;
    this.redraw();
  }

  /**
   * Shades the view from one height to another.
   * @param {string} style
   * @param {number} x
   * @param {number} width
   * @param {number} from
   * @param {number} to
   */
  shade(style, x, width, from, to) {
    const { scrollTop, clientHeight } = this.scroller;
    const [y, end] = [Math.max(from, scrollTop), Math.min(to, scrollTop + clientHeight - NAMES_ROW)];
    if (y < end) draw(this.drawing, "rect", { class: style, x, y, width, height: end - y });
  }

  drawBackground() {
    const { layout } = this;
    const yOf = (/** @type {number} */ index) =>
      index < steps.length ? (layout.blockOf(index)?.y ?? 0) : layout.height;
    lanes.forEach((_, lane) => draw(this.drawing, "path", { class: "life", d: `M${this.x(lane)} 0V${layout.height}` }));
    for (const { lane, stops, firstStep, lastStep } of spells) {
      const [x, width] = lane < 0 ? [this.x(1) - 24, this.lanesEnd - this.x(1) + 24] : [this.x(lane) - 5, 10];
      this.shade(stops ? "stopped" : "fault", x, width, yOf(firstStep), yOf(lastStep));
    }
    this.shade("output", this.lanesEnd, this.width - this.lanesEnd, 0, layout.height);
    const failure = layout.blockOf(failureStep)?.top ?? 0;
    if (interval) this.shade("interval", 0, this.x(CLIENTS) - 8, failure, yOf(stepAt(interval.to) + 1));
  }

  /**
   * @param {Message} message
   * @param {number} y1
   * @param {Block | undefined} end undefined: it was still under way when the run ended
   */
  drawArrow(message, y1, end) {
    const [x1, y2] = [this.x(message.from), end?.y ?? y1 + TEXT_ROW];
    const arrives = end?.step.got === message;
    const x2 = this.x(message.to) + (arrives ? 0 : message.to > message.from ? -SHORT_OF : SHORT_OF);
    const chosen = this.chain.has(message);
    // If the decisive message is lost, it bends around the captions below its own.
    const bend = message.from === message.to ? x1 + 50 : message === decisive && !arrives ? x2 : undefined;
    draw(this.drawing, "path", {
      class: `message${end && !arrives ? " lost" : ""}${message.told ? " told" : ""}${chosen ? " chosen" : ""}`,
      d: `M${x1} ${y1}${bend !== undefined ? `Q${bend} ${y1} ` : "L"}${x2} ${y2}`,
      "marker-end": arrives ? "url(#arrow)" : "none",
    });
    if (end && !arrives) draw(this.drawing, "path", { class: "cross", d: `M${x2 - 5} ${y2 - 5}l10 10m0 -10l-10 10` });
  }

  /**
   * @param {number} top
   * @param {number} bottom
   */
  drawArrows(top, bottom) {
    /** @type {(() => void)[]} */
    const passing = [];
    let length = 0; // of all arrows, as far as they are in view
    for (const [message, y1] of this.layout.departures) {
      if (y1 > bottom) break;
      const ends = message.ends.map((index) => this.layout.blockOf(index));
      for (const end of ends.length > 0 ? ends : [undefined]) {
        const y2 = end?.y ?? y1 + TEXT_ROW;
        length += Math.max(Math.min(y2, bottom) - Math.max(y1, top), 0);
        if (y1 < top && y2 > bottom && !message.told && !this.chain.has(message))
          passing.push(() => this.drawArrow(message, y1, end));
        else if (y2 >= top) this.drawArrow(message, y1, end);
      }
    }
    if (passing.length <= PASSING_MAX) for (const drawOne of passing) drawOne();
    this.drawing.classList.toggle("crowded", length > CROWD * (bottom - top));
  }

  /** @param {Words} words */
  drawWords({ y, lane, side, style, found, text }) {
    const x = this.x(lane);
    const [roomLeft, roomRight] = [x - this.x(CLIENTS), this.lanesEnd - x - 8];
    const right = side !== 0 ? side > 0 : CHARACTER * text.length < roomRight || roomRight > roomLeft;
    const fitted = side !== 0 ? text : shorten(text, Math.floor((right ? roomRight : roomLeft) / CHARACTER));
    const attributes = {
      class: `${style}${found ? " found" : ""}`,
      x: right ? x + 8 : Math.max(x - 8, 2 * NUMBERS + CHARACTER * fitted.length),
      y,
      "text-anchor": right ? "start" : "end",
    };
    draw(this.drawing, "text", attributes, fitted);
  }

  /**
   * @param {number} lane
   * @param {Output} output
   */
  drawOutput(lane, output) {
    const { y, style, found } = output;
    const x = this.lanesEnd + 6;
    const fitted = shorten(outputText(output), Math.floor((this.width - x - OUTPUT_INDENT) / CHARACTER));
    draw(this.drawing, "text", { class: "time", x, y }, lanes[lane]);
    draw(this.drawing, "text", { class: `${style}${found ? " found" : ""}`, x: x + OUTPUT_INDENT - 6, y }, fitted);
  }

  /**
   * A time is written where it changes, if there is room.
   * @param {Block[]} blocks
   */
  drawSteps(blocks) {
    let last = { text: "", y: -Infinity };
    for (const { step, top, bottom, y, words, output } of blocks) {
      const text = seconds(step.time);
      if (text !== last.text && y >= last.y + 12) {
        last = { text, y };
        draw(this.drawing, "text", { class: "time", x: this.x(CLIENTS) - 12, y: y + 4, "text-anchor": "end" }, text);
      }
      const style = `step${step.index === this.chosen ? " chosen" : ""}`;
      const row = draw(this.drawing, "rect", {
        class: style,
        x: 0,
        y: top + 3,
        width: this.width,
        height: bottom - top,
      });
      row.addEventListener("click", () => visit(step.index));
      if (output.length > 0) draw(row, "title", {}, output.map(outputText).join("\n"));
      const start = this.layout.departures.get(step.sent[0]) ?? y;
      if (!step.fault && !step.timeout && !step.lost && !step.got)
        draw(this.drawing, "circle", { class: "dot", cx: this.x(step.lane), cy: start, r: 2.5 });
      for (const one of words) this.drawWords(one);
      for (const one of output) this.drawOutput(step.lane, one);
    }
  }

  /**
   * The numbers of the rows stay at the left edge of the view, and cover what is scrolled below them.
   * @param {Block[]} blocks
   */
  drawNumbers(blocks) {
    const left = this.scroller.scrollLeft;
    this.corner?.setAttribute("transform", `translate(${left})`);
    if (NUMBERS && left > 0) this.shade("corner", left, NUMBERS + GUTTER, 0, this.layout.height);
    for (const { words } of blocks) {
      for (const [y, { row, style }] of new Map(words.map((one) => [one.y, one]))) {
        const classes = `row${style.includes("told") ? " told" : ""}`;
        const attributes = { class: classes, x: left + NUMBERS, y, "text-anchor": "end" };
        if (row > 0) draw(this.drawing, "text", attributes, String(row));
      }
    }
  }

  redraw() {
    const { blocks, folds } = this.layout;
    const top = this.scroller.scrollTop;
    const bottom = top + this.scroller.clientHeight;
    this.drawing.replaceChildren();
    this.drawBackground();
    this.drawArrows(top, bottom);
    const inView = blocks.slice(
      countWhile(blocks, (block) => block.bottom < top),
      countWhile(blocks, (block) => block.top <= bottom),
    );
    this.drawSteps(inView);
    for (const fold of folds.filter(({ y }) => y >= top && y <= bottom)) {
      const text = draw(this.drawing, "text", { class: "folded", x: this.x(1) + 8, y: fold.y }, fold.text);
      text.addEventListener("click", () => this.unfold(fold));
    }
    this.drawNumbers(inView);
  }
}
