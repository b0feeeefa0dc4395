#!/usr/bin/env node
// A naive store: the first living node leads, and copies its values to the others. README.md shows how it fails.
const helper = require("./helper.js");

/** @typedef {Record<string, any>} Body */

const BEAT_MS = 500;
const DEAD_MS = 1200;

/** @type {Body} */
const values = {};
/** @type {Record<string, number>} when each node's last heartbeat came */
const heard = {};

function leader() {
  return helper.nodes.filter((node) => node === helper.me || helper.now - heard[node] < DEAD_MS)[0];
}

function beat() {
  for (const node of helper.nodes) {
    if (leader() === helper.me && node !== helper.me) helper.send(node, { type: "heartbeat", values });
  }
  helper.after(BEAT_MS, beat);
}

/** @param {Body} request */
function execute({ type, key, value, from, to }) {
  if (type === "write") {
    values[key] = value;
    return { type: "write_ok" };
  }
  if (!(key in values)) return { type: "error", code: 20 };
  if (type === "read") return { type: "read_ok", value: values[key] };
  if (values[key] !== from) return { type: "error", code: 22 };
  values[key] = to;
  return { type: "cas_ok" };
}

/** @type {(src: string, body: Body) => Promise<void>} */
async function onOperation(src, body) {
  helper.reply(src, body, leader() === helper.me ? execute(body) : await helper.rpc(leader(), body));
}

function start() {
  for (const node of helper.nodes) heard[node] = helper.now;
  beat();
}

helper.run({
  heartbeat(src, body) {
    heard[src] = helper.now;
    if (leader() === src) Object.assign(values, body.values);
  },
  read: onOperation,
  write: onOperation,
  cas: onOperation,
}, start);
