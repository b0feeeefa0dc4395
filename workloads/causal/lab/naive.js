#!/usr/bin/env node
// A naive forum: a node sends each post to all others, which show it when it arrives. README.md shows how it fails.
const helper = require("./helper.js");

/** @type {number[]} */
const posts = [];

const others = () => helper.nodes.filter((node) => node !== helper.me);

helper.run({
  post(src, body) {
    posts.push(body.post);
    for (const node of others()) helper.send(node, { type: "news", post: body.post });
    helper.reply(src, body, { type: "post_ok" });
  },

  news(_src, body) {
    posts.push(body.post);
  },

  read(src, body) {
    helper.reply(src, body, { type: "read_ok", posts });
  },
});
