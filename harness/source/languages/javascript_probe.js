// Tells eddy the stack at each write to stdout, and if it asks for them the lines that run (harness/source/probe.h).
"use strict";

const fs = require("fs");

const EDDY = 0x7edd0000;
const FRAMES = 40;
const FRAME = /^ +at (?:async )?(?:(.*?) \()?(?:file:\/\/)?(\/.*):(\d+):\d+\)?$/;
const writeSync = fs.writeSync;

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

/** @param {unknown} text */
function tell(text) {
  writeSync(EDDY, JSON.stringify(["print", 0, frames(), String(text)]));
}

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
  writeSync(EDDY, JSON.stringify(["ran", 0, frames()]));
}

if (writeSync(EDDY, '["ask"]') === 1 && process.features.inspector) {
  const noteInput = require(`${__dirname}/lines.cjs`).watchLines(isOwn, tellLine);
  const { push } = socket;
  const { readSync } = fs;
  socket.push = function (/** @type {unknown[]} */ ...args) {
    noteInput();
    return push.apply(this, args);
  };
  fs.readSync = (...args) => {
    noteInput();
    return readSync(...args);
  };
}
