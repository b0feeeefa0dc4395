#!/usr/bin/env node
// A naive server: it performs every request that arrives. README.md shows how it fails.
const helper = require("./helper.js");

/** @typedef {Record<string, any>} Body */

/** @type {Map<number, number>} */
const values = new Map();

/** @type {(request: Body) => Body} */
function execute(request) {
  if (request.type === "write") {
    values.set(request.key, request.value);
    return { type: "write_ok" };
  }
  if (!values.has(request.key)) return { type: "error", code: 20 };
  if (request.type === "read") return { type: "read_ok", value: values.get(request.key) };
  if (values.get(request.key) !== request.from) return { type: "error", code: 22 };
  values.set(request.key, request.to);
  return { type: "cas_ok" };
}

/** @type {(src: string, body: Body) => void} */
function onOperation(src, body) {
  helper.reply(src, body, execute(body));
}

helper.run({ read: onOperation, write: onOperation, cas: onOperation });
