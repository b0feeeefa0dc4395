// @ts-check

/** The states of the nodes and of the services that they write to, one card for each. */

const MEMBERS_MAX = 32; // a state with more is drawn as one value
const TEXT_SCALES = [1.3, 1.2, 1.1, 1, 0.93, 0.86, 0.8];
const ALIGNED_ENTRIES = 3; // a log keeps at least so many when it is lined up with others

/**
 * Returns the members of a state: the role and other plain values first, and logs last.
 * @param {string | undefined} text
 * @returns {Map<string, unknown>}
 */
function membersOf(text) {
  if (text === undefined) return new Map();
  const state = parse(text) ?? text;
  const isRecord = isObject(state) && !isLog(state) && !isRing(state) && Object.keys(state).length <= MEMBERS_MAX;
  const rank = (/** @type {[string, unknown]} */ [name, value]) =>
    isLog(value) ? 3 : isCollection(value) ? 2 : name === "role" ? 0 : 1;
  return new Map(Object.entries(isRecord ? state : { state }).sort((a, b) => rank(a) - rank(b)));
}

/**
 * Lets the logs of one name begin at the same index at all nodes, so that one can see which node is behind.
 * @param {Map<string, unknown>[]} states
 */
function alignLogs(states) {
  for (const members of states) {
    for (const [name, log] of members) {
      if (!isLog(log)) continue;
      const all = states.map((other) => other.get(name)).filter(isLog);
      const first = Math.max(...all.map((one) => entriesOf(one).slice(-SHOWN.entries)[0]?.[0] ?? -Infinity));
      const entries = entriesOf(log).flatMap(([index, item]) => (index >= first ? [item] : []));
      if (entries.length >= ALIGNED_ENTRIES) members.set(name, { ...log, first, entries });
    }
  }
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
    /** @type {Map<string, unknown>} */
    this.shown = new Map();
  }

  /**
   * @param {string} name
   * @param {Map<string, unknown>} members
   */
  drawMember(name, members) {
    if ([...members.keys()].some((other) => omittedOf(other) === name)) return "";
    const value = members.get(name);
    if (edgesIn(name, value, this.player.cluster.nodes)) return ""; // the picture has them
    const hasChanged = this.shown.size > 0 && JSON.stringify(this.shown.get(name)) !== JSON.stringify(value);
    return html(
      "div",
      `member${isLog(value) ? " wide" : ""}`,
      html("span", `label${hasChanged ? " changed" : ""}`, shorten(name, 40)),
      drawShape(value, this.node, this.player.cluster.nodes.includes(this.node) ? SHOWN.depth : 1),
      drawOmitted(Number(members.get(omittedOf(name)))),
    );
  }

  /** @param {ReturnType<Film["statusAt"]>} status */
  drawStatus(status) {
    const { lacksDisks, claimsKills, disclaimsKills } = this.player.cluster;
    const kept = `It keeps only what it has stored${disclaimsKills ? ", and does not claim to tolerate a kill" : ""}.`;
    const lost = `It has ${claimsKills ? "no --data-dir, so it has " : ""}lost all of this.`;
    const killed = `Killed. ${lacksDisks ? lost : kept}`;
    return status === "running"
      ? ""
      : html("b", "status wide", { killed, paused: "Paused.", crashed: "Crashed." }[status]);
  }

  /**
   * A ring stands beside the other members. A node without a state shows the last line that it has printed.
   * @param {Map<string, unknown>} members
   */
  update(members) {
    const { film, now } = this.player;
    const status = film.statusAt(this.node, now);
    const printed = members.size === 0 ? film.remarkAt("print", this.node, now) : undefined;
    const drawAll = (/** @type {boolean} */ rings) =>
      [...members].flatMap(([name, value]) => (isRing(value) === rings ? [this.drawMember(name, members)] : []));
    this.element.className = `card ${status}`;
    refill(this.element, [status, JSON.stringify([...members]), printed], () => {
      const content = html("div", "members", this.drawStatus(status), ...drawAll(false));
      if (members.size === 0) content.append(html("span", "omitted", "It has reported no state."));
      if (printed !== undefined) content.append(html("code", "wide", shorten(printed, 200)));
      return [html("h2", "", this.node), ...drawAll(true), content];
    });
    this.shown = members;
  }
}

class Cards {
  /** @param {Player} player */
  constructor(player) {
    this.player = player;
    /** @type {Card[]} */
    this.cards = [];
    /** @type {(string | undefined)[]} */
    this.texts = [];
    /** @type {Map<string, unknown>[]} */
    this.states = [];
    this.scale = 0;
  }

  /** Makes the text smaller until all cards are in view. It does not grow again by itself, which would be restless. */
  fit(scale = this.scale) {
    const box = byId("cards");
    this.scale = scale;
    box.style.setProperty("--scale", String(TEXT_SCALES[scale]));
    if (scale + 1 === TEXT_SCALES.length) return;
    const isTooWide = [...box.querySelectorAll(".members")].some((one) => one.scrollWidth > one.clientWidth);
    if (isTooWide || box.scrollHeight > box.clientHeight) this.fit(scale + 1);
  }

  update() {
    const { cluster, film, now } = this.player;
    const speakers = [...film.remarks.values()].flatMap(([{ node, time }]) => (time <= now ? [node] : []));
    const names = [...new Set([...cluster.nodes, ...speakers])];
    refill(byId("cards"), [this, ...names], () => {
      this.cards = names.map((name) => new Card(this.player, name));
      return this.cards.map(({ element }) => element);
    });
    const texts = names.map((node) => film.remarkAt("state", node, now));
    if (!areSame(texts, this.texts)) {
      this.texts = texts;
      this.states = texts.map(membersOf);
      alignLogs(this.states);
    }
    for (const [i, card] of this.cards.entries()) card.update(this.states[i]);
    this.fit();
  }
}
