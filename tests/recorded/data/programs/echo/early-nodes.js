// Reads the list of nodes before init, and gossips values that JSON cannot hold and nobody reads.
const helper = require("./helper.js");

function greet() {
  for (const peer of helper.nodes) {
    helper.send(peer, { type: "hello", best: Infinity, mean: NaN, waiting: new Set([peer]), ages: new Map() });
  }
  setTimeout(greet, 500);
}

greet();
helper.run({
  hello() { console.log("greeted"); },
  echo: (src, body) => helper.reply(src, body, { type: "echo_ok", echo: body.echo }),
});
