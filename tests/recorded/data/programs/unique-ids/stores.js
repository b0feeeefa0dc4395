// Stores each number that it hands out, and replies after a sleep.
const helper = require("./helper.js");

let count = 0;

helper.run({
  async generate(src, request) {
    const id = `${helper.me}/${++count}`;
    helper.store(count);
    await helper.sleep(1);
    helper.reply(src, request, { type: "generate_ok", id });
  },
}, (records) => { count = records.length; });
