// The log of a node in the page.

const LOG_MAX = 1 << 20; // characters in one turn; further lines are left out
const FRAMES_MAX = 4; // in the report of an exception

let room = LOG_MAX;

/**
 * Returns the lines of the user's code in a stack, the innermost first.
 * @param {Error} error
 */
const linesOf = (error) => [...String(error.stack).matchAll(/\bnode\.js:(\d+)/g)].map(([, line]) => Number(line));

/**
 * Words an error as Node.js does, with only the frames of the user's code.
 * @param {Error} error
 */
const describeError = (error) =>
  [error, ...[...new Set(linesOf(error))].slice(0, FRAMES_MAX)].join("\n    at node.js:");

/**
 * Words the exception that ends a node. It has the line of the user's code, or says that this is unknown.
 * @param {unknown} error
 */
function describeUncaught(error) {
  if (!(error instanceof Error)) return `Uncaught ${logged(error)}\n    at an unknown line (throw an Error to see it)`;
  return `${describeError(error)}${linesOf(error).length > 0 ? "" : "\n    at an unknown line"}`;
}

/** @param {unknown} value */
function logged(value) {
  if (value instanceof Error) return describeError(value);
  if (typeof value !== "object" || value instanceof Promise) return String(value);
  try {
    return JSON.stringify(value, (_, item) => (item instanceof Set || item instanceof Map ? [...item] : item));
  } catch {
    return "(an object that is no JSON)";
  }
}

/** @param {unknown} text */
function writeLog(text) {
  if (room > 0) native.print(1, String(text));
  room -= String(text).length;
}

function renewLog() {
  room = LOG_MAX;
}

/** @param {unknown[]} values The first one may be a format. */
function log(...values) {
  if (room <= 0) return;
  if (typeof values[0] === "string" && values[0].includes("%")) {
    values[0] = values[0].replace(/%[sdifjoO]/g, (mark) => (values.length > 1 ? logged(values.splice(1, 1)[0]) : mark));
  }
  writeLog(`${values.map(logged).join(" ")}\n`);
}

// The helper adds log, info, debug and dir.
const console = {
  error: log,
  warn: log,
  table: log,
  trace: log,
  /** @type {(holds: unknown, ...values: unknown[]) => void} */
  assert: (holds, ...values) => void (holds || log("Assertion failed", ...values)),
};
Object.assign(globalThis, { console });

module.exports = { describeUncaught, linesOf, renewLog, writeLog };
