// Messages, timers and a disk for a node, in eddy's simulator and in real time. TASKS.md explains each name.
// It runs on Node.js 12 and later.
const host = require("./helper_host.js");
const timers = require("./helper_timers.js");

/** @typedef {Record<string, any>} Body */
/** @typedef {Record<string, (src: string, body: Body) => unknown>} Handlers */
/** @typedef {(records: any[]) => unknown} Start */
/** @typedef {(reply: Body) => unknown} OnReply */

const RPC_TIMEOUT_MS = 1000;
const SERVICES = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];
const KEYS_SHOWN = 6; // of an object, in an error
const WARNINGS_MAX = 10;

const simulated = Boolean(process.env.EDDY_SEED);
const seed = Number(process.env.EDDY_SEED);
// The ids of requests begin at random, so that a reply from before a kill fits no request after it.
const firstId = simulated ? seed >>> 2 : Math.floor(Math.random() * 2 ** 30);

/** @type {Map<number, {callback: OnReply, timer: timers.Timer}>} those that wait for a reply, by msg_id */
const requests = new Map();
/** @type {Body | undefined} it has the time */
let latestTurn;
/** @type {(() => unknown) | undefined} */
let describe;
/** @type {string[]} empty until init */
let nodes = [];
/** @type {Set<string> | undefined} the names of all nodes and services, whatever the program does to `nodes` */
let servers;
/** @type {Set<string>} the sender and msg_id of each request whose handler is running and has not replied */
const unanswered = new Set();
/** @type {Set<string>} the topics of the warnings so far */
const warned = new Set();
let records = /** @type {any[]} */ ([]), watched = false;
let lastId = firstId, shown = "", allowance = 4 << 20; // how many bytes further states may take

if (simulated) require("./helper_seeded.js")(seed, () => latestTurn || (latestTurn = host.peek()));
console.log = console.info = console.debug = console.dir = console.error; // they write to the node's log

// Before version 15 Node.js would only warn, and no version shows a reason that is no Error.
process.on("unhandledRejection", (reason) => {
  if (process.listenerCount("unhandledRejection") > 1) return;
  throw reason instanceof Error ? reason : new Error(`nothing has caught a promise's rejection: ${sortedJson(reason)}`);
});

// ---- arguments

/** @type {(value: unknown) => boolean} */
const isFunction = (value) => typeof value === "function";
/** @type {(value: unknown) => boolean} */
const isTime = (value) => !Number.isNaN(Number(value));
/** @type {(value: unknown) => boolean} */
const isObject = (value) =>
  typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Promise);

/** @param {unknown} value */
function kindOf(value) {
  if (isFunction(value)) return "a function";
  if (isObject(value)) return `{${Object.keys(Object(value)).slice(0, KEYS_SHOWN).join(", ")}}`;
  if (Array.isArray(value)) return "an array";
  if (value instanceof Promise) return "a promise";
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}

/**
 * Returns the error for a wrong call of the helper. Its stack begins at the caller's line.
 * @type {(called: Function, takes: string, given: unknown[]) => Error}
 */
function wrongCall(called, takes, given) {
  while (given.length > 1 && given[given.length - 1] === undefined) given.pop();
  const error = new TypeError(`helper.${called.name} takes ${takes}, but got (${given.map(kindOf).join(", ")})`);
  if (Error.captureStackTrace) Error.captureStackTrace(error, called);
  return error;
}

// ---- warnings: a correct program may do each of these things, so none of them throws

