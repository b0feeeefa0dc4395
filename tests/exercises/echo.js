// Sends each value back.
const helper = require("./helper.js");

helper.run({ echo: (src, body) => helper.reply(src, body, { type: "echo_ok", echo: body.echo }) });
