// Each node counts its own adds, and tells the others its count again and again.
const helper = require("./helper.js");

/** @type {Record<string, number>} */
const counts = {};

function gossip() {
  const count = (counts[helper.me] ??= 0);
  for (const node of helper.nodes) if (node !== helper.me) helper.send(node, { type: "count", count });
  helper.after(500, gossip);
}

helper.run({
  add(src, body) {
    counts[helper.me] += body.delta;
    helper.reply(src, body, { type: "add_ok" });
  },
  count(src, body) {
    counts[src] = Math.max(counts[src] ?? 0, body.count);
  },
  read(src, body) {
    helper.reply(src, body, { type: "read_ok", value: Object.values(counts).reduce((a, b) => a + b) });
  },
}, gossip);
