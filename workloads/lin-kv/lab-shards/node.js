// Your node for the lab lin-kv-shards. README.md has the task, and TASKS.md explains the helper.
const helper = require("./helper.js");

/** @typedef {Record<string, any>} Body */

const SHARDS = 12;

/** The first node is the controller. The others form groups of one, or of three if there are enough of them. */
function groups() {
  const size = helper.nodes.length >= 7 ? 3 : 1, all = [];
  for (let first = 1; first < helper.nodes.length; first += size) all.push(helper.nodes.slice(first, first + size));
  return all;
}

/** @param {any[]} records Called first, and again after a kill, with the records that this node has stored. */
function start(records) {
  console.log(`${SHARDS} shards, ${groups().length} groups, ${records.length} stored records`);
}

/** @type {(src: string, body: Body) => void} A read, a write or a cas, for the owner of the shard body.key % SHARDS. */
function onOperation(src, body) {
  helper.reply(src, body, { type: "error", code: 10, text: "the store is not written yet" });
}

/** @type {(src: string, body: Body) => void} A change for the group of body.node_id. The controller performs it. */
function onChange(src, body) {
  helper.reply(src, body, { type: "error", code: 10, text: "changes are not written yet" });
}

helper.run({
  read: onOperation,
  write: onOperation,
  cas: onOperation,
  add_member: onChange,
  remove_member: onChange,
}, start);
