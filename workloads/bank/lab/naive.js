#!/usr/bin/env node
// A naive bank: a transfer is a debit at one node, and then a credit at another. README.md shows how it fails.
const helper = require("./helper.js");

/** @type {Record<string, number>} of the accounts that this node keeps */
const balances = {};

/** @param {number} account */
const home = (account) => helper.nodes[account % helper.nodes.length];

function start() {
  for (let account = 0; account < 10; account++) {
    if (home(account) === helper.me) balances[account] = 10;
  }
}

/** @type {(src: string, body: Record<string, any>) => Promise<void>} */
async function onRead(src, body) {
  const replies = await Promise.all(helper.nodes.map((node) => helper.rpc(node, { type: "show" })));
  const value = Object.assign({}, ...replies.map((reply) => reply.balances));
  const more = body.type === "snapshot" ? { under_way: {} } : {};
  if (Object.keys(value).length === 10) helper.reply(src, body, { type: `${body.type}_ok`, value, ...more });
}

helper.run({
  async transfer(src, body) {
    let reply = await helper.rpc(home(body.from), { type: "change", account: body.from, by: -body.amount });
    if (reply.type === "change_ok") {
      reply = await helper.rpc(home(body.to), { type: "change", account: body.to, by: body.amount });
    }
    if (reply.type === "change_ok") helper.reply(src, body, { type: "transfer_ok" });
    else helper.reply(src, body, { type: "error", code: reply.code === 22 ? 22 : 13 });
  },

  change(src, body) {
    if (balances[body.account] + body.by < 0) {
      helper.reply(src, body, { type: "error", code: 22 });
    } else {
      balances[body.account] += body.by;
      helper.reply(src, body, { type: "change_ok" });
    }
  },

  show: (src, body) => helper.reply(src, body, { type: "show_ok", balances }),
  read: onRead,
  snapshot: onRead,
}, start);
