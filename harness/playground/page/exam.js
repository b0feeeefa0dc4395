// @ts-check

/**
 * Runs the tests of a challenge, and shows how they go. These are the lines of exercise.h:
 *
 * @typedef {{
 *   id: number, title: string, flags: string, bounds?: string, decides?: boolean, isBeyond?: boolean,
 *   isShort?: boolean,
 * }} ChallengeTest
 * @typedef {{
 *   name: string, title: string, workload: string, note?: string, scenario: string, tests: ChallengeTest[],
 * }} Challenge
 *
 * `result` is "passed", "failed" or "unknown". `found` is the title of the finding before shrinking. A failure
 * `isOverlooked` if only eddy's way of judging finds it.
 * @typedef {Failure & {
 *   result?: string, words?: string, bounds?: string, warnings?: string, scenario?: string, isShrunk?: boolean,
 *   costs?: string, waterfall?: string, signature?: string, found?: string, isOverlooked?: boolean,
 * }} Outcome
 *
 * @typedef {[mood: string, words: string]} ExamVerdict
 */

const STOPPED_LINES = 100; // of the log of code that was stopped

const trackText = () => textOfFile("workloads/lab-kit/glomers");

/** @param {Engine} engine */
async function listChallenges(engine) {
  /** @type {Challenge[]} */
  const challenges = [];
  for (const text of (await engine.challenges(trackText())).trim().split("\n")) {
    const line = JSON.parse(text);
    if (line.type === "challenge") challenges.push({ ...line, tests: [] });
    else challenges[challenges.length - 1].tests.push(line);
  }
  return challenges;
}

/**
 * Shows where the messages and the time of a run go. As an image, the picture can run nothing.
 * @param {Outcome} outcome An empty one removes the last.
 */
function showCosts({ costs, waterfall }) {
  const picture = new Image();
  picture.alt = "The critical paths as a waterfall";
  if (waterfall) picture.src = `data:image/svg+xml,${encodeURIComponent(waterfall)}`;
  byId("exam-costs").replaceChildren(
    drawIfAny("h3", costs && "Where the messages and the time go"),
    waterfall ? picture : "",
    drawIfAny("pre", costs),
  );
}

/**
 * @param {unknown} error of a sandbox
 * @returns {Outcome}
 */
function outcomeOfError(error) {
  const message = messageOf(error);
  if (!(error instanceof CodeError)) return { result: "unknown", words: "it has no result", seen: message };
  const lines = error.log.match(/.+/g)?.slice(0, STOPPED_LINES);
  const log = lines && {
    log: lines.map((text) => ({ text })),
    logExtent: "These are the first lines of its last turn.",
  };
  return { result: "failed", words: "the code was stopped", printed: message, ...log };
}

/**
 * Returns the verdict of the exam, if it ends with this test that was not passed.
 * @param {ChallengeTest} test
 * @param {Outcome} outcome
 * @returns {ExamVerdict}
 */
function verdictOf({ decides }, { result, isOverlooked }) {
  if (decides && isOverlooked) return ["failed", "FAILED, although Maelstrom would let it pass"];
  if (decides) return result === "failed" ? ["failed", "FAILED"] : ["unknown", "NO VERDICT"];
  return ["unknown", `PASSED, but a further test ${result === "failed" ? "fails" : "has no result"}`];
}

/**
 * Says which test a failure is from, unless that decides the challenge.
 * @param {ChallengeTest} test
 */
function originOf({ decides, isShort, isBeyond, title }) {
  if (isShort) return "This is from the short run.";
  const sequel = isBeyond ? "You need not pass it." : `Pass it to earn the ${MARKS.all}.`;
  return decides ? "" : `This is from the further test "${title}". ${sequel}`;
}

/** One test in the list. */
class TestRow {
  /** @param {ChallengeTest} test */
  constructor(test) {
    this.test = test;
    this.words = html("span", "words");
    this.details = html("p", "", test.bounds ?? "");
    const title = `${test.decides ? "The challenge's test " : test.isShort ? "" : "Further: "}${test.title}`;
    const flags = html("code", "dim");
    for (const flag of test.flags.trim().split(/ (?=--)/)) flags.append(html("span", "", flag));
    this.element = html("li", "", html("b", "", title.trim()), this.words, flags, this.details);
  }

  /**
   * @param {"running" | "passed" | "warned" | "failed" | "unknown"} state
   * @param {string} words
   */
  show(state, words) {
    this.element.className = state;
    setText(this.words, words && `: ${words}`);
  }
}

class Exam {
  /** @type {Sandbox | undefined} */
  #sandbox;
  /** @type {TestRow | undefined} */
  #running;
  /** @type {Outcome} The failure on the screen. */
  #shown = {};
  /** @type {(failed: Outcome) => unknown} */
  #offer = () => undefined;
  /** @type {ExamVerdict | undefined} What is known if the user stops the running test. */
  #verdict;

  /**
   * Shows the tests, none of which has run yet.
   * @param {Challenge} challenge
   * @param {FailureView} failure
   * @param {boolean} wasPassed
   */
  constructor(challenge, failure, wasPassed) {
    this.failure = failure;
    this.challenge = challenge;
    this.rows = challenge.tests.map((test) => new TestRow(test));
    this.headline = "";
    byId("exam-tests").replaceChildren(...this.rows.map(({ element }) => element));
    setText(byId("exam-note"), challenge.note ?? "");
    this.#announce("", wasPassed ? "you have passed it before" : "not tested yet");
    setText(byId("exam-further"), "");
    failure.show({});
    showCosts({});
  }

