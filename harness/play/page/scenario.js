// @ts-check

/**
 * A scenario as the page edits it (harness/scenario/scenario.h). The page knows only the first word and the time of
 * each line. Times are nanoseconds.
 *
 * @typedef {{ time: number, line: string }} ScenarioEvent
 */

const SECOND = 1e9;
const DEMAND = "demand successes";

/** @param {number} time */
const timeInFile = (time) => `${Math.floor(time / SECOND)}.${String(time % SECOND).padStart(9, "0")}`;

/** @param {number} time */
const timeInWords = (time) => seconds(time / 1000);

/** @param {string} word */
const quoted = (word) => (/^[\w.-]+$/.test(word) ? word : `'${word.replace(/'/g, "'\\''")}'`);

/**
 * Returns the moment at which a file was saved, or undefined. Earlier releases noted only a hash, and their runs
 * end at that moment.
 * @param {string} text
 */
function savedMoment(text) {
  const noted = /^# at (\d+\.\d+)$/m.exec(text)?.[1];
  if (noted !== undefined) return Math.round(Number(noted) * SECOND);
  return /^(# .*\n)?# hash \w+\n/.test(text) ? Math.max(Scenario.parse(text).end - 1, 0) : undefined;
}

/** It never changes: each edit returns a new one. */
class Scenario {
  /**
   * @param {string} head the lines that choose the program and the flags
   * @param {ScenarioEvent[]} events by ascending time
   * @param {{ end?: number, isExact: boolean, concludes: boolean, demands?: boolean }} ending what the lines `end`,
   *   `conclude` and `demand` say
   */
  constructor(head, events, { end, isExact, concludes, demands }) {
    this.head = head;
    this.events = events;
    this.isExact = isExact;
    /** When clients and faults stop. The recovery and the final reads follow. */
    this.end = end ?? events.filter(({ line }) => line.startsWith("op")).pop()?.time ?? 0;
    this.concludes = concludes;
    this.body = [
      ...(end === undefined ? [] : [`end ${timeInFile(end)}${isExact ? " exactly" : ""}`]),
      ...(concludes ? ["conclude"] : []),
      ...(demands ? [DEMAND] : []),
      ...events.map(({ line }) => line),
    ].join("\n");
  }

  /** @param {string} text */
  static parse(text) {
    const lines = text.split("\n").map((raw) => {
      const line = raw.trim();
      const [word, time] = line.split(/\s+/);
      return { word, line, time: Math.round(Number(time) * SECOND) };
    });
    const having = (/** @type {string[]} */ ...words) => lines.filter(({ word }) => words.includes(word));
    const head = having("format", "run", "inspect", "choice").map(({ line }) => line);
    const events = having("op", "fault", "final").sort((a, b) => a.time - b.time);
    return new Scenario(head.join("\n"), events, {
      end: having("end").pop()?.time,
      isExact: having("end").some(({ line }) => line.endsWith("exactly")),
      concludes: having("conclude").length > 0,
      demands: having("demand").length > 0,
    });
  }

  /**
   * Returns one with other events. What was recorded after the main phase depended on the old ones, so the workload
   * makes that anew. It demands no successes, since the user may ask too little for them.
   * @param {ScenarioEvent[]} events
   */
  with(events, end = this.end) {
    const kept = events.filter(({ time, line }) => time <= end && !line.startsWith("final"));
    kept.sort((a, b) => a.time - b.time);
    return new Scenario(this.head, kept, { end, isExact: this.isExact, concludes: true });
  }

  /** The events of the main phase. */
  get mainEvents() {
    return this.with(this.events).events;
  }

  /**
   * Returns the run that ends if nothing more is done after this time.
   * @param {number} time
   */
  until(time) {
    const past = this.events.filter((event) => event.time <= time);
    return time >= this.end ? this : this.with(past, Math.max(time, 0) + 1);
  }
}
