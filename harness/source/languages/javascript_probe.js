// Tells eddy the stack of each message to stdout, and if it asks for them the lines that run (harness/source/probe.h).
"use strict";

const fs = require("fs");

const EDDY = 0x7edd0000;
const FRAMES = 40;
const FRAME = /^ +at (?:async )?(?:(.*?) \()?(?:file:\/\/)?(\/.*):(\d+):\d+\)?$/;
const HELPER = /\/helper(_[a-z]+)?\.js$/; // of the labs
const ENCODED_MAX = 10000;
const writeSync = fs.writeSync;

/** @type {Map<string, ReturnType<typeof frames>>} the stacks of the latest messages that became JSON, by that text */
const encoded = new Map();

let task = 0; // the number of the input on which the program works, while eddy gets the lines

/** @param {string} path or a URL */
function isOwn(path) {
  return /^(file:)?\//.test(path) && !path.includes(`${__dirname}/`) && !path.includes("/node_modules/");
}

/**
 * Returns the user's frames. It reads the text of a stack, since only that follows TypeScript's source maps.
 * @returns {(string | number)[][]}
 */
function frames() {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = FRAMES;
  const lines = String(new Error().stack).split("\n");
  Error.stackTraceLimit = limit;
  return lines.flatMap((line) => {
    const [, name, path, number] = FRAME.exec(line) || [];
    if (!path || !isOwn(path) || line.includes("(eval at ")) return [];
    return [[line.includes("file://") ? decodeURI(path) : path, Number(number), name || "<anonymous>", 0]];
  });
}

/**
 * A library may keep messages, and write them when no line of the user runs. Then the stack of their encoding counts.
 * @param {unknown} output
 */
function tell(output) {
  const [text, stack] = [String(output), frames()];
  const isDeferred = stack.every(([path]) => HELPER.test(String(path)));
  for (const part of isDeferred ? text.split(/(?<=\n)/) : [text]) {
    const sender = (isDeferred && encoded.get(part.trimEnd())) || stack;
    writeSync(EDDY, JSON.stringify(["print", task, sender, part]));
  }
}

JSON.stringify = new Proxy(JSON.stringify, {
  apply(stringify, self, args) {
    const text = Reflect.apply(stringify, self, args);
    if (text === undefined || text[0] !== "{" || !text.includes('"dest":')) return text;
    if (encoded.size === ENCODED_MAX) encoded.delete(String(encoded.keys().next().value));
    encoded.set(text, frames());
    return text;
  },
});

fs.writeSync = (...args) => {
  if (args[0] === 1) tell(args[1]);
  return writeSync(...args);
};

// Merely touching process.stdout would make the pipe non-blocking. So this goes to its class.
const socket = require("net").Socket.prototype;
const write = socket.write;
socket.write = function (/** @type {unknown[]} */ ...args) {
  if (this.fd === 1) tell(args[0]);
  return write.apply(this, args);
};

function tellLine() {
  writeSync(EDDY, JSON.stringify(["ran", task, frames()]));
}

/**
 * Lets a timer continue the task that has set it, as do the promises that it resolves.
 * @returns {() => void} a function to call when input arrives
 */
function followTasks() {
  /** @type {Map<number, number>} by the ids of timers */
  const owners = new Map();
  let inputs = 0;

  require("async_hooks")
    .createHook({
      init: (id, type) => {
        if (type === "Timeout" || type === "Immediate") owners.set(id, task);
      },
      before: (id) => {
        if (owners.has(id)) task = Number(owners.get(id));
      },
    })
    .enable();
  return () => {
    task = ++inputs;
  };
}

if (writeSync(EDDY, '["ask"]') === 1 && process.features.inspector) {
  const noteInput = require(`${__dirname}/lines.cjs`).watchLines(isOwn, tellLine);
  const beginTask = followTasks();
  const { push } = socket;
  const { readSync } = fs;
  socket.push = function (/** @type {unknown[]} */ ...args) {
    noteInput();
    beginTask();
    return push.apply(this, args);
  };
  fs.readSync = (...args) => {
    noteInput();
    return readSync(...args);
  };
}
