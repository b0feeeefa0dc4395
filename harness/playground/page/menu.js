// @ts-check

/**
 * Starts the playground. What it shows follows the end of its address:
 *
 *   #node=NAME                        the cluster of `eddy play NAME`
 *   #node=NAME&lesson=N               a run of its lesson: one with a story from its start, any other at its end
 *   #tutorial=CHAPTER-N               one of tutorial/
 *   #puzzle=NAME                      one of puzzles/
 *   #at=SECONDS&scenario=PACKED       a scenario of link.js; with puzzle=NAME, an attempt at that puzzle
 *   #exercise=NAME                    the editor; editor.js has the rest of such an address
 */

const FIRST_NODE = "broadcast-plain";
/** A time after the end of any run. The player stops at the end. */
const AFTER_THE_END = 1e5 * SECOND;

/**
 * What the page was asked to open.
 * @typedef {{ time?: number, node?: string, lesson?: string, tutorial?: string, puzzle?: Puzzle }} Origin
 */

/** Fills the menu of algorithms, and returns the facts of each node. */
function listNodes() {
  /** @type {Map<string, HTMLOptGroupElement>} */
  const topics = new Map();
  for (const { name, title, topic } of catalogue) {
    const group = entry(topics, topic, Object.assign(document.createElement("optgroup"), { label: topic }));
    group.append(new Option(title, name));
  }
  byId("node-menu").append(...topics.values());
  return new Map(catalogue.map((facts) => [facts.name, facts]));
}

/**
 * @template T
 * @param {Map<string, T>} all
 * @param {string} name
 */
function choiceNamed(all, name) {
  const found = all.get(name);
  if (found === undefined) throw new Error(`The link names "${shorten(name, 60)}", which is not in the menus.`);
  return found;
}

class Playground {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.nodes = listNodes();
    this.tutorial = new Tutorial();
    this.path = new PuzzlePath();
    /** @type {HandlerPane | undefined} */
    this.pane = undefined;
    /** The end of the address that belongs to what the page shows. */
    this.address = "";
    /** @type {Scenario | undefined} The one that it stands for. */
    this.remembered = undefined;

