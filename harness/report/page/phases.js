// @ts-check

/**
 * Divides the life of each node into phases, such as "leader, term 3". They come from the member of its state that has
 * a few names as values. Without one they come from what it sends to several peers: "append_entries, term 3".
 *
 * @typedef {{ lane: number, name: string, epoch: string, step: number, from: number, to: number }} Phase
 */

const PHASE_NAMES_MAX = 8;

/** The member `role`, or else the first, whose values are a few strings and no names of nodes; or undefined. */
const roleMember = (() => {
  /** @type {Map<string, Set<string>>} */
  const seen = new Map();
  for (const { members } of biographies) {
    for (const [member, values] of members) {
      const distinct = entry(seen, member, new Set());
      for (const { json } of values) if (json !== "" && distinct.size <= PHASE_NAMES_MAX) distinct.add(json);
    }
  }
  const isName = (/** @type {string} */ json) => json.startsWith('"') && !lanes.includes(String(parse(json)));
  const fitting = [...seen].filter(([, all]) => all.size <= PHASE_NAMES_MAX && [...all].every(isName));
  return (fitting.find(([member]) => member === "role") ?? fitting.find(([, all]) => all.size > 1))?.[0];
})();

/**
 * Returns the number that most often grows when the role changes, and least often otherwise; or undefined.
 * @param {string} role
 */
function companionOf(role) {
  /** @type {Map<string, number>[]} */
  const [together, all] = [new Map(), new Map()];
  for (const { changes } of steps) {
    const turns = changes.some(({ member, before }) => member === role && before !== "");
    for (const { member, before, json } of changes) {
      if (before === "" || omissions.has(member) || !(Number(json) > Number(before))) continue;
      tally(all, member);
      if (turns) tally(together, member);
    }
  }
  return ranked(new Map([...together].map(([member, count]) => [member, count ** 2 / (all.get(member) ?? 1)])))[0];
}

/**
 * Returns the phases by a member of the state.
 * @param {string} role
 */
function phasesOfStates(role) {
  const epoch = companionOf(role);
  /** @type {Phase[]} */
  const found = [];
  /** @type {Map<number, Phase>} */
  const current = new Map();
  /**
   * @param {number} lane
   * @param {number} step
   * @param {number} time
   */
  function enter(lane, step, time) {
    const state = new Map(biographies[lane].at(step).map(({ member, json }) => [member, json]));
    const name = String(parse(state.get(role) ?? "") ?? "");
    const phase = {
      lane,
      name,
      epoch: state.has(epoch) ? `${epoch} ${state.get(epoch)}` : "",
      step,
      from: time,
      to: run.to,
    };
    leave(lane, time);
    if (name === "") return;
    current.set(lane, phase);
    found.push(phase);
  }
  /**
   * @param {number} lane
   * @param {number} time
   */
  function leave(lane, time) {
    const phase = current.get(lane);
    if (phase) phase.to = time;
    current.delete(lane);
  }

  lanes.forEach((_, lane) => enter(lane, -1, run.from));
  for (const { lane, index, time, changes, fault, got } of steps.filter(isInWindow)) {
    const changed = changes.some(({ member }) => member === role || member === epoch);
    const goesOn = (got || fault?.spell.kind === "pause") && isNode(lane) && !current.has(lane);
    if (fault?.spell.stops && fault.spell.firstStep === index) leave(lane, time);
    else if (changed || goesOn) enter(lane, index, time);
  }
  return found;
}

/** Returns the phases by the types that nodes send to several peers at once. Each lasts until its last message. */
function phasesOfMessages() {
  const addressed = new Set();
  for (const { sent, got } of steps) {
    const toPeers = sent.filter((message) => isNode(message.to)).map((message) => message.type);
    toPeers.forEach((type, i) => {
      if (toPeers[i + 1] === type || (nodeNames.length === 2 && !got)) addressed.add(type);
    });
  }

  /** @type {Phase[]} */
  const found = [];
  /** @type {Map<number, Phase>} */
  const current = new Map();
  for (const { message, members } of peerMessages) {
    if (!addressed.has(message.type)) continue;
    const { lane, index, time } = steps[message.sent];
    const phase = current.get(lane);
    const known = epochMember !== undefined && epochMember in members;
    const epoch = known ? `${epochMember} ${plain(members[epochMember])}` : (phase?.epoch ?? "");
    if (phase?.name === message.type && phase.epoch === epoch) {
      phase.to = time;
    } else {
      found.push({ lane, name: message.type, epoch, step: index, from: time, to: time });
      current.set(lane, found[found.length - 1]);
    }
  }
  return found;
}

const phases = roleMember !== undefined ? phasesOfStates(roleMember) : phasesOfMessages();

/** @param {Phase} phase */
const phaseText = ({ name, epoch }) => (epoch ? `${name}, ${epoch}` : name);

/**
 * The names of the phases by rank. The resting one, as "follower", is that in which nodes begin, or else spend most of
 * their time; phases from messages have none. A passing one, as "candidate", leads on to another that is not the
 * resting one. The rest are notable.
 */
const phaseNames = (() => {
  /** @type {Map<string, number>[]} */
  const [lengths, leadsOn] = [new Map(), new Map()];
  for (const { name, from, to } of phases) tally(lengths, name, to - from);
  const beginnings = new Set(lanes.flatMap((_, lane) => phases.find((phase) => phase.lane === lane)?.name ?? []));
  const [commonest] = run.first === 0 && beginnings.size === 1 ? beginnings : ranked(lengths);
  const resting = roleMember !== undefined ? commonest : undefined;

  /** @type {Map<number, Phase>} */
  const last = new Map();
  for (const phase of phases) {
    const before = last.get(phase.lane);
    last.set(phase.lane, phase);
    if (!before || before.name === phase.name || before.name === resting || phase.name === resting) continue;
    if (roleMember === undefined && before.epoch !== phase.epoch) continue;
    tally(leadsOn, before.name, 1);
    if (roleMember === undefined) tally(leadsOn, phase.name, -1); // a node may send two types in turn
  }
  const others = ranked(lengths).filter((name) => name !== resting);
  const least = Math.max(Math.min(...others.map((name) => leadsOn.get(name) ?? 0)), 0);
  const passes = (/** @type {string} */ name) => (leadsOn.get(name) ?? 0) > least;
  return { resting, notable: others.filter((name) => !passes(name)) };
})();
