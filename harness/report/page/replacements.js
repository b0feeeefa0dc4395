// @ts-check

/**
 * Finds the moments at which an entry of a log is replaced. If no state has the shape of a log, it takes collections
 * that mostly grow. If the states show none, it looks for messages that name a position and what belongs there.
 *
 * @typedef {{ step: number, where: string, before: string, json: string }} Replacement
 */

/**
 * Numbers and names of nodes are no entries: they are overwritten all the time.
 * @param {string} json
 */
const isEntry = (json) => /^["[{]/.test(json) && !nodeNames.includes(json.slice(1, -1));

/**
 * Whether the new text only has something inserted, as when an item is added. That is cheaper to see than to parse
 * both.
 * @param {Change} change
 */
const onlyGrows = ({ before, json }) => json.length > before.length && json.startsWith(before.slice(0, -1));

/**
 * Whether the new value has all of the old one, and perhaps more.
 * @param {unknown} after
 * @param {unknown} before
 * @returns {boolean}
 */
const covers = (after, before) =>
  isCollection(after) && isCollection(before)
    ? Object.keys(before).every((key) => covers(after[key], before[key]))
    : after === before;

/**
 * Returns the logs in a member by their names. It may be one itself, or have one under each key.
 * @param {string} member
 * @param {string} json
 * @returns {Map<string, Log>}
 */
function logsIn(member, json) {
  const value = json.includes('"entries"') ? parse(json) : undefined;
  if (isLog(value)) return new Map([[member, value]]);
  const items = isObject(value) ? Object.entries(value) : [];
  return new Map(items.flatMap(([key, item]) => (isLog(item) ? [[`${member}[${key}]`, item]] : [])));
}

/**
 * The first two members tell entries apart, as a term and a command do. Further ones may show an entry's progress, and
 * so may a mark in place of its number. A hole replaces nothing.
 * @param {unknown} before
 * @param {unknown} after
 */
function isOtherEntry(before, after) {
  if (before === undefined || before === null || after === null) return false;
  if (!isObject(before) || !isObject(after)) return !covers(after, before);
  const [first, second] = Object.keys(before);
  const differs = (/** @type {string} */ key) => !covers(after[key], before[key]);
  return differs(second) || (differs(first) && typeof after[first] === typeof before[first]);
}

/**
 * Returns the first entry that a change replaces in each log.
 * @param {Change} change
 * @param {number} step
 * @returns {Replacement[]}
 */
function replacementsInLogs({ member, before, json }, step) {
  const oldLogs = logsIn(member, before);
  return [...logsIn(member, json)].flatMap(([name, log]) => {
    const old = new Map(entriesOf(oldLogs.get(name) ?? { entries: [] }));
    const replaced = entriesOf(log).find(([index, item]) => isOtherEntry(old.get(index), item));
    if (!replaced) return [];
    const [index, item] = replaced;
    const where = `replaces ${name}[${index}]`;
    return [{ step, where, before: JSON.stringify(old.get(index)), json: JSON.stringify(item) }];
  });
}

/**
 * Whether a member ever leaves out items. Then its items have no fixed places.
 * @param {string} member
 */
const isExcerpt = (member) => biographies.some(({ members }) => members.has(omittedOf(member)));

function replacementsInCollections() {
  /** @type {Map<string, Replacement[]>} */
  const byMember = new Map();
  /** @type {Map<string, number>} */
  const growth = new Map();
  for (const { index, changes } of steps) {
    for (const change of changes) {
      const { member } = change;
      if (!/^[[{]/.test(change.json)) continue;
      const after = onlyGrows(change) ? undefined : parse(change.json);
      const items = isCollection(after) ? pairItems(parse(change.before), after) : [];
      const replaced = items.find(
        ({ before, json }) => isEntry(before) && json !== "" && before !== json && !covers(parse(json), parse(before)),
      );
      if (replaced) {
        const { key, before, json } = replaced;
        entry(byMember, member, []).push({ step: index, where: `replaces ${member}[${key}]`, before, json });
      } else {
        tally(growth, member, Math.sign(change.json.length - change.before.length));
      }
    }
  }
  return [...byMember].flatMap(([member, found]) =>
    2 * found.length <= (growth.get(member) ?? 0) && !isExcerpt(member) ? found : [],
  );
}

/**
 * Whether a message arrives before its receiver has spoken of a later epoch. Otherwise it is most likely refused.
 * @param {Message} message
 * @param {Record<string, unknown>} members
 */
function arrivesInTime({ dropped, ends, to }, members) {
  if (dropped !== "" || ends.length === 0) return false;
  const own = sentBy[to][countWhile(sentBy[to], ({ message }) => message.sent <= ends[0]) - 1];
  return !(epochMember && own && Number(own.members[epochMember]) > Number(members[epochMember]));
}

/**
 * Tries one reading of a type of message: that the number `position` says where the items of `payload` belong. It holds
 * if items keep their positions, and a sender does not contradict itself within an epoch.
 * @param {typeof peerMessages} all those of the type
 * @param {string} position
 * @param {string} payload
 * @returns {{ errors: number, found: Replacement[] } | undefined}
 */
function tryPositions(all, position, payload) {
  /** @type {Map<string, number>} */
  const positions = new Map();
  /** @type {Map<string, string>} */
  const said = new Map();
  /** @type {(Replacement & { lane: number, at: number })[]} */
  const sightings = [];
  let errors = 0;
  for (const { message, members } of all) {
    const [base, items] = [members[position], members[payload]];
    if (typeof base !== "number" || !isCollection(items)) continue;
    (Array.isArray(items) ? items : [items]).forEach((item, i) => {
      const [json, at] = [JSON.stringify(item), base + i];
      const voice = `${message.from} ${epochMember && members[epochMember]} ${at}`;
      if (!isEntry(json)) return;
      if (entry(positions, json, at) !== at || entry(said, voice, json) !== json) errors++;
      const name = `${Array.isArray(items) ? `${payload}[${i}]` : payload} (${position} ${base}) than before`;
      const sighting = { before: "", json, at };
      sightings.push({ ...sighting, where: `sends a different ${name}`, step: message.sent, lane: message.from });
      if (arrivesInTime(message, members)) {
        sightings.push({ ...sighting, where: `gets a different ${name}`, step: message.ends[0], lane: message.to });
      }
    });
  }
  if (sightings.length === 0 || 20 * errors > sightings.length) return undefined;

  /** @type {Map<string, string>} */
  const held = new Map();
  /** @type {Map<number, Replacement>} */
  const found = new Map();
  for (const sighting of sightings.sort((a, b) => a.step - b.step)) {
    const before = held.get(`${sighting.lane} ${sighting.at}`) ?? sighting.json;
    held.set(`${sighting.lane} ${sighting.at}`, sighting.json);
    if (before !== sighting.json) entry(found, sighting.step, { ...sighting, before });
  }
  return 2 * found.size <= held.size ? { errors, found: [...found.values()] } : undefined;
}

function replacementsInMessages() {
  const KEYS_MAX = 12; // of a body with more members no reading is tried
  /** @type {Map<string, typeof peerMessages>} */
  const byType = new Map();
  for (const one of peerMessages) entry(byType, one.message.type, []).push(one);
  return [...byType.values()].flatMap((all) => {
    const keys = [...new Set(all.flatMap(({ members }) => Object.keys(members)))].filter((key) => key !== epochMember);
    if (keys.length > KEYS_MAX) return [];
    const readings = keys.flatMap((position) => keys.flatMap((payload) => tryPositions(all, position, payload) ?? []));
    return readings.sort((a, b) => a.errors - b.errors || a.found.length - b.found.length)[0]?.found ?? [];
  });
}

function replacementsInStates() {
  const hasLogs = steps.some(({ changes }) => changes.some(({ member, json }) => logsIn(member, json).size > 0));
  if (!hasLogs) return replacementsInCollections();
  return steps.flatMap(({ index, changes }) => changes.flatMap((change) => replacementsInLogs(change, index)));
}

/** By the index of their step. */
const replacements = (() => {
  const inStates = replacementsInStates();
  return new Map((inStates.length > 0 ? inStates : replacementsInMessages()).map((one) => [one.step, one]));
})();
