// @ts-check

/**
 * Runs the code of a node, which may be a stranger's. It shares a worker with an eddy of its own:
 *
 * - A worker has no page, and cannot navigate.
 * - Its frame is sandboxed, so it has an origin of its own, without the page's storage.
 * - It inherits the frame's policy, which allows no connection and no script from elsewhere.
 *
 * The code could take over that eddy, so only text leaves the sandbox. The player never gets an answer from here. It
 * gets that of the page's own eddy, which plays a tape of what the nodes have printed (script_host.js).
 */

const SANDBOX_POLICY = "default-src 'none'; script-src 'unsafe-inline' 'wasm-unsafe-eval' blob:; worker-src blob:";
const TURN_LIMIT_S = 5;
const ENDLESS_LOOP =
  `An endless loop: your code did not return within ${TURN_LIMIT_S} s, and was stopped. ` +
  "A handler must never wait, since time and messages stand still while it runs.";

/** What ScriptNode gives the code in place of the global names. */
const NODE_SCOPE =
  "require, console, Math, setTimeout, setInterval, queueMicrotask, Promise, " +
  "Date, performance, crypto, globalThis, self";

/** A mistake of the code that leaves no run to show. */
class CodeError extends Error {}

/**
 * The script of the frame. It starts the worker, and passes messages on.
 * @param {MessageEvent<{ script: string, wasm: Uint8Array }>} event
 */
async function relayInFrame({ data: { script, wasm }, ports: [port] }) {
  const module = await WebAssembly.compile(wasm);
  const addressFor = (/** @type {string} */ text) => URL.createObjectURL(new Blob([text], { type: "text/javascript" }));
  const report = (/** @type {ErrorEvent} */ event) => {
    event.preventDefault();
    port.postMessage({ error: event.message ?? "This browser cannot run the code.", line: event.lineno });
  };
  const address = addressFor(script);
  const worker = new Worker(address);
  port.onmessage = ({ data: job }) => worker.postMessage({ module, job });
  worker.onmessage = ({ data }) => port.postMessage(data);
  worker.onerror = (event) => {
    // Firefox describes a syntax error only in an imported script.
    if (event.message) report(event);
    else new Worker(addressFor(`importScripts("${address}")`)).onerror = report;
  };
}

/**
 * The code comes last, so that a missing bracket is an error at its end.
 * @param {string} code
 */
function sandboxScript(code) {
  const before = `((program) => {
    ${new TextDecoder().decode(embeddedFile("worker.js"))}
    scriptHost.program = program;
  })({
    helper({ require, module, process, console, Math }) { ${helperText("helper.js")} },`;
  const linesBefore = before.split("\n").length + 1;
  const script = `${before}
    linesBefore: ${linesBefore}, code: ({ ${NODE_SCOPE} }) => (function () { "use strict";\n${code}\n}) });`;
  return { script, linesBefore };
}

class Sandbox {
  /** @type {{ holder: HTMLElement, port: MessagePort, linesBefore: number } | undefined} */
  #link;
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
   * Returns the tape for a request of the player.
   * @param {string} head
   * @param {string} request
   */
  record(head, request) {
    return this.#enqueue({ head, request }, ASK_LIMIT_S, () => {});
  }

  /**
   * Returns the line of exercise_test() (exercise.h). Only close() limits its time.
   * @param {ExerciseJob} job
   * @param {(status: string) => void} tell gets the progress
   */
  test(job, tell) {
    return this.#enqueue(job, Infinity, tell);
  }

  /** Stops the code for good. Jobs that have not ended never will. */
  close() {
    this.#isClosed = true;
    this.#reject(new Error("closed"));
    this.#disconnect();
  }

  #disconnect() {
    this.#link?.port.close();
    this.#link?.holder.remove();
    this.#link = undefined;
  }

  #connect() {
    const { script, linesBefore } = sandboxScript(this.code);
    const { port1, port2 } = new MessageChannel();
    const frame = document.createElement("iframe");
    const holder = Object.assign(html("div", "sandbox"), { hidden: true });
    frame.sandbox.add("allow-scripts");
    frame.srcdoc = `<meta http-equiv="Content-Security-Policy" content="${SANDBOX_POLICY}">
      \x3cscript>onmessage = ${relayInFrame}\x3c/script>`;
    frame.onload = () => frame.contentWindow?.postMessage({ script, wasm: embeddedFile("eddy.wasm") }, "*", [port2]);
    holder.attachShadow({ mode: "closed" }).append(frame); // so no other window can address it
    document.body.append(holder);
    return { holder, port: port1, linesBefore };
  }

  /**
   * @param {Job} job
   * @param {number} limit in seconds
   * @param {(status: string) => void} tell
   * @returns {Promise<string>}
   */
  #enqueue(job, limit, tell) {
    return new Promise((resolve, reject) => {
      this.#idle = this.#idle.then(async () => {
        try {
          if (!this.#isClosed) resolve(await this.#run(job, limit, tell));
        } catch (error) {
          this.#disconnect();
          if (!this.#isClosed) reject(error);
        }
      });
    });
  }

  /**
   * @param {string} message
   * @param {number} line of the code; not above 0 if the error is eddy's
   */
  #errorAt(message, line) {
    if (!(line > 0)) return new Error(message);
    const last = this.code.trimEnd().split("\n").length;
    const what = line > last ? "SyntaxError: a bracket, a quote or a comment has no partner" : message;
    return new CodeError(`${what.replace(/^Uncaught /, "")}\n    at node.js:${Math.min(line, last)}`);
  }

  /**
   * While nodes run, the worker reports a few times a second, between two turns. The limits count ticks, so they
   * spare a page that was asleep.
   * @param {Job} job
   * @param {number} limit
   * @param {(status: string) => void} tell
   * @returns {Promise<string>}
   */
  #run(job, limit, tell) {
    const { port, linesBefore } = (this.#link ??= this.#connect());
    let timer = 0;
    let ticks = 0;
    let turnLimit = Infinity;
    return new Promise((resolve, reject) => {
      this.#reject = reject;
      port.onmessage = ({ data }) => {
        const { text, error, line, nodesRun, status } = Object(data);
        turnLimit = nodesRun ? ticks + TURN_LIMIT_S : Infinity;
        if (typeof text === "string") resolve(text);
        else if (typeof error === "string") reject(this.#errorAt(shorten(error, 1000), line - linesBefore));
        else if (typeof status === "string") tell(shorten(status, 200));
      };
      timer = setInterval(() => {
        if (++ticks > turnLimit) reject(new CodeError(ENDLESS_LOOP));
        if (ticks > limit) reject(new Error(`The run was stopped after ${limit} s. Try a shorter one.`));
      }, 1000);
      port.postMessage(job);
    }).finally(() => {
      clearInterval(timer);
      port.onmessage = null;
    });
  }
}
