// @ts-check

const ABSENT = "not on this page";
const TICK_LABEL = 50; // pixels that the time of a tick needs

/** The strip above the diagram: time to scale, with the clients' operations, each node's phases and the faults. */
class Overview {
  constructor() {
    this.svg = byId("overview");
    this.left = 56;
    this.rowHeight = nodeNames.length <= 7 ? 16 : Math.max(Math.floor(112 / nodeNames.length), 2);
    this.top = 30; // of the first node; above it are the operations and the partitions
    this.bottom = this.top + nodeNames.length * this.rowHeight;
    this.first = Math.min(run.from, operations[0]?.start ?? run.from);
    this.ending = Math.max(run.to, operations[operations.length - 1]?.end ?? 0, interval?.to ?? 0);
    this.last = this.ending + (this.ending - this.first) / 10; // room for the names of the last phases
    this.from = this.first;
    this.to = this.last;
    this.width = 0;
    this.time = 0; // of the cursor
    this.svg.addEventListener("click", (event) => {
      const share = (event.clientX - this.svg.getBoundingClientRect().left - this.left) / (this.width - this.left);
      visit(stepAt(this.from + share * (this.to - this.from)));
    });
  }

  /** @param {number} time */
  x(time) {
    const share = Math.min(Math.max((time - this.from) / (this.to - this.from), 0), 1);
    return this.left + share * (this.width - this.left);
  }

  /** @param {number} lane */
  y(lane) {
    return this.top + (lane - 1) * this.rowHeight;
  }

  /**
   * @param {number} from
   * @param {number} to
   */
  look(from, to) {
    const length = Math.min(Math.max(to - from, 1000), this.last - this.first);
    this.from = Math.min(Math.max(from, this.first), this.last - length);
    this.to = this.from + length;
    this.redraw();
  }

  lookAtAll() {
    this.look(this.first, this.last);
  }

  /** Shows the time of the events that the first screen lists. */
  lookAtFailure() {
    const times = briefEntries().map(({ time }) => time);
    if (!run.focus) return this.look(run.from, run.to);
    const [from, to] = [Math.min(...times, run.focus.time - 2e6), Math.max(...times, interval?.to ?? run.focus.time)];
    const margin = Math.max((to - from) / 12, 50e3);
    return this.look(from - margin, to + margin);
  }

  /** @param {number} factor */
  zoom(factor) {
    this.look(this.time - (this.time - this.from) * factor, this.time + (this.to - this.time) * factor);
  }

  /** @param {number} time */
  pointAt(time) {
    const half = (this.to - this.from) / 2;
    this.time = time;
    if (time < this.from || time > this.to) this.look(time - half, time + half);
    this.svg.querySelector(".cursor")?.setAttribute("d", `M${this.x(time)} 0V${this.bottom}`);
  }

  /**
   * Draws a bar, with the first of the labels that fits right of `free`. The longest one is its tooltip. Returns where
   * a further label may begin.
   * @param {string} style
   * @param {{ from: number, to: number }} span
   * @param {number} y
   * @param {number} height
   * @param {string[]} labels
   */
  bar(style, { from, to }, y, height, labels, free = 0) {
    if (to < this.from || from > this.to) return free;
    const [x, width] = [this.x(from), Math.max(this.x(to) - this.x(from) - 0.5, 2)];
    draw(draw(this.svg, "rect", { class: style, x, y, width, height }), "title", {}, labels[0]);
    const left = Math.max(x, free);
    const label = labels.find((text) => left + 6 * text.length + 6 < x + width);
    if (!label || height < 12) return free;
    draw(this.svg, "text", { x: left + 3, y: y + 11 }, label);
    return left + 6 * label.length + 12;
  }

  /** Each outcome has a thin row. Operations that would cover the same pixels are drawn once. */
  drawOperations() {
    const drawn = new Set();
    for (const { outcome, start, end, told, text } of [
      ...operations.filter((one) => !one.told),
      ...operations.filter((one) => one.told),
    ]) {
      const pixels = `${outcome} ${Math.round(this.x(start))} ${Math.round(this.x(end))}`;
      const y = 1 + 5 * (outcome === "ok" ? 0 : outcome === "fail" ? 1 : 2);
      if (told || !drawn.has(pixels))
        this.bar(`operation ${outcome}${told ? " told" : ""}`, { from: start, to: end }, y, 4, [text]);
      drawn.add(pixels);
    }
  }

