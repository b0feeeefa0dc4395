// @ts-check

/**
 * The picture of the cluster: nodes with their timers, services, links, and the messages on them. Its other parts are
 * graph.js, places.js, clients.js and legend.js.
 */

const LAYERS = ["wires", "links", "traces", "clients", "nodes", "waits", "flights"]; // from the bottom
const LANE = 13; // from a link to the messages on it
const SPACING = 26; // between two messages in a lane
const TICK = SECOND / 10; // a timer that is no longer would only flicker
const FLIGHTS_SHOWN = 300;
const MESH_MAX = 9; // with more nodes, a link is drawn only if a state names it or it is cut

class Stage {
  /**
   * The nodes get their places from the end of the first film, and keep them.
   * @param {Player} player
   */
  constructor(player) {
    const { nodes } = player.cluster;
    const first = new Graph(
      nodes,
      nodes.map((node) => player.opening?.remarkAt("state", node, 0)),
    );
    this.player = player;
    this.legend = new Legend();
    this.graph = new Graph(nodes, this.statesAt(player.film.to));
    this.places = new Places(this.graph);
    /** @type {Map<string, Element>} */
    this.flights = new Map();
    /** The role in which most nodes begin gets the plainest colour. */
    this.plainRole = first.usualRole;
    this.serviceCount = 0;
    /** @type {Film | undefined} The last one whose services are drawn. */
    this.film = undefined;
    const { x, y } = this.places.corner;
    byId("stage").setAttribute("viewBox", `${-x} ${-y} ${2 * x} ${2 * y}`);
    byId("stage").replaceChildren();
    for (const id of LAYERS) draw(byId("stage"), "g", { id });
    this.updates = [
      ...nodes.flatMap((a, i) => nodes.slice(i + 1).map((b) => this.addLink([a, b]))),
      ...nodes.flatMap((node) => [this.addNode(node), this.addClients(node)]),
    ];
  }

