#!/usr/bin/env node
// A g-set that gossips on a timer. That shows the time, and random numbers from the pool of threads.
const elements = new Set();
const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));

function gossip(me, nodes) {
  require("crypto").randomBytes(4, (_, bytes) => {
    const noise = [Date.now(), performance.now(), bytes.toString("hex")];
    send(me, nodes[Math.floor(Math.random() * nodes.length)], { type: "gossip", elements: [...elements], noise });
  });
}

require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  for (const element of [body.element ?? body.elements ?? []].flat()) elements.add(element);
  if (body.type == "init") setInterval(gossip, 200, dest, body.node_ids);
  const value = body.type == "read" ? [...elements] : undefined;
  if ("msg_id" in body) send(dest, src, { type: body.type + "_ok", in_reply_to: body.msg_id, value });
});
