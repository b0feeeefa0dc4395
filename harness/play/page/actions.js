// @ts-check

/** The panel under the picture. It offers what can be done to the selected node, link or message. */

const MORE_TIME = 60 * SECOND;

/**
 * @param {string} title
 * @param {(Node | string)[]} controls
 */
const actionRow = (title, ...controls) =>
  controls.every((one) => one === "") ? "" : html("div", "row", html("b", "", title), ...controls);

/**
 * Refuses bare words, and keywords where the workload has none. They would come back from a node as strings, and the
 * checker would take that for a mistake of the node.
 * @param {string} typed
 * @param {string} example
 */
function checkWords(typed, example) {
  const takesKeywords = example === "nil" || example.includes(":");
  for (const word of typed.match(/"(?:[^"\\]|\\.)*"?|[^\s,"[\]{}]+/g) ?? []) {
    const isPlain = /^"|^(-?\d+(\.\d+)?|nil|true|false)$/.test(word);
    if (!isPlain && !(takesKeywords && word.startsWith(":"))) throw new Error(`put ${word} in double quotes`);
  }
}

class Actions {
  /** @param {Player} player */
  constructor(player) {
    this.player = player;
    /** @type {Offer[]} */
    this.offers = [];
    /** @type {Scenario | undefined} The one for which the offers were asked. */
    this.offeredFor = undefined;
    this.isAsking = false;
    this.hasRefused = false;
  }

  /**
   * The panel is out of date while the simulator works, so a click does nothing then.
   * @param {string[]} words of the scenario's line
   */
  async addFault(words) {
    if (this.player.pending === 0) await this.player.add("fault", words.map(quoted).join(" "));
  }

  /**
   * @param {string} node
   * @param {Offer} offer
   * @param {string} typed
   */
  async addRequest(node, { f, value = "nil", extra = "" }, typed) {
    if (this.player.pending > 0 || this.isAsking) return;
    try {
      if (typed !== value) checkWords(typed, value);
      await this.player.add("op", `${this.workerAt(node)} ${f} ${typed} ${extra}`.trim(), typed !== value);
      if (this.hasRefused) say("");
      this.hasRefused = false;
    } catch (error) {
      const reason = messageOf(error).replace(/^line \d+: |\.$/g, "");
      say(`The request was not sent: ${reason}.${typed === value ? "" : ` A value looks like this: ${value}`}`);
      this.hasRefused = true;
    }
  }

  /**
   * @param {string} text
   * @param {string[]} words of the scenario's line
   */
  faultButton(text, words, title = "") {
    if (this.player.allowed?.includes(words[0]) === false) return "";
    return button(text, () => this.addFault(words), title);
  }

  // ---- nodes and links

  /**
   * Returns the first of the node's clients that is free. If none is, the request waits for the first one.
   * @param {string} node
   */
  workerAt(node) {
    const { cluster, film, now } = this.player;
    const busy = film.clientsAt(node, now).flatMap(({ outcome, worker }) => (outcome === "invoke" ? [worker] : []));
    const own = [...Array(cluster.workers).keys()].filter((i) => cluster.nodes[i % cluster.nodes.length] === node);
    return own.find((worker) => !busy.includes(worker)) ?? own[0];
  }

  /**
   * @param {string} node
   * @param {Offer} offer
   */
  requestControls(node, offer) {
    const { f, value } = offer;
    const input = Object.assign(document.createElement("input"), { value: value ?? "nil", spellcheck: false });
    const send = () => this.addRequest(node, offer, input.value);
    input.style.width = `${Math.min(input.value.length + 3, 34)}ch`;
    input.setAttribute("aria-label", `value of ${f}`);
    input.addEventListener("keydown", ({ key }) => key === "Enter" && send());
    return html("span", "request", button(f, send), value === undefined ? "" : input);
  }

  /**
   * @param {string[]} ends
   * @param {string} name
   */
  linkButton(ends, name) {
    return this.player.film.cutsAt(ends, this.player.now).length > 0
      ? this.faultButton(`Heal ${name}`, ["heal", ...ends])
      : this.faultButton(`Cut ${name}`, ["cut", ...ends]);
  }

