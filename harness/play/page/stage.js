// @ts-check

/**
 * The picture of the cluster: nodes on a circle, services in its middle, and the messages between them.
 *
 * @typedef {{ x: number, y: number }} Point
 */

const ORBIT = 190; // the radius of the circle
const MARGIN = 72; // above and below the nodes' centres
const LANE = 14; // from a link to the messages on it
const FLIGHTS_SHOWN = 300;
const MESH_MAX = 9; // with more nodes, only the links that are cut are drawn

/** @param {Point} point */
const movedTo = ({ x, y }) => `translate(${x.toFixed(1)} ${y.toFixed(1)})`;

/** @param {string | undefined} text of a state */
function roleOf(text) {
  const state = parse(text ?? "null");
  return isObject(state) && typeof state.role === "string" ? state.role : "";
}

/**
 * Returns the role that most nodes have. It gets the plainest colour.
 * @param {Player} player
 */
function usualRole({ cluster, film }) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const node of cluster.nodes) tally(counts, roleOf(film.remarkAt("state", node, film.to)));
  return ranked(counts)[0];
}

/** @param {Operation} op */
function operationWords({ outcome, f, value }) {
  const sign = { invoke: "…", ok: "✓", fail: "✗", info: "?" }[outcome];
  return `${sign} ${f}${value === "nil" ? "" : ` ${value}`}`;
}

/** Gives each type of message a few letters and a colour, and lists them under the picture. */
class Legend {
  constructor() {
    /** @type {Map<string, { letters: string, tint: string }>} */
    this.badges = new Map();
    byId("legend").replaceChildren();
  }

  /** @param {string} kind */
  badgeOf(kind) {
    return this.badges.get(kind) ?? this.add(kind);
  }

  /** @param {string} kind */
  add(kind) {
    const words = kind.split(" in ")[0].match(/\p{Lu}?[\p{Ll}\d]+|\p{L}+/gu) ?? ["?"];
    const initials = words.map((word) => word[0].toUpperCase()).join("");
    const whole = words.length > 1 ? initials : words[0];
    const short = whole.length > 4 ? whole.slice(0, 3) : whole;
    const taken = [...this.badges.values()].map(({ letters }) => letters);
    const letters = taken.includes(short) ? `${short.slice(0, 2)}${this.badges.size}` : short;
    const badge = { letters, tint: `tint${(this.badges.size + 1) % TINTS}` };
    byId("legend").append(html("li", "", html("b", badge.tint, letters), ` ${shorten(kind, 30)}`));
    this.badges.set(kind, badge);
    return badge;
  }
}

class Stage {
  /** @param {Player} player */
  constructor(player) {
    const { nodes } = player.cluster;
    const turn = nodes.length === 2 ? 0.75 : 0;
    this.player = player;
    this.legend = new Legend();
    this.radius = Math.min(44, (2.5 * ORBIT) / nodes.length);
    /** @type {Map<string, Point>} */
    this.places = new Map(nodes.map((node, i) => [node, onCircle(turn + i / nodes.length, ORBIT)]));
    /** @type {Map<string, Element>} */
    this.flights = new Map();
    /** @type {Map<string, string>} */
    this.roles = new Map([[usualRole(player), "tint0"]]);
    const bottom = Math.max(ORBIT / 2, ...[...this.places.values()].map(({ y }) => y));
    byId("stage").setAttribute("viewBox", `-280 ${-ORBIT - MARGIN} 560 ${ORBIT + bottom + 2 * MARGIN}`);
    for (const layer of byId("stage").children) layer.replaceChildren();
    this.links = nodes.flatMap((a, i) => nodes.slice(i + 1).map((b) => this.addLink([a, b])));
    this.nodes = nodes.map((node) => this.addNode(node));
  }

  /**
   * Adds something that can be selected. Messages move, so pressing the button is enough, and that stops them.
   * @param {string} layer
   * @param {string} label
   * @param {Selected} selected
   */
  addTarget(layer, label, selected) {
    const group = draw(byId(layer), "g", {
      role: "button",
      "aria-label": label,
      tabindex: "link" in selected ? -1 : 0,
    });
    const select = () => {
      this.player.selected = selected;
      if ("flight" in selected) this.player.isPlaying = false;
    };
    draw(group, "title", {}, label);
    group.addEventListener("pointerdown", select);
    group.addEventListener("click", () => {
      select();
      byId("actions").scrollIntoView({ block: "nearest" });
    });
    group.addEventListener("keydown", (event) => {
      if (event.key !== "Enter") return;
      select();
      byId("actions").focus();
    });
    return group;
  }

