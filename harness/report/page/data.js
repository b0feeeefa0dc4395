// @ts-check

/**
 * Reads the data that page_data.c has put into the page.
 *
 * Times are microseconds. A place is the number of an event in the order of the whole run. The page holds the places
 * from `first` to before `end`, and outside them only what belongs to the failure or to a message that it holds.
 * `rows` are those of the screen. What has no row has the number 0.
 *
 * @typedef {{
 *   simulated: boolean, first: number, end: number, from: number, to: number,
 *   focus?: { place: number, time: number, from: number, to: number },
 *   decisive?: number,
 *   source?: Source,
 *   endpoints: [name: string, kind: "client" | "node" | "service"][],
 *   messages: [
 *     src: number, dest: number, type: string, caption: string, body: string, dropped: string,
 *     told: number, repeats: number, untrue: number, row: number,
 *   ][],
 *   events: [place: number, time: number, what: number, message: number][],
 *   remarks: [
 *     place: number, time: number, kind: number, node: string, text: string, told: number,
 *     member: string, head: number, tail: number,
 *   ][],
 *   spells: [
 *     kind: string, node: string, begins: string, ends: string, fromPlace: number, toPlace: number,
 *     fromNs: number, toNs: number, fromRow: number, toRow: number,
 *   ][],
 *   operations: [
 *     process: number, client: string, node: string, f: string, value: string, outcome: string,
 *     start: number, end: number, told: number, timeoutPlace: number,
 *   ][],
 *   rows: [number: number, time: number, message: number, witnessText: string][],
 * }} Run
 */

/** @type {Run} */
const run = JSON.parse(byId("run").textContent || "");

/** @param {"node" | "service"} wanted */
const namesOf = (wanted) =>
  run.endpoints
    .flatMap(([name, kind]) => (kind === wanted ? [name] : []))
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

const nodeNames = namesOf("node");
/** The lines of the diagram. All clients share the first; nodes and then services have one each. */
const lanes = ["clients", ...nodeNames, ...namesOf("service")];
const CLIENTS = 0;
/** @param {number} lane */
const isNode = (lane) => lane > CLIENTS && lane <= nodeNames.length;

/** `told` marks what the explanation speaks of. `sent` and `ends` are filled in by steps.js. */
const messages = run.messages.map(([src, dest, type, caption, body, dropped, told, repeats, untrue, row]) => ({
  src: run.endpoints[src][0],
  dest: run.endpoints[dest][0],
  from: Math.max(lanes.indexOf(run.endpoints[src][0]), CLIENTS),
  to: Math.max(lanes.indexOf(run.endpoints[dest][0]), CLIENTS),
  type,
  caption,
  body,
  dropped,
  told: told > 0,
  repeats: repeats > 0,
  untrue: untrue > 0,
  row,
  sent: 0,
  ends: /** @type {number[]} */ ([]),
}));
/** @typedef {(typeof messages)[number]} Message */

/**
 * A partition has the lane -1. So has a fault without a length, whose kind is "". Clicks may be a nanosecond apart, so
 * only `fromNs` and `toNs` give their order.
 */
const spells = run.spells.map(([kind, node, begins, ends, fromPlace, toPlace, fromNs, toNs, fromRow, toRow]) => ({
  kind,
  lane: node === "" ? -1 : lanes.indexOf(node),
  stops: kind === "kill" || kind === "pause",
  begins,
  ends,
  from: Math.trunc(fromNs / 1000),
  to: Math.trunc(toNs / 1000),
  fromNs,
  toNs,
  fromPlace,
  toPlace,
  fromRow,
  toRow,
  firstStep: 0,
  lastStep: Infinity,
}));
/** @typedef {(typeof spells)[number]} Spell */

/** An operation of the explanation has a `timeoutPlace` if its client gave up. Otherwise that is -1. */
const operations = run.operations.map((row) => {
  const [process, client, node, f, value, outcome, start, end, told, timeoutPlace] = row;
  const ending = { invoke: "no answer", info: "outcome unknown", fail: "failed" }[outcome] ?? outcome;
  const text = `${client} (process ${process})${node && ` at ${node}`}: ${f} ${shorten(value, 50)} → ${ending}`;
  return { client, outcome, start, end, told: told > 0, timeoutPlace, text };
});

/** The message at which the page opens. */
const decisive = run.decisive !== undefined ? messages[run.decisive] : undefined;

/** The failure's interval, if it lasts. */
const interval = run.focus && run.focus.from < run.focus.to ? run.focus : undefined;

/** The page's word for what its explanation is about. A run without a verdict has not failed. */
const FINDING = document.querySelector("main")?.dataset.verdict === "unknown" ? "finding" : "failure";
