#!/usr/bin/env node
// A naive failure detector: a node that has been silent is struck off the list. README.md shows how it fails.
const helper = require("./helper.js");

/** @type {string[]} */
let members = [];
/** @type {Set<string>} since the last roll call */
let heard = new Set();

function start() {
  members = helper.nodes;
  heard = new Set(helper.nodes);
  helper.after(1000, rollCall);
}

function rollCall() {
  members = members.filter((node) => node === helper.me || heard.has(node));
  heard.clear();
  for (const node of members) {
    if (node !== helper.me) helper.send(node, { type: "here" });
  }
  helper.after(2000, rollCall);
}

helper.run({
  here(src) {
    heard.add(src);
  },
  members: (src, body) => helper.reply(src, body, { type: "members_ok", members }),
}, start);
