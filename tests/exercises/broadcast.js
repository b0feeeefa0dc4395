// Passes all values through the first node, in batches that are repeated until they are acknowledged.
const helper = require("./helper.js");

/** @type {Set<number>} */
const values = new Set();
/** @type {Map<string, number[]>} */
const batches = new Map();

/** @type {(node: string, news: number[]) => void} */
function tell(node, news) {
  const batch = batches.get(node) ?? [];
  batch.push(...news);
  if (batch.length === 0 || batches.has(node)) return;
  batches.set(node, batch);
  helper.after(80, () => {
    batches.delete(node);
    helper.rpc(node, { type: "gossip", batch }, (reply) => reply.type === "error" && tell(node, batch));
  });
}

/** @type {(src: string, batch: number[]) => void} */
function learn(src, batch) {
  const [hub, ...spokes] = helper.nodes;
  const news = batch.filter((value) => !values.has(value));
  for (const value of news) values.add(value);
  for (const node of helper.me === hub ? spokes : [hub]) if (node !== src) tell(node, news);
}

helper.run({
  topology: (src, body) => helper.reply(src, body, { type: "topology_ok" }),
  read: (src, body) => helper.reply(src, body, { type: "read_ok", messages: [...values] }),
  broadcast(src, body) {
    learn(src, [body.message]);
    helper.reply(src, body, { type: "broadcast_ok" });
  },
  gossip(src, body) {
    learn(src, body.batch);
    helper.reply(src, body, { type: "gossip_ok" });
  },
});
