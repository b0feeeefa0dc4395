// @ts-check

/**
 * The list beside the explanation: the few events that led up to the failure, or what a search has found. Each leads to its
 * step.
 *
 * @typedef {{
 *   step: number, time: number, kind: "told" | "replaced" | "phase" | "fault" | "found", text: string,
 * }} Entry
 */

const BRIEF_LINES = 15; // that the first screen has room for
const ENTRIES_MAX = 500;
const ROLES_PER_SECOND = 2; // roles that change more often, as with each request, are no events

/**
 * @param {Entry["kind"]} kind
 * @param {Step} step
 * @param {string} text
 * @returns {Entry}
 */
const entryAt = (kind, step, text) => ({ step: step.index, time: step.time, kind, text });

/** The witnesses in the words of the screen, each at its reply if it has one, and the sides of a broken claim. */
function toldEntries() {
  const entries = rows.flatMap(({ number, step, message, witnessText }) => {
    if (number === 0 || witnessText === "" || messages.length === 0) return [];
    const reply = messages.find(({ row, dest }) => row === number && dest === message?.src);
    return entryAt("told", steps[reply ? stepOf(reply) : step], `row ${number}, ${witnessText}`);
  });
  for (const step of steps) {
    for (const { text, told } of step.lines)
      if (told) entries.push(entryAt("told", step, `${lanes[step.lane]}: ${shorten(text, 130)}`));
  }
  if (interval) {
    const text = `The ${FINDING} begins here, and lasts until ${seconds(interval.to)}.`;
    entries.push({ step: failureStep, time: interval.from, kind: "told", text });
  }
  return entries;
}

/** The same replacement at further nodes only adds their names. */
function replacementEntries() {
  const item = (/** @type {string} */ json) => shorten(plain(parse(json)), 130);
  /** @type {Map<string, Replacement[]>} */
  const alike = new Map();
  for (const one of replacements.values()) entry(alike, `${one.before} ${one.json}`, []).push(one);
  return [...alike.values()].map((all) => {
    const [{ step, where, before, json }] = all;
    const [first, ...others] = new Set(all.map((one) => lanes[steps[one.step].lane]));
    const also = others.length > 0 ? ` (later also at ${others.join(", ")})` : "";
    return entryAt("replaced", steps[step], `${first} ${where}${also}\nwas: ${item(before)}\nnow: ${item(json)}`);
  });
}

/** A fault that hits several nodes at once is one entry. */
function faultEntries() {
  /** @type {Map<string, Step[]>} */
  const alike = new Map();
  for (const step of steps) {
    if (!step.fault) continue;
    const { spell, text } = step.fault;
    entry(alike, `${spell.firstStep === step.index ? spell.fromNs : spell.toNs} ${text}`, []).push(step);
  }
  return [...alike.values()].map((all) => {
    const nodes = all.flatMap(({ lane }) => lanes[lane] ?? []).join(", ");
    return entryAt("fault", all[0], `${nodes && `${shorten(nodes, 60)}: `}${all[0].fault?.text}`);
  });
}

/** A node that resumes a phase does not enter it anew. Without an epoch, what a node sends marks no event. */
function phaseEntries() {
  const verb = roleMember !== undefined ? "is" : "begins to send";
  /** @type {Map<string, Entry>} */
  const entries = new Map();
  for (const phase of phases) {
    const { lane, name, step, epoch } = phase;
    if (step < 0 || steps[step].fault || !phaseNames.notable.includes(name) || (roleMember === undefined && !epoch))
      continue;
    const text = `${lanes[lane]} ${verb} ${phaseText(phase)}`;
    entry(entries, epoch ? text : String(step), entryAt("phase", steps[step], text));
  }
  const most = Math.max(2 * BRIEF_LINES, (ROLES_PER_SECOND * (run.to - run.from)) / 1e6);
  return roleMember !== undefined && entries.size > most ? [] : [...entries.values()];
}

const chronicle = [...toldEntries(), ...replacementEntries(), ...phaseEntries(), ...faultEntries()].sort(
  (a, b) => a.time - b.time || a.step - b.step,
);

