// One node of the code that the user has written. It gives the code and the labs' helper what they use of Node.js.

const LOG_MAX = 1 << 20; // characters in one turn; further lines are left out
const FRAMES_MAX = 4; // in the report of an exception

/**
 * Stands in for something that would make runs differ, or would act after the turn has ended.
 * @param {string} name
 * @param {string} remedy
 */
function unavailable(name, remedy) {
  const refuse = () => {
    throw new Error(`${name} is not available in a simulated node: ${remedy}`);
  };
  return new Proxy(function () {}, { get: refuse, apply: refuse, construct: refuse });
}

const USE_CALLBACKS = "give callbacks to helper.rpc and helper.after";
const UNAVAILABLE = {
  setTimeout: unavailable("setTimeout", "use helper.after"),
  setInterval: unavailable("setInterval", "use helper.after"),
  queueMicrotask: unavailable("queueMicrotask", "use helper.after"),
  Promise: unavailable("Promise", USE_CALLBACKS),
  Date: unavailable("Date", "use helper.wall or helper.now"),
  performance: unavailable("performance", "use helper.now"),
  crypto: unavailable("crypto", "use Math.random"),
  globalThis: unavailable("globalThis", "declare a variable"),
  self: unavailable("self", "declare a variable"),
};

/** @param {unknown} value */
function logged(value) {
  if (typeof value !== "object" || value instanceof Error) return String(value);
  try {
    return JSON.stringify(value, (_, item) => (item instanceof Set || item instanceof Map ? [...item] : item));
  } catch {
    return "(an object that is no JSON)";
  }
}

class ScriptNode {
  /**
   * @param {ScriptProgram} program
   * @param {number} seed
   */
  constructor(program, seed) {
    this.program = program;
    this.seed = seed;
    /** @type {((line: string) => void) | undefined} The helper's reader of stdin. */
    this.take = undefined;
    this.out = "";
    this.err = "";
  }

  /** @param {unknown[]} values */
  log(values) {
    if (this.err.length >= LOG_MAX) return;
    this.err += `${(values[0] === "%s" ? values.slice(1) : values).map(logged).join(" ")}\n`;
  }

  /** @param {{ console: object, Math: object }} shared with the code */
  loadHelper(shared) {
    const module = { exports: /** @type {Record<string, Function>} */ ({}) };
    const stdin = { on: (/** @type {string} */ _, /** @type {(line: string) => void} */ take) => (this.take = take) };
    const stdout = { write: (/** @type {string} */ text) => (this.out += text) };
    const process = { env: { EDDY_SEED: String(this.seed) }, stdout };
    this.program.helper({ ...shared, module, process, require: () => ({ createInterface: () => stdin }) });

    // Nobody would see the exceptions of an async handler, nor what it does after an await.
    const { exports: helper } = module;
    const { run } = helper;
    helper.run = (/** @type {Record<string, unknown>} */ handlers, /** @type {unknown} */ start) => {
      for (const [name, handler] of Object.entries({ start, ...handlers })) {
        const isAsync = Object(handler)[Symbol.toStringTag] === "AsyncFunction";
        if (isAsync) throw new Error(`${name} must not be async: ${USE_CALLBACKS}`);
      }
      run(handlers, start);
    };
    return helper;
  }

  /** Runs the top level of the code. */
  load() {
    const log = (/** @type {unknown[]} */ ...values) => this.log(values);
    const shared = { console: { error: log, warn: log }, Math: Object.create(Math) };
    const helper = this.loadHelper(shared);
    const require = (/** @type {string} */ name) => {
      if (name === "./helper.js") return helper;
      throw new Error(`there is no module ${name}: the page has only ./helper.js`);
    };
    this.program.code({ ...UNAVAILABLE, ...shared, require })();
    if (!this.take) throw new Error("the code has not called helper.run()");
    return this.take;
  }

  /**
   * Words an exception as Node.js does, with only the frames of the user's code.
   * @param {unknown} error
   */
  traceback(error) {
    if (!(error instanceof Error)) return `Uncaught ${logged(error)} (throw an Error to see its line)\n`;
    const places = [...String(error.stack).matchAll(/blob:\S*:(\d+):\d+\)?$/gm)];
    const lines = places.map(([, line]) => Number(line) - this.program.linesBefore).filter((line) => line > 0);
    return [error, ...[...new Set(lines)].slice(0, FRAMES_MAX).map((line) => `    at node.js:${line}`), ""].join("\n");
  }

  /**
   * @param {string} line
   * @returns {Turn}
   */
  turn(line) {
    this.out = this.err = "";
    try {
      (this.take ?? this.load())(line);
      return [this.out, this.err, true];
    } catch (error) {
      return [this.out, this.err + this.traceback(error), false];
    }
  }
}
