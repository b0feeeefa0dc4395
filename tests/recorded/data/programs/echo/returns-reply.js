// Returns the reply, and sends a copy of it later.
const helper = require("./helper.js");

helper.run({
  echo(src, request) {
    const body = { type: "echo_ok", echo: request.echo };
    helper.after(1, () => helper.send(src, { ...body, in_reply_to: request.msg_id }));
    return body;
  },
});
