// A node for broadcast that uses all of the helper: it tells its two neighbours what they have not acknowledged.
const helper = require("../../../../workloads/lab-kit/javascript/helper.js");

/** @type {Set<number>} */
const values = new Set();
/** @type {Map<string, Set<number>>} */
const lacking = new Map();

/** @type {(news: number[], src: string) => boolean} */
function learn(news, src) {
  const fresh = news.filter((value) => !values.has(value));
  for (const value of fresh) {
    values.add(value);
    lacking.forEach((set, neighbour) => neighbour === src || set.add(value));
  }
  return fresh.length > 0;
}

/** @type {(news: number[], src: string, request: Record<string, any>) => void} */
function keep(news, src, request) {
  if (learn(news, src)) {
    if (values.size % 8 === 0) {
      helper.reached("the records are replaced");
      helper.replace([[...values]]);
    } else {
      helper.store(news);
    }
  }
  helper.reply(src, request, { type: `${request.type}_ok` });
}

/** @type {(set: Set<number>, neighbour: string) => void} */
function tell(set, neighbour) {
  const news = [...set];
  if (news.length > 0) {
    helper.rpc(neighbour, { type: "news", messages: news }, (reply) => {
      if (reply.type === "error") helper.reached("a request times out");
      else news.forEach((value) => set.delete(value));
    }, 500);
  }
  helper.after(150 + Math.random() * 100, () => tell(set, neighbour));
}

helper.show(() => ({ known: values.size }));
helper.run({
  topology: (src, body) => keep([], src, body),
  broadcast: (src, body) => keep([body.message], src, body),
  news: (src, body) => keep(body.messages, src, body),
  read: (src, body) => helper.reply(src, body, { type: "read_ok", messages: [...values] }),
}, (records) => {
  const { nodes, me } = helper;
  helper.claim("nodes", new Set(nodes));
  if (helper.initialMembers) console.log("joins", ...helper.initialMembers);
  for (const step of [1, nodes.length - 1]) lacking.set(nodes[(nodes.indexOf(me) + step) % nodes.length], new Set());
  records.forEach((record) => learn(record, ""));
  lacking.forEach(tell);
});
