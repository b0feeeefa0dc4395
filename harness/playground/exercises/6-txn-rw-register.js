// Transactions: each is a list of reads and writes of registers. The
// reply is the same list, with the value of each read filled in. A key
// that was never written reads as null.
//
//   {type: "txn", txn: [["r", 1, null], ["w", 1, 6]]}
//     ->  {type: "txn_ok", txn: [["r", 1, 3], ["w", 1, 6]]}
//
// Each node must answer even in a partition, and its writes should reach
// the others in the end. "Read committed" also forbids reading a value
// that its own transaction has overwritten.
const helper = require("./helper.js");

const registers = new Map();
helper.show(() => ({ registers }));

helper.run({
  txn(src, body) {
    const txn = [];
    for (const [f, key, value] of body.txn) {
      // Do the write, or look up the value of the read.
      txn.push([f, key, value]);
    }
    helper.reply(src, body, { type: "txn_ok", txn });
  },
});
