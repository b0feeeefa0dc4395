// A counter: clients add to it at any node. In the end, a read at any
// node must return the sum of all adds, in spite of partitions.
//
//   {type: "add", delta: 3}  ->  {type: "add_ok"}
//   {type: "read"}  ->  {type: "read_ok", value: 42}
//
// Let the nodes gossip, or keep the counter in the store "seq-kv", whose
// reads may be stale.
const helper = require("./helper.js");

let sum = 0;
helper.show(() => ({ sum }));

helper.run({
  add(src, body) {
    sum += body.delta; // The other nodes never hear of this.
    helper.reply(src, body, { type: "add_ok" });
  },

  read(src, body) {
    helper.reply(src, body, { type: "read_ok", value: sum });
  },
}, function start() {
  // This is the place for a first timer.
});
