// @ts-check

/**
 * Starts the playground. What it shows follows the end of its address:
 *
 *   #node=NAME                        the cluster of `eddy play NAME`
 *   #puzzle=NAME                      one of puzzles/
 *   #at=SECONDS&scenario=PACKED       a scenario of link.js; with puzzle=NAME, an attempt at that puzzle
 *   #exercise=NAME                    the editor; editor.js has the rest of such an address
 */

const FIRST_NODE = "broadcast-plain";

/** The files that texts.sh has put into the page, by their paths. */
const textElements = new Map(
  [...document.querySelectorAll("[data-file]")].map((one) => [one.getAttribute("data-file") ?? "", one]),
);

/**
 * Returns "" for a file that the page lacks.
 * @param {string} path
 */
const textOfFile = (path) => textElements.get(path)?.textContent ?? "";

/**
 * Returns the texts of the files whose paths match, by the pattern's first group.
 * @param {RegExp} pattern
 */
function textsMatching(pattern) {
  const paths = [...textElements.keys()].filter((path) => pattern.test(path));
  return new Map(paths.map((path) => [pattern.exec(path)?.[1] ?? "", textOfFile(path)]));
}

const texts = textsMatching(/([^/]*)$/);

/** Fills the menu of nodes, and returns the scenario of each. */
function listClusters() {
  /** @type {Map<string, string>} */
  const clusters = new Map();
  /** @type {{ name: string, topic: string, play: string }[]} What `eddy list --json` has printed. */
  const nodes = JSON.parse(texts.get("nodes.json") ?? "[]");
  /** @type {Map<string, HTMLOptGroupElement>} */
  const topics = new Map();
  for (const { name, topic, play } of nodes) {
    const group = entry(topics, topic, Object.assign(document.createElement("optgroup"), { label: topic }));
    group.append(new Option(name, name));
    clusters.set(name, `format 2\nrun ${play}\n`);
  }
  byId("node-menu").append(...topics.values());
  return clusters;
}

/** The same for the puzzles. */
function listPuzzles() {
  /** @type {Map<string, Puzzle>} */
  const puzzles = new Map();
  for (const [file, text] of texts) {
    const [, number, name] = /^(\d+)-(.*)\.scenario$/.exec(file) ?? [];
    if (name === undefined) continue;
    const puzzle = entry(puzzles, name, new Puzzle(name, text));
    byId("puzzle-menu").append(new Option(`${Number(number)}. ${puzzle.field("title")}`, name));
  }
  return puzzles;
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
    this.clusters = listClusters();
    this.puzzles = listPuzzles();
    /** @type {Puzzle | undefined} */
    this.puzzle = undefined;
    /** The end of the address that belongs to what the page shows. */
    this.address = "";
    /** @type {Scenario | undefined} The one that it stands for. */
    this.remembered = undefined;

    for (const kind of ["node", "puzzle"]) {
      const menu = inputById(`${kind}-menu`);
      menu.addEventListener("change", () => (location.hash = `${kind}=${menu.value}`));
    }
    page.on("link", "click", ({ player }) => this.share(player));
    page.on("hint", "click", () => say(this.puzzle?.field("hint") ?? ""));
    page.on("solution", "click", ({ player }) => this.puzzle?.reveal(player));
    document.addEventListener("verdict", (event) => {
      this.takeVerdict(/** @type {CustomEvent<Verdict>} */ (event).detail);
    });
    window.addEventListener("hashchange", () => this.followLink());
  }

  /**
   * @param {string} text of a scenario
   * @param {{ time?: number, node?: string, puzzle?: Puzzle }} origin
   */
  async open(text, { time, node, puzzle }) {
    const player = await this.page.open(text, time).catch((error) => {
      throw new Error(`The scenario cannot be opened: ${shorten(messageOf(error), 500)}`);
    });
    if (!player) return;
    editor.giveWayTo(player);
    this.address = location.hash;
    this.remembered = player.scenario;
    this.puzzle = puzzle?.solved.head === player.scenario.head ? puzzle : undefined;
    this.puzzle?.begin(player);
    byId("puzzle").hidden = !this.puzzle;
    inputById("node-menu").value = node ?? "";
    inputById("puzzle-menu").value = this.puzzle?.name ?? "";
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
    if (new URLSearchParams(fragment).has("exercise")) return editor.openLink(fragment);
    const { node, puzzle: name, scenario, at = "0" } = Object.fromEntries(new URLSearchParams(fragment));
    const puzzle = name === undefined ? undefined : choiceNamed(this.puzzles, name);
    if (!/^\d{1,6}(\.\d+)?$/.test(at) || (scenario ?? name ?? node) === undefined) {
      throw new Error("The link is damaged. Copy the whole link again.");
    }
    if (scenario !== undefined) {
      return this.open(await unpackScenario(scenario), { time: Math.round(Number(at) * SECOND), puzzle });
    }
    if (puzzle) return this.open(puzzle.unsolved, { time: puzzle.start, puzzle });
    return this.open(choiceNamed(this.clusters, node), { node });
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
    const puzzle = this.puzzle ? `puzzle=${this.puzzle.name}&` : await editor.linkFor(player);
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
    this.puzzle?.show(failure);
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

byId("tools").prepend(...byId("menus").children);
byId("tools").append(...byId("more-tools").children);
byId("verdict").before(byId("puzzle"));
byId("about-text").append(byId("licences"));
byId("help").addEventListener("click", () => /** @type {HTMLDialogElement} */ (byId("about")).showModal());

const page = new Page();
const playground = new Playground(page);
const editor = new Editor(playground);
new FileDrop((text) => playground.openFile(text));
playground.followLink();
