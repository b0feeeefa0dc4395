#!/usr/bin/env node
// A naive echo: the node remembers the request, and answers it 100 ms later. README.md shows how it fails.
const helper = require("./helper.js");

let client = "";
/** @type {Record<string, any>} */
let request = {};

function answer() {
  helper.reply(client, request, { type: "echo_ok", echo: request.echo });
}

helper.run({
  echo(src, body) {
    client = src;
    request = body;
    helper.after(100, answer);
  },
});