  // ---- places

  /**
   * A service appears with its first message.
   * @param {string} name
   */
  placeOf(name) {
    const known = this.places.get(name);
    if (known) return known;
    const place = { x: 0, y: [0, 64, -64, 128][this.places.size - this.nodes.length] ?? 0 };
    if (this.nodes.length === 2) place.y += 110;
    const group = draw(byId("nodes"), "g", { class: "service", transform: movedTo(place) });
    draw(group, "rect", { x: -36, y: -18, width: 72, height: 36, rx: 4 });
    draw(group, "text", {}, name);
    return entry(this.places, name, place);
  }

  /**
   * Returns a point on the way of a message. Traffic keeps to the right.
   * @param {Sending} message
   * @param {number} share of the way that lies behind it
   * @param {number} aside how far it is from the link
   */
  pointOn({ src, dest }, share, aside) {
    const [from, to] = [this.placeOf(src), this.placeOf(dest)];
    const margin = this.radius + 20;
    if (src === dest) {
      const { x, y } = onCircle(share, margin);
      return { x: from.x + x, y: from.y + y };
    }
    const length = Math.hypot(to.x - from.x, to.y - from.y);
    const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
    const way = Math.max(length - 2 * margin, 0);
    const along = (length - way) / 2 + share * way;
    return { x: from.x + dx * along - dy * aside, y: from.y + dy * along + dx * aside };
  }

  // ---- nodes and links: each function returns one that brings the drawing up to date

  /** @param {string[]} ends */
  addLink(ends) {
    const [from, to] = ends.map((end) => this.placeOf(end));
    const group = this.addTarget("links", `link ${ends.join(" ")}`, { link: ends });
    const line = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
    draw(group, "line", { ...line, class: "grip" });
    draw(group, "line", line);
    const label = draw(group, "text", { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 });
    return () => {
      const { film, now, selected, cluster } = this.player;
      const cuts = film.cutsAt(ends, now);
      group.classList.toggle("cut", cuts.length > 0);
      group.classList.toggle("unseen", cuts.length === 0 && cluster.nodes.length > MESH_MAX);
      group.classList.toggle("selected", selected !== undefined && "link" in selected && selected.link === ends);
      setText(label, cuts.length === 1 ? `cut ${cuts[0].join("→")}` : cuts.length > 1 ? "cut" : "");
    };
  }

  /** @param {string} node */
  addNode(node) {
    const place = this.placeOf(node);
    const isSmall = this.radius < 35;
    const group = this.addTarget("nodes", `node ${node}`, { node });
    group.setAttribute("transform", movedTo(place));
    draw(group, "circle", { r: this.radius });
    const name = draw(group, "text", { class: isSmall ? "" : "name" }, shorten(node, 7));
    const role = draw(group, "text", { class: "role", y: 12 });
    const client = draw(group, "text", { class: "client", y: (this.radius + 15) * (place.y > 1 ? 1 : -1) });
    return () => {
      const { film, now, selected } = this.player;
      const status = film.statusAt(node, now);
      const words = status === "running" ? roleOf(film.remarkAt("state", node, now)) : status;
      const isSelected = selected !== undefined && "node" in selected && selected.node === node;
      const op = this.currentOperation(node);
      group.setAttribute(
        "class",
        `${status} ${this.tintOfRole(status === "running" ? words : "")} ${isSelected ? "selected" : ""}`,
      );
      name.setAttribute("y", words === "" || isSmall ? "0" : "-10");
      role.classList.toggle("long", words.length > 9);
      setText(role, isSmall ? "" : shorten(words, 14));
      setText(client, op && !isSmall ? shorten(operationWords(op), Math.abs(place.x) < 1 ? 50 : 24) : "");
    };
  }

  /** @param {string} role */
  tintOfRole(role) {
    return role === "" ? "tint0" : entry(this.roles, role, `tint${this.roles.size % TINTS}`);
  }

