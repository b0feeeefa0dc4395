// @ts-check

/** What messages alone tell of nodes that say little or nothing of their state. */

/**
 * The members of a message's body without its type and its ids; none if the body was cut.
 * @param {Message} message
 * @returns {Record<string, unknown>}
 */
function membersOf(message) {
  const body = parse(message.body);
  const isContent = (/** @type {[string, unknown]} */ [key]) => !["type", "msg_id", "in_reply_to"].includes(key);
  return isCollection(body) ? Object.fromEntries(Object.entries(body).filter(isContent)) : {};
}

/** The messages between nodes, with their members. */
const peerMessages = messages.flatMap((message) =>
  isNode(message.from) && isNode(message.to) && isInWindow(steps[message.sent])
    ? [{ message, members: membersOf(message) }]
    : [],
);

/** The same by the lane of their sender. */
const sentBy = lanes.map((_, lane) => peerMessages.filter(({ message }) => message.from === lane));

/**
 * The connection of a segment of TCP or UDP, or undefined.
 * @param {Message} message
 */
function connectionOf(message) {
  const { connection } = /^(tcp|udp)(_|$)/.test(message.type) ? membersOf(message) : { connection: undefined };
  return typeof connection === "string" ? connection : undefined;
}

const hasSegments = messages.some((message) => connectionOf(message) !== undefined);

/** For each lane the last message that it sent of each type and on each open connection, as if that were its state. */
const hearsay = lanes.map(() => new Biography());
for (const message of messages) {
  if (message.from === CLIENTS || biographies[message.from].members.size > 0) continue;
  if (steps[message.sent].time < 0 || message.type === "init_ok") continue;
  const connection = connectionOf(message);
  const whole = parse(message.body) !== undefined;
  if (connection === undefined) {
    hearsay[message.from].add(message.type, message.sent, JSON.stringify(whole ? membersOf(message) : message.body));
    continue;
  }
  const shown = JSON.stringify(membersOf(message).text ?? message.type);
  if (message.type !== "tcp_fin" && message.type !== "tcp_rst") {
    hearsay[message.from].add(connection, message.sent, shown);
    continue;
  }
  for (const lane of [message.from, message.to]) hearsay[lane].add(connection, message.sent, "");
}

/**
 * The name of the number that most messages between nodes carry, as a term or a view; or undefined. Nodes share its
 * values, and it seldom changes and hardly ever falls.
 */
const epochMember = (() => {
  /** @type {Map<string, number>[]} */
  const [carried, changed, fell, last] = [new Map(), new Map(), new Map(), new Map()];
  /** @type {Map<string, Map<number, Set<number>>>} for each member and value, the lanes that have sent it */
  const speakers = new Map();
  for (const { message, members } of peerMessages) {
    for (const [key, value] of Object.entries(members)) {
      if (typeof value !== "number") continue;
      const before = last.get(`${message.from} ${key}`) ?? value;
      entry(entry(speakers, key, new Map()), value, new Set()).add(message.from);
      tally(carried, key);
      tally(changed, key, value !== before ? 1 : 0);
      tally(fell, key, value < before ? 1 : 0);
      last.set(`${message.from} ${key}`, value);
    }
  }
  const restarts = spells.filter((spell) => spell.kind === "kill").length; // a node without a disk begins anew
  return ranked(carried).find((key) => {
    const count = carried.get(key) ?? 0;
    const isShared = [...(speakers.get(key)?.values() ?? [])].some((said) => said.size > 1);
    const isSteady = 3 * (changed.get(key) ?? 0) < count;
    return 2 * count > peerMessages.length && isShared && isSteady && (fell.get(key) ?? 0) <= restarts + count / 20;
  });
})();