/**
 * Returns all that the explanation speaks of, and as much as fits of what is nearest to the failure. A replacement that
 * names a client of the explanation goes first. Ends of faults are left out.
 */
function briefEntries() {
  const distance = (/** @type {Entry} */ { time }) => Math.abs(time - (run.focus?.time ?? run.from));
  const last = interval ? stepAt(interval.to) : run.focus ? failureStep : steps.length;
  const candidates = chronicle.filter(({ step }) => step <= last).sort((a, b) => distance(a) - distance(b));
  const clients = operations.filter(({ told }) => told).map(({ client }) => new RegExp(`\\b${client}\\b`));
  const ofKind = (/** @type {Entry["kind"]} */ wanted) => candidates.filter(({ kind }) => kind === wanted);
  const related = ofKind("replaced").filter(({ text }) => clients.some((client) => client.test(text)));
  const replaced = [...new Set([...related, ...ofKind("replaced")])].slice(0, 2);
  const faults = ofKind("fault").filter(({ step }) => steps[step].fault?.spell.firstStep === step);

  const chosen = new Set([...chronicle.filter(({ kind }) => kind === "told"), ...replaced]);
  const room = BRIEF_LINES - 2 * replaced.length;
  for (const one of [...ofKind("phase").slice(0, 5), ...faults, ...ofKind("phase")]) {
    if (chosen.size < room) chosen.add(one);
  }
  return chronicle.filter((one) => chosen.has(one));
}

/**
 * Returns the printed lines, claims, changes of state and messages that have the text.
 * @param {Filter} filter
 */
function search(filter) {
  const around = (/** @type {string} */ text) => {
    const from = Math.max(text.search(filter.sought ?? "") - 50, 0);
    return shorten(from > 0 ? `…${text.slice(from).replace(/^[\d.]+/, "")}` : text, 150);
  };
  return steps.flatMap((step) => {
    const appears = step.changes.filter(({ before, json }) => matches(filter, json) && !matches(filter, before));
    return [
      ...step.lines.filter((line) => isFound(filter, step, line)).map(({ text }) => `: ${around(text)}`),
      ...appears.map(({ member, json }) => `: ${member} is ${around(json)}`),
      ...step.sent.filter(({ body }) => matches(filter, body)).map(({ dest, body }) => ` to ${dest}: ${around(body)}`),
    ].map((text) => entryAt("found", step, (step.sent[0]?.src ?? lanes[step.lane]) + text));
  });
}

/**
 * Of too many entries it lists those around a step.
 * @param {(Node | string)[]} title
 * @param {Entry[]} entries
 * @param {number} around
 */
function listEntries(title, entries, around) {
  const next = countWhile(entries, ({ step }) => step <= around);
  const first = Math.max(Math.min(next - ENTRIES_MAX / 2, entries.length - ENTRIES_MAX), 0);
  const items = entries.slice(first, first + ENTRIES_MAX).map(({ step, time, kind, text }) => {
    const link = Object.assign(
      button("", () => visit(step), "Show this in the diagram"),
      { className: kind },
    );
    link.append(html("time", "", seconds(time)), html("span", "", text));
    return html("li", "", link);
  });
  const list = byId("chronicle");
  byId("events-title").replaceChildren(...title, entries.length > ENTRIES_MAX ? ` (${ENTRIES_MAX} are listed)` : "");
  list.replaceChildren(...items);
  const last = items[next - first - 1];
  list.scrollTop = last ? last.offsetTop + last.offsetHeight - list.clientHeight : 0;
}

function showChronicle(whole = false) {
  const entries = whole ? chronicle : briefEntries();
  const toggle = button(whole ? "Show fewer" : `Show all ${chronicle.length}`, () => showChronicle(!whole));
  toggle.hidden = !whole && entries.length === chronicle.length;
  const title = interval ? `Events around the ${FINDING}` : run.focus ? `Events up to the ${FINDING}` : "What happened";
  // Beside the rows, the list is worth its room only for what they lack.
  const isIdle = !interval && entries.every(({ kind }) => kind === "told" || kind === "fault");
  byId("events").classList.toggle("idle", isIdle);
  listEntries([chronicle.length === 0 ? "" : title, toggle], entries, whole ? homeStep : failureStep);
}
