#!/usr/bin/env node
// A naive rate limit: each node counts tokens, and starts counting anew now and then. README.md shows how it fails.
const helper = require("./helper.js");

/** @type {Map<string, number>} tokens, by key and number of the window */
const taken = new Map();

helper.run({
  take(src, body) {
    const windowMs = Math.floor((1000 * body.burst) / body.rate);
    const counter = `${body.key} in ${Math.floor(helper.now / windowMs)}`;
    const total = (taken.get(counter) || 0) + body.tokens;
    if (total <= body.burst) {
      taken.set(counter, total);
      helper.reply(src, body, { type: "take_ok" });
    } else {
      helper.reply(src, body, { type: "error", code: 11 });
    }
  },
});
