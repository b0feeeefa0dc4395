#!/usr/bin/env node
// A broadcast node that never replies to a broadcast.
"use strict";

/** @type {unknown[]} */
const values = [];

/**
 * @param {any} request
 * @param {object} body
 */
function reply(request, body) {
  const { src, dest } = request;
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...body, in_reply_to: request.body.msg_id } }));
}

/** @param {any} request */
function handleBroadcast(request) {
  if (values.includes(request.body.message)) {
    reply(request, { type: "broadcast_ok" });
    return;
  }
  values.push(request.body.message); // FORGETS
}

require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const request = JSON.parse(line);
  if (request.body.type === "broadcast") {
    handleBroadcast(request);
  } else if (request.body.type === "read") {
    reply(request, { type: "read_ok", messages: values });
  } else {
    reply(request, { type: `${request.body.type}_ok` });
  }
});
