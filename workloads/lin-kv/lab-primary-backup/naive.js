#!/usr/bin/env node
// A naive pair: n1 is the primary, and n2 takes over if n1 is silent. README.md shows how it fails.
const helper = require("./helper.js");

/** @typedef {Record<string, any>} Body */

/** @type {Map<number, number>} */
const values = new Map();
let primary = "n1";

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

/** @type {(src: string, body: Body) => Promise<void>} */
async function onOperation(src, body) {
  while (helper.me !== primary) {
    const reply = await helper.rpc(primary, body, 500);
    if (reply.code !== 0) return helper.reply(src, body, reply);
    primary = "n2"; // no answer: the primary must be dead
  }
  // If the backup does not answer, it must be dead.
  if (helper.me === "n1") await helper.rpc("n2", { type: "forward", request: body }, 200);
  helper.reply(src, body, execute(body));
}

/** @type {(src: string, body: Body) => void} */
function onForward(src, body) {
  execute(body.request);
  helper.reply(src, body, { type: "forward_ok" });
}

helper.run({ forward: onForward, read: onOperation, write: onOperation, cas: onOperation });
