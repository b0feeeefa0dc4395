// @ts-check

/**
 * Lists the source lines that a step ran, from the data of page_source.c.
 *
 * A turn is what one thread ran without a break, so a step may have several. Its `after` is the message that had just
 * arrived, or -1. A sender with `before` is only the last line of the program before a library sent the message.
 * `changes` has what steps have changed in the variables of their nodes: a text and a place for each, and how many
 * `more` there are. The `quiet` words say that there are none.
 *
 * @typedef {[file: number, number: number, inFunction: string, values?: string]} CodeLine
 * @typedef {{
 *   context: number,
 *   files: [file: number, name: string][],
 *   texts: [file: number, number: number, text: string, codeless?: number][],
 *   turns: [id: number, node: string, time: number, after: number, ...lines: CodeLine[]][],
 *   senders: [message: number, turn: number, before: number, line: CodeLine][],
 *   changes: [time: number, after: number, more: number, node: string, quiet: string, ...textsAndPlaces: string[]][],
 * }} Source
 * @typedef {{ ran: boolean, values: string, sends: string[] }} LineNote
 */

const source = run.source ?? { context: 0, files: [], texts: [], turns: [], senders: [], changes: [] };

/** @param {[file: number, number: number, ...rest: unknown[]]} line */
const lineKey = ([file, number]) => `${file}:${number}`;
/** Replaces the characters that are invisible, or that reorder the text around them. */
const printable = (/** @type {string} */ text) =>
  text.replace(/[\0-\x08\n-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g, "\ufffd");

const fileNames = new Map(source.files);
const lineTexts = new Map(source.texts.map((line) => [lineKey(line), printable(line[2])]));
/** The lines without code of their own. They may have run unseen. */
const codeless = new Set(source.texts.filter((line) => line[3]).map(lineKey));
const senderOf = new Map(source.senders.map(([index, , before, line]) => [messages[index], { before, line }]));
/** @type {Map<number, CodeLine[]>} by the indices of steps */
const linesRun = new Map();
/** @type {Map<string, number>} how many turns ran each line */
const lineCounts = new Map();
/** @type {Map<number, Source["changes"]>} by the indices of steps */
const changesMade = new Map();

(() => {
  /** @type {Map<number, number[]>} the steps in which each turn sent something */
  const sendings = new Map();
  for (const [index, turn] of source.senders) entry(sendings, turn, []).push(messages[index].sent);
  const timers = steps.filter(({ got, lost, fault }) => !got && !lost && !fault);
  const timerAt = new Map(timers.map(({ lane, time, index }) => [`${lanes[lane]} ${time}`, index]));
  const arrivalOf = (/** @type {number} */ message, /** @type {number} */ time) =>
    messages[message]?.ends.filter((end) => steps[end].got && steps[end].time <= time).pop();
  // A turn runs the timers that are due before its message.
  const arrivals = steps.filter(({ got }) => got);
  const turnAt = new Map(arrivals.map(({ lane, time, index }) => [`${lanes[lane]} ${time}`, index]));

  for (const change of source.changes) {
    const [time, after, , node] = change;
    const index = arrivalOf(after, time) ?? timerAt.get(`${node} ${time}`) ?? turnAt.get(`${node} ${time}`);
    if (index !== undefined) entry(changesMade, index, []).push(change);
  }
  for (const [id, node, time, after, ...lines] of source.turns.sort((a, b) => a[0] - b[0])) {
    const arrival = arrivalOf(after, time);
    const timer = arrival !== undefined && steps[arrival].time === time ? undefined : timerAt.get(`${node} ${time}`);
    for (const index of new Set([arrival, timer, ...(sendings.get(id) ?? [])]))
      if (index !== undefined) entry(linesRun, index, []).push(...lines);
    for (const line of lines) tally(lineCounts, lineKey(line));
  }
})();

/**
 * @param {number} number
 * @param {string} text
 * @param {LineNote | undefined} note
 * @param {boolean} isCodeless
 */
function showLine(number, text, note, isCodeless) {
  const values = note?.values ? html("span", "values", ` ⇒ ${printable(note.values)}`) : "";
  const sends = note?.sends.length ? html("mark", "", `↑ ${shorten(printable(note.sends.join("; ")), 200)}`) : "";
  const [mark, classes] = note?.ran ? ["*", "line ran"] : isCodeless ? [".", "line codeless"] : [" ", "line"];
  const margin = html("span", "number", `${number} ${mark}`);
  if (mark === ".") margin.title = "This line has no code of its own, so eddy cannot tell whether it ran.";
  return html("div", classes, margin, html("span", "", text, values, sends));
}

/**
 * The lines of one function in their context, without the indentation that they share.
 * @param {CodeLine[]} lines
 * @param {Map<string, LineNote>} notes
 */
function showFunction(lines, notes) {
  const [file, , name] = lines[0];
  const textOf = (/** @type {number} */ number) => lineTexts.get(lineKey([file, number])) ?? "";
  const offsets = Array.from({ length: 2 * source.context + 1 }, (_, i) => i - source.context);
  const numbers = [...new Set(lines.flatMap(([, number]) => offsets.map((offset) => number + offset)))];
  const indent = numbers.map((n) => textOf(n).search(/\S/)).reduce((a, b) => (b < 0 ? a : Math.min(a, b)), Infinity);
  const listing = html("div", "code", html("div", "file", printable(`${fileNames.get(file)}, in ${name}`)));
  for (const [i, number] of numbers.sort((a, b) => a - b).entries()) {
    if (i > 0 && number > numbers[i - 1] + 1) listing.append(html("div", "line", html("span", "number", "⋮  ")));
    const key = lineKey([file, number]);
    if (textOf(number).trim() !== "")
      listing.append(showLine(number, textOf(number).slice(indent), notes.get(key), codeless.has(key)));
  }
  return listing;
}

/**
 * The functions that sent these messages come first. The others follow by their rarest line, which puts the main loop
 * and the helpers last.
 * @param {CodeLine[]} lines
 * @param {Message[]} sent
 */
function showFunctions(lines, sent) {
  /** @type {Map<string, LineNote>} */
  const notes = new Map();
  /** @type {Map<string, CodeLine[]>} */
  const functions = new Map();
  const noteOf = (/** @type {CodeLine} */ line) => {
    if (!notes.has(lineKey(line))) entry(functions, `${line[0]} ${line[2]}`, []).push(line);
    return entry(notes, lineKey(line), { ran: false, values: "", sends: [] });
  };
  const count = (/** @type {CodeLine} */ line) => lineCounts.get(lineKey(line)) ?? 0;
  for (const message of sent) {
    const sender = senderOf.get(message);
    const what = `${message.type} to ${message.dest}`;
    if (sender) noteOf(sender.line).sends.push(sender.before ? `${what} is sent after this` : `sends ${what}`);
  }
  for (const line of [...lines].sort((a, b) => count(a) - count(b))) {
    const note = noteOf(line);
    note.ran = true;
    note.values = line[3] ?? note.values;
  }
  return [...functions.values()].map((own) => showFunction(own, notes));
}

/**
 * @param {string} role
 * @param {Step} step
 * @param {Message[]} sent the messages whose lines are pointed out
 */
function showCode(role, { lane, index, got, lost, fault, time }, sent) {
  if (!isNode(lane) || lost || fault) return "";
  const lines = linesRun.get(index) ?? [];
  const listings = showFunctions(lines, sent);
  const [who, when] = [`${role}${lanes[lane]}`, got ? `after ${got.type} arrived` : `at ${seconds(time)}`];
  if (listings.length === 0) {
    const reason = source.turns.length > 0 ? "In a large run, only steps near the rows are" : "Only senders are";
    return html("p", "dim", `${who}: no lines. ${reason} recorded.`);
  }
  const title = lines.length > 0 ? `ran the lines with * ${when}` : `sent from here ${when}`;
  return html("div", "listing", html("h3", "", `${who} ${title}`), ...listings);
}

/**
 * What a step has changed in the variables of its node, a line for each change.
 * @param {Step} step
 */
function showChanges({ index }) {
  const line = (/** @type {string} */ text, /** @type {string} */ place) =>
    html("div", "code change", printable(text), place ? html("span", "place", printable(place)) : "");
  return (changesMade.get(index) ?? []).flatMap(([, , more, node, quiet, ...parts]) => [
    ...parts.flatMap((text, i) => (i % 2 === 0 ? [line(`${node}: ${text}`, parts[i + 1])] : [])),
    ...(more > 0 ? [line(`${node}: ${more} more changes`, "")] : []),
    ...(quiet ? [line(`${node}: ${quiet}`, "")] : []),
  ]);
}

/**
 * Shows the code of a step, of the sender of its message, and of the receiver if the step sends only one.
 * @param {Step} step
 */
function showSource(step) {
  const incoming = step.got ?? step.lost;
  const receiver = step.sent.length === 1 ? steps[step.sent[0].ends[0]] : undefined;
  byId("source").replaceChildren(
    showCode("", step, step.sent),
    incoming ? showCode("The sender ", steps[incoming.sent], [incoming]) : "",
    receiver ? showCode("The receiver ", receiver, receiver.sent) : "",
  );
}
