#!/usr/bin/env node
// Naive ids: the name of the node and a counter. README.md shows how they fail.
const helper = require("./helper.js");

let counter = 0;

helper.run({
  generate(src, body) {
    counter += 1;
    helper.reply(src, body, { type: "generate_ok", id: `${helper.me}-${counter}` });
  },
});
