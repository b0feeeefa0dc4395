#!/usr/bin/env node
// A naive store: read from a majority, then write to a majority, with no promises. README.md shows how it fails.
const helper = require("./helper.js");

/** @typedef {Record<string, any>} Body */
/** @typedef {[[number, string], unknown]} Copy a stamp, and the value */

/** @type {Map<number, Copy>} by key */
const copies = new Map();

/** @type {(a: Copy, b: Copy) => Copy} */
const newer = (a, b) => ((a[0][0] === b[0][0] ? b[0][1] > a[0][1] : b[0][0] > a[0][0]) ? b : a);

/** @param {Body} body */
function serve(body) {
  const copy = copies.get(body.key) || [[0, ""], null];
  if (body.type === "get") return { type: "get_ok", copy };
  copies.set(body.key, newer(copy, body.copy));
  return { type: "put_ok" };
}

/**
 * Asks all nodes, and gives the replies of the first majority.
 * @param {Body} body
 * @returns {Promise<Body[]>}
 */
function askMajority(body) {
  /** @type {Body[]} */
  const replies = [];
  return new Promise((resolve) => {
    helper.nodes.forEach(async (node) => {
      const reply = node === helper.me ? serve(body) : await helper.rpc(node, body);
      if (reply.type !== "error" && replies.push(reply) > helper.nodes.length / 2) resolve([...replies]);
    });
  });
}

/** @type {(request: Body, value: unknown) => [unknown, Body]} returns the new value and the reply */
function execute(request, value) {
  if (request.type === "write") return [request.value, { type: "write_ok" }];
  if (value === null) return [value, { type: "error", code: 20 }];
  if (request.type === "read") return [value, { type: "read_ok", value }];
  if (value !== request.from) return [value, { type: "error", code: 22 }];
  return [request.to, { type: "cas_ok" }];
}

/** @type {(src: string, body: Body) => Promise<void>} */
async function change(src, body) {
  const replies = await askMajority({ type: "get", key: body.key });
  const [stamp, old] = replies.map((reply) => reply.copy).reduce(newer);
  const [value, reply] = execute(body, old);
  await askMajority({ type: "put", key: body.key, copy: [[stamp[0] + 1, helper.me], value] });
  helper.reply(src, body, reply);
}

helper.run({
  get: (src, body) => helper.reply(src, body, serve(body)),
  put: (src, body) => helper.reply(src, body, serve(body)),
  read: change,
  write: change,
  cas: change,
});
