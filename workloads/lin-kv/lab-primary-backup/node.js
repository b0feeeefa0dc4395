// Your node for the lab lin-kv-primary-backup. README.md has the task, and TASKS.md explains the helper.
const helper = require("./helper.js");

/**
 * Called first, and again after a kill. Servers start their heartbeats to the view service, n0, here.
 * @type {(records: any[]) => void}
 */
function start(records) {
  console.log(`${helper.me} starts with ${records.length} stored records`);
}

/**
 * A read, a write or a cas, which the primary must perform. Its copies have the same src and body.msg_id.
 * @type {(src: string, body: Record<string, any>) => void}
 */
function onOperation(src, body) {
  helper.reply(src, body, { type: "error", code: 10, text: "the store is not written yet" });
}

helper.run({ read: onOperation, write: onOperation, cas: onOperation }, start);