  get isRunning() {
    return this.#running !== undefined;
  }

  /**
   * @param {string} mood
   * @param {string} words
   */
  #announce(mood, words) {
    this.headline = `Challenge ${this.challenge.name} (${this.challenge.title}): ${words}`;
    byId("exam-result").className = mood;
    setText(byId("exam-result"), this.headline);
    setText(byId("test-code"), this.isRunning ? "Stop" : "Test");
    byId("exam").setAttribute("aria-busy", String(this.isRunning));
  }

  /**
   * Shows the finding of a run that is still being shrunk.
   * @param {TestRow} row
   * @param {Outcome} early
   */
  #showEarly({ test }, early) {
    this.#shown = { title: early.found };
    this.#verdict = test.isShort ? undefined : verdictOf(test, early);
    if (this.#verdict) this.#announce(...this.#verdict);
    this.#offer(this.#shown);
    setText(byId("exam-further"), originOf(test));
    this.failure.show({ ...this.#shown, extent: "eddy is shrinking this run. Its rows and its cause will follow." });
    showEndOfFinding();
  }

  /**
   * A run that fails just as the short one did is not shrunk. Its outcome then has no explanation.
   * @param {Sandbox} sandbox
   * @param {TestRow} row
   * @returns {Promise<Outcome>}
   */
  #runTest(sandbox, row) {
    row.show("running", "starting");
    return new Promise((resolve) => {
      /** @type {JobWatcher} */
      const watcher = {
        status: (text) => row.show("running", text || "running"),
        preview: (line) => {
          /** @type {Outcome} */
          const early = JSON.parse(line);
          if (early.result === "failed" && early.signature && early.signature === this.#shown.signature) resolve(early);
          else this.#showEarly(row, early);
        },
      };
      const job = { track: trackText(), test: row.test.id };
      sandbox.test(job, watcher).then(JSON.parse).catch(outcomeOfError).then(resolve);
    });
  }

  /**
   * An outcome without an explanation leaves the last one in its place.
   * @param {ChallengeTest} test
   * @param {Outcome} outcome
   */
  #explain(test, outcome) {
    if (!outcome.scenario && !outcome.seen && !outcome.printed) return;
    this.#shown = outcome;
    setText(byId("exam-further"), originOf(test));
    this.failure.show(outcome);
  }

  /**
   * As in `eddy glomers`, the first failure ends the tests, and the further ones do not decide the result. The short
   * run counts as a further test. If it fails, the tests that decide still run, while the user reads its explanation.
   * @param {string} code
   * @param {(mark: string) => unknown} earn gets each of MARKS as soon as the code has earned it
   * @param {(failed: Outcome) => unknown} offer gets the failure on the screen, whenever that or the headline changes
   */
  async run(code, earn, offer) {
    const sandbox = (this.#sandbox = new Sandbox(code));
    this.#offer = offer;
    /** @type {ExamVerdict} */
    let verdict = ["passed", "PASSED"];
    let shortRunFails = false;
    const open = new Set(this.challenge.tests.filter(({ isBeyond }) => !isBeyond));
    for (const row of this.rows) {
      const { decides, bounds, isShort } = row.test;
      if (shortRunFails && !decides) {
        verdict = verdictOf(row.test, { result: "failed" });
        break;
      }
      const testing = shortRunFails ? "a short run fails. The whole test is running…" : "testing…";
      this.#running = row;
      this.#verdict = decides || isShort ? undefined : ["unknown", "PASSED, but the further tests were stopped"];
      this.#announce("", decides || isShort ? testing : "PASSED. Further tests are running…");
      offer(this.#shown);
      const outcome = await this.#runTest(sandbox, row);
      const result = outcome.result === "passed" || outcome.result === "failed" ? outcome.result : "unknown";
      row.show(result === "passed" && outcome.warnings ? "warned" : result, outcome.words ?? "");
      setText(row.details, [outcome.bounds ?? bounds, outcome.warnings].filter(Boolean).join("\n"));
      if (outcome.costs) showCosts(outcome);
      if (outcome.warnings && decides) verdict = ["unknown", "PASSED, but with a warning"];
      if (result === "passed") open.delete(row.test);
      if (![...open].some((test) => test.decides)) earn(open.size === 0 ? MARKS.all : MARKS.deciding);
      if (result === "passed") continue;
      this.#explain(row.test, outcome);
      verdict = verdictOf(row.test, outcome);
      if (isShort) shortRunFails = result === "failed";
      else if (decides || result === "failed") break;
    }
    this.#end(...verdict);
    offer(this.#shown);
  }

  stop() {
    if (!this.#running) return;
    this.#running.show("unknown", "you have stopped it");
    if (!this.#shown.result) this.failure.show(this.#shown); // the rows will not follow
    this.#end(...(this.#verdict ?? ["unknown", "stopped"]));
  }

  /**
   * @param {string} mood
   * @param {string} words
   */
  #end(mood, words) {
    this.#sandbox?.close();
    this.#running = undefined;
    this.#announce(mood, words);
  }
}
