// Stands in for the labs' file of this name, which describes the exports. It is the event loop of a node in the page.
const { describeUncaught, linesOf, renewLog, writeLog } = require("./console.js");

/** @type {((turn: object) => Iterator<() => unknown>) | undefined} */
let work;
/** @type {object | undefined} */
let firstTurn;
let notesSenders = false;
/** @type {string[]} The lines of this turn for stdout. */
const output = [];
let remarks = "";

/** @type {Map<object, unknown>} The reasons of the promises that nothing has caught so far. */
const rejected = new Map();
native.onRejected = (promise, reason) => void rejected.set(promise, reason);
native.onHandled = (promise) => void rejected.delete(promise);

/** @type {Record<string, Function[]>} */
const listeners = { uncaughtException: [], unhandledRejection: [] };

const queueMicrotask = (/** @type {() => void} */ callback) => void Promise.resolve().then(() => callback());

const process = {
  argv: ["node", "node.js"],
  env: /** @type {Record<string, string>} */ ({}),
  pid: 0,
  stderr: { write: writeLog },
  get stdin() {
    throw new Error("in the page only the helper has stdin and stdout: use helper.run and helper.send");
  },
  /** @returns {void} */
  get stdout() {
    return process.stdin;
  },
  exit(status = 0) {
    throw new Error(`the node has called process.exit(${status})`);
  },
  /** @type {(callback: Function, ...values: unknown[]) => void} */
  nextTick: (callback, ...values) => queueMicrotask(() => callback(...values)),
  /** @type {(event: string, listener: Function) => object} */
  on(event, listener) {
    listeners[event]?.push(listener);
    return process;
  },
  listenerCount: (/** @type {string} */ event) => listeners[event]?.length ?? 0,
};
Object.assign(globalThis, { global: globalThis, process, queueMicrotask });
native.loaded.set("process", { exports: process });

/** @param {() => unknown} callback */
function attempt(callback) {
  try {
    callback();
  } catch (error) {
    if (listeners.uncaughtException.length === 0) throw error;
    for (const listener of listeners.uncaughtException) listener(error);
  }
  native.settle();
}

/**
 * Runs a callback, and all promises that can go on after it.
 * @param {() => unknown} callback
 */
function runJob(callback) {
  attempt(callback);
  if (rejected.size === 0) return;
  for (const [promise, reason] of rejected) {
    rejected.delete(promise);
    attempt(() => listeners.unhandledRejection.forEach((listener) => listener(reason, promise)));
  }
}

/** @param {string} line */
function say(line) {
  if (notesSenders && line[0] === "{") output.push(`line ${linesOf(new Error())[0] ?? 0}`); // for script.c
  if (line[0] === "@") remarks += `${line}\n`;
  else output.push(line);
}

/** @type {Record<string, any>[]} What the code has given to node.on(), and to helper.run(). */
const handlerTables = [{}];

/** @param {Record<string, Function>} library the exports of helper.js or of helper_demo.js */
function watchHandlers(library) {
  const { run, on } = library;
  /** @type {Record<string, (...given: any[]) => void>} Errors name the function that was called. */
  const watched = {
    run: (...given) => void (run(...given), handlerTables.push(given[0])),
    on: (type, handler) => void (on(type, handler), (handlerTables[0][type] = handler)),
  };
  Object.assign(library, run ? { run: watched.run } : { on: watched.on });
}

/** @param {{ src?: string, body?: { type?: string } }} turn */
function noteHandler({ src = "", body: { type = "" } = {} }) {
  const handler =
    src[0] === "c" && handlerTables.map((table) => table[type]).find((one) => one?.fileName === "node.js");
  if (handler) output.push(`handler ${handler.lineNumber} ${type}`); // for script.c
}

/**
 * Returns the function that takes a turn, and returns whether the node still lives.
 * @param {{ seed: number, notesSenders: boolean }} settings
 * @param {() => void} runProgram
 */
function prepare(settings, runProgram) {
  process.env.EDDY_SEED = String(settings.seed);
  process.pid = 2 + (settings.seed >>> 10);
  notesSenders = settings.notesSenders;
  return (/** @type {object} */ turn) => {
    try {
      if (!firstTurn) {
        firstTurn = turn;
        runJob(runProgram);
      }
      if (!work) throw new Error("the code has not called helper.run() or node.main()");
      if (notesSenders) noteHandler(turn);
      for (let jobs = work(turn), job = jobs.next(); !job.done; job = jobs.next()) runJob(job.value);
    } catch (error) {
      native.print(1, `${describeUncaught(error)}\n`);
      return false;
    }
    if (remarks) native.print(1, remarks);
    native.print(0, `${output.join("\n")}\n`);
    output.length = 0;
    remarks = "";
    renewLog();
    return true;
  };
}

module.exports = {
  prepare,
  say,
  watchHandlers,
  serve: (/** @type {typeof work} */ given) => void (work = given),
  needTurn() {}, // here no code can run outside of one
  peek: () => firstTurn,
  /** @type {(name: string, members: object) => void} */
  amendModule: (name, members) => void native.loaded.set(name, { exports: members }),
};