  /** @param {string} node */
  processButtons(node) {
    const { film, now, cluster } = this.player;
    const status = film.statusAt(node, now);
    const loss = cluster.lacksDisks ? " (loses its state)" : cluster.disclaimsKills ? " (may lose its state)" : "";
    const kill = this.faultButton(`Kill${loss}`, ["kill", node]);
    if (status === "killed") return [this.faultButton("Restart", ["restart", node])];
    if (status === "paused") return [kill, this.faultButton("Resume", ["resume", node])];
    const timer = this.faultButton("Fire timer", ["timer", node], "Its clocks jump ahead until it sends a message");
    return [kill, this.faultButton("Pause", ["pause", node]), timer];
  }

  /** @param {string} node */
  forNode(node) {
    const others = this.player.cluster.nodes.filter((other) => other !== node);
    const requests =
      this.workerAt(node) === undefined
        ? ["This node has no client: raise --concurrency."]
        : this.offers.map((offer) => this.requestControls(node, offer));
    return [
      actionRow(`Ask ${node}`, ...requests),
      actionRow("Node", ...this.processButtons(node)),
      actionRow("Links", ...others.map((other) => this.linkButton([node, other], other))),
    ];
  }

  // ---- messages

  /**
   * A scenario names a message by its link, and by its place among the held or the other messages there.
   * @param {Flight} flight
   */
  nameOf(flight) {
    const { film, now } = this.player;
    const { src, dest } = flight.message;
    const isHeld = (/** @type {Flight} */ one) => heldSince(one, now) !== undefined;
    const onLink = film.flightsAt(now).filter(({ message }) => message.src === src && message.dest === dest);
    return [src, dest, String(onLink.filter((one) => isHeld(one) === isHeld(flight)).indexOf(flight))];
  }

  /** @param {Flight} flight */
  forFlight(flight) {
    const { kind, src, dest, body } = flight.message;
    const name = this.nameOf(flight);
    const joinsNodes = src !== dest && [src, dest].every((end) => this.player.cluster.nodes.includes(end));
    const buttons =
      heldSince(flight, this.player.now) !== undefined
        ? [this.faultButton("Release", ["release", ...name])]
        : [
            src !== dest ? this.faultButton("Drop", ["drop", ...name]) : "",
            this.faultButton("Hold", ["hold", ...name], "It waits until you release it"),
            joinsNodes ? this.faultButton("Duplicate", ["copy", ...name], "The copy waits until you release it") : "",
          ];
    const title = html("b", "", `${shorten(kind, 40)} from ${src} to ${dest}`);
    return [html("div", "row", title, ...(this.player.takesClicks ? buttons : [])), html("code", "", body)];
  }

  // ---- the panel

  forEnd() {
    const { player } = this;
    const { scenario } = player;
    if (player.cluster.hasChoices)
      return ["A search has chosen the order of this run's messages, so you can only watch."];
    if (player.clickTime < scenario.end) return ["The run has ended here. Go back to change it."];
    const longer = scenario.with(scenario.mainEvents, scenario.end + MORE_TIME);
    return [
      `Requests and faults have ended at ${timeInWords(scenario.end)}. `,
      button("Go on from there", () => player.edit(() => [longer, scenario.end])),
    ];
  }

  /** @param {Flight | undefined} flight */
  content(flight) {
    const { selected, takesClicks } = this.player;
    if (flight) return this.forFlight(flight);
    if (!takesClicks) return this.forEnd();
    if (selected && "node" in selected) return this.forNode(selected.node);
    const link =
      selected && "link" in selected && actionRow("Link", this.linkButton(selected.link, selected.link.join("–")));
    return [link || html("p", "dim", "Click on a node, a link or a message.")];
  }

  async update() {
    const { film, now, selected, scenario, takesClicks, simulator } = this.player;
    const flight = film.flightsAt(now).find(({ key }) => selected && "flight" in selected && selected.flight === key);
    const outage = { dead: [], paused: [], cuts: [], ...lastAt(film.outages, now), type: "", time: 0 };
    const facts = JSON.stringify([outage, this.offers, flight && [this.nameOf(flight), heldSince(flight, now)]]);
    refill(byId("actions"), [scenario, selected, takesClicks, facts], () => this.content(flight));
    if (this.offeredFor === scenario || this.isAsking) return;
    this.offeredFor = scenario;
    this.isAsking = true;
    await nextFrame();
    this.offers = await simulator.offers(scenario).finally(() => (this.isAsking = false));
  }
}
