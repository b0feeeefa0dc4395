// Messages, timers and a disk for a node, in eddy's simulator and in real time. TASKS.md explains each name.
// It runs on Node.js 12 and later.
/** @typedef {Record<string, any>} Body */
/** @typedef {Record<string, (src: string, body: Body) => void>} Handlers */
/** @typedef {{due: number, callback: () => void}} Timer */

const simulated = Boolean(process.env.EDDY_SEED);
let seed = Number(process.env.EDDY_SEED);
// The ids of requests begin at random, so that a reply from before a kill fits no request after it.
const firstId = simulated ? seed >>> 2 : Math.floor(Math.random() * 2 ** 30);
if (simulated) Math.random = () => (seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0) / 2 ** 32;
console.log = console.error; // it writes to the node's log

/** @type {Timer[]} */
const timers = [];
/** @type {Map<number, {callback: (reply: Body) => void, timer: Timer}>} those that wait for a reply, by msg_id */
const requests = new Map();
/** @type {string[]} what this turn tells the host */
let lines = [];
/** @type {(() => unknown) | undefined} */
let describe;
let lastId = firstId, shown = "", allowance = 4 << 20; // how many bytes further states may take

/** @type {(ms: number, callback: () => void) => Timer} */
function setTimer(ms, callback) {
  const timer = { due: helper.now + Math.max(Math.round(ms), 1), callback };
  timers.push(timer);
  timers.sort((a, b) => a.due - b.due);
  return timer;
}

/** @type {(handlers: Handlers, src: string, body: Body) => void} */
function deliver(handlers, src, body) {
  if (body.in_reply_to > firstId && body.in_reply_to <= lastId) {
    const request = requests.get(body.in_reply_to);
    if (!request) return; // it is late, or a copy
    requests.delete(body.in_reply_to);
    timers.splice(timers.indexOf(request.timer), 1);
    request.callback(body);
  } else if (handlers[body.type]) {
    handlers[body.type](src, body);
  } else if (body.in_reply_to !== undefined) { // perhaps for a request from before a kill
    console.log(`dropped a reply that nothing waits for: ${JSON.stringify(body)}`);
  } else {
    throw new Error(`helper.run() has no handler for the type of ${JSON.stringify(body)}`);
  }
}

/**
 * JSON with sorted keys, also of sets and maps.
 * @type {(value: unknown) => string}
 */
const sortedJson = (value) => JSON.stringify(value === undefined ? null : value, (_, item) => {
  if (item instanceof Set) return [...item].sort((a, b) => (a < b ? -1 : Number(a > b)));
  if (item === null || typeof item !== "object" || Array.isArray(item)) return item;
  const entries = item instanceof Map ? [...item] : Object.entries(item);
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
});

/** A large state is shown less often, so that a long run stays cheap. */
function showState() {
  allowance += 512;
  if (!describe || allowance < 0) return;
  const state = sortedJson(describe());
  allowance -= state.length;
  if (state !== shown) lines.push(`@state ${state}`);
  shown = state;
}

/**
 * Takes turns from the simulator (eddy's docs/reference/cooperation.md).
 * @type {(take: (turn: Body) => string[]) => void}
 */
function simulate(take) {
  require("readline").createInterface(process.stdin).on("line", (/** @type {string} */ line) => {
    let output = "";
    for (const said of take(JSON.parse(line))) {
      if (said.startsWith("@")) console.error("%s", said);
      else output += `${said}\n`;
    }
    process.stdout.write(output);
  });
}

const helper = {
  me: "", nodes: /** @type {string[]} */ ([]), now: 0, wall: 0,

  /** @type {(dest: string, body: Body) => void} */
  send: (dest, body) => { lines.push(JSON.stringify({ src: helper.me, dest, body })); },

  /** @type {(src: string, request: Body, body: Body) => void} */
  reply: (src, request, body) => helper.send(src, { ...body, in_reply_to: request.msg_id }),

  /** @type {(ms: number, callback: () => void) => void} */
  after: (ms, callback) => { setTimer(ms, callback); },

  /**
   * Sends a request. Calls callback once: with the reply, or with error 0 if none has come in time.
   * @type {(dest: string, body: Body, callback: (reply: Body) => void, timeoutMs?: number) => void}
   */
  rpc: (dest, body, callback, timeoutMs = 1000) => {
    const id = ++lastId;
    const timer = setTimer(timeoutMs, () => {
      requests.delete(id);
      callback({ type: "error", code: 0, text: `${dest} did not answer in time` });
    });
    requests.set(id, { callback, timer });
    helper.send(dest, { ...body, msg_id: id });
  },

  /** @type {(record: unknown) => void} */
  store: (record) => { lines.push(`store ${JSON.stringify(record)}`); },

  /** @type {(records: unknown[]) => void} */
  replace: (records) => { lines.push(`replace ${JSON.stringify(records)}`); },

  /**
   * All nodes that ever claim this key must name the same value. Otherwise eddy ends the run.
   * @type {(key: string, value: unknown) => void}
   */
  claim: (key, value) => { lines.push(`@claim ${key} = ${sortedJson(value)}`); },

  /**
   * Lets eddy count how often the nodes came here.
   * @type {(place: string) => void}
   */
  reached: (place) => { lines.push(`@reached ${place}`); },

  /**
   * The page of a run shows what the function returns after each message and timer. It must change nothing.
   * @type {(describe: () => unknown) => void}
   */
  show: (state) => { describe = state; },

  /** @type {(handlers: Handlers, start?: (records: any[]) => void) => void} */
  run: (handlers, start) => {
    let records = /** @type {any[]} */ ([]), watched = false;
    const host = simulated ? simulate : require("./helper_real.js");
    host((turn) => {
      const { now, wall, src, body } = turn;
      Object.assign(helper, { now, wall });
      while (timers.length > 0 && timers[0].due <= now) timers.splice(0, 1)[0].callback();
      if (turn.stored) [records, watched] = [turn.stored, turn.watched];
      if (body && body.type === "init") {
        Object.assign(helper, { me: body.node_id, nodes: body.node_ids });
        helper.reply(src, body, { type: "init_ok" });
        if (start) start(records);
      } else if (body && helper.me) { // what comes before init is lost, as if the node were still dead
        deliver(handlers, src, body);
      }
      if (watched && helper.me) showState();
      const said = [...lines, `done ${timers.length > 0 ? timers[0].due : ""}`];
      lines = [];
      return said;
    });
  },
};
module.exports = helper;
