#!/usr/bin/env node
// Naive transactions: a node works on its own copy, and passes on each write. README.md shows how it fails.
const helper = require("./helper.js");

/** @type {Map<number, number>} */
const values = new Map();

const others = () => helper.nodes.filter((node) => node !== helper.me);

helper.run({
  txn(src, body) {
    const done = [];
    for (const [kind, key, value] of body.txn) {
      if (kind === "w") {
        values.set(key, value);
        for (const node of others()) helper.send(node, { type: "put", key, value });
      }
      done.push([kind, key, values.has(key) ? values.get(key) : null]);
    }
    helper.reply(src, body, { type: "txn_ok", txn: done });
  },

  put(_src, body) {
    values.set(body.key, body.value);
  },
});
