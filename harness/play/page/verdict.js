// @ts-check

/**
 * Keeps the checker's verdict in view. It is always that of a whole run: the one that ends now. If that has no
 * violation, the rest of the scenario is judged, too, so that a failure which lies ahead never looks like a pass.
 * Each new verdict is also an event "verdict" on the document.
 */

const VERDICT_REST_MS = 500; // between two verdicts while time passes
const SLOW_REST_MS = 300; // if the rest of a run takes longer to judge, the page says so meanwhile

/**
 * @param {Scenario} scenario
 * @param {Scenario} played its beginning
 */
const hasLaterEvents = (scenario, played) => played.mainEvents.length < scenario.mainEvents.length;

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
    /** @type {WeakMap<Scenario, Promise<Verdict>>} Those of whole scenarios. */
    this.outcomes = new WeakMap();
  }

  /**
   * Returns the verdict of a scenario's whole run. One that is too long for the simulator has an obstacle.
   * @param {Scenario} scenario
   */
  outcomeOf(scenario) {
    const undecided = (/** @type {unknown} */ error) => ({ fails: false, failure: "", obstacle: messageOf(error) });
    const outcome = this.outcomes.get(scenario) ?? this.simulator.judge(scenario, "explain").catch(undecided);
    this.outcomes.set(scenario, outcome);
    return outcome;
  }

  /**
   * Returns the run that the verdict is about. It ends now, unless the clicks so far make it fail only after that, as
   * when a cut link has yet to lose a message.
   * @param {Scenario} played
   */
  async subject(played) {
    const { scenario } = this.player;
    if (played === scenario || hasLaterEvents(scenario, played)) return played;
    return !(await this.outcomeOf(scenario)).fails || (await this.simulator.judge(played)).fails ? played : scenario;
  }

  /** Whether the verdict on the page is that of the present moment. */
  get isCurrent() {
    const { scenario, now } = this.player;
    return !this.isAsking && this.judged.scenario === scenario && this.judged.time === Math.min(now, scenario.end);
  }

  /**
   * @param {Verdict} verdict
   * @param {Scenario} run
   * @param {string} fails the beginning of the headline
   */
  showFailure({ title, seen, printed, caveat, missed }, run, fails) {
    const { lacksDisks, claimsKills } = this.player.cluster;
    const kills = run.events.some(({ line }) => /^fault\s+\S+\s+(start\s+)?kill\s/.test(line));
    const sentences = [
      seen?.replace(/\(row (\d+)\)/, "(row $1 of the diagram)"),
      caveat,
      missed,
      kills && lacksDisks && claimsKills && "A node was killed without --data-dir, so it lost its state.",
    ];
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

  /**
   * Shows the verdict of a run that has no violation up to the present, and returns the one that counts for a puzzle.
   * @param {Verdict} verdict
   * @param {Verdict} outcome of the whole scenario
   * @param {Scenario} scenario
   * @param {Scenario} played
   */
  showOutlook(verdict, outcome, scenario, played) {
    if (outcome.fails && !hasLaterEvents(scenario, played)) {
      this.showFailure(outcome, scenario, "If you do nothing more, the run fails");
      return outcome;
    }
    const doubt = outcome.missed ?? (outcome.obstacle && `The reason: ${outcome.obstacle.replace(/\.$/, "")}.`);
    if (outcome.fails) {
      const sentences = ["Nothing has failed yet. Press Play to watch them.", verdict.missed];
      showVerdict("invalid", `✗ The later events fail: ${outcome.title}`, sentences);
    } else if (doubt && !verdict.missed && !verdict.obstacle) {
      showVerdict("unknown", "? The rest of the run has no verdict", ["Nothing has failed yet.", doubt]);
    } else {
      this.showOther(verdict, false);
    }
    return verdict;
  }

  /**
   * As outcomeOf(), but the last verdict does not stay on the page for long.
   * @param {Scenario} scenario
   * @param {() => boolean} isWanted
   */
  async awaitOutcome(scenario, isWanted) {
    const tell = () => isWanted() && showVerdict("open", "No violation so far", ["Checking the rest of the run…"]);
    const timer = setTimeout(tell, SLOW_REST_MS);
    return this.outcomeOf(scenario).finally(() => clearTimeout(timer));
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
      const outcome = isWhole || verdict.fails ? undefined : await this.awaitOutcome(scenario, isWanted);
      if (!isWanted()) return;
      if (isWhole && verdict.duration) this.player.endings.set(run, verdict.duration + this.player.film.beginning);
      const wrong = verdict.wrong?.map((one) => ({ ...one, isJoint: verdict.isJoint }));
      if (wrong || this.player.wrong.length > 0) this.player.wrong = wrong ?? [];
      if (verdict.fails) this.showFailure(verdict, run, isWhole ? "The run fails" : "If the run ends here, it fails");
      else if (isWhole) this.showOther(verdict, isWhole);
      const detail = outcome ? this.showOutlook(verdict, outcome, scenario, run) : verdict;
      document.dispatchEvent(new CustomEvent("verdict", { detail }));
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
