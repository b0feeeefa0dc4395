// Runs the user's code in QuickJS (binding.c). Unlike the browser's own engine, that can finish all pending promises
// within a call from eddy. Each node has an instance with a memory of its own, and can do nothing but print.

const STEPS_PER_POLL = 10_000;
const STEPS_MAX = 20_000_000; // jumps and calls in one turn
const STEPS_GRACE = 100 * STEPS_PER_POLL; // to meet a line of the user, which a loop of promises leaves all the time
const MEMORY_MAX = 256 << 20; // bytes of one node
const FRAMES_MAX = 4; // in the report of a limit
const STOPPED_LOG_MAX = 20_000; // characters
const WASI_ENOSYS = 52;

const TOO_MANY_STEPS =
  `An endless loop? Your code was stopped after ${STEPS_MAX / 1e6} million steps without a break. ` +
  "Time and messages stand still until a handler returns, or awaits a reply or a timer.";
const TOO_MUCH_MEMORY = `Your code was stopped, since one node needs more than ${MEMORY_MAX >> 20} MiB of memory.`;

/** A mistake of the code that ends the whole job. */
class CodeStopped extends Error {
  /** The beginning of what the node has logged in its last turn. */
  log = "";
}

/** One instance of quickjs.wasm. After an exception it is useless. */
class Interpreter {
  /** @type {InterpreterExports} */
  #exports;
  #steps = 0;
  #encoder = new TextEncoder();
  #decoder = new TextDecoder();
  /** What the last call has printed on stdout and stderr. */
  printed = ["", ""];

  /** @param {WebAssembly.Module} module */
  constructor(module) {
    /** @type {Record<string, (...numbers: number[]) => unknown>} */
    const functions = {
      host_print: (stream, text, length) => void (this.printed[stream ? 1 : 0] += this.#textAt(text, length)),
      host_poll: () => this.#checkLimits(),
      // The C library gets an empty environment, and the time 0.
      environ_sizes_get: (count, size) => void this.memory.fill(0, count, count + 4).fill(0, size, size + 4),
      environ_get: () => 0,
      clock_time_get: (_clock, _precision, time) => void this.memory.fill(0, time, time + 8),
    };
    const imports = new Proxy(functions, { get: (_, name) => functions[String(name)] ?? (() => WASI_ENOSYS) });
    this.#exports = Object(new WebAssembly.Instance(module, { env: imports, wasi_snapshot_preview1: imports }).exports);
  }

  /** Between two calls it holds all state of the interpreter. */
  get memory() {
    return new Uint8Array(this.#exports.memory.buffer);
  }

  /** @param {Uint8Array} image a copy of an interpreter's memory */
  restore(image) {
    const pages = (image.length - this.memory.length) >> 16;
    if (pages > 0) this.#exports.memory.grow(pages);
    this.memory.set(image);
  }

  /** @param {string} source of the function that binding_begin() takes */
  begin(source) {
    this.#exports._initialize();
    this.#exports.begin(this.#put(source));
  }

  /**
   * Returns what the receiver has returned. Throws CodeStopped past a limit.
   * @param {string | Uint8Array} text
   */
  call(text) {
    this.#steps = 0;
    this.printed = ["", ""];
    try {
      return Boolean(this.#exports.call(this.#put(text)));
    } catch (error) {
      // The browser's own stack may end before that of QuickJS.
      const what = error instanceof CodeStopped ? error.message : String(error);
      const places = this.#places();
      const stopped = new CodeStopped([what, ...(places.length > 0 ? places : ["an unknown line"])].join("\n    at "));
      throw Object.assign(stopped, { log: this.printed[1].slice(0, STOPPED_LOG_MAX) });
    }
  }

  /** @param {string | Uint8Array} text */
  #put(text) {
    const bytes = typeof text === "string" ? this.#encoder.encode(text) : text;
    const room = this.#exports.room(bytes.length);
    this.memory.set(bytes, room);
    return bytes.length;
  }

  /**
   * @param {number} address
   * @param {number} length
   */
  #textAt(address, length) {
    return this.#decoder.decode(new Uint8Array(this.#exports.memory.buffer, address, length));
  }

  #checkLimits() {
    const excess = (this.#steps += STEPS_PER_POLL) - STEPS_MAX;
    if (excess > STEPS_GRACE || (excess > 0 && this.#places().length > 0)) throw new CodeStopped(TOO_MANY_STEPS);
    if (this.memory.length > MEMORY_MAX) throw new CodeStopped(TOO_MUCH_MEMORY);
  }

  /** Returns the lines at which the user's code stands, or stood when it was cut short, the innermost first. */
  #places() {
    const before = this.printed[0];
    this.#exports.trace();
    const stack = this.printed[0].slice(before.length);
    this.printed[0] = before;
    return [...new Set(stack.match(/\bnode\.js:\d+/g))].slice(0, FRAMES_MAX);
  }
}

/** Compiles the code once, and starts each node from a copy of that memory. */
class CompiledCode {
  #module;
  #image;
  /** @type {Interpreter[]} Browsers are slow to free instances, and allow only so many. */
  #unused = [];

  /**
   * Throws CodeStopped for a syntax error.
   * @param {ScriptProgram} program
   */
  constructor({ module, sources }) {
    const { "boot.js": boot, ...modules } = sources;
    const first = new Interpreter(module);
    first.begin(`(native) => { ${boot}\nreturn receive; }`);
    if (!first.call(JSON.stringify(modules))) throw new CodeStopped(first.printed[1].trimEnd());
    this.#module = module;
    this.#image = first.memory;
  }

  /**
   * Returns a node, whose further calls are its turns.
   * @param {{ seed: number, notesSenders: boolean }} settings
   */
  start(settings) {
    const node = this.#unused.pop() ?? new Interpreter(this.#module);
    node.restore(this.#image);
    node.call(JSON.stringify(settings));
    return node;
  }

  /** @param {Interpreter} node */
  end(node) {
    if (node.memory.length <= MEMORY_MAX) this.#unused.push(node);
  }
}
