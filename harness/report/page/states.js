// @ts-check

/** Knows what each node has said of its state up to any step, and compares two values. */

/** The members of a state, each with all values that it has had. */
class Biography {
  constructor() {
    /** @type {Map<string, { step: number, json: string }[]>} */
    this.members = new Map();
  }

  /**
   * @param {string} member
   * @param {number} step
   * @param {string} json
   */
  add(member, step, json) {
    const values = entry(this.members, member, []);
    if (values[values.length - 1]?.step === step) values.pop();
    values.push({ step, json });
  }

  /**
   * Returns the members that are there before or after a step, with their JSON at both moments.
   * @param {number} step
   * @returns {Change[]}
   */
  at(step) {
    return [...this.members].flatMap(([member, values]) => {
      const before = values[countWhile(values, (value) => value.step < step) - 1]?.json ?? "";
      const json = values[countWhile(values, (value) => value.step <= step) - 1]?.json ?? "";
      return before || json ? [{ member, before, json }] : [];
    });
  }
}

const biographies = firstStates.map((state) => {
  const biography = new Biography();
  for (const [member, json] of state) biography.add(member, -1, json);
  return biography;
});
for (const { lane, index, changes } of steps) {
  for (const { member, json } of changes) biographies[lane].add(member, index, json);
}

/** The names of all members that can say how many items another one leaves out. */
const omissions = new Set(biographies.flatMap(({ members }) => [...members.keys()].map(omittedOf)));

/**
 * Returns how many items have left the front of a list, as when a log is compacted.
 * @param {string[]} before
 * @param {string[]} after
 */
function shiftOf(before, after) {
  if (after.length === 0) return before.length;
  const shift = before.indexOf(after[0]);
  return shift > 0 && before.slice(shift).every((item, i) => item === after[i]) ? shift : 0;
}

/**
 * Returns a log as an object whose keys are the indexes. Entries before `from` are only no longer listed.
 * @param {Log} log
 * @param {number} from
 */
const logItems = (log, from) => ({
  ...Object.fromEntries(entriesOf(log).filter(([index]) => index >= from)),
  ...("committed" in log ? { committed: log.committed } : {}),
});

/**
 * Pairs the items of two logs, lists or objects by their keys. An item is JSON, or "" on the side that lacks it.
 * @param {unknown} before
 * @param {Record<string, unknown>} after
 * @returns {{ key: string, before: string, json: string }[]}
 */
function pairItems(before, after) {
  if (isLog(after)) {
    const from = typeof after.first === "number" ? after.first : 1;
    return pairItems(isLog(before) ? logItems(before, from) : {}, logItems(after, from));
  }
  const texts = (/** @type {unknown} */ value) =>
    new Map(Object.entries(isCollection(value) ? value : {}).map(([key, item]) => [key, JSON.stringify(item)]));
  const now = texts(after);
  let old = texts(before);
  if (Array.isArray(before) && Array.isArray(after)) {
    old = texts(before.slice(shiftOf([...old.values()], [...now.values()])));
  }
  return [...new Set([...now.keys(), ...old.keys()])].map((key) => ({
    key,
    before: old.get(key) ?? "",
    json: now.get(key) ?? "",
  }));
}
