// @ts-check

/**
 * Runs the code of a node, which may be a stranger's, in a worker that can be ended at any time. The browser never
 * takes that code for a script: it is data for an interpreter (interpreter/interpreter.js), where it can only print.
 */

// The interpreter counts steps, and stops most loops long before this. One step can be slow, though, such as a sort.
const TURN_LIMIT_S = 30;
const ENDLESS_LOOP =
  `An endless loop? Your code did not return within ${TURN_LIMIT_S} s, and was stopped.\n    at an unknown line`;

/** @typedef {{ status?: (text: string) => void, preview?: (line: string) => void }} JobWatcher */

/** A mistake of the code that leaves no run to show. */
class CodeError extends Error {
  /** What the node has logged in its last turn. */
  log = "";
}

class Sandbox {
  /** @type {Promise<WebAssembly.Module> | undefined} All sandboxes share it. */
  static interpreter;
  /** @type {Worker | undefined} */
  #worker;
  /** @type {Promise<unknown>} It is fulfilled when all earlier jobs have ended. */
  #idle = Promise.resolve();
  /** @type {(why: Error) => void} Rejects the job that runs. */
  #reject = () => {};
  #isClosed = false;

  /** @param {string} code It does not run before the first job. */
  constructor(code) {
    this.code = code;
  }

  /**
   * Returns the answer to a request of the player.
   * @param {string} head
   * @param {string} request
   */
  ask(head, request) {
    return this.#enqueue({ head, request }, ASK_LIMIT_S, {});
  }

  /**
   * Returns the line of exercise_test() (exercise.h). Only close() limits its time.
   * @param {ExerciseJob} job
   * @param {JobWatcher} watcher gets the progress, and the line of a failure before that is shrunk
   */
  test(job, watcher) {
    return this.#enqueue(job, Infinity, watcher);
  }

  /** Stops the code for good. Jobs that have not ended never will. */
  close() {
    this.#isClosed = true;
    this.#reject(new Error("closed"));
    this.#disconnect();
  }

  #disconnect() {
    this.#worker?.terminate();
    this.#worker = undefined;
  }

  /** @returns {Promise<ScriptProgram>} */
  async #program() {
    const files = [...helperTexts(), ...textsMatching(/\/interpreter\/guest\/(.*)/), ["node.js", this.code]];
    const module = await (Sandbox.interpreter ??= WebAssembly.compile(embeddedFile("quickjs.wasm")));
    return { module, sources: Object.fromEntries(files) };
  }

  /**
   * @param {Job} job
   * @param {number} limit in seconds
   * @param {JobWatcher} watcher
   * @returns {Promise<string>}
   */
  #enqueue(job, limit, watcher) {
    return new Promise((resolve, reject) => {
      this.#idle = this.#idle.then(async () => {
        try {
          resolve(await this.#run(job, limit, watcher));
        } catch (error) {
          this.#disconnect();
          if (!this.#isClosed) reject(error);
        }
      });
    });
  }

  /**
   * While nodes run, the worker reports a few times a second, between two turns. The limits count ticks, so they
   * spare a page that was asleep.
   * @param {Job} job
   * @param {number} limit
   * @param {JobWatcher} watcher
   * @returns {Promise<string>}
   */
  async #run(job, limit, watcher) {
    const { script, module } = await (Engine.code ??= loadEngineCode());
    const program = await this.#program();
    if (this.#isClosed) throw new Error("closed");
    const worker = (this.#worker ??= new Worker(script));
    let timer = 0;
    let ticks = 0;
    let turnLimit = Infinity;
    return new Promise((resolve, reject) => {
      this.#reject = reject;
      worker.onerror = () => reject(new Error("This browser cannot run eddy in a worker. Try another one."));
      worker.onmessage = ({ data: { text, error, isOfCode, log, nodesRun, status, preview } }) => {
        turnLimit = nodesRun ? ticks + TURN_LIMIT_S : Infinity;
        if (typeof text === "string") resolve(text);
        else if (isOfCode) reject(Object.assign(new CodeError(shorten(error, 1000)), { log }));
        else if (typeof error === "string") reject(new Error(shorten(error, 1000)));
        else if (typeof status === "string") watcher.status?.(shorten(status, 200));
        else if (typeof preview === "string") watcher.preview?.(preview);
      };
      timer = setInterval(() => {
        if (++ticks > turnLimit) reject(new CodeError(ENDLESS_LOOP));
        if (ticks > limit) reject(new Error(`The run was stopped after ${limit} s. Try a shorter one.`));
      }, 1000);
      worker.postMessage({ module, job, program });
    }).finally(() => {
      clearInterval(timer);
      worker.onmessage = null;
    });
  }
}
