// The first node has all logs, and the others pass their requests on to it.
const helper = require("./helper.js");

/** @typedef {Record<string, any>} Message */
/** @type {Record<string, [number, unknown][]>} */
const logs = {};
/** @type {Record<string, number>} */
const committed = {};

/** @type {(serve: (body: Message) => Message) => (src: string, body: Message) => void} */
const atFirstNode = (serve) => (src, body) => {
  if (helper.me === helper.nodes[0]) helper.reply(src, body, { type: `${body.type}_ok`, ...serve(body) });
  else helper.rpc(helper.nodes[0], body, (reply) => helper.reply(src, body, reply));
};

helper.run({
  send: atFirstNode(({ key, msg }) => {
    const log = (logs[key] ??= []);
    return { offset: log.push([log.length, msg]) - 1 };
  }),
  poll: atFirstNode(({ offsets }) => {
    const keys = Object.keys(offsets).filter((key) => logs[key]?.length > offsets[key]);
    return { msgs: Object.fromEntries(keys.map((key) => [key, logs[key].slice(offsets[key])])) };
  }),
  commit_offsets: atFirstNode(({ offsets }) => {
    for (const key of Object.keys(offsets)) committed[key] = Math.max(committed[key] ?? 0, offsets[key]);
    return {};
  }),
  list_committed_offsets: atFirstNode(({ keys }) => ({
    offsets: Object.fromEntries([...keys].map((key) => [key, committed[key]])),
  })),
});
