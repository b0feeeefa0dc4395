#!/usr/bin/env node
// An echo node that drops its second request, after it has waited for a timer.
"use strict";

const readline = require("readline");

let count = 0;

/**
 * @param {any} request
 * @param {object} body
 */
function reply(request, body) {
  const whole = { ...body, in_reply_to: request.body.msg_id };
  console.log(JSON.stringify({ src: request.dest, dest: request.src, body: whole }));
}

/** @param {any} request */
async function handleEcho(request) {
  await new Promise((resolve) => setTimeout(() => resolve(null), 3));
  count += 1; // COUNTS
  if (count === 2) {
    return; // RETURNS
  }
  reply(request, { type: "echo_ok", echo: request.body.echo });
}

readline.createInterface({ input: process.stdin }).on("line", (line) => {
  const request = JSON.parse(line);
  if (request.body.type === "init") reply(request, { type: "init_ok" });
  else handleEcho(request);
});
