// Echo: a client sends a value, and the node sends it back.
//
//   {type: "echo", echo: "hi"}  ->  {type: "echo_ok", echo: "hi"}
//
// Press Test to see how this node fails. Then fix it.
const helper = require("./helper.js");

helper.run({
  echo(src, body) {
    helper.reply(src, body, { type: "echo_ok", echo: "What did you say?" });
  },
});
