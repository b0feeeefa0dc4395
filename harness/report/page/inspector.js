// @ts-check

/** The panel beside the diagram: the chosen step in full, each node's state after it, and the step's source. */

const ITEMS_SHOWN = 5; // the last ones of a list or object, beside those that have changed
const SHORT = 16; // characters of an item that shares its line with others
const CLAIMS_SHOWN = 3;

/** The members that the reader wants to see with all their items. */
const expanded = new Set();

/** For each lane the steps in which it has claimed something, or printed more than echoes. */
const talkative = lanes.map((_, lane) =>
  steps.filter((step) => step.lane === lane && step.lines.some(({ echo }) => !echo)),
);

/** @param {Step} step */
function headline({ lane, got, lost, fault, timeout, sent, time, index }) {
  if (timeout) return timeout;
  if (fault) return lane > 0 ? `${lanes[lane]}: ${fault.text}` : fault.text;
  if (lost) return `${lost.type} from ${lost.src} to ${lost.dest} is lost: ${lost.dropped}`;
  if (!got && lane === CLIENTS) return `${sent[0].src} sends ${sent[0].type} to ${sent[0].dest}`;
  if (!got) return `${lanes[lane]} runs without a new message, as on a timer`;
  const took = time - steps[got.sent].time;
  const how = `${got.untrue ? " (forged)" : ""}${got.ends[0] !== index ? " again (a duplicate)" : ""}`;
  return `${got.dest} gets ${got.type} from ${got.src}${how}${took > 0 ? `, sent ${took / 1000} ms earlier` : ""}`;
}

/**
 * A button that leads to a step, or plain words if there is none.
 * @param {string} text
 * @param {number | undefined} index
 */
const linkTo = (text, index) =>
  index === undefined ? html("span", "dim", `${text} `) : button(text, () => visit(index));

/**
 * @param {Step} step
 * @param {Filter} filter
 */
function showDetails(step, filter) {
  const incoming = step.got ?? step.lost;
  const row = rowOf(step) > 0 ? html("span", "dim row", ` (row ${rowOf(step)})`) : "";
  byId("details").replaceChildren(
    html("div", "", html("b", "", `${(step.time / 1e6).toFixed(6)} s: ${headline(step)}`), row),
    incoming ? html("div", "code", linkTo(`from ${incoming.src}`, incoming.sent), incoming.body) : "",
    ...linesOf(filter, step).map(({ text }) => html("div", "code", linkTo("prints", undefined), text)),
    ...step.sent.map(({ dest, body, ends }) => html("div", "code", linkTo(`to ${dest}`, ends[0]), body)),
    ...showChanges(step),
  );
}

/**
 * A value, marked if it has changed, behind the one that it replaces.
 * @param {{ before: string, json: string }} change
 * @returns {(Node | string)[]}
 */
function changedValue({ before, json }) {
  const text = (/** @type {string} */ one) => shorten(plain(parse(one)), 140);
  if (before === json) return [text(json)];
  return [before === "" ? "" : html("del", "", text(before)), " ", json === "" ? "" : html("mark", "", text(json))];
}

/**
 * @param {string} key
 * @param {Log} log
 * @param {boolean} hasChanged
 */
const showLogItem = (key, log, hasChanged) =>
  html("span", "keyed-log", hasChanged ? html("mark", "", `${key}:`) : html("span", "dim", `${key}:`), drawLog(log));

/**
 * @param {Change} change
 * @param {number} index of the step
 * @param {string} node
 * @param {number} omitted how many items the node has left out
 */
function showMember(change, index, node, omitted) {
  const name = html("b", "", change.member, omitted > 0 ? html("span", "omitted", ` (${omitted} not reported)`) : "");
  const value = parse(change.json);
  if (!isCollection(value)) return html("span", "member", name, " ", ...changedValue(change), " ");
  if (isLog(value) || isRing(value)) {
    const label = change.before === change.json ? name : html("mark", "", name);
    return html("span", "member long", label, " ", drawShape(value, node));
  }

  // An item that is no longer reported need not be gone.
  const all = pairItems(parse(change.before), value).filter(({ json }) => json !== "" || omitted === 0);
  const changed = new Set(all.filter(({ before, json }) => before !== json).slice(0, 4 * ITEMS_SHOWN));
  const items = all.filter(
    (item, i) => expanded.has(change.member) || i >= all.length - ITEMS_SHOWN || changed.has(item),
  );
  const more = html("button", "", items.length < all.length ? `${all.length - items.length} more` : "fewer");
  more.hidden = items.length === all.length && !expanded.has(change.member);
  more.addEventListener("click", () => {
    if (!expanded.delete(change.member)) expanded.add(change.member);
    showStates(steps[index]);
  });
  const shown = items.map((item) => {
    const log = parse(item.json);
    if (isLog(log)) return showLogItem(item.key, log, item.before !== item.json);
    const long = (item.json || item.before).length > SHORT;
    const key = Array.isArray(value) && !long ? "" : html("span", "dim", `${item.key}: `);
    return html("span", `item${long ? " long" : ""}`, key, ...changedValue(item), " ");
  });
  const member = html("span", "member long", name, " ", more, all.length === 0 ? plain(value) : "");
  for (const item of shown) member.append(item);
  return member;
}

