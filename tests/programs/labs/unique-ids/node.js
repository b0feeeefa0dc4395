// A solution of the lab unique-ids. It uses a timer and both ways to store, so that all of the helper is tried.
const helper = require("./helper.js");
let time = 0;

helper.run({
  generate: (src, body) => {
    if (++time % 5 === 0) helper.replace([time]);
    else helper.store(time);
    helper.after(Math.random() * 50, () => helper.nodes.forEach((node) => helper.send(node, { type: "time", time })));
    helper.reply(src, body, { type: "generate_ok", id: time * helper.nodes.length + helper.nodes.indexOf(helper.me) });
  },
  time: (src, body) => { time = Math.max(time, body.time); },
}, (records) => { time = Math.max(0, ...records); });
