// Runs each transaction on its own copy, and tells the others in batches. Of two versions of a key the later one wins.
const helper = require("./helper.js");

/** @typedef {{ key: number, value: number, time: number }} Version */
/** @type {Map<number, Version>} */
const registers = new Map();
/** @type {Version[]} */
let untold = [];
let clock = 0;

/** @param {Version} version */
function apply(version) {
  clock = Math.max(clock, Math.floor(version.time));
  if (version.time >= (registers.get(version.key)?.time ?? 0)) registers.set(version.key, version);
}

/** @type {(node: string, versions: Version[]) => void} */
function tell(node, versions) {
  helper.rpc(node, { type: "versions", versions }, (reply) => reply.type === "error" && tell(node, versions));
}

function flush() {
  for (const node of helper.nodes) if (node !== helper.me) tell(node, untold);
  untold = [];
}

helper.run({
  txn(src, body) {
    const time = ++clock + helper.nodes.indexOf(helper.me) / helper.nodes.length;
    for (const op of body.txn) {
      const [f, key, value] = op;
      if (f === "r") {
        op[2] = registers.get(key)?.value ?? null;
      } else {
        apply({ key, value, time });
        if (untold.push({ key, value, time }) === 1) helper.after(200, flush);
      }
    }
    helper.reply(src, body, { type: "txn_ok", txn: body.txn });
  },
  versions(src, body) {
    body.versions.forEach(apply);
    helper.reply(src, body, { type: "versions_ok" });
  },
});