/** Returns "node.js:12: " for the program's innermost frame, or "" if the stack does not tell it from the helper's. */
function callerPlace() {
  const places = Array.from(String(new Error().stack).match(/[^\s(/]+\.[cm]?js:\d+/g) || []);
  const index = places.findIndex((place) => !/^helper(_[a-z]+)?\.js:/.test(place));
  return index > 0 ? `${places[index]}: ` : "";
}

/**
 * Logs one warning per topic. eddy shows it if the run fails.
 * @type {(topic: string, text: string, place?: () => string) => void}
 */
function warn(topic, text, place = callerPlace) {
  if (warned.has(topic) || warned.size === WARNINGS_MAX) return;
  warned.add(topic);
  console.error(`@warning ${place()}${text}`);
}

/**
 * Warns if JSON turns a part of a message of this type into {} or null.
 * @type {(type: unknown, value: any, name: string) => void}
 */
function checkCarried(type, value, name) {
  const lose = (/** @type {string} */ what, /** @type {string} */ remedy) =>
    warn(`${what} in ${kindOf(type)}`, `"${name}" is ${what}, which no message can hold: ${remedy}`);
  if (typeof value === "number" && !Number.isFinite(value)) lose(String(value), "check what it was computed from");
  if (typeof value !== "object" || value === null || isFunction(value.toJSON)) return;
  if (value instanceof Promise) lose("a promise", "await it");
  if (value instanceof Set) lose("a Set", "send [...set]");
  if (value instanceof Map) lose("a Map", "send Object.fromEntries(map)");
  const isArray = Array.isArray(value);
  for (const key of Object.keys(value)) checkCarried(type, value[key], isArray ? `${name}[${key}]` : key);
}

/** The members of a reply, for the promise of one. The program may still set them. */
const NOT_AWAITED = Object.fromEntries(["type", "code", "text", "value"].map((name) => [name, {
  configurable: true,
  get: () => warn("await", `helper.rpc returns a promise, which has no .${name}: await it`),
  set(/** @type {unknown} */ value) {
    Object.defineProperty(this, name, { value, writable: true, enumerable: true });
  },
}]));

/**
 * Calls a request's handler, and warns if it returns the reply in place of sending it.
 * @type {(handlers: Handlers, src: string, request: Body) => void}
 */
function handle(handlers, src, request) {
  const { type } = request, key = `${src} ${request.msg_id}`;
  const check = (/** @type {any} */ result) => {
    if (!unanswered.delete(key) || !isObject(result) || result.type !== `${type}_ok`) return;
    if (result.in_reply_to !== undefined) return; // it is the reply to an RPC of the handler
    warn(`result of ${type}`, `the handler of "${type}" returned a body without replying: use helper.reply`, () => "");
  };
  // Any other promise may have a catch() of the program's, and then() would add a rejection that nothing catches.
  const isAsync = handlers[type].constructor.name === "AsyncFunction";
  unanswered.add(key);
  const result = handlers[type](src, request);
  if (isAsync && result instanceof Promise) result.then(check);
  else check(result);
}

// ---- messages and turns

/** @type {(ms: number, callback: () => unknown) => timers.Timer} */
const setTimer = (ms, callback) => timers.add(helper.now + Math.max(Math.round(ms), 1), callback);

/** @type {(dest: string, body: Body, callback: OnReply, timeoutMs: number) => void} */
function ask(dest, body, callback, timeoutMs) {
  const id = ++lastId;
  const timer = setTimer(timeoutMs, () => {
    requests.delete(id);
    callback({ type: "error", code: 0, text: `${dest} did not answer in time` });
  });
  requests.set(id, { callback, timer });
  helper.send(dest, { ...body, msg_id: id });
}

/** @type {(handlers: Handlers, src: string, body: Body) => void} */
function deliver(handlers, src, body) {
  if (body.in_reply_to > firstId && body.in_reply_to <= lastId) {
    const request = requests.get(body.in_reply_to);
    if (!request) return; // it is late, or a copy
    requests.delete(body.in_reply_to);
    timers.remove(request.timer);
    request.callback(body);
  } else if (handlers[body.type]) {
    handle(handlers, src, body);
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
  let state;
  try {
    state = sortedJson(describe());
  } catch (error) { // a run must be the same whether anybody watches it or not
    state = sortedJson({ "helper.show": String(error) });
  }
  allowance -= state.length;
  if (state !== shown) host.say(`@state ${state}`);
  shown = state;
}

/**
 * Yields the callbacks of a turn. The host calls each, and lets its promises go on before it takes the next.
 * @param {Body} turn
 * @param {Handlers} handlers
 * @param {Start} [start]
 * @returns {Iterator<() => unknown>}
 */
function* work(turn, handlers, start) {
  const { now, wall, src, body } = (latestTurn = turn);
  helper.now = now;
  helper.wall = wall;
  timers.setTime(now);
  while (timers.nextDue() <= now) yield timers.takeNext();
  if (turn.stored) [records, watched] = [turn.stored, turn.watched];
  if (body && body.type === "init") {
    const members = body.initial_member_ids;
    const initialMembers = members && !members.includes(body.node_id) ? members : null;
    Object.assign(helper, { me: body.node_id, nodes: body.node_ids, initialMembers });
    servers = new Set([...body.node_ids, ...SERVICES]);
    helper.send(src, { type: "init_ok", in_reply_to: body.msg_id });
    if (start) yield () => start(records);
  } else if (body && helper.me) { // what comes before init is lost, as if the node were still dead
    yield () => deliver(handlers, src, body);
  }
  if (watched && helper.me) showState();
  host.say(`done ${timers.nextDue() < Infinity ? timers.nextDue() : ""}`);
}

const helper = {
  me: "", now: 0, wall: 0,

  /** only at a node whose disk eddy has wiped */
  initialMembers: /** @type {string[] | null} */ (null),

  /** @type {string[]} */
  get nodes() {
    if (!servers) warn("nodes", "helper.nodes was read before init: read it in a handler, or in start()");
    return nodes;
  },
  set nodes(names) { nodes = names; },

  /** @type {(dest: string, body: Body) => void} */
  send: (dest, body) => {
    if (typeof dest !== "string" || !isObject(body)) {
      throw wrongCall(helper.send, "a node's name and a body", [dest, body]);
    }
    if (servers && !servers.has(dest) && !dest.startsWith("c")) {
      warn("dest", `there is no node, client or service called ${kindOf(dest)}`);
    }
    const line = JSON.stringify({ src: helper.me, dest, body });
    if (line.includes("null") || line.includes("{}")) checkCarried(body.type, body, "body");
    unanswered.delete(`${dest} ${body.in_reply_to}`);
    host.say(line);
  },

  /** @type {(src: string, request: Body, body: Body) => void} */
  reply: (src, request, body) => {
    if (typeof src !== "string" || !isObject(request) || !isObject(body)) {
      throw wrongCall(helper.reply, "three arguments (the sender, its request, your reply)", [src, request, body]);
    }
    if (request.msg_id === undefined && src.startsWith("c")) {
      throw wrongCall(helper.reply, "the client's request second, with its msg_id", [src, request, body]);
    }
    helper.send(src, { ...body, in_reply_to: request.msg_id });
  },

  /** @type {(ms: number, callback: () => unknown) => void} */
  after: (ms, callback) => {
    if (!isTime(ms) || !isFunction(callback)) {
      throw wrongCall(helper.after, "the milliseconds first, and then a function", [ms, callback]);
    }
    setTimer(ms, callback);
  },

  /**
   * Returns a promise to await. Meanwhile other handlers and timers run.
   * @type {(ms: number) => Promise<void>}
   */
  sleep: (ms) => {
    if (!isTime(ms)) throw wrongCall(helper.sleep, "milliseconds", [ms]);
    return new Promise((resolve) => setTimeout(resolve, Math.min(ms, timers.DELAY_MAX)));
  },

  /**
   * Sends a request. Calls the callback once: with the reply, or with error 0 if none has come in time. Without a
   * callback it returns a promise of the same body, which an error does not reject.
   * @type {{
   *   (dest: string, body: Body, timeoutMs?: number): Promise<Body>,
   *   (dest: string, body: Body, callback: OnReply, timeoutMs?: number): void,
   * }}
   */
  rpc: (/** @type {string} */ dest, /** @type {Body} */ body, /** @type {any[]} */ ...rest) => {
    const hasCallback = isFunction(rest[0]);
    const [timeoutMs = RPC_TIMEOUT_MS, surplus] = hasCallback ? [rest[1]] : rest;
    if (typeof dest !== "string" || !isObject(body) || !isTime(timeoutMs) || surplus !== undefined) {
      throw wrongCall(helper.rpc, "(node, body, ms) or (node, body, callback, ms)", [dest, body, ...rest]);
    }
    if (hasCallback) return /** @type {any} */ (ask(dest, body, rest[0], timeoutMs));
    /** @type {OnReply} */
    let resolve = () => undefined;
    const reply = new Promise((fulfil) => (resolve = fulfil));
    ask(dest, body, resolve, timeoutMs); // outside the promise, so that a wrong body throws at the caller's line
    return Object.defineProperties(reply, NOT_AWAITED);
  },

  /** @type {(record: unknown) => void} */
  store: (record) => {
    const json = JSON.stringify(record);
    if (json === undefined) throw wrongCall(helper.store, "a value that JSON can hold", [record]);
    host.say(`store ${json}`);
  },

  /** @type {(records: unknown[]) => void} */
  replace: (records) => {
    const json = String(JSON.stringify(records));
    if (!json.startsWith("[")) throw wrongCall(helper.replace, "an array of records", [records]);
    host.say(`replace ${json}`);
  },

  /**
   * All nodes that ever claim this key must name the same value. Otherwise eddy ends the run.
   * @type {(key: string, value: unknown) => void}
   */
  claim: (key, value) => { host.say(`@claim ${key} = ${sortedJson(value)}`); },

  /**
   * Lets eddy count how often the nodes came here.
   * @type {(place: string) => void}
   */
  reached: (place) => { host.say(`@reached ${place}`); },

  /**
   * The page of a run shows what the function returns after each message and timer. It must change nothing.
   * @type {(describe: () => unknown) => void}
   */
  show: (state) => {
    if (state && !isFunction(state)) throw wrongCall(helper.show, "a function that returns the state", [state]);
    describe = state;
  },

  /** @type {(handlers: Handlers, start?: Start) => void} */
  run: (handlers, start) => {
    if (!isObject(handlers) || (start && !isFunction(start))) {
      throw wrongCall(helper.run, "an object with handlers, and perhaps a function", [handlers, start]);
    }
    host.serve((turn) => work(turn, handlers, start));
  },
};
module.exports = helper;