  /** @param {number} time */
  statesAt(time) {
    return this.player.cluster.nodes.map((node) => this.player.film.remarkAt("state", node, time));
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
      tabindex: ["nodes", "flights"].includes(layer) ? 0 : -1,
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

  /**
   * @param {string} src
   * @param {string} dest
   */
  pathOf(src, dest) {
    const [from, control, to] = this.places.way(src, dest).map(({ x, y }) => `${x} ${y}`);
    return `M${from}Q${control} ${to}`;
  }

  // ---- nodes and links: each function that adds one returns a function that brings it up to date

  /**
   * Returns the class of a link. The more the states say about links, the fainter the other ones are.
   * @param {string[]} ends
   */
  rankOf(ends) {
    const { graph } = this;
    if (graph.named("links", ends).length > 0) return "chosen";
    if (graph.named("neighbours", ends).length > 0) return graph.has("links") ? "plain" : "fixed";
    if (graph.has("neighbours") || graph.nodes.length > MESH_MAX) return "unseen";
    return graph.has("links") ? "faint" : "plain";
  }

  /** @param {string[]} ends */
  addLink(ends) {
    const [src, dest] = ends;
    const group = this.addTarget("links", `link ${src} ${dest}`, { link: ends });
    for (const name of ["grip", "wire"]) draw(group, "path", { d: this.pathOf(src, dest), class: name });
    const arrows = ends.map((end, i) => {
      const tip = this.places.along({ src: ends[1 - i], dest: end }, 1);
      return draw(group, "path", { d: "M10 0L-6 -8V8z", transform: `${movedTo(tip)} rotate(${tip.degrees})` });
    });
    const label = draw(group, "text", { transform: movedTo(this.places.along({ src, dest }, 0.5)) });
    return () => {
      const { film, now, selected } = this.player;
      const cuts = film.cutsAt(ends, now);
      const named = this.graph.named("links", ends);
      const isSelected = selected !== undefined && "link" in selected && selected.link === ends;
      const cut = cuts.length === 1 ? `cut ${cuts[0].join("→")}` : cuts.length > 1 ? "cut" : "";
      setClasses(group, this.rankOf(ends), cut && "cut", isSelected && "selected");
      for (const [i, arrow] of arrows.entries()) setClasses(arrow, areSame(named, [ends[i]]) ? "arrow" : "unseen");
      setText(label, cut || shorten(this.graph.labelOf(ends), 10));
    };
  }

  /** @param {string} node */
  addNode(node) {
    const group = this.addTarget("nodes", `node ${node}`, { node });
    group.setAttribute("transform", movedTo(this.places.of(node)));
    draw(group, "circle", { r: NODE_RADIUS, class: "body" });
    const name = draw(group, "text", {}, shorten(node, 7));
    const role = draw(group, "text", { y: 7 });
    draw(group, "text", { class: "liar note", y: -NODE_RADIUS - 15 }, "lying");
    const updateTimer = this.addTimer(group, node);
    return () => {
      const { film, now, selected } = this.player;
      const status = film.statusAt(node, now);
      const words = status === "running" ? this.graph.roleOf(node) : status;
      const isSelected = selected !== undefined && "node" in selected && selected.node === node;
      const tint = this.tintOfRole(status === "running" ? words : "");
      setClasses(group, status, tint, isSelected && "selected", film.liesAt(node, now) && "lying");
      setClasses(name, "name", words && "raised");
      setClasses(role, "role", words.length > 8 && (words.length > 10 ? "longer" : "long"));
      setText(role, shorten(words, 14));
      updateTimer();
    };
  }

  /**
   * An arc around the node shrinks until its timer fires. One that is too short for the eye is left out.
   * @param {Element} group
   * @param {string} node
   */
  addTimer(group, node) {
    const r = NODE_RADIUS + 4;
    const arc = draw(group, "circle", { r, pathLength: 100, transform: "rotate(-90)", class: "timer" });
    const words = draw(group, "text", { class: "left", y: 22 });
    return () => {
      const { film, now, afterglow } = this.player;
      const { time = 0, wait = 0 } = film.timerAt(node, now) ?? {};
      const left = wait > Math.max(TICK, afterglow) ? Math.max(time + wait - now, 0) : 0;
      if (left > 0) this.legend.addSign("timer", "M0 -6A6 6 0 1 1 -6 0", "timer");
      arc.style.strokeDasharray = `${left && Math.ceil((100 * left) / wait)} 100`;
      setText(words, left > 0 ? `${(Math.ceil((10 * left) / SECOND) / 10).toFixed(1)} s` : "");
    };
  }

  /** @param {string} node */
  addClients(node) {
    const clients = new Clients(this.addTarget("clients", `clients of ${node}`, { node }), this.places, node);
    return () => clients.update(this.player);
  }

  /** A service appears as soon as a film has a message for it, which is usually before that is sent. */
  drawNewServices() {
    const { film } = this.player;
    if (film !== this.film) for (const { message } of film.flights) this.places.of(message.dest);
    this.film = film;
    for (const [name, place] of [...this.places.services].slice(this.serviceCount)) {
      const group = draw(byId("nodes"), "g", { class: "service", transform: movedTo(place) });
      const { x, y } = SERVICE_CORNER;
      draw(group, "rect", { x: -x, y: -y, width: 2 * x, height: 2 * y, rx: 4, class: "body" });
      draw(group, "text", {}, name);
      for (const node of this.places.nodes.keys()) draw(byId("wires"), "path", { d: this.pathOf(node, name) });
      this.serviceCount++;
    }
  }

  /** @param {string} role */
  tintOfRole(role) {
    return `tint${role === "" || role === this.plainRole ? 0 : tintOfName(role)}`;
  }

  // ---- messages

  /** @param {Flight} flight */
  addFlight({ key, message }) {
    const { kind, src, dest, isLie } = message;
    const { letters, tint } = this.legend.badgeOf(kind);
    const group = this.addTarget("flights", `${isLie ? "false " : ""}${kind} from ${src} to ${dest}`, { flight: key });
    setClasses(group, tint, isLie && "lie");
    if (isLie) this.legend.addSign("lie", "M0 -6a6 6 0 1 0 .01 0z", "lie");
    draw(group, "path", { d: "M21 0L11 -8V8z", transform: `rotate(${this.places.along(message, 0.5).degrees})` });
    draw(group, "circle", { r: 14, class: "body" });
    draw(group, "text", { class: letters.length > 3 ? "long" : "" }, letters);
    draw(group, "text", { class: "note", y: 23 });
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
      const id = `${key} ${message.src} ${message.dest} ${message.kind} ${message.isLie}`;
      const group = this.flights.get(id) ?? entry(this.flights, id, this.addFlight(flight));
      const lane = entry(lanes, `${message.src} ${message.dest} ${held !== undefined}`, []);
      const length = 2 * distanceOf(this.places.along(message, 0), this.places.along(message, 0.5));
      const share = freeShare(lane, held === undefined ? shareOf(message, now) : 0.5, Math.min(SPACING / length, 0.5));
      group.setAttribute("transform", movedTo(this.places.along(message, share, held === undefined ? LANE : 3 * LANE)));
      group.classList.toggle("held", held !== undefined);
      const note = held !== undefined ? "held" : film.escapesCut(flight, now) ? "past the cut" : "";
      if (group.lastElementChild) setText(group.lastElementChild, note);
      group.classList.toggle("selected", selected !== undefined && "flight" in selected && selected.flight === key);
      gone.delete(id);
    }
    for (const [id, group] of gone) {
      group.remove();
      this.flights.delete(id);
    }
  }

