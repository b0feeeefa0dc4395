#!/usr/bin/env node
// A g-set on the helper for cooperative programs.
const turns = require("../../../examples/cooperation/turns.js");
const elements = new Set();

async function gossip(me, nodes) {
  for (;;) {
    await new Promise((resolve) => turns.after(200, resolve));
    turns.send(me, nodes[Math.floor(Math.random() * nodes.length)], { type: "gossip", elements: [...elements] });
  }
}

turns.run(({ src, dest, body }) => {
  if (body.type == "gossip") return body.elements.forEach((element) => elements.add(element));
  if (body.type == "init") gossip(dest, body.node_ids);
  if (body.type == "add") elements.add(body.element);
  const value = body.type == "read" ? [...elements] : undefined;
  turns.send(dest, src, { type: body.type + "_ok", in_reply_to: body.msg_id, value });
});
