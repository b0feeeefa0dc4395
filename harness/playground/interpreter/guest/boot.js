// The first script in an interpreter. It loads modules as Node.js does, and takes the calls of interpreter.js.

const PROGRAM = "node.js";
const DEMO = "helper_demo.js";

/** @type {Map<string, Function>} by the names of their files */
const compiled = new Map();
const main = { exports: {} };
native.loaded = new Map();

/**
 * @param {string} file
 * @param {{ exports: unknown }} module
 */
function runModule(file, module) {
  native.loaded.set(file, module);
  compiled.get(file)?.apply(module.exports, module === main ? [] : [load, module, module.exports, native]);
  if (file === "helper.js" || file === DEMO) load("./helper_host.js").watchHandlers(module.exports);
  return module;
}

/**
 * Is require() for all modules.
 * @param {string} name
 * @returns {any}
 */
function load(name) {
  const named = name.startsWith("./") ? `${name.slice(2).replace(/\.js$/, "")}.js` : name.replace(/^node:/, "");
  const file = named === PROGRAM ? DEMO : named;
  const module = native.loaded.get(file) ?? (compiled.has(file) && runModule(file, { exports: {} }));
  if (module) return module.exports;
  const ofNodeJs = [...native.loaded.keys()].filter((one) => !one.endsWith(".js")).sort();
  throw new Error(`there is no module ${name}: the page has ./helper.js, ./node, and parts of ${ofNodeJs.join(", ")}`);
}
load.main = main;

/**
 * @param {any} error
 * @param {string} code
 */
function describeSyntaxError(error, code) {
  const lines = code.trimEnd().split("\n");
  const number = Math.min(error.lineNumber ?? 1, lines.length);
  let what = String(error);
  if (error.lineNumber > lines.length) what = "SyntaxError: a bracket, a quote or a comment has no partner";
  else if (/^\s*(import|export)\b/.test(lines[number - 1])) what += " (this is no ES module: use require)";
  else if (/\bawait\b/.test(lines[number - 1])) what += " (await works only in a function that is marked async)";
  return `${what}\n    at ${PROGRAM}:${number}\n`;
}

/** @param {Record<string, string>} sources */
function compile({ [PROGRAM]: code, ...modules }) {
  for (const [file, source] of Object.entries(modules)) {
    compiled.set(file, native.evaluate(`(function (require, module, exports, native) {${source}})`, file));
  }
  for (const name of ["./console.js", "./collections.js", "./values.js", "./helper_host.js"]) load(name);
  try {
    const body = code.replace(/^#!/, "//");
    // With two functions the code may declare these names itself, as it may in the download.
    const scope = native.evaluate(`(require, module, exports) => (function () {${body}\n})`, PROGRAM);
    compiled.set(PROGRAM, scope(load, main, main.exports));
    return true;
  } catch (error) {
    native.print(1, describeSyntaxError(error, code));
    return false;
  }
}

function runProgram() {
  load("./helper.js");
  runModule(PROGRAM, main);
}

/** @type {((turn: object) => boolean) | undefined} */
let takeTurn;

/**
 * The first call has the sources, the second one the node's settings, and each further one a turn.
 * @param {string} json
 */
function receive(json) {
  if (takeTurn) return takeTurn(JSON.parse(json));
  if (compiled.size === 0) return compile(JSON.parse(json));
  takeTurn = load("./helper_host.js").prepare(JSON.parse(json), runProgram);
  return true;
}
