#!/usr/bin/env node
// A naive broadcast: a node tells each value once to all others. README.md shows how it fails.
const helper = require("./helper.js");

/** @type {Set<number>} */
const values = new Set();

const others = () => helper.nodes.filter((node) => node !== helper.me);

helper.run({
  broadcast(src, body) {
    values.add(body.message);
    for (const node of others()) helper.send(node, { type: "news", value: body.message });
    helper.reply(src, body, { type: "broadcast_ok" });
  },

  news(_src, body) {
    values.add(body.value);
  },

  read(src, body) {
    helper.reply(src, body, { type: "read_ok", messages: [...values].sort((a, b) => a - b) });
  },

  topology(src, body) {
    helper.reply(src, body, { type: "topology_ok" });
  },
});
