// @ts-check

/** What stands beside the picture: each node's state, the last operations and faults, and the scenario's lines. */

const HISTORY_SHOWN = 6;
const OMITTED = "_omitted"; // behind a name: how many items that member leaves out
const EVENTS_SHOWN = 3; // on each side of the present

/** @type {WeakMap<Element, unknown[]>} */
const shownFacts = new WeakMap();

/**
 * Fills an element anew, unless it shows these facts already. The focus stays at its place in the element.
 * @param {HTMLElement} element
 * @param {unknown[]} facts
 * @param {() => (Node | string)[]} makeContent
 */
function refill(element, facts, makeContent) {
  const old = shownFacts.get(element);
  if (old?.length === facts.length && old.every((fact, i) => fact === facts[i])) return;
  const controls = () => /** @type {HTMLElement[]} */ ([...element.querySelectorAll("button, input")]);
  const focused = controls().findIndex((control) => control === document.activeElement);
  shownFacts.set(element, facts);
  element.replaceChildren(...makeContent());
  if (focused >= 0) (controls()[focused] ?? element).focus({ preventScroll: true });
}

/**
 * @param {string} text
 * @param {() => unknown} act
 */
function button(text, act, title = "") {
  const made = html("button", "", text);
  made.title = title;
  made.addEventListener("click", act);
  return made;
}

class Card {
  /**
   * @param {Player} player
   * @param {string} node
   */
  constructor(player, node) {
    this.player = player;
    this.node = node;
    this.element = html("article", "card");
    /** @type {Map<string, string>} The JSON of each member, as it was last shown. */
    this.shown = new Map();
  }

  /**
   * Plain values come first, and logs last, so that those of all nodes line up.
   * @param {string} text
   */
  drawState(text) {
    const state = parse(text) ?? text;
    const hasMembers = isObject(state) && !isLog(state) && Object.keys(state).length <= 32;
    const rank = (/** @type {unknown} */ value) => (isLog(value) ? 2 : isCollection(value) ? 1 : 0);
    const members = Object.entries(hasMembers ? state : { state }).sort((a, b) => rank(a[1]) - rank(b[1]));
    const before = this.shown;
    this.shown = new Map(members.map(([name, value]) => [name, JSON.stringify(value)]));
    const isCount = (/** @type {string} */ name) =>
      name.endsWith(OMITTED) && this.shown.has(name.slice(0, -OMITTED.length));
    return members
      .filter(([name]) => !isCount(name))
      .map(([name, value]) => {
        const member = html("div", "member", html("span", "label", shorten(name, 40)), drawShape(value, this.node));
        member.append(drawOmitted(Number(this.shown.get(name + OMITTED))));
        member.classList.toggle("changed", before.size > 0 && before.get(name) !== this.shown.get(name));
        member.classList.toggle("wide", isLog(value));
        return member;
      });
  }

  update() {
    const { film, now, cluster } = this.player;
    const status = film.statusAt(this.node, now);
    const state = film.remarkAt("state", this.node, now);
    const printed = state === undefined ? film.remarkAt("print", this.node, now) : undefined;
    const kept = cluster.lacksDisks
      ? "It has no --data-dir, so it has lost all of this."
      : "It keeps only what it stored.";
    refill(this.element, [status, state, printed], () => {
      const content = html("div", "members", ...(state === undefined ? [] : this.drawState(state)));
      if (state === undefined) content.append(html("span", "omitted", "It has reported no state."));
      if (printed !== undefined) content.append(html("code", "wide", shorten(printed, 200)));
      if (status !== "running")
        content.prepend(html("b", "status wide", status === "killed" ? `Killed. ${kept}` : "Paused."));
      this.element.className = `card ${status}`;
      return [html("h2", "", this.node), content];
    });
  }
}

/** @param {Player} player */
function showHistory({ film, now }) {
  const lines = film.historyAt(now).slice(-HISTORY_SHOWN);
  const wordsOf = (/** @type {Operation | Fault} */ line) =>
    line.type === "fault" ? line.text : `${line.node} ${operationWords(line)} ${line.error ?? ""}`;
  refill(byId("history"), lines, () =>
    lines.map((line) => html("li", line.type, html("time", "", timeInWords(line.time)), drawWords(wordsOf(line)))),
  );
}

/** @param {Player} player */
function showEvents(player) {
  const { scenario, now, cluster } = player;
  const past = countWhile(scenario.events, ({ time }) => time <= now);
  const remove = (/** @type {ScenarioEvent} */ event) =>
    player.edit(() => [player.scenario.with(player.scenario.events.filter((one) => one !== event)), player.now]);
  refill(byId("events"), [scenario, past], () =>
    scenario.events.slice(Math.max(past - EVENTS_SHOWN, 0), past + EVENTS_SHOWN).map((event) => {
      const go = button(timeInWords(event.time), () => player.seek(event.time), "Go there");
      const row = html("li", event.time > now ? "dim" : "", go, drawWords(event.line.replace(/\s+\S+/, "")));
      if (!cluster.hasChoices && event.time <= scenario.end) row.append(button("remove", () => remove(event)));
      return row;
    }),
  );
}
