// @ts-check

/**
 * Puts messages, remarks and faults into one order, and cuts it into steps. A step is what one node does at once: it
 * gets a message or wakes up, prints, changes its state and sends. The loss of a message is a step too, and so are the
 * beginning and the end of a fault, and the moment at which a client of the explanation gives up.
 *
 * @typedef {{ kind: "print" | "claim", text: string, told: boolean, echo?: boolean }} Line see echoes.js
 * @typedef {{ member: string, before: string, json: string }} Change the JSON of a missing member is ""
 * @typedef {{
 *   index: number, lane: number, time: number, place: number,
 *   got?: Message, lost?: Message, sent: Message[], lines: Line[], changes: Change[],
 *   fault?: { spell: Spell, text: string, row: number }, timeout?: string,
 * }} Step
 */

/** @type {Step[]} */
const steps = [];

/** For each lane the JSON of each member of its state, before the first step. */
const firstStates = lanes.map(() => /** @type {Map<string, string>} */ (new Map()));

/**
 * Returns whether the page has all that happened around this step.
 * @param {Step} step
 */
const isInWindow = (step) => step.place >= run.first && step.place <= run.end;

/**
 * Returns the index of the last step that is not later.
 * @param {number} time
 */
const stepAt = (time) => Math.max(countWhile(steps, (step) => step.time <= time) - 1, 0);

/**
 * Asks main.js to go to a step.
 * @param {number} index
 */
const visit = (index) => document.dispatchEvent(new CustomEvent("visit", { detail: index }));

(() => {
  const TURN = run.simulated ? 0 : 3000; // what a node does within this time is one step
  const [SEND, RECEIVE] = [0, 1];
  const [CLAIM, STATE] = [1, 2];

  /** @type {Map<number, Step>} the step that each lane is in */
  const open = new Map();
  const states = lanes.map(() => /** @type {Map<string, string>} */ (new Map()));

  /**
   * @param {number} lane
   * @param {number} place
   * @param {number} time
   */
  function begin(lane, place, time) {
    /** @type {Step} */
    const step = { index: steps.length, lane, time, place, sent: [], lines: [], changes: [] };
    steps.push(step);
    return step;
  }

  /** @type {typeof begin} */
  function join(lane, place, time) {
    const step = open.get(lane);
    if (step && lane !== CLIENTS && time - step.time <= TURN) return step;
    open.set(lane, begin(lane, place, time));
    return steps[steps.length - 1];
  }

  /** @param {Run["events"][number]} event */
  function takeEvent([place, time, what, index]) {
    const message = messages[index];
    if (what === SEND) {
      const step = join(message.from, place, time);
      step.sent.push(message);
      message.sent = step.index;
      return;
    }
    if (what !== RECEIVE && message.dropped === "") return; // only a copy was lost
    const step = begin(message.to, place, time);
    message.ends.push(step.index);
    if (what === RECEIVE) {
      step.got = message;
      open.set(message.to, step);
    } else {
      step.lost = message;
    }
  }

  /** @param {Run["remarks"][number]} remark */
  function takeRemark([place, time, kind, node, text, told, member, head, tail]) {
    const lane = lanes.indexOf(node);
    if (lane < 0) return;
    if (kind !== STATE) {
      join(lane, place, time).lines.push({ kind: kind === CLAIM ? "claim" : "print", text, told: told > 0 });
      return;
    }
    const before = states[lane].get(member) ?? "";
    const json = before.slice(0, head) + text + before.slice(before.length - tail);
    states[lane].set(member, json);
    if (place < run.first) {
      firstStates[lane].set(member, json);
      return;
    }
    const { changes } = join(lane, place, time);
    const earlier = changes.find((change) => change.member === member);
    if (earlier) earlier.json = json;
    else changes.push({ member, before, json });
  }

  /**
   * @param {Spell} spell
   * @param {boolean} begins
   */
  function takeFault(spell, begins) {
    open.delete(spell.lane);
    if (!begins && spell.ends === "") {
      spell.lastStep = steps.length;
      return;
    }
    const step = begins ? begin(spell.lane, spell.fromPlace, spell.from) : begin(spell.lane, spell.toPlace, spell.to);
    step.fault = { spell, text: begins ? spell.begins : spell.ends, row: begins ? spell.fromRow : spell.toRow };
    spell[begins ? "firstStep" : "lastStep"] = step.index;
  }

  // Remarks and faults come before the event at their place. The sort keeps the order of things at the same time.
  const items = [
    ...run.remarks.map((remark) => ({ place: remark[0], time: remark[1], take: () => takeRemark(remark) })),
    ...spells.flatMap((spell) => [
      { place: spell.fromPlace, time: spell.fromNs / 1000, take: () => takeFault(spell, true) },
      { place: spell.toPlace, time: spell.toNs / 1000, take: () => takeFault(spell, false) },
    ]),
    ...operations.map(({ timeoutPlace: place, end: time, client }) => ({
      place,
      time,
      take: () => (begin(CLIENTS, place, time).timeout = `${client} gives up`),
    })),
    ...run.events.map((event) => ({ place: event[0] + 0.5, time: event[1], take: () => takeEvent(event) })),
  ];
  items.sort((a, b) => a.place - b.place || a.time - b.time);
  for (const item of items) if (item.place >= 0) item.take();
})();

/** The index of the step at which the failure shows, or its interval begins. A valid run has its first operation. */
const failureStep = (() => {
  const { focus } = run;
  const lastClaim = steps.filter((step) => step.lines.some((line) => line.told)).pop();
  if (lastClaim) return lastClaim.index;
  if (!focus || interval) {
    const start = interval?.from ?? 0;
    const isSetUp = (/** @type {Step} */ { lane, got, time }) => time === 0 && lane === CLIENTS && got !== undefined;
    return steps.find((step) => step.time >= start && !isSetUp(step))?.index ?? steps.length - 1;
  }
  const timeout = steps.find((step) => step.timeout && step.time === focus.time);
  if (timeout) return timeout.index;
  return Math.max(countWhile(steps, (step) => step.place < focus.place && step.time <= focus.time) - 1, 0);
})();

/**
 * Returns the index of the step at which a message arrives, or is lost.
 * @param {Message} message
 */
const stepOf = ({ ends, sent }) => ends[0] ?? sent;

/** The index of the step at which the page opens. */
const homeStep = decisive ? stepOf(decisive) : failureStep;

/** The rows of the screen, each with its button and the index of its step. */
const rows = (() => {
  const buttons = document.querySelectorAll("#transcript button");
  /** @type {Map<number, number>} */
  const faultSteps = new Map();
  for (const { fault, index } of steps) if (fault?.row) entry(faultSteps, fault.row, index);
  return run.rows.map(([number, time, index, witnessText], i) => {
    /** @type {Message | undefined} */
    const message = messages[index];
    const step = faultSteps.get(number) ?? (message ? stepOf(message) : stepAt(time));
    return { number, time, message, witnessText, step, element: buttons[i] };
  });
})();

/**
 * Returns the number of the row that a step shows, or 0.
 * @param {Step} step
 */
const rowOf = ({ fault, got, lost }) => (fault ?? got ?? lost)?.row ?? 0;
