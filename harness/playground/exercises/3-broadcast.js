// Broadcast: a client gives a value to one node. In the end, a read at
// any node must return every value that was acknowledged.
//
//   {type: "broadcast", message: 7}  ->  {type: "broadcast_ok"}
//   {type: "read"}  ->  {type: "read_ok", messages: [7, 2]}
//
// The challenges begin with one node. Then come more nodes, partitions
// that lose messages, and bounds on messages and latency.
const helper = require("./helper.js");

const values = new Set();
helper.show(() => ({ values }));

const others = () => helper.nodes.filter((node) => node !== helper.me);

helper.run({
  // body.topology suggests neighbours for each node. You may ignore it.
  topology(src, body) {
    helper.reply(src, body, { type: "topology_ok" });
  },

  broadcast(src, body) {
    // Keep body.message. Then tell the others, with a type of your own.
    console.log("nobody has told", others());
    helper.reply(src, body, { type: "broadcast_ok" });
  },

  read(src, body) {
    helper.reply(src, body, { type: "read_ok", messages: [...values] });
  },
});
