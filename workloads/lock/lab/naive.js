#!/usr/bin/env node
// A naive lock: claims run out, and the printer trusts its clients. README.md shows how it fails.
const helper = require("./helper.js");

let token = 0;
let freeAt = 0;

helper.run({
  acquire(src, body) {
    if (helper.now < freeAt) {
      helper.reply(src, body, { type: "error", code: 11 });
      return;
    }
    token += 1;
    freeAt = helper.now + body.ttl;
    helper.reply(src, body, { type: "acquire_ok", token });
  },

  write(src, body) {
    helper.reply(src, body, { type: "write_ok" });
  },

  release(src, body) {
    freeAt = 0;
    helper.reply(src, body, { type: "release_ok" });
  },
});
