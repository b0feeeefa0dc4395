// Logs, as in Kafka: each key has a log, whose messages have rising
// offsets. No offset is used twice, and no acknowledged message is lost.
// A poll returns messages from the given offsets on, and skips none.
//
//   {type: "send", key: "k", msg: 9}  ->  {type: "send_ok", offset: 4}
//   {type: "poll", offsets: {k: 4}}
//     ->  {type: "poll_ok", msgs: {k: [[4, 9], [5, 2]]}}
//   {type: "commit_offsets", offsets: {k: 5}}
//     ->  {type: "commit_offsets_ok"}
//   {type: "list_committed_offsets", keys: ["k"]}
//     ->  {type: "list_committed_offsets_ok", offsets: {k: 5}}
//
// A reply leaves out the keys for which it has nothing. Several nodes
// must agree: give each key an owner, or use the store "lin-kv".
const helper = require("./helper.js");

const logs = new Map();
const committed = new Map();
helper.show(() => ({ logs, committed }));

helper.run({
  send(src, body) {
    // Append body.msg to the log of body.key.
    helper.reply(src, body, { type: "send_ok", offset: 0 });
  },

  poll(src, body) {
    helper.reply(src, body, { type: "poll_ok", msgs: {} });
  },

  commit_offsets(src, body) {
    // A committed offset never goes back.
    helper.reply(src, body, { type: "commit_offsets_ok" });
  },

  list_committed_offsets(src, body) {
    helper.reply(src, body, { type: "list_committed_offsets_ok", offsets: {} });
  },
});
