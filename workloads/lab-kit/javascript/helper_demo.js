// The interface of the library in Maelstrom's demo/js, on top of helper.js. A program gets it by require("./node").
const helper = require("./helper.js");

/** @typedef {Record<string, any>} Body */
/** @typedef {{src: string, dest: string, body: Body}} Request */

const NOT_SUPPORTED = 10, CRASH = 13; // codes of errors

/** @type {Map<string, (request: Request) => unknown>} by the types of messages */
const routes = new Map();
let idCount = 0;

/**
 * What a handler throws becomes its reply. If the sender expects none, it ends the node.
 * @param {Request} request
 */
async function dispatch(request) {
  const { type, msg_id: id, in_reply_to: answered } = request.body;
  if (answered !== undefined && answered !== null) return; // only rpc() takes replies
  try {
    const route = routes.get(type);
    if (!route) throw { code: NOT_SUPPORTED, text: `node.on() has no handler for ${type}` };
    await route(request);
  } catch (error) {
    if (id === undefined) throw error;
    console.error(`the handler of ${type} has thrown`, error);
    const members = Number.isInteger(Object(error).code) ? Object(error) : { code: CRASH, text: String(error) };
    node.reply(request, { ...members, type: "error" });
  }
}

/** The helper has answered init already. */
function start() {
  const route = routes.get("init");
  const joins = helper.initialMembers && { initial_member_ids: helper.initialMembers };
  const body = { type: "init", node_id: helper.me, node_ids: helper.nodes, ...joins };
  if (route) route({ src: "", dest: helper.me, body });
}

const node = {
  nodeId: () => helper.me,
  nodeIds: () => (helper.me ? helper.nodes : []),
  newMsgId: () => idCount++,
  send: helper.send,

  /** @type {(request: Request, body: Body) => void} */
  reply: (request, body) => {
    if (!request || !request.body || !body) throw new TypeError("node.reply takes the whole request, and then a body");
    if (request.body.msg_id === undefined) throw new TypeError("node.reply cannot answer a message without a msg_id");
    helper.reply(request.src, request.body, body);
  },

  /**
   * Returns a promise of the reply's body. An error rejects it with its body, and a second of silence with error 0.
   * @type {(dest: string, body: Body) => Promise<Body>}
   */
  rpc: (dest, body) => helper.rpc(dest, body).then((reply) => (reply.type === "error" ? Promise.reject(reply) : reply)),

  /**
   * Repeats a request until its reply is no error.
   * @type {(dest: string, body: Body) => Promise<Body>}
   */
  retryRPC: async (dest, body) => {
    for (;;) {
      const reply = await helper.rpc(dest, body);
      if (reply.type !== "error") return reply;
    }
  },

  /** @type {(type: string, handler: (request: Request) => unknown) => void} */
  on: (type, handler) => {
    if (typeof handler !== "function") throw new TypeError("node.on takes the type of a message, and then a function");
    routes.set(type, handler);
  },

  main: () => {
    /** @type {(src: string, body: Body) => unknown} */
    const forAllTypes = (src, body) => dispatch({ src, dest: helper.me, body });
    helper.run(new Proxy({}, { get: () => forAllTypes }), start);
  },
};
module.exports = node;
