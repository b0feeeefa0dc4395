// @ts-check

/**
 * The requests of play.h. An Engine carries them to eddy: that of server.js, or the playground's.
 *
 * @typedef {{
 *   workload: string, program: string, summary?: string, nodes: string[], workers: number, latency: number,
 *   mayLie: boolean, mayRetry: boolean, mayRemove: boolean,
 *   lacksDisks: boolean, claimsKills: boolean, disclaimsKills: boolean, hasChoices: boolean,
 *   recovery: number, title?: string, job?: string, promise?: string, phrases: Phrase[], unique: Phrase[],
 *   refusals?: string[],
 * }} Cluster
 * @typedef {{ f: string, value?: string, extra?: string }} Offer
 *
 * A run that `fails` may have a signature in `failure`, which is otherwise "". `doubt` says what the checker has yet to
 * see, and `obstacle` why it has given up. `missed` is about a click that has hit nothing.
 * @typedef {{
 *   failure: string, hash?: string, doubt?: string, obstacle?: string, warning?: string, lacksSuccess?: boolean,
 *   title?: string, seen?: string, printed?: string, caveat?: string, wrong?: WrongAnswer[], duration?: number,
 *   isJoint?: boolean, missed?: string, fails: boolean,
 * }} Verdict
 *
 * If a failure `isJoint`, its answers are only wrong together.
 * @typedef {{ time: number, worker: number, isJoint?: boolean }} WrongAnswer
 *
 * A turn names its message by the id, or has -1. It numbers functions from 1, in the order of their lines (handlers.c).
 * @typedef {{ at: number, node: string, message: number, functions: number[] }} RecordedTurn
 * @typedef {{ file: string, line: number }} EnteredFunction
 *
 * @typedef {{ text: string }} Said
 * @typedef {{
 *   cluster: Cluster, offer: Offer, verdict: Verdict, event: Said, file: Said, report: Said, error: Said, crash: Said,
 *   turn: RecordedTurn, function: EnteredFunction, wait: Wait,
 * }} AnswerLines
 */

class Answer {
  /** @param {string} text */
  constructor(text) {
    const whole = text.split("\n").slice(0, -1);
    /** @type {{ type: string }[]} */
    this.lines = whole.map((line) => JSON.parse(line));
    const [error] = this.all("error");
    if (error) throw new Error(error.text);
  }

  /**
   * @template {keyof AnswerLines} Type
   * @param {Type} type
   */
  all(type) {
    const lines = /** @type {unknown} */ (this.lines.filter((line) => line.type === type));
    return /** @type {AnswerLines[Type][]} */ (lines);
  }

  /**
   * @template {keyof AnswerLines} Type
   * @param {Type} type
   */
  one(type) {
    const [line] = this.all(type);
    if (!line) throw new Error(`The simulation ended without a ${type}. ${this.all("crash")[0]?.text ?? ""}`);
    return line;
  }

  /** @param {string} head */
  scenario(head) {
    return Scenario.parse([head, ...this.all("event").map(({ text }) => text)].join("\n"));
  }
}

/** All its methods reject with an Error that is meant for the user. */
class Simulator {
  constructor() {
    this.engine = new Engine();
  }

  /**
   * @param {string} command
   * @param {{ head: string, body: string }} scenario
   */
  async ask(command, { head, body }) {
    return new Answer(await this.engine.ask(head, `${command}\n${body}\n`));
  }

  /**
   * Checks the text of a scenario. One that has only flags stands for the run from their seed.
   * @param {string} text
   */
  async open(text) {
    const cluster = (await this.ask("open", { head: text, body: "" })).one("cluster");
    const scenario = Scenario.parse(text);
    return { cluster, scenario: scenario.body === "" && !cluster.hasChoices ? await this.record(scenario) : scenario };
  }

  /**
   * Until its first edit, the run is judged as `eddy sim` judges these flags.
   * @param {Scenario} flags
   */
  async record(flags) {
    return (await this.ask("record", flags)).scenario(`${flags.head}\n${DEMAND}`);
  }

  /**
   * @param {Scenario} scenario
   * @param {number} from
   * @param {number} to
   */
  async view(scenario, from, to) {
    const answer = await this.ask(`view ${Math.max(from, 0)} ${Math.max(to, 0)}`, scenario);
    const film = new Film(/** @type {FilmLine[]} */ (answer.lines.filter((line) => "time" in line)), from);
    const waits = answer.all("wait");
    return Object.assign(film, { turns: answer.all("turn"), functions: answer.all("function"), waits });
  }

  /**
   * Returns a reason for each of the scenario's operations that is not valid.
   * @param {Scenario} scenario
   */
  async refusals(scenario) {
    const refusals = (await this.ask("open", scenario)).one("cluster").refusals ?? [];
    return refusals.map((refusal) => refusal.replace(/^line \d+: /, ""));
  }

  /** @param {Scenario} scenario */
  async offers(scenario) {
    return (await this.ask("offer", scenario)).all("offer");
  }

  /**
   * Returns random events that may follow the scenario's, and their end.
   * @param {Scenario} scenario
   * @param {number} seed
   */
  async draw(scenario, seed) {
    return (await this.ask(`draw ${seed} ${scenario.end}`, scenario)).scenario(scenario.head);
  }

  /**
   * @param {Scenario} scenario
   * @param {"judge" | "explain"} command
   * @returns {Promise<Verdict & { file: string }>}
   */
  async judge(scenario, command = "judge") {
    const answer = await this.ask(command, scenario);
    const [crash] = answer.all("crash");
    const title = "A node has ended the simulation";
    const verdict = crash && { fails: true, failure: "crash", title, printed: crash.text };
    return { ...(verdict ?? answer.one("verdict")), file: answer.one("file").text };
  }

  /** @param {Scenario} scenario */
  async report(scenario) {
    const answer = await this.ask("report", scenario);
    return (answer.all("report")[1] ?? answer.one("report")).text;
  }
}