    for (const kind of ["node", "puzzle", "tutorial"]) {
      const menu = inputById(`${kind}-menu`);
      menu.addEventListener("change", () => (location.hash = `${kind}=${menu.value}`));
    }
    page.on("link", "click", ({ player }) => this.share(player));
    page.on("to-end", "click", ({ player }) => player.seek(AFTER_THE_END));
    page.on("hint", "click", () => say(this.path.present?.field("hint") ?? ""));
    page.on("solution", "click", ({ player }) => this.path.present?.reveal(player));
    page.on("fold", "click", ({ cards }) => {
      setText(byId("fold"), byId("code").classList.toggle("folded") ? "Code" : "Hide");
      cards.fit(0);
    });
    document.addEventListener("moment", () => this.pane?.update());
    document.addEventListener("verdict", (event) => {
      this.takeVerdict(/** @type {CustomEvent<Verdict>} */ (event).detail);
    });
    window.addEventListener("hashchange", () => this.followLink());
  }

  /**
   * Returns one thing to try.
   * @param {Origin} origin
   * @param {Lesson} [lesson]
   */
  advice({ time, lesson: run, tutorial }, lesson) {
    const watch =
      time === AFTER_THE_END
        ? "You see its end. Press Play to watch it from the start, or Diagram to read it."
        : 'Press Play to watch it, or click on a time under "Scenario" to jump there.';
    const breaks = lesson?.facts.breaks.slice(0, 1).map((one) => lesson.drawBreak(one)) ?? [];
    if (tutorial !== undefined) return [html("b", "", `${this.tutorial.field(tutorial, "title")}. `), watch];
    if (lesson && run !== undefined) return [...lesson.drawRun(run), watch];
    return [html("b", "", "Try it: "), "click on a node, cut its links, and send it a request. ", ...breaks];
  }

  /**
   * @param {Cluster} cluster
   * @param {Origin} origin
   */
  showGuide({ program }, origin) {
    const name = origin.node ?? program; // a lesson may run another program, such as a planted bug
    const facts = this.nodes.get(name);
    const lesson = facts && new Lesson(facts);
    const story = lesson?.drawStory(origin.lesson ?? "") ?? [];
    const puzzles = this.path.puzzles.filter(({ solved }) => solved.head.includes(`--node ${name} `));
    byId("guide").hidden = this.path.present !== undefined || !byId("own-run").hidden;
    byId("advice").replaceChildren(...this.advice(origin, lesson));
    byId("story").replaceChildren(...story);
    byId("to-end").hidden = story.length === 0;
    byId("way-back").replaceChildren(lesson && origin.lesson ? lesson.drawWayBack() : "");
    byId("begin").replaceChildren((origin.lesson ?? origin.tutorial) ? "" : this.path.drawNext());
    byId("read-lesson").hidden = !lesson;
    byId("lesson-text").replaceChildren(...(lesson?.draw(puzzles) ?? []));
  }

  /**
   * @param {string} text of a scenario
   * @param {Origin} origin
   */
  async open(text, origin) {
    const { time, node, lesson, tutorial, puzzle } = origin;
    const player = await this.page.open(text, time).catch((error) => {
      throw new Error(`The scenario cannot be opened: ${shorten(messageOf(error), 500)}`);
    });
    if (!player) return;
    editor.giveWayTo(player);
    this.address = location.hash;
    this.remembered = player.scenario;
    this.pane = new HandlerPane(player);
    this.path.begin(player, puzzle);
    this.showGuide(player.cluster, origin);
    inputById("node-menu").value = lesson ? "" : (node ?? "");
    this.tutorial.show(tutorial);
    say("");
  }

  /** @param {string} text */
  async openFile(text) {
    await this.open(text, { time: 0 });
    history.pushState(null, "", "#");
    this.address = "";
    this.remembered = undefined;
  }

  /** @param {string} fragment */
  async openLink(fragment) {
    const fields = Object.fromEntries(new URLSearchParams(fragment));
    if ("exercise" in fields) return editor.openLink(fragment);
    const { node, lesson, tutorial, puzzle: name, scenario, at = "0" } = fields;
    const puzzle = name === undefined ? undefined : choiceNamed(this.path.byName, name);
    if (!/^\d{1,6}(\.\d+)?$/.test(at) || (scenario ?? name ?? tutorial ?? node) === undefined) {
      throw new Error("The link is damaged. Copy the whole link again.");
    }
    if (scenario !== undefined) {
      return this.open(await unpackScenario(scenario), { time: Math.round(Number(at) * SECOND), puzzle });
    }
    if (puzzle) return this.open(puzzle.unsolved, { time: puzzle.start, puzzle });
    if (tutorial !== undefined)
      return this.open(choiceNamed(this.tutorial.runs, tutorial), { time: AFTER_THE_END, tutorial });
    const facts = choiceNamed(this.nodes, node);
    if (lesson === undefined) return this.open(`format 3\nrun ${facts.play}\n`, { node });
    const run = choiceNamed(new Lesson(facts).runs, lesson);
    return this.open(run, { time: storyOf(run).length > 0 ? 0 : AFTER_THE_END, node, lesson });
  }

  /** A bad link leaves the page as it is, or opens the first node. */
  async followLink() {
    const usual = `node=${FIRST_NODE}`;
    try {
      await this.openLink(location.hash.slice(1) || usual);
    } catch (error) {
      if (!this.page.session) await this.openLink(usual);
      this.address = location.hash;
      throw error;
    }
  }

  /**
   * Puts the scenario into the address, unless that has changed since the scenario was opened.
   * @param {Player} player
   */
  async remember(player) {
    const { scenario, now } = player;
    this.remembered = scenario;
    const packed = await packScenario(`${scenario.head}\n${scenario.body}\n`);
    const puzzle = this.path.present ? `puzzle=${this.path.present.name}&` : await editor.linkFor(player);
    if (location.hash !== this.address || player !== this.page.session?.player) return;
    history.replaceState(null, "", `#${puzzle}at=${timeInFile(Math.max(now, 0))}&scenario=${packed}`);
    this.address = location.hash;
  }

  /**
   * Each change goes into the address, so that the browser can return to it. One that is too large does not.
   * @param {Verdict} verdict
   */
  takeVerdict({ failure }) {
    const player = this.page.session?.player;
    this.path.takeVerdict(failure);
    if (player && player.scenario !== this.remembered) this.remember(player).catch(() => undefined);
  }

  /** @param {Player} player */
  async share(player) {
    await this.remember(player);
    say("The address of this page now holds the scenario and this moment.");
    await navigator.clipboard?.writeText(location.href).then(
      () => say("The address of this page now holds the scenario and this moment. It is in your clipboard, too."),
      () => undefined,
    );
  }
}

/** @param {string} id */
const dialogById = (id) => /** @type {HTMLDialogElement} */ (byId(id));

byId("tools").prepend(...byId("menus").children);
byId("tools").append(...byId("more-tools").children);
byId("verdict").before(byId("puzzle"));
byId("intro").append(byId("guide"));
byId("right").prepend(Object.assign(html("div", "", byId("cards"), byId("code")), { id: "panes" }));
byId("about-text").append(byId("licences"));
byId("help").addEventListener("click", () => dialogById("about").showModal());
byId("read-lesson").addEventListener("click", () => dialogById("lesson").showModal());
byId("lesson").addEventListener(
  "click",
  ({ target }) => target instanceof HTMLAnchorElement && dialogById("lesson").close(),
);

const page = new Page();
const playground = new Playground(page);
const editor = new Editor(playground);
new FileDrop((text) => playground.openFile(text));
playground.followLink();