  /** A message in a startup queue stays beside its sender. */
  drawWaits() {
    const waits = this.player.film.waitsAt(this.player.now).slice(0, FLIGHTS_SHOWN);
    refill(byId("waits"), waits, () =>
      waits.map((wait) => {
        const { letters, tint } = this.legend.badgeOf(wait.kind);
        const group = draw(byId("waits"), "g", { class: tint, transform: movedTo(this.places.along(wait, 0, LANE)) });
        this.legend.addSign("waits", "M0 -6a6 6 0 1 0 .01 0z", "waits in the startup queue");
        draw(group, "title", {}, `${wait.kind} from ${wait.src} to ${wait.dest} waits in the startup queue`);
        draw(group, "circle", { r: 14, class: "body" });
        draw(group, "text", { class: letters.length > 3 ? "long" : "" }, letters);
        draw(group, "text", { class: "note", y: 23 }, "waits");
        return group;
      }),
    );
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
      const [start, end] = [this.places.along(message, 0, LANE), this.places.along(message, share, LANE)];
      const group = draw(byId("traces"), "g", { class: lost ? "lost" : "", opacity: 1 - (now - to) / afterglow });
      draw(group, "line", { x1: start.x, y1: start.y, x2: end.x, y2: end.y });
      draw(group, "text", { x: end.x, y: end.y }, lost ? `✗ ${letters}` : letters);
    }
  }

  update() {
    const texts = this.statesAt(this.player.now);
    if (!areSame(texts, this.graph.texts)) this.graph = new Graph(this.graph.nodes, texts);
    for (const update of this.updates) update();
    this.drawFlights();
    this.drawWaits();
    this.drawTraces();
    this.drawNewServices();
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
 * @param {number} gap
 */
function freeShare(lane, wanted, gap) {
  const near = [0, -1, 1, -2, 2, -3, 3, -4, 4, -5, 5].map((steps) => wanted + steps * gap);
  const isFree = (/** @type {number} */ share) => lane.every((other) => Math.abs(other - share) > 0.9 * gap);
  lane.push(near.find((share) => share >= 0 && share <= 1 && isFree(share)) ?? wanted);
  return lane[lane.length - 1];
}