  /** @param {string} name */
  static styleOf(name) {
    return `phase phase${name === phaseNames.resting ? 0 : tintOfName(name)}`;
  }

  drawNodes() {
    const height = Math.max(this.rowHeight - 2, 1);
    const named = Math.ceil(12 / this.rowHeight); // every so many nodes have room for their name
    nodeNames.forEach((name, i) => {
      if (i % named === 0)
        draw(this.svg, "text", { class: "name", x: 0, y: this.y(i + 1) + Math.min(height, 11) }, name);
      draw(this.svg, "path", { class: "life", d: `M${this.left} ${this.y(i + 1) + height / 2}H${this.width}` });
    });
    for (const phase of phases) {
      const text = phaseText(phase);
      const labels = [roleMember === undefined ? `sends ${text}` : text, text, phase.name];
      const isLast = roleMember !== undefined && phase.to === this.ending;
      const span = { from: phase.from, to: isLast ? this.last : phase.to };
      this.bar(Overview.styleOf(phase.name), span, this.y(phase.lane), height, labels);
    }
    let free = 0; // cuts overlap each other, but their labels must not
    for (const spell of spells) {
      if (spell.lane < 0) free = this.bar("fault", spell, this.top - 15, 14, [spell.begins, spell.kind], free);
      else if (spell.stops) this.bar("stopped", spell, this.y(spell.lane), height, [spell.begins]);
      else this.bar("stopped", spell, this.y(spell.lane) + height - 1, 2, [spell.begins]);
    }
    for (const { step, where } of replacements.values()) {
      const { time, lane } = steps[step];
      if (time < this.from || time > this.to) continue;
      const d = `M${this.x(time)} ${this.y(lane) + height / 2 - 6}l6 6l-6 6l-6 -6z`;
      draw(draw(this.svg, "path", { class: "replaced", d }), "title", {}, where);
    }
  }

  drawAxis() {
    const rough = (this.to - this.from) / Math.max(this.width / 130, 2);
    const power = 10 ** Math.floor(Math.log10(rough));
    const tick = Math.max(power * ([1, 2, 5].find((factor) => power * factor >= rough) ?? 10), 1000);
    for (let time = Math.ceil(this.from / tick) * tick; this.x(time) < this.width - TICK_LABEL; time += tick) {
      draw(this.svg, "path", { class: "life", d: `M${this.x(time)} ${this.bottom}v10` });
      draw(this.svg, "text", { class: "time", x: this.x(time) + 3, y: this.bottom + 11 }, `${time / 1e6} s`);
    }
  }

  drawFailure() {
    if (!run.focus || (interval?.to ?? run.focus.time) < this.from || run.focus.time > this.to) return;
    if (interval) this.bar("interval", interval, this.bottom, 14, [""]);
    for (const time of interval ? [interval.from, interval.to] : [run.focus.time]) {
      if (time >= this.from && time <= this.to)
        draw(this.svg, "path", { class: "failure", d: `M${this.x(time)} 0V${this.bottom}` });
    }
    const x = this.x(run.focus.time);
    const [side, anchor] = x > this.left + 50 ? [-4, "end"] : [4, "start"];
    draw(this.svg, "text", { class: "failure-label", x: x + side, y: this.top - 4, "text-anchor": anchor }, FINDING);
  }

  redraw() {
    this.width = this.svg.getBoundingClientRect().width;
    this.svg.replaceChildren();
    this.svg.setAttribute("height", String(this.bottom + 14));
    draw(this.svg, "text", { class: "name", x: 0, y: 12 }, "clients");
    if (run.first > 0)
      this.bar("absent", { from: this.first, to: run.from }, this.top, this.bottom - this.top, [ABSENT]);
    if (this.ending > run.to)
      this.bar("absent", { from: run.to, to: this.last }, this.top, this.bottom - this.top, [ABSENT]);
    this.drawOperations();
    this.drawNodes();
    this.drawAxis();
    this.drawFailure();
    draw(this.svg, "path", { class: "cursor", d: `M${this.x(this.time)} 0V${this.bottom}` });
  }
}
