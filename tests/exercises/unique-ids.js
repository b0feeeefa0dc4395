// An id is the node's name and a count.
const helper = require("./helper.js");

let count = 0;

helper.run({ generate: (src, body) => helper.reply(src, body, { type: "generate_ok", id: [helper.me, ++count] }) });
