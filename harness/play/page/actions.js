// @ts-check

/** The panel under the picture. It offers what can be done to the selected node, link or message. */

const MORE_TIME = 60 * SECOND;
const WHY_MESSAGES_WAIT = "Dotted messages wait for up to 2 s, until a new node knows that their receiver exists.";
const NO_OUTAGE = { dead: [], paused: [], cuts: [], lying: [], retries: false, removes: false };
/** The parameters are those of the fault `lie`: its permille and its tactic (harness/network/liar.h). */
const LIES = [
  { name: "Garble", parameters: [1000, 0], title: "It changes or withholds its messages" },
  { name: "Equivocate", parameters: [500, 1], title: "It tells some of the nodes another story" },
  { name: "Replay", parameters: [1000, 2], title: "It sends earlier messages again" },
];
/** The parameters of the fault `retry` are its permille, its delay and its way (harness/network/net_retry.h). */
const RETRIES = [
  { name: "Lose replies", parameters: [1000, 0, 2], title: "Each request is answered, and then sent again" },
  { name: "Delay requests", parameters: [1000, 2000, 3], title: "Each request is repeated, and the first copy is 2 s late" },
];
/** The parameter of the fault `membership` says whether the disk is wiped. */
const REMOVALS = [
  { name: "Remove", parameters: [0], title: "The administrator asks the cluster to remove it" },
  { name: "Remove and wipe", parameters: [1], title: "It also loses its disk once the cluster has agreed" },
];

/**
 * @param {string} title
 * @param {(Node | string)[]} controls
 */
const actionRow = (title, ...controls) =>
  controls.every((one) => one === "") ? "" : html("div", "row", html("b", "", title), ...controls);

class Actions {
  /** @param {Player} player */
  constructor(player) {
    this.player = player;
    /** @type {Offer[]} */
    this.offers = [];
    /** @type {Scenario | undefined} The one for which the offers were asked. */
    this.offeredFor = undefined;
    /** @type {Scenario | undefined} The one for which the panel was drawn. */
    this.drawnFor = undefined;
    /** @type {Map<string, string>} What the user has typed and not yet sent, by the labels of the fields. */
    this.typed = new Map();
    this.isAsking = false;
    this.hasRefused = false;
  }

  /** The panel is out of date while the simulator works, and until the next frame. Then no fault can be added. */
  get isCurrent() {
    return this.player.pending === 0 && this.drawnFor === this.player.scenario;
  }

  /** @param {string[]} words of the scenario's line */
  async addFault(words) {
    if (this.isCurrent) await this.player.addFault(words.map(quoted).join(" "));
  }

  /**
   * Returns the scenario with a request that the workload has offered. An earlier click may have used up its value.
   * @param {string} node
   * @param {Offer} offer
   */
  async withOffer(node, offer) {
    const { simulator, scenario } = this.player;
    const isFresh = this.offeredFor === scenario && !this.isAsking && this.offers.includes(offer);
    const fresh = isFresh ? undefined : (await simulator.offers(scenario)).find(({ f }) => f === offer.f);
    const { f, value = "nil", extra = "" } = fresh ?? offer;
    return this.withRequest(node, `${f} ${value} ${extra}`);
  }

  /**
   * Throws if the request is not valid. A stored scenario may have other such requests, which stay.
   * @param {string} node
   * @param {string} request
   */
  async withRequest(node, request) {
    const { simulator, scenario } = this.player;
    const extended = this.player.extended("op", `${this.workerAt(node)} ${request}`.trim());
    const refusals = await simulator.refusals(extended);
    const known = refusals.length > 0 ? await simulator.refusals(scenario) : [];
    if (refusals.length > known.length) throw new Error(refusals.find((one, i) => one !== known[i]));
    return extended;
  }

  /**
   * The same with a typed value. It throws if the workload refuses that, or the checker could not judge it.
   * @param {string} node
   * @param {Offer} offer
   * @param {string} typed
   */
  async withTyped(node, { f, extra = "" }, typed) {
    const { simulator, scenario } = this.player;
    const extended = await this.withRequest(node, `${f} ${typed} ${extra}`);
    const { obstacle } = await simulator.judge(extended);
    if (obstacle && !(await simulator.judge(scenario)).obstacle)
      throw new Error(`there would be no verdict: ${obstacle}`);
    return extended;
  }

  /**
   * @param {string} node
   * @param {Offer} offer
   * @param {RequestForm} form
   */
  async addRequest(node, offer, { read }) {
    try {
      const typed = read();
      await this.player.edit(async () => {
        const isTyped = typed !== (offer.value ?? "nil");
        const extended = await (isTyped ? this.withTyped(node, offer, typed) : this.withOffer(node, offer));
        for (const label of this.typed.keys()) if (label.endsWith(` of ${offer.f}`)) this.typed.delete(label);
        return [extended, this.player.clickTime];
      });
      if (this.hasRefused) say("");
      this.hasRefused = false;
    } catch (error) {
      const reason = messageOf(error).replace(/^line \d+: |\.$/g, "");
      say(`The request was not sent: ${reason}.`);
      this.hasRefused = true;
    }
  }

