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
   * @param {boolean} isWhole
   */
  show({ failure, doubt, warning, title, seen, printed, caveat }, isWhole) {
    const { cluster, scenario, now } = this.player;
    const kills = scenario.until(now).events.some(({ line }) => /^fault\s+\S+\s+(start\s+)?kill\s/.test(line));
    const loss = kills && cluster.lacksDisks && "A node was killed without --data-dir, so it lost its state.";
    const fails = `✗ ${isWhole ? "The run fails" : "If the run ends here, it fails"}: ${title}`;
    const holds = isWhole && !doubt ? "✓ No violation" : "✓ No violation so far";
    const details = failure
      ? [seen, printed, caveat, loss]
      : [doubt && `The checker has no verdict yet: ${doubt}.`, warning && `Warning: ${warning}`];
    byId("verdict").className = failure ? "invalid" : "valid";
    setText(byId("headline"), failure ? fails : holds);
    setText(byId("finding"), details.filter(Boolean).join(" "));
  }

  /** @param {() => boolean} isWanted whether the page still shows this player */
  async update(isWanted) {
    const { scenario, now, isPlaying } = this.player;
    const rests = isPlaying && scenario === this.judged.scenario && performance.now() < this.restsUntil;
    if (this.isCurrent || this.isAsking || rests) return;
    this.judged = { scenario, time: Math.min(now, scenario.end) };
    this.isAsking = true;
    try {
      const verdict = await this.simulator.judge(scenario.until(now), "explain");
      if (!isWanted()) return;
      this.show(verdict, now >= scenario.end);
      document.dispatchEvent(new CustomEvent("verdict", { detail: verdict }));
    } catch (error) {
      if (isWanted()) showNoVerdict("? No verdict", messageOf(error));
    } finally {
      this.isAsking = false;
      this.restsUntil = performance.now() + VERDICT_REST_MS;
    }
  }
}

/** @param {unknown} error */
const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/** @param {string} headline */
function showNoVerdict(headline, reason = "") {
  byId("verdict").className = "unknown";
  setText(byId("headline"), headline);
  setText(byId("finding"), reason);
}
