// @ts-check

/**
 * A period of a run, from the answer to `view` (play_view.c, traffic.c). It tells how things stand at any moment in it.
 *
 * @typedef {{
 *   type: "send", time: number, id: number, due: number, src: string, dest: string, kind: string, body: string,
 *   isLie?: boolean,
 * }} Sending
 * @typedef {{ type: "receive" | "drop" | "copy" | "hold" | "release", time: number, id: number, why?: string }} Fate
 * @typedef {{ type: "state" | "print", time: number, node: string, text: string }} Remark
 * @typedef {{
 *   type: "outage", time: number, dead: string[], paused: string[], cuts: [string, string][], lying: string[],
 *   retries: boolean, removes: boolean,
 * }} Outage
 * @typedef {{ type: "timer", time: number, node: string, wait?: number }} NextTimer
 * @typedef {{ type: "liar", time: number, node: string }} Liar
 * @typedef {{
 *   type: "op", time: number, worker: number, node: string, outcome: "invoke" | "ok" | "fail" | "info",
 *   f: string, value: string, error?: string,
 * }} Operation
 * @typedef {{ type: "fault", time: number, text: string }} Fault
 * @typedef {{ type: "ready" | "passed" | "more" | "over", time: number, crashed?: string }} Boundary
 * @typedef {Sending | Fate | Remark | Outage | NextTimer | Liar | Operation | Fault | Boundary} FilmLine
 *
 * A message in the startup queue of its sender (common/node.h). Without `to` it is still there when the period ends.
 * @typedef {{ from: number, to?: number, src: string, dest: string, kind: string }} Wait
 *
 * One copy of a message on its way. `switches` are the times at which it is held, released, held again and so on.
 * @typedef {{ key: string, message: Sending, from: number, to: number, lost?: string, switches: number[] }} Flight
 */

/**
 * @template {{ time: number }} T
 * @param {T[]} lines
 * @param {number} time
 * @returns {T | undefined}
 */
const lastAt = (lines, time) => lines[countWhile(lines, (line) => line.time <= time) - 1];

/**
 * Returns when the flight was held, if it still is at this time.
 * @param {Flight} flight
 * @param {number} time
 */
function heldSince({ switches }, time) {
  const count = countWhile(switches, (one) => one <= time);
  return count % 2 === 1 ? switches[count - 1] : undefined;
}

/** @param {string} name */
const isClient = (name) => name.startsWith("c");

class Film {
  /**
   * @param {FilmLine[]} lines
   * @param {number} from the time that was asked for
   */
  constructor(lines, from) {
    const origin = lines.find(({ type }) => type === "ready")?.time ?? 0;
    const happenings = lines.filter(({ type }) => type !== "timer");
    const last = happenings[happenings.length - 1];
    /** When the first node starts. Operations can begin at 0. */
    this.beginning = -origin;
    this.from = from > 0 ? from : this.beginning;
    this.to = (last?.time ?? 0) - origin;
    /** Whether the run ends at `to`. */
    this.isLast = last?.type !== "more";
    /** The node whose crash has ended it. */
    this.crashed = last?.type === "over" ? last.crashed : undefined;
    /** @type {RecordedTurn[]} Only the playground's nodes have them. */
    this.turns = [];
    /** @type {EnteredFunction[]} */
    this.functions = [];
    /** @type {Wait[]} */
    this.waits = [];
    /** @type {Map<number, Flight[]>} */
    this.copies = new Map();
    /** @type {Map<string, Remark[]>} */
    this.remarks = new Map();
    /** @type {Outage[]} */
    this.outages = [];
    /** @type {Map<string, NextTimer[]>} */
    this.timers = new Map();
    /** @type {Set<string>} The nodes that lie at any time of the run. They have no clients. */
    this.liars = new Set();
    /** @type {(Operation | Fault)[]} */
    this.history = [];

    for (const line of lines) {
      line.time -= origin;
      if (line.type === "send") line.due -= origin;
      this.take(line);
    }
    /** By ascending id. Clients' messages are shown as operations. */
    this.flights = [...this.copies.values()]
      .flat()
      .filter(({ message }) => !isClient(message.src) && !isClient(message.dest));
    /** The times at which something happens. */
    this.steps = happenings.flatMap(({ type, time }) => (type !== "more" && time > this.from ? [time] : []));
  }

