#!/usr/bin/env node
// A naive store: after a change, nodes send away the keys that they have lost. README.md shows how it fails.
const helper = require("./helper.js");

/** @typedef {Record<string, any>} Body */

const MOVE_MS = 500; // surely enough for the keys to arrive

/** @type {string[]} */
let members = [];
/** @type {Map<number, any>} */
const values = new Map();

/** @param {number} key */
function owner(key) {
  return members[key % members.length];
}

/** @type {(src: string, body: Body) => void} */
function onMembers(_, body) {
  members = body.members;
  for (const [key, value] of values) {
    if (owner(key) === helper.me) continue;
    helper.send(owner(key), { type: "take", key, value });
    values.delete(key);
  }
}

/** @type {(src: string, body: Body) => Promise<void>} */
async function onChange(src, body) {
  const joins = body.type === "add_member";
  const wanted = helper.nodes.slice(1).filter((node) => (node === body.node_id ? joins : members.includes(node)));
  if (wanted.length === 0 || body.node_id === helper.nodes[0]) {
    helper.reply(src, body, { type: "error", code: 22 });
    return;
  }
  for (const node of helper.nodes) helper.send(node, { type: "members", members: wanted });
  await helper.sleep(MOVE_MS);
  helper.reply(src, body, { type: `${body.type}_ok` });
}

/** @param {Body} request */
function execute({ type, key, value, from, to }) {
  if (type === "write") {
    values.set(key, value);
    return { type: "write_ok" };
  }
  if (!values.has(key)) return { type: "error", code: 20 };
  if (type === "read") return { type: "read_ok", value: values.get(key) };
  if (values.get(key) !== from) return { type: "error", code: 22 };
  values.set(key, to);
  return { type: "cas_ok" };
}

/** @type {(src: string, body: Body) => Promise<void>} */
async function onOperation(src, body) {
  helper.reply(src, body, owner(body.key) === helper.me ? execute(body) : await helper.rpc(owner(body.key), body));
}

helper.run({
  members: onMembers,
  take(_, body) { values.set(body.key, body.value); },
  add_member: onChange,
  remove_member: onChange,
  read: onOperation,
  write: onOperation,
  cas: onOperation,
}, () => { members = helper.nodes.slice(1); });
