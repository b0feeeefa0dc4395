// @ts-check
"use strict";

/**
 * Draws a run: the operations of clients as bars, and messages as arrows between the lines of nodes. The data is in the
 * page, as page.c writes it; times are microseconds.
 *
 * Everything shares one axis. It shows time to scale, or gives each event the same room: in a simulation much happens at
 * the same time, and only the order tells what came of what. An event's place is its number in that order.
 *
 * @typedef {[
 *   from: number, to: number, type: string, sent: number, took: number, fate: string, body: string,
 *   sentPlace: number, endPlace: number,
 * ]} Message
 * @typedef {[row: number, process: number, node: string, f: string, start: number, took: number, outcome: string, value: string]} Operation
 * @typedef {{
 *   endpoints: [name: string, kind: "client" | "node" | "service"][],
 *   messages: Message[],
 *   operations: Operation[],
 *   rows: number,
 *   bands: [name: string, from: number, to: number][],
 *   told: { messages: number[], operations: number[], culprit: string },
 *   states: [time: number, node: string, text: string][],
 *   from: number,
 *   to: number,
 * }} Run
 */

(() => {
  const NAMES = 70; // the width of the names at the left
  const ROW = 14; // the height of an operation's row
  const LINE = 44; // between the lines of nodes
  const LABELLED_MAX = 25; // of so many messages the types can be read
  const DRAWN_MAX = 3000; // of messages, and of operations: more cannot be told apart

  /** @type {Run} */
  const run = JSON.parse(element("run").textContent || "");
  const diagram = /** @type {SVGSVGElement & HTMLElement} */ (/** @type {unknown} */ (element("diagram")));
  const details = element("details");
  const note = element("note");
  const type = /** @type {HTMLSelectElement} */ (element("type"));
  const node = /** @type {HTMLSelectElement} */ (element("node"));
  const text = /** @type {HTMLInputElement} */ (element("text"));
  const toScale = /** @type {HTMLInputElement} */ (element("scale"));

  /** All clients share the first line; nodes and then services have one each. */
  const lines = ["clients"].concat(
    ["node", "service"].flatMap((wanted) =>
      run.endpoints
        .filter(([, kind]) => kind === wanted)
        .map(([name]) => name)
        .sort((a, b) => a.localeCompare(b, "en", { numeric: true })),
    ),
  );
  const lineOf = run.endpoints.map(([name, kind]) => (kind === "client" ? 0 : lines.indexOf(name)));
  const toldMessages = new Set(run.told.messages);
  const toldOperations = new Set(run.told.operations);

  /** The times of all events, in their order. */
  const events = run.messages
    .flatMap(([, , , sent, took, , , sentPlace, endPlace]) => [
      { place: sentPlace, time: sent },
      { place: endPlace, time: sent + Math.max(took, 0) },
    ])
    .sort((a, b) => a.place - b.place);
  /** Where each place is among the events that are here. */
  const rankOf = new Map(events.map(({ place }, rank) => [place, rank]));

  let chosen = -1; // a message
  let from = 0; // what is shown, in units of the axis
  let to = 1;

  /** @param {string} id */
  function element(id) {
    const found = document.getElementById(id);
    if (!found) throw new Error(`the page lacks #${id}`);
    return found;
  }

  /**
   * Adds an element to the picture.
   * @param {string} name
   * @param {Record<string, string | number>} attributes
   * @param {string} [content]
   */
  function draw(name, attributes, content) {
    const added = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [key, value] of Object.entries(attributes)) added.setAttribute(key, String(value));
    if (content !== undefined) added.textContent = content;
    diagram.append(added);
    return added;
  }

  /** @param {number} time */
  const seconds = (time) => `${(time / 1e6).toFixed(4)} s`;

  /**
   * Where a time is on the axis: before the first event that is not earlier.
   * @param {number} time
   */
  function at(time) {
    if (toScale.checked) return time;
    let low = 0;
    let high = events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (events[middle].time < time) low = middle + 1;
      else high = middle;
    }
    return low - 0.5;
  }

  /**
   * The time at a point of the axis.
   * @param {number} point
   */
  const timeAt = (point) =>
    toScale.checked ? point : (events[Math.min(Math.max(Math.round(point), 0), events.length - 1)]?.time ?? 0);

  /**
   * The beginning and the end of a message.
   * @param {Message} message
   * @returns {[number, number]}
   */
  const span = ([, , , sent, took, , , sentPlace, endPlace]) =>
    toScale.checked ? [sent, sent + Math.max(took, 0)] : [rankOf.get(sentPlace) ?? 0, rankOf.get(endPlace) ?? 0];

  const first = () => (toScale.checked ? run.from : -1);
  const last = () => (toScale.checked ? run.to : events.length);

  /** @param {number} point of the axis */
  const x = (point) => NAMES + ((diagram.clientWidth - NAMES - 10) * (point - from)) / (to - from);
  const top = () => run.rows * ROW + 24;
  /** @param {number} endpoint */
  const y = (endpoint) => top() + lineOf[endpoint] * LINE + 20;

  /** The indices of the messages that the filters let through. */
  const filtered = () =>
    run.messages.flatMap(([src, dest, kind, , , , body], i) =>
      (type.value === "" || kind === type.value) &&
      (node.value === "" || run.endpoints[src][0] === node.value || run.endpoints[dest][0] === node.value) &&
      body.includes(text.value)
        ? [i]
        : [],
    );

  /** Those of them that are in the picture. */
  const wanted = () =>
    filtered().filter((i) => {
      const [start, end] = span(run.messages[i]);
      return start <= to && end >= from;
    });

  /**
   * Evenly spread ones, if there are too many to draw; those of the explanation stay.
   * @param {number[]} indices
   * @param {Set<number>} told
   */
  function thin(indices, told) {
    const step = Math.ceil(indices.length / DRAWN_MAX);
    return indices.filter((index, i) => i % step === 0 || told.has(index) || index === chosen);
  }

  function drawAxis() {
    const count = Math.max(Math.floor(diagram.clientWidth / 130), 2);
    for (let i = 0; i < count; i++) {
      const point = from + ((to - from) * i) / count;
      draw("path", { class: "tick", d: `M${x(point)} 0V${top() + lines.length * LINE}` });
      draw("text", { x: x(point) + 3, y: top() + lines.length * LINE }, seconds(timeAt(point)));
    }
  }

  function drawFrame() {
    for (const [name, start, end] of run.bands) {
      if (at(end) < from || at(start) > to) continue;
      const left = Math.max(x(at(start)), NAMES);
      const right = Math.min(x(at(end)), diagram.clientWidth);
      draw("rect", { class: "band", x: left, y: 0, width: right - left, height: top() + lines.length * LINE - 14 });
      draw("text", { x: left + 3, y: top() - 4 }, name);
    }
    lines.forEach((name, i) => {
      const height = top() + i * LINE + 20;
      const culprit = name === run.told.culprit ? " culprit" : "";
      draw("path", { class: `life${culprit}`, d: `M${NAMES} ${height}H${diagram.clientWidth}` });
      draw("text", { x: 2, y: height + 4 }, name);
    });
  }

  function drawOperations() {
    const seen = run.operations.map((_, i) => i).filter((i) => {
      const [, , , , start, took] = run.operations[i];
      return at(start) <= to && at(start + took + 1) >= from;
    });
    for (const i of thin(seen, toldOperations)) {
      const [row, , , , start, took, outcome] = run.operations[i];
      const left = Math.max(x(at(start)), NAMES);
      const bar = draw("rect", {
        class: `operation ${outcome}${toldOperations.has(i) ? " told" : ""}`,
        x: left,
        y: row * ROW + 2,
        width: Math.max(Math.min(x(at(start + took + 1)), diagram.clientWidth) - left, 2),
        height: ROW - 3,
      });
      bar.addEventListener("pointerenter", () => showOperation(i));
    }
  }

  function drawMessages() {
    const seen = wanted();
    const drawn = thin(seen, toldMessages);
    for (const i of drawn) {
      const [src, dest, , , , fate] = run.messages[i];
      const [start, stop] = span(run.messages[i]);
      const lost = fate !== "" && fate !== "twice" && fate !== "untrue";
      const end = { x: x(stop), y: lost ? (y(src) + y(dest)) / 2 : y(dest) };
      const arrow = draw("path", {
        class: `message${lost ? " lost" : ""}${toldMessages.has(i) ? " told" : ""}${i === chosen ? " chosen" : ""}`,
        d: `M${x(start)} ${y(src)}L${end.x} ${end.y}`,
        "marker-end": lost ? "" : "url(#arrow)",
      });
      arrow.addEventListener("pointerenter", () => showMessage(i));
      if (drawn.length <= LABELLED_MAX) {
        const [, , kind] = run.messages[i];
        draw("text", { class: "label", x: (2 * x(start) + end.x) / 3 + 4, y: (2 * y(src) + end.y) / 3 }, kind);
      }
      if (lost) draw("path", { class: "cross", d: `M${end.x - 4} ${end.y - 4}l8 8m0 -8l-8 8` });
    }
    const thinned = drawn.length < seen.length ? `, of which ${drawn.length} are drawn: zoom in for all` : "";
    note.textContent = `${seconds(timeAt(from))} to ${seconds(timeAt(to))}: ${seen.length} messages${thinned}.`;
  }

  function redraw() {
    for (const old of [...diagram.children]) if (old.tagName !== "defs") old.remove();
    diagram.setAttribute("height", String(top() + lines.length * LINE + 8));
    drawFrame();
    drawAxis();
    drawOperations();
    drawMessages();
  }

  /**
   * The last known state of each node at that time. It may be old: long runs keep only some states.
   * @param {number} time
   */
  function states(time) {
    /** @type {Map<string, string>} */
    const known = new Map();
    for (const [when, name, state] of run.states) if (when <= time) known.set(name, `${state}  (${seconds(when)})`);
    return [...known].sort().map(([name, state]) => `\n${name}: ${state}`).join("");
  }

  /** @param {number} i */
  function showMessage(i) {
    const [src, dest, , sent, took, fate, body] = run.messages[i];
    const ends = {
      "": `, arrived after ${(took / 1000).toFixed(1)} ms`, twice: ", arrived more than once", untrue: ", a lie",
    };
    const end = ends[/** @type {"" | "twice" | "untrue"} */ (fate)] ?? `, lost: ${fate}`;
    details.textContent =
      `${seconds(sent)}  ${run.endpoints[src][0]} to ${run.endpoints[dest][0]}${end}\n${body}${states(sent + Math.max(took, 0))}`;
  }

  /** @param {number} i */
  function showOperation(i) {
    const [, process, at, f, start, took, outcome, value] = run.operations[i];
    details.textContent =
      `${seconds(start)}  process ${process}${at && ` at ${at}`}: ${f} ${value}\n${outcome} after ${(took / 1000).toFixed(1)} ms`;
  }

  /**
   * Sets what part of the axis is shown.
   * @param {number} start
   * @param {number} end
   */
  function look(start, end) {
    const length = Math.min(Math.max(end - start, toScale.checked ? 100 : 4), last() - first());
    from = Math.min(Math.max(start, first()), last() - length);
    to = from + length;
    redraw();
  }

  /** @param {number} factor */
  function zoom(factor) {
    const center = chosen >= 0 ? span(run.messages[chosen])[0] : (from + to) / 2;
    look(center - (center - from) * factor, center + (to - center) * factor);
  }

  /** @param {number} share of the picture's width */
  const shift = (share) => look(from + (to - from) * share, to + (to - from) * share);

  /**
   * Goes to the next message that the filters let through, and shows it.
   * @param {1 | -1} direction
   */
  function step(direction) {
    const all = filtered();
    const start = chosen >= 0 ? chosen : (wanted()[0] ?? 0) - direction;
    const next = direction > 0 ? all.find((i) => i > start) : all.reverse().find((i) => i < start);
    if (next === undefined) return;
    chosen = next;
    const [sent, ended] = span(run.messages[next]);
    if (sent < from || ended > to) look(sent - (to - from) / 2, sent + (to - from) / 2);
    else redraw();
    showMessage(next);
  }

  /** The beginning of what the explanation tells, or of the run. */
  function explain() {
    const points = run.told.messages.map((i) => span(run.messages[i]));
    const start = points.length > 0 ? Math.min(...points.map(([sent]) => sent)) : first();
    const near = points.map(([, ended]) => ended).filter((ended) => ended - start <= (toScale.checked ? 1e6 : 60));
    const room = toScale.checked ? 2e4 : 8;
    look(start - room, Math.max(start + 5 * room, ...near) + room);
  }

  /** @type {Record<string, () => void>} */
  const actions = {
    ArrowRight: () => step(1),
    ArrowLeft: () => step(-1),
    "+": () => zoom(0.5),
    "-": () => zoom(2),
    PageDown: () => shift(0.5),
    PageUp: () => shift(-0.5),
    Home: explain,
    End: () => look(first(), last()),
  };

  diagram.addEventListener("keydown", (event) => {
    const action = actions[event.key];
    if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  });
  for (const button of document.querySelectorAll("button[data-key]")) {
    button.addEventListener("click", () => actions[button.getAttribute("data-key") ?? ""]?.());
  }
  for (const filter of [type, node, text]) filter.addEventListener("input", redraw);
  toScale.addEventListener("input", explain);
  window.addEventListener("resize", redraw);

  /**
   * @param {HTMLSelectElement} select
   * @param {string[]} choices
   */
  function fill(select, choices) {
    for (const choice of [...new Set(choices)].sort()) select.add(new Option(choice, choice));
  }
  fill(type, run.messages.map(([, , kind]) => kind));
  fill(node, run.endpoints.filter(([, kind]) => kind !== "client").map(([name]) => name));
  element("view").hidden = false;
  explain();
  if (run.told.messages.length > 0) showMessage(run.told.messages[0]);
})();
