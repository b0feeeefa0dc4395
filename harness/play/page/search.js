// @ts-check

/** "Find a failure from here": tries random futures of a scenario, and shrinks the first one that fails. */

const SEARCH_RUNS = 300;

/** @param {Verdict} verdict */
const gravestOf = ({ failure }) => failure.split(" ")[0];

class Search {
  /**
   * @param {Simulator} simulator
   * @param {Scenario} past
   * @param {(progress: string) => void} tell
   */
  constructor(simulator, past, tell) {
    this.simulator = simulator;
    this.past = past;
    this.tell = tell;
    /** Once this is set, run() returns what it has. */
    this.isStopped = false;
    this.runs = 0;
  }

  /**
   * @param {ScenarioEvent[]} events
   * @param {number} end
   */
  extended(events, end) {
    return this.past.with([...this.past.mainEvents, ...events], end);
  }

  /**
   * Returns a scenario that fails, or undefined.
   * @param {number} firstSeed
   */
  async run(firstSeed) {
    while (this.runs < SEARCH_RUNS && !this.isStopped) {
      const { events, end } = await this.simulator.draw(this.past, firstSeed + this.runs++);
      this.tell(`Trying random requests and faults: run ${this.runs} of ${SEARCH_RUNS}.`);
      const failure = gravestOf(await this.simulator.judge(this.extended(events, end)));
      if (failure !== "") return this.shrink(events, end, failure);
    }
    return undefined;
  }

  /**
   * Leaves out ever shorter stretches of the new events, as long as the failure stays. Then it ends the run early.
   * @param {ScenarioEvent[]} events
   * @param {number} end
   * @param {string} failure
   */
  async shrink(events, end, failure) {
    const fails = async (/** @type {Scenario} */ one) => gravestOf(await this.simulator.judge(one)) === failure;
    for (let size = Math.ceil(events.length / 2); size >= 1; size = Math.floor(size / 2)) {
      for (let to = events.length; to > 0 && !this.isStopped; to -= size) {
        const fewer = events.filter((_, i) => i < to - size || i >= to);
        this.tell(`Run ${this.runs} fails. Shrinking it: ${events.length} events are left.`);
        if (await fails(this.extended(fewer, end))) events = fewer;
      }
    }
    const early = this.extended(events, Math.min((events[events.length - 1]?.time ?? end) + SECOND, end));
    return (await fails(early)) ? early : this.extended(events, end);
  }
}
