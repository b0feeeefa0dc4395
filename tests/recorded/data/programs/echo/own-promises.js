// Labels the promise of an RPC, and returns a rejected promise that it has caught.
"use strict";
const helper = require("./helper.js");

helper.run({
  ping: (src, body) => helper.reply(src, body, { type: "ping_ok" }),
  echo(src, body) {
    const call = Object(helper.rpc(helper.me, { type: "ping" }));
    if (call.type === undefined) call.type = "echo_ok";
    const failure = call.then(() => Promise.reject(new Error("on purpose")));
    failure.catch(() => helper.reply(src, body, { type: call.type, echo: body.echo }));
    return failure;
  },
});
