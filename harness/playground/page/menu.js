// @ts-check

/**
 * Starts the playground. What it shows follows the end of its address:
 *
 *   #node=NAME                        the cluster of `eddy play NAME`
 *   #node=NAME&lesson=N               a run of its lesson: one with a story from its start, any other at its end
 *   #tutorial=CHAPTER-N               one of tutorial/
 *   #puzzle=NAME                      one of puzzles/
 *   #exercise=NAME                    the editor; editor.js has the rest of such an address
 *
 * These say what has changed since such a run was opened. A scenario may also stand alone.
 *
 *   &chapter=FILE/ANCHOR              where a link in the tutorial has led
 *   &view=diagram                     the other view
 *   &at=SECONDS                       the moment at which time stands still
 *   &scenario=PACKED                  the scenario, as link.js packs it
 */

const FIRST_NODE = "broadcast-plain";
/** A time after the end of any run. The player stops at the end. */
const AFTER_THE_END = 1e5 * SECOND;
const ADDRESS_MS = 350; // between two changes of the address. Browsers refuse more

/**
 * What the page was asked to open. Unless it `isPacked`, its scenario follows from the other members.
 * @typedef {{
 *   time?: number, node?: string, lesson?: string, tutorial?: string, puzzle?: Puzzle, chapter?: string, view?: string,
 *   isPacked?: boolean,
 * }} Origin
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
    this.tutorial = new Tutorial(() => this.turnPage());
    this.path = new PuzzlePath();
    /** @type {HandlerPane | undefined} */
    this.pane = undefined;
    /** The end of the address that belongs to what the page shows. */
    this.address = "";
    /** @type {unknown[]} What that was made from. */
    this.remembered = [];
    /** @type {Origin} */
    this.origin = {};
    /** @type {Scenario | undefined} The one that the origin stands for. */
    this.original = undefined;
    this.howToWatch = html("span", "");

    for (const kind of ["node", "puzzle", "tutorial"]) {
      const menu = inputById(`${kind}-menu`);
      menu.addEventListener("change", () => (location.hash = `${kind}=${menu.value}`));
    }
    page.on("link", "click", ({ player }) => this.share(player));
    page.on("to-end", "click", ({ player }) => player.seek(AFTER_THE_END));
    page.on("hint", "click", () => say(this.path.present?.field("hint") ?? ""));
    page.on("solution", "click", () => this.path.reveal());
    page.on("restart", "click", () => {
      history.pushState(null, "", `#puzzle=${this.path.present?.name}`);
      return this.followLink();
    });
    page.on("fold", "click", ({ cards }) => {
      setText(byId("fold"), byId("code").classList.toggle("folded") ? "Code" : "Hide");
      cards.fit(0);
    });
    document.addEventListener("moment", () => this.showMoment());
    setInterval(() => this.keepAddress(), ADDRESS_MS);
    document.addEventListener("verdict", (event) => {
      this.takeVerdict(/** @type {CustomEvent<Verdict>} */ (event).detail);
    });
    window.addEventListener("hashchange", () => this.followLink());
  }

  showMoment() {
    const end = "You see its end. Press Play to watch it from the start, or Diagram to read it.";
    const middle = 'Press Play to watch it, or click on a time under "Scenario" to jump there.';
    setText(this.howToWatch, this.page.session?.player.isOver ? end : middle);
    this.pane?.update();
  }

  /**
   * Returns one thing to try.
   * @param {Origin} origin
   * @param {Lesson} [lesson]
   */
  advice({ lesson: run, tutorial }, lesson) {
    const watch = this.howToWatch;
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
    const { time, node, lesson, tutorial, puzzle, chapter, view, isPacked } = origin;
    const player = await this.page.open(text, time).catch((error) => {
      throw new Error(`The scenario cannot be opened: ${shorten(messageOf(error), 500)}`);
    });
    if (!player) return;
    editor.giveWayTo(player);
    this.address = location.hash;
    this.origin = origin;
    this.original = isPacked || !(node ?? tutorial ?? puzzle) ? undefined : player.scenario;
    this.pane = new HandlerPane(player);
    this.path.begin(player, puzzle);
    this.showGuide(player.cluster, origin);
    inputById("node-menu").value = lesson ? "" : (node ?? "");
    this.tutorial.show(tutorial, chapter);
    this.remembered = this.factsOf(player);
    this.freeMenus(player);
    say("");
    if (view === "diagram") await this.page.session?.showDiagram();
  }

  /** @param {string} text */
  async openFile(text) {
    await this.open(text, { time: savedMoment(text) ?? 0 });
    history.pushState(null, "", "#");
    this.address = "";
    this.remembered = [];
  }

  /** @param {string} fragment */
  async openLink(fragment) {
    const fields = Object.fromEntries(new URLSearchParams(fragment));
    if ("exercise" in fields) return editor.openLink(fragment);
    const { node, lesson, tutorial, puzzle: name, scenario, at, chapter, view } = fields;
    const puzzle = name === undefined ? undefined : choiceNamed(this.path.byName, name);
    if (!/^\d{1,6}(\.\d+)?$/.test(at ?? "0") || (scenario ?? name ?? tutorial ?? node) === undefined) {
      throw new Error("The link is damaged. Copy the whole link again.");
    }
    const usual = this.runOf({ node, lesson, tutorial, puzzle });
    const isPacked = scenario !== undefined;
    const text = isPacked ? await unpackScenario(scenario) : (usual?.text ?? "");
    const time = at !== undefined || isPacked ? Math.round(Number(at ?? 0) * SECOND) : usual?.time;
    return this.open(text, { time, node, lesson, tutorial, puzzle, chapter, view, isPacked });
  }

  /**
   * Returns the scenario that an entry of a menu or a lesson stands for, and the time at which it opens.
   * @param {Origin} origin
   */
  runOf({ node, lesson, tutorial, puzzle }) {
    if (puzzle) return { text: puzzle.unsolved, time: puzzle.start };
    if (tutorial !== undefined) return { text: choiceNamed(this.tutorial.runs, tutorial), time: AFTER_THE_END };
    if (node === undefined) return undefined;
    const facts = choiceNamed(this.nodes, node);
    if (lesson === undefined) return { text: `format 3\nrun ${facts.play}\n` };
    const text = choiceNamed(new Lesson(facts).runs, lesson);
    return { text, time: storyOf(text).length > 0 ? 0 : AFTER_THE_END };
  }

  /** A bad link leaves the page as it is, or opens the first node. */
  async followLink() {
    const usual = `node=${FIRST_NODE}`;
    try {
      await this.openLink(location.hash.slice(1) || usual);
    } catch (error) {
      if (!this.page.session && !document.body.matches(".writing")) await this.openLink(usual);
      this.address = location.hash;
      throw error;
    }
  }

  // ---- the address

  /**
   * Returns what the address must have. While time passes, the last moment at which it stood still is enough.
   * @param {Player} player
   */
  factsOf({ scenario, now, isPlaying }) {
    return [scenario, isPlaying || now, this.tutorial.place, byId("report").hidden];
  }

  /**
   * A menu does nothing if its present entry is chosen. So none is chosen once the scenario has changed.
   * @param {Player} player
   */
  freeMenus({ scenario }) {
    if (scenario !== this.original) for (const menu of byId("tools").querySelectorAll("select")) menu.value = "";
  }

  /**
   * Puts what the page shows into the address, unless that has changed since the scenario was opened.
   * @param {Player} player
   */
  async remember(player) {
    const { scenario, now } = player;
    const { node, lesson, tutorial } = this.origin;
    const facts = (this.remembered = this.factsOf(player));
    const fields = Object.entries({
      ...{ node, lesson, tutorial, puzzle: this.path.present?.name, chapter: this.tutorial.place },
      view: byId("report").hidden ? undefined : "diagram",
      at: timeInFile(Math.max(now, 0)),
      scenario: scenario === this.original ? undefined : await packScenario(`${scenario.head}\n${scenario.body}\n`),
    }).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
    const code = await editor.linkFor(player);
    if (location.hash !== this.address || player !== this.page.session?.player || facts !== this.remembered) return;
    history.replaceState(null, "", `#${code}${fields.join("&")}`);
    this.address = location.hash;
    this.freeMenus(player);
  }

  /** Each change goes into the address, so that the browser can return to it. One that is too large does not. */
  async keepAddress() {
    const player = this.page.session?.player;
    if (!player || areSame(this.factsOf(player), this.remembered)) return;
    if (!player.isPlaying || player.scenario !== this.remembered[0]) await this.remember(player).catch(() => undefined);
  }

  /** Begins a new entry in the browser's history, so that Back returns to this run and this place in its chapter. */
  async turnPage() {
    await this.keepAddress();
    history.pushState(null, "", location.href);
    this.remembered = [];
  }

  /** @param {Verdict} verdict */
  takeVerdict({ failure }) {
    this.path.takeVerdict(failure);
    if (this.page.session?.player.scenario !== this.remembered[0]) this.keepAddress();
  }

  /**
   * The link has the whole scenario, since a later release may have another one under the same name.
   * @param {Player} player
   */
  async share(player) {
    const words = "The address of this page now holds the scenario and this moment.";
    this.original = undefined;
    await this.remember(player);
    await shareLink(location.href, words, `${words} It is in your clipboard, too.`);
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
