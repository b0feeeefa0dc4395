#!/usr/bin/env node
// A naive replicated set: a node applies each change, and tells it to all others. README.md shows how it fails.
const helper = require("./helper.js");

/** @type {Set<number>} */
const elements = new Set();

const others = () => helper.nodes.filter((node) => node !== helper.me);

helper.run({
  add(src, body) {
    elements.add(body.element);
    for (const node of others()) helper.send(node, { type: "added", element: body.element });
    helper.reply(src, body, { type: "add_ok" });
  },

  added(_src, body) {
    elements.add(body.element);
  },

  remove(src, body) {
    elements.delete(body.element);
    for (const node of others()) helper.send(node, { type: "removed", element: body.element });
    helper.reply(src, body, { type: "remove_ok" });
  },

  removed(_src, body) {
    elements.delete(body.element);
  },

  read(src, body) {
    helper.reply(src, body, { type: "read_ok", value: [...elements].sort((a, b) => a - b) });
  },
});
