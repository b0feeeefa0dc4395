#!/usr/bin/env node
// As echo.py.
"use strict";

let count = 0;

/**
 * @param {any} request
 * @param {object} body
 */
function reply(request, body) {
  const { src, dest } = request;
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...body, in_reply_to: request.body.msg_id } }));
}

/** @param {any} request */
function handleEcho(request) {
  const body = { type: "echo_ok", echo: ++count === 3 ? null : request.body.echo }; // WRONG
  reply(request, body); // SENDS
}

require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const request = JSON.parse(line);
  if (request.body.type === "init") reply(request, { type: "init_ok" });
  else handleEcho(request);
});
