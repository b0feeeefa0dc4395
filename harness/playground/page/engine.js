// The playground's simulator: eddy as WebAssembly, in a worker (worker.js). payload.sh has put both into the page.

const ASK_LIMIT_S = 30;
const CHECK_LIMIT_S = 300;

/** @param {string} name of a file in the page */
function embeddedFile(name) {
  const text = atob(document.getElementById(name)?.textContent ?? "");
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

async function loadEngineCode() {
  try {
    const script = URL.createObjectURL(new Blob([embeddedFile("worker.js")], { type: "text/javascript" }));
    return { script, module: await WebAssembly.compile(embeddedFile("eddy.wasm")) };
  } catch (error) {
    throw new Error(`The playground needs WebAssembly, which this browser has refused (${error}). Try another one.`);
  }
}

/** Answers requests one after the other. A promise is rejected only if eddy itself cannot go on. */
class Engine {
  /** @type {ReturnType<typeof loadEngineCode> | undefined} All engines share it. */
  static code;
  /** @type {Sandbox | undefined} It has the code for the scenarios that name node.js. */
  static sandbox;
  /** @type {Worker | undefined} */
  #worker;
  /** @type {Promise<unknown>} It is fulfilled when all earlier jobs have ended. */
  #idle = Promise.resolve();

  /**
   * Returns the lines of the answer (harness/play/play.h).
   * @param {string} head
   * @param {string} request
   */
  async ask(head, request) {
    if (Engine.sandbox && namesNodeFile(head)) return Engine.sandbox.ask(head, request);
    return (await this.#enqueue({ head, request }, ASK_LIMIT_S)).text;
  }

  /**
   * Returns the lines of exercise_list() (exercise.h).
   * @param {string} track the file with the challenges
   */
  async challenges(track) {
    return (await this.#enqueue({ track }, ASK_LIMIT_S)).text;
  }

  /**
   * Returns the exit status and the words of `eddy check FLAGS NAME`, and the line of main.c as `answer`.
   * @param {Uint8Array} bytes of the history's file
   * @param {string} name
   * @param {string[]} flags
   * @param {DroppedFile[]} [others] the files beside it
   */
  check(bytes, name, flags, others) {
    return this.#enqueue({ bytes, name, flags, others }, CHECK_LIMIT_S);
  }

  /**
   * @param {Job} job
   * @param {number} limit in seconds, without the wait for earlier jobs
   */
  #enqueue(job, limit) {
    const result = this.#idle.then(() => this.#run(job, limit));
    this.#idle = result.catch(() => {
      this.#worker?.terminate(); // it may still run, or hold much memory
      this.#worker = undefined;
    });
    return result;
  }

  /**
   * @param {Job} job
   * @param {number} limit
   */
  async #run(job, limit) {
    const { script, module } = await (Engine.code ??= loadEngineCode());
    const worker = (this.#worker ??= new Worker(script));
    const late = `eddy was stopped after ${limit} s. Try a shorter run, or an installed eddy.`;
    let timer = 0;
    /** @type {JobReply} */
    const reply = await new Promise((resolve) => {
      worker.onmessage = (event) => resolve(event.data);
      worker.onerror = () => resolve({ error: "This browser cannot run eddy in a worker. Try another one." });
      worker.postMessage({ module, job });
      timer = setTimeout(() => resolve({ error: late }), limit * 1000);
    });
    clearTimeout(timer);
    if ("error" in reply) throw new Error(reply.error);
    return reply;
  }
}