  /**
   * Returns an operation that is under way at the node, or has just ended.
   * @param {string} node
   */
  currentOperation(node) {
    const { film, now, afterglow } = this.player;
    const all = film.clientsAt(node, now);
    return all.filter(({ outcome, time }) => outcome === "invoke" || now - time < 6 * afterglow).pop();
  }

  // ---- messages

  /** @param {Flight} flight */
  addFlight({ key, message: { kind, src, dest } }) {
    const { letters, tint } = this.legend.badgeOf(kind);
    const group = this.addTarget("flights", `${kind} from ${src} to ${dest}`, { flight: key });
    const [from, to] = [this.placeOf(src), this.placeOf(dest)];
    const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
    group.classList.add(tint);
    draw(group, "path", { d: "M23 0L12 -9V9z", transform: `rotate(${degrees})` });
    draw(group, "circle", { r: 15 });
    draw(group, "text", { class: letters.length > 3 ? "long" : "" }, letters);
    draw(group, "text", { class: "note", y: 25 }, "held");
    return group;
  }

  /** A message that is overdue waits in front of its receiver, and later ones queue behind it. */
  drawFlights() {
    const { film, now, selected } = this.player;
    const flights = film.flightsAt(now).slice(0, FLIGHTS_SHOWN);
    const gone = new Map(this.flights);
    /** @type {Map<string, number[]>} */
    const lanes = new Map();
    for (const flight of flights) {
      const { key, message } = flight;
      const held = heldSince(flight, now);
      const id = `${key} ${message.src} ${message.dest} ${message.kind}`;
      const group = this.flights.get(id) ?? entry(this.flights, id, this.addFlight(flight));
      const lane = entry(lanes, `${message.src} ${message.dest} ${held !== undefined}`, []);
      const share = freeShare(lane, held === undefined ? shareOf(message, now) : 0.5);
      group.setAttribute("transform", movedTo(this.pointOn(message, share, held === undefined ? LANE : 3 * LANE)));
      group.classList.toggle("held", held !== undefined);
      group.classList.toggle("selected", selected !== undefined && "flight" in selected && selected.flight === key);
      gone.delete(id);
    }
    for (const [id, group] of gone) {
      group.remove();
      this.flights.delete(id);
    }
  }

  /** Shows the messages that were just lost, or have arrived too fast for the eye. */
  drawTraces() {
    const { film, now, afterglow } = this.player;
    const ended = film.flights.filter(({ to }) => now - afterglow < to && to <= now);
    byId("traces").replaceChildren();
    for (const { message, lost, to } of ended.slice(-FLIGHTS_SHOWN)) {
      if (lost === undefined && to - message.time > afterglow / 5) continue;
      const { letters } = this.legend.badgeOf(message.kind);
      const share = lost === undefined ? 1 : Math.max(shareOf(message, to), 0.2);
      const [start, end] = [this.pointOn(message, 0, LANE), this.pointOn(message, share, LANE)];
      const group = draw(byId("traces"), "g", { class: lost ? "lost" : "", opacity: 1 - (now - to) / afterglow });
      draw(group, "line", { x1: start.x, y1: start.y, x2: end.x, y2: end.y });
      draw(group, "text", end, lost ? `✗ ${letters}` : letters);
    }
  }

  update() {
    for (const update of [...this.links, ...this.nodes]) update();
    this.drawFlights();
    this.drawTraces();
  }
}

/**
 * Returns how much of its way a message has behind it.
 * @param {Sending} message
 * @param {number} now
 */
const shareOf = ({ time, due }, now) => (now >= due ? 1 : (now - time) / (due - time));

/**
 * Takes the place in a lane that is closest to the wanted one, and at which no other message is.
 * @param {number[]} lane
 * @param {number} wanted
 */
function freeShare(lane, wanted) {
  const gap = 0.2;
  const near = [0, -1, 1, -2, 2, -3, 3, -4, 4, -5, 5].map((steps) => wanted + steps * gap);
  const isFree = (/** @type {number} */ share) => lane.every((other) => Math.abs(other - share) > 0.9 * gap);
  lane.push(near.find((share) => share >= 0 && share <= 1 && isFree(share)) ?? wanted);
  return lane[lane.length - 1];
}