/**
 * A count of omitted items is shown with its member.
 * @param {Change[]} members
 * @param {number} index of the step
 * @param {string} node
 */
function showMembers(members, index, node) {
  const values = new Map(members.map(({ member, json }) => [member, json]));
  return members
    .filter(({ member }) => !omissions.has(member))
    .map((change) => showMember(change, index, node, Number(values.get(omittedOf(change.member)) ?? 0)));
}

/**
 * The last claims of a node, and the last line that it printed.
 * @param {number} lane
 * @param {number} index of the step
 */
function lastLines(lane, index) {
  const count = countWhile(talkative[lane], (step) => step.index <= index);
  const lines = talkative[lane]
    .slice(Math.max(count - 200, 0), count)
    .flatMap((step) => step.lines.map((line) => ({ step, line })));
  const last = (/** @type {Line["kind"]} */ kind, /** @type {number} */ most) =>
    lines.filter(({ line }) => line.kind === kind && !line.echo).slice(-most);
  return [...last("claim", CLAIMS_SHOWN), ...last("print", 1)].map(({ step, line }) => {
    const text = shorten(withoutPrefix(line.text, lanes[lane]), 160);
    return html("div", "code", html(step.index === index ? "mark" : "span", "", text));
  });
}

/** @param {Step} step */
function showStates(step) {
  const kinds = hasSegments ? "type or connection" : "type";
  const cards = lanes.slice(1).map((name, i) => {
    const lane = i + 1;
    const own = biographies[lane].members.size > 0;
    const faults = spells.filter(
      (spell) => spell.lane === lane && spell.firstStep <= step.index && step.index < spell.lastStep,
    );
    const members = (own ? biographies : hearsay)[lane].at(step.index);
    const note = own || members.length === 0 ? "" : html("span", "dim", `last sent, by ${kinds}`);
    return html(
      "div",
      `node${lane === (step.lane || (step.got?.from ?? step.sent[0]?.to)) ? " acts" : ""}`,
      html("h3", "", name, ...faults.map(({ begins }) => html("span", "fault", begins)), note),
      ...showMembers(members, step.index, name),
      ...lastLines(lane, step.index),
    );
  });
  const unknown = html("p", "dim", "This step is outside the time that this page covers, so the states are not shown.");
  byId("states").replaceChildren(...(isInWindow(step) ? cards : [unknown]));
}

/** Scrolls to the source, or further if its first sending line would be out of view. */
function scrollToSource() {
  const [panel, code] = [byId("inspector"), byId("source")];
  const sending = code.firstElementChild?.querySelector("mark");
  const hidden = sending ? sending.offsetTop + 2 * sending.offsetHeight - panel.clientHeight : 0;
  panel.scrollTop = Math.max(hidden, code.offsetTop - byId("details").offsetHeight);
}

/**
 * @param {Step} step
 * @param {Filter} filter
 * @param {boolean} followsSource
 */
function inspect(step, filter, followsSource) {
  showDetails(step, filter);
  showStates(step);
  if (run.source) showSource(step);
  if (followsSource && byId("source").childElementCount > 0) return scrollToSource();
  const [panel, card] = [byId("inspector"), document.querySelector(".node.acts")];
  if (!(card instanceof HTMLElement)) return;
  const hidden = card.offsetTop + card.offsetHeight - panel.clientHeight;
  const news = [...card.querySelectorAll("mark")].pop() ?? card.querySelector("h3") ?? card;
  const top = Math.min(hidden, card.offsetTop - byId("details").offsetHeight - 4);
  panel.scrollTop = Math.max(top, news.offsetTop + news.offsetHeight - panel.clientHeight + 2);
}