  /** @param {FilmLine} line */
  take(line) {
    if (line.type === "send") this.addCopy(line, line.time);
    else if ("id" in line) this.takeFate(line);
    else if (line.type === "op" || line.type === "fault") this.history.push(line);
    else if (line.type === "outage") this.outages.push(line);
    else if (line.type === "timer") entry(this.timers, line.node, []).push(line);
    else if (line.type === "liar") this.liars.add(line.node);
    else if ("node" in line) entry(this.remarks, `${line.type} ${line.node}`, []).push(line);
  }

  /**
   * @param {Sending} message
   * @param {number} from
   */
  addCopy(message, from) {
    const copies = entry(this.copies, message.id, []);
    copies.push({ key: `${message.id}.${copies.length}`, message, from, to: Infinity, switches: [] });
  }

  /** @param {Fate} fate */
  takeFate({ type, id, time, why }) {
    const left = (this.copies.get(id) ?? []).filter(({ to }) => to === Infinity);
    const fitting = left.filter((flight) => (heldSince(flight, time) !== undefined) === (type === "release"));
    const flight = (type === "hold" ? fitting.pop() : fitting[0]) ?? left[0];
    if (!flight) return;
    if (type === "copy") this.addCopy(flight.message, time);
    else if (type === "hold" || type === "release") flight.switches.push(time);
    else Object.assign(flight, { to: time, lost: why });
  }

  /** @param {number} time */
  covers(time) {
    return this.from <= time && time <= this.to;
  }

  /** @param {number} time */
  flightsAt(time) {
    return this.flights.filter(({ from, to }) => from <= time && time < to);
  }

  /**
   * Returns the first waiting message on each way. Those of a killed node are lost.
   * @param {number} time
   */
  waitsAt(time) {
    const present = this.waits.filter(
      ({ from, to = Infinity, src }) => from <= time && time < to && this.statusAt(src, time) !== "killed",
    );
    return [...new Map(present.reverse().map((wait) => [`${wait.src} ${wait.dest}`, wait])).values()].reverse();
  }

  /**
   * @param {Remark["type"]} type
   * @param {string} node
   * @param {number} time
   */
  remarkAt(type, node, time) {
    return lastAt(this.remarks.get(`${type} ${node}`) ?? [], time)?.text;
  }

  /**
   * @param {string} node
   * @param {number} time
   */
  statusAt(node, time) {
    const outage = lastAt(this.outages, time);
    if (node === this.crashed && time >= this.to) return "crashed";
    return outage?.dead.includes(node) ? "killed" : outage?.paused.includes(node) ? "paused" : "running";
  }

  /**
   * @param {string} node
   * @param {number} time
   */
  liesAt(node, time) {
    return lastAt(this.outages, time)?.lying.includes(node) ?? false;
  }

  /**
   * Returns since when the node waits for its next timer, and for how long in all.
   * @param {string} node
   * @param {number} time
   */
  timerAt(node, time) {
    return this.statusAt(node, time) === "running" ? lastAt(this.timers.get(node) ?? [], time) : undefined;
  }

  /**
   * Returns the directions in which the link between two nodes is cut.
   * @param {string[]} ends
   * @param {number} time
   */
  cutsAt([a, b], time) {
    const cuts = lastAt(this.outages, time)?.cuts ?? [];
    return cuts.filter(([src, dest]) => (src === a && dest === b) || (src === b && dest === a));
  }

  /**
   * Returns whether a message will arrive, although its link has been cut since it was sent, and stays cut.
   * @param {Flight} flight
   * @param {number} time
   */
  escapesCut({ message, to, lost }, time) {
    const { src, dest } = message;
    const isCut = (/** @type {number} */ when) => this.cutsAt([src, dest], when).some(([from]) => from === src);
    return to < Infinity && lost === undefined && isCut(time) && isCut(to) && !isCut(message.time);
  }

  /** @param {number} time */
  historyAt(time) {
    return this.history.filter((line) => line.time <= time);
  }

  /**
   * Returns the last invocation or completion of each of a node's clients, with the newest at the end.
   * @param {string} node
   * @param {number} time
   */
  clientsAt(node, time) {
    const own = this.historyAt(time).flatMap((line) => (line.type === "op" && line.node === node ? [line] : []));
    return [...new Map(own.map((op) => [op.worker, op])).values()].sort((a, b) => a.time - b.time);
  }
}
