#!/usr/bin/env node
// Naive ids: the time of day and the name of the node. README.md shows how they fail.
const helper = require("./helper.js");

helper.run({
  generate(src, body) {
    helper.reply(src, body, { type: "generate_ok", id: `${helper.wall}-${helper.me}` });
  },
});
