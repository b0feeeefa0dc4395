#!/usr/bin/env node
// A naive log: each node has a copy, appends to it, and tells the others. README.md shows how it fails.
const helper = require("./helper.js");

/** @type {Record<string, number[]>} */
const logs = {};

/** @param {string} key */
const logOf = (key) => logs[key] || (logs[key] = []);
const others = () => helper.nodes.filter((node) => node !== helper.me);

helper.run({
  send(src, body) {
    const offset = logOf(body.key).push(body.msg) - 1;
    for (const node of others()) helper.send(node, { type: "copy", key: body.key, msg: body.msg });
    helper.reply(src, body, { type: "send_ok", offset });
  },

  copy(_src, body) {
    logOf(body.key).push(body.msg);
  },

  poll(src, body) {
    /** @type {Record<string, number[][]>} */
    const msgs = {};
    for (const key of Object.keys(body.offsets)) msgs[key] = [...logOf(key).entries()].slice(body.offsets[key]);
    helper.reply(src, body, { type: "poll_ok", msgs });
  },

  commit_offsets(src, body) {
    helper.reply(src, body, { type: "commit_offsets_ok" });
  },

  list_committed_offsets(src, body) {
    helper.reply(src, body, { type: "list_committed_offsets_ok", offsets: {} });
  },
});
