#!/usr/bin/env node
// A naive counter: it uses a key of seq-kv like a variable. README.md shows two ways in which it fails.
const helper = require("./helper.js");

const READ = { type: "read", key: "total" };

helper.run({
  async add(src, body) {
    const reply = await helper.rpc("seq-kv", READ);
    const total = (reply.value || 0) + body.delta; // there is no value before the first write
    await helper.rpc("seq-kv", { type: "write", key: "total", value: total });
    helper.reply(src, body, { type: "add_ok" });
  },

  async read(src, body) {
    const reply = await helper.rpc("seq-kv", READ);
    helper.reply(src, body, { type: "read_ok", value: reply.value || 0 });
  },
});