  /**
   * This is the only click that can change the past, so the page says it.
   * @param {string} node
   * @param {number[]} parameters
   */
  async addLies(node, parameters) {
    const { film } = this.player;
    if (!this.isCurrent) return;
    await this.player.addFault(`start lie - {${JSON.stringify(node)} [${parameters.join(" ")}]}`);
    if (!film.liars.has(node))
      say(`${node} lies from now on. Clients avoid a liar in the whole run, so earlier requests have moved, too.`);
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
  lieButtons(node) {
    const { film, now, cluster, allowed } = this.player;
    if (!(allowed?.includes("lie") ?? (cluster.mayLie || film.liars.size > 0))) return [];
    if (film.liesAt(node, now)) return [button("Stop all lies", () => this.addFault(["stop", "lie"]))];
    if (cluster.nodes.every((one) => one === node || film.liars.has(one))) return ["Clients need an honest node."];
    return LIES.map(({ name, parameters, title }) => button(name, () => this.addLies(node, parameters), title));
  }

  /**
   * Returns buttons that start a fault at a node.
   * @param {string} kind
   * @param {string} node
   * @param {{ name: string, parameters: number[], title: string }[]} ways
   */
  startButtons(kind, node, ways) {
    return ways.map(({ name, parameters, title }) => {
      const line = `start ${kind} - {${JSON.stringify(node)} [${parameters.join(" ")}]}`;
      return button(name, async () => void (this.isCurrent && (await this.player.addFault(line))), title);
    });
  }

  /** @param {string} node */
  retryButtons(node) {
    const { film, now, cluster, allowed } = this.player;
    if (!(allowed?.includes("retry") ?? cluster.mayRetry)) return [];
    const stop = lastAt(film.outages, now)?.retries ? button("Stop all retries", () => this.addFault(["stop", "retry"])) : "";
    return [...this.startButtons("retry", node, RETRIES), stop];
  }

  /** @param {string} node */
  memberButtons(node) {
    const { film, now, cluster, allowed } = this.player;
    if (!(allowed?.includes("membership") ?? cluster.mayRemove)) return [];
    const addBack = () => this.addFault(["stop", "membership"]);
    const stop = lastAt(film.outages, now)?.removes ? button("Add all back", addBack) : "";
    return [...this.startButtons("membership", node, REMOVALS), stop];
  }

  /** @param {string} node */
  requestsTo(node) {
    if (this.player.film.liars.has(node)) return ["Clients do not ask a node that lies in this run."];
    if (this.workerAt(node) === undefined) return ["This node has no client: raise --concurrency."];
    const { phrasebook } = this.player;
    return this.offers.map((offer) =>
      drawRequest(phrasebook, offer, this.typed, (form) => this.addRequest(node, offer, form)),
    );
  }

  /** @param {string} node */
  forNode(node) {
    const others = this.player.cluster.nodes.filter((other) => other !== node);
    return [
      actionRow(`Ask ${node}`, ...this.requestsTo(node)),
      actionRow("Node", ...this.processButtons(node)),
      actionRow("Lie", ...this.lieButtons(node)),
      actionRow("Clients", ...this.retryButtons(node)),
      actionRow("Member", ...this.memberButtons(node)),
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
    const { kind, src, dest, body, isLie } = flight.message;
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
    const title = html("b", "", `${isLie ? "false " : ""}${shorten(kind, 40)} from ${src} to ${dest}`);
    return [html("div", "row", title, ...(this.player.takesClicks ? buttons : [])), html("code", "", body)];
  }

  /** @param {Flight[]} spared messages that will cross a cut link */
  forSpared(spared) {
    if (spared.length === 0) return "";
    const buttons = spared.map((flight) => {
      const { src, dest } = flight.message;
      return this.faultButton(`Drop ${src}→${dest}`, ["drop", ...this.nameOf(flight)]);
    });
    const words = "As in Maelstrom, a cut spares the next message that a node is to get.";
    return html("div", "row spared", words, ...(this.player.takesClicks ? buttons : []));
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
    if (link === "") return ["This puzzle does not let you cut or heal this link."];
    return [link || html("p", "dim", "Click on a node, a link or a message.")];
  }

  async update() {
    const { film, now, selected, scenario, takesClicks, simulator } = this.player;
    const flight = film.flightsAt(now).find(({ key }) => selected && "flight" in selected && selected.flight === key);
    const outage = { ...NO_OUTAGE, ...lastAt(film.outages, now), type: "", time: 0 };
    const spared = film.flightsAt(now).filter((one) => selected && film.escapesCut(one, now));
    const names = [...spared, flight].map((one) => one && [this.nameOf(one), heldSince(one, now)]);
    const hasWaits = film.waitsAt(now).length > 0;
    const facts = [scenario, selected, takesClicks, hasWaits, JSON.stringify([outage, this.offers, names])];
    const waiting = () => (hasWaits ? html("div", "row waiting", WHY_MESSAGES_WAIT) : "");
    refill(byId("actions"), facts, () => [...this.content(flight), this.forSpared(spared), waiting()]);
    this.drawnFor = scenario;
    if (this.offeredFor === scenario || this.isAsking) return;
    this.offeredFor = scenario;
    this.isAsking = true;
    await nextFrame();
    this.offers = await simulator.offers(scenario).finally(() => (this.isAsking = false));
  }
}
