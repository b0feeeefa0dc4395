#!/usr/bin/env node
// A broadcast for `make bench`. It passes each new value on to its neighbours, and logs what it receives.
const values = new Set();
/** @type {string[]} */
let neighbours = [];

/** @type {(src: string, dest: string, body: object) => void} */
function send(src, dest, body) {
  process.stdout.write(JSON.stringify({ src, dest, body }) + "\n");
}

require("readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => {
    process.stderr.write(`Received ${line}\n`);
    const { src, dest, body } = JSON.parse(line);
    /** @type {Record<string, unknown>} */
    const reply = { type: body.type + "_ok", in_reply_to: body.msg_id };
    if (body.type === "topology") {
      neighbours = body.topology[dest];
    } else if (body.type === "read") {
      reply.messages = [...values];
    } else if (body.type === "broadcast" && !values.has(body.message)) {
      values.add(body.message);
      for (const neighbour of neighbours) {
        if (neighbour !== src) send(dest, neighbour, { type: "broadcast", message: body.message });
      }
    }
    if ("msg_id" in body) send(dest, src, reply);
  });
