#!/usr/bin/env node
// A naive register: a write waits for a majority, and a read asks nobody. README.md shows how it fails.
const helper = require("./helper.js");

/** @type {Map<number, unknown>} */
const values = new Map();

const others = () => helper.nodes.filter((node) => node !== helper.me);

helper.run({
  write(src, body) {
    let missing = Math.floor(helper.nodes.length / 2); // with this node, they are a majority
    values.set(body.key, body.value);
    others().forEach(async (node) => {
      const reply = await helper.rpc(node, { type: "copy", key: body.key, value: body.value });
      if (reply.type === "copy_ok" && --missing === 0) helper.reply(src, body, { type: "write_ok" });
    });
  },

  copy(src, body) {
    values.set(body.key, body.value);
    helper.reply(src, body, { type: "copy_ok" });
  },

  read(src, body) {
    helper.reply(src, body, { type: "read_ok", value: values.has(body.key) ? values.get(body.key) : null });
  },
});
