// @ts-check

/**
 * Keeps what the user has done in the storage of the browser's tab, so that the page of `eddy play` survives a reload.
 *
 * A moment without `body` is of the scenario that the server gives. If that has only flags, each version of the program
 * gets its own run from their seed.
 * @typedef {{ body?: string, now: number }} KeptMoment
 * @typedef {{
 *   subject: string, version: number, present: KeptMoment, earlier: KeptMoment[], showsDiagram: boolean,
 *   controls: Pick<Player, "speed" | "selected" | "isPlaying">,
 * }} KeptTab
 */

const TAB_KEY = "eddy play 1";

/** @returns {KeptTab | undefined} */
function readTab() {
  try {
    return JSON.parse(sessionStorage.getItem(TAB_KEY) ?? "");
  } catch {
    return undefined;
  }
}

/**
 * Gives up the oldest steps of undo if there is no room for them. Returns false if that does not help.
 * @param {KeptTab} kept
 * @returns {boolean}
 */
function writeTab(kept) {
  try {
    sessionStorage.setItem(TAB_KEY, JSON.stringify(kept));
    return true;
  } catch {
    const { earlier } = kept;
    return earlier.length > 0 && writeTab({ ...kept, earlier: earlier.slice(Math.ceil(earlier.length / 2)) });
  }
}

class TabState {
  /**
   * @param {Page} page
   * @param {string} text the scenario that the server gives
   * @param {number} version of the program
   */
  constructor(page, text, version) {
    const kept = readTab();
    this.page = page;
    this.text = text;
    this.version = version;
    /** A later server on this port may play something else. The same command has another date on the next day. */
    this.subject = text.replace(/ --date \S+/, "");
    this.kept = kept?.subject === this.subject ? kept : undefined;
    this.isOfOtherVersion = this.kept !== undefined && this.kept.version !== version;
    /** @type {Scenario | undefined} What the text stands for, if the page has opened that. */
    this.untouched = undefined;
    /** @type {number | undefined} Where the page has opened. That is before the kept moment if the run now ends earlier. */
    this.openedAt = undefined;
  }

  /** @param {KeptMoment} moment */
  textOf({ body }) {
    return body === undefined ? this.text : `${Scenario.parse(this.text).head}\n${body}\n`;
  }

  /**
   * @param {{ scenario: Scenario, now: number }} moment
   * @returns {KeptMoment}
   */
  static pack({ scenario, now }) {
    return { body: scenario.body, now };
  }

  /** Opens the scenario as it was left, and keeps it when the page goes. */
  async restore() {
    const { kept, page } = this;
    const player = await page.open(
      kept ? this.textOf(kept.present) : this.text,
      kept?.present.now ?? savedMoment(this.text),
    );
    if (!player) return;
    if (kept?.present.body === undefined) this.untouched = player.scenario;
    window.addEventListener("beforeunload", (event) => {
      if (!this.keep(player) && player.scenario !== page.session?.saved) event.preventDefault();
    });
    document.addEventListener("visibilitychange", () => this.keep(player)); // a browser may discard a hidden tab
    if (!kept) return;
    this.openedAt = player.now;
    player.earlier = kept.earlier.map((moment) => ({ scenario: Scenario.parse(this.textOf(moment)), now: moment.now }));
    Object.assign(player, kept.controls);
    inputById("speed").value = String(player.speed);
    if (kept.showsDiagram) await page.session?.switchView();
  }

  /** @param {Player} player */
  keep({ scenario, now, earlier, speed, selected, isPlaying }) {
    const present = TabState.pack({ scenario, now: this.kept && now === this.openedAt ? this.kept.present.now : now });
    if (scenario === this.untouched) present.body = undefined;
    return writeTab({
      subject: this.subject,
      version: this.version,
      present,
      earlier: earlier.map(TabState.pack),
      showsDiagram: !byId("report").hidden,
      controls: { speed, selected, isPlaying },
    });
  }
}
