// @ts-check

/**
 * Keeps the checker's verdict in view. It is always that of a whole run: the one that ends if nothing more is done.
 * Each new verdict is also an event "verdict" on the document.
 */

const VERDICT_REST_MS = 500; // between two verdicts while time passes

class Referee {
  /**
   * @param {Player} player
   * @param {Simulator} simulator
   */
  constructor(player, simulator) {
    this.player = player;
    this.simulator = simulator;
    /** @type {{ scenario?: Scenario, time?: number }} */
    this.judged = {};
    this.isAsking = false;
    this.restsUntil = 0;
  }

  /** Whether the verdict on the page is that of the present moment. */
  get isCurrent() {
    const { scenario, now } = this.player;
    return !this.isAsking && this.judged.scenario === scenario && this.judged.time === Math.min(now, scenario.end);
  }

  /**
   * @param {Verdict} verdict
   * @param {Scenario} run
   * @param {boolean} isWhole
   */
  showFailure({ title, seen, printed, caveat, missed }, run, isWhole) {
    const { lacksDisks, claimsKills } = this.player.cluster;
    const kills = run.events.some(({ line }) => /^fault\s+\S+\s+(start\s+)?kill\s/.test(line));
    const sentences = [
      seen?.replace(/\(row (\d+)\)/, "(row $1 of the diagram)"),
      caveat,
      missed,
      kills && lacksDisks && claimsKills && "A node was killed without --data-dir, so it lost its state.",
    ];
    const fails = isWhole ? "The run fails" : "If the run ends here, it fails";
    showVerdict("invalid", `✗ ${fails}: ${title}`, sentences, printed);
  }

  /**
   * Only a run that eddy calls valid is green. One that has yet to show enough is neutral.
   * @param {Verdict} verdict
   * @param {boolean} isWhole
   */
  showOther({ doubt, obstacle, missed, warning, lacksSuccess, title, seen, printed }, isWhole) {
    const reason = obstacle ?? (isWhole && doubt);
    const sentences = [missed, reason && `The reason: ${reason}.`, title && `${title}.`, seen];
    if (reason || missed) return showVerdict("unknown", "? No verdict", sentences, printed);
    const useless = isWhole && lacksSuccess && "Some kind of request never succeeded, which a test calls invalid.";
    const headline = `No violation${isWhole ? "" : " so far"}`;
    if (warning || useless) showVerdict("unknown", `⚠ ${headline}`, [useless, warning]);
    else if (doubt) showVerdict("open", headline, ["The clients have asked too little for a verdict."]);
    else showVerdict("valid", `✓ ${headline}`, []);
  }

  /** @param {() => boolean} isWanted whether the page still shows this player */
  async update(isWanted) {
    const { scenario, now, isPlaying, isOver } = this.player;
    const rests = isPlaying && scenario === this.judged.scenario && performance.now() < this.restsUntil;
    if (this.isCurrent || this.isAsking || rests) return;
    this.judged = { scenario, time: Math.min(now, scenario.end) };
    this.isAsking = true;
    try {
      const [run, isWhole] = [this.player.played, isOver || now >= scenario.end];
      await nextFrame();
      const verdict = await this.simulator.judge(run, "explain");
      if (!isWanted()) return;
      if (isWhole && verdict.duration) this.player.endings.set(run, verdict.duration + this.player.film.beginning);
      const wrong = verdict.wrong?.map((one) => ({ ...one, isJoint: verdict.isJoint }));
      if (wrong || this.player.wrong.length > 0) this.player.wrong = wrong ?? [];
      if (verdict.fails) this.showFailure(verdict, run, isWhole);
      else this.showOther(verdict, isWhole);
      document.dispatchEvent(new CustomEvent("verdict", { detail: verdict }));
    } catch (error) {
      if (isWanted()) showVerdict("unknown", "? No verdict", [messageOf(error)]);
    } finally {
      this.isAsking = false;
      this.restsUntil = performance.now() + VERDICT_REST_MS;
    }
  }
}

/**
 * @param {"valid" | "invalid" | "unknown" | "open"} mood
 * @param {string} headline
 * @param {(string | false | undefined)[]} sentences
 * @param {string} printed by a node that has crashed. If it is long, its end is in view.
 */
function showVerdict(mood, headline, sentences, printed = "") {
  for (const one of ["valid", "invalid", "unknown", "open"]) byId("verdict").classList.toggle(one, one === mood);
  setText(byId("headline"), headline);
  setText(byId("finding"), sentences.filter(Boolean).join(" "));
  linkRows(byId("finding"));
  setText(byId("printed"), printed);
}
