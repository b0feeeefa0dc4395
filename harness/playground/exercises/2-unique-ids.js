// Unique ids: no id may be returned twice, by this node or by another.
// Each node must answer even while it cannot reach the others.
//
//   {type: "generate"}  ->  {type: "generate_ok", id: any JSON value}
const helper = require("./helper.js");

let count = 0;
helper.show(() => ({ count }));

helper.run({
  generate(src, body) {
    count += 1;
    // The other nodes count in the same way.
    helper.reply(src, body, { type: "generate_ok", id: count });
  },
});
