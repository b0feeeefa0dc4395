// The other side of script.c. It runs the user's nodes, and tells page/sandbox.js that they go on.

const BEAT_MS = 200;
const STATUS_RUN = 2; // harness/os/status_line.h

class ScriptHost {
  /** @type {CompiledCode | undefined} Only the worker of a sandbox has code. */
  #code;
  /** @type {Map<number, Interpreter>} */
  #nodes = new Map();
  #started = 0;
  /** What is left of the last turn's stdout and stderr. */
  #unread = ["", ""];
  #status = { step: "", run: "" };
  #nextBeat = 0;
  #encoder = new TextEncoder();
  #decoder = new TextDecoder();

  /**
   * Begins a job.
   * @param {ScriptProgram | undefined} program It is the same for all jobs of a worker.
   */
  begin(program) {
    this.#code ??= program && new CompiledCode(program);
    this.#nextBeat = 0;
    for (const number of this.#nodes.keys()) this.end(number);
    this.#status = { step: "", run: "" };
  }

  /**
   * Returns the number of a new node.
   * @param {number} seed
   * @param {boolean} notesSenders
   */
  start(seed, notesSenders) {
    if (!this.#code) throw new Error("The code of node.js is missing.");
    this.#nodes.set(++this.#started, this.#code.start({ seed, notesSenders }));
    return this.#started;
  }

  /**
   * Gives a node a line. Returns false if an exception has ended the node.
   * @param {number} number
   * @param {Uint8Array} line
   */
  turn(number, line) {
    if (performance.now() >= this.#nextBeat) this.#beat(true);
    const node = /** @type {Interpreter} */ (this.#nodes.get(number));
    const lives = node.call(line);
    this.#unread = node.printed;
    return lives;
  }

  /**
   * Returns how many bytes of the last turn's output it has put into the room.
   * @param {number} stream 0 for stdout, 1 for stderr
   * @param {Uint8Array} room
   */
  read(stream, room) {
    if (this.#unread[stream] === "") return 0;
    const { read, written } = this.#encoder.encodeInto(this.#unread[stream], room);
    this.#unread[stream] = this.#unread[stream].slice(read);
    return written;
  }

  /** @param {number} number */
  end(number) {
    this.#code?.end(/** @type {Interpreter} */ (this.#nodes.get(number)));
    this.#nodes.delete(number);
  }

  /** Notes that the simulation stands still, so no node is to blame for the time until the next turn. */
  rest() {
    this.#status.run = "";
    this.#beat(false);
  }

  /**
   * Takes a text of the status line. The next beat carries it.
   * @param {number} level
   * @param {Uint8Array} bytes
   */
  tell(level, bytes) {
    const text = this.#decoder.decode(bytes);
    this.#status = level === STATUS_RUN ? { ...this.#status, run: text } : { step: text, run: "" };
  }

  /**
   * Passes on what the job knows so far.
   * @param {Uint8Array} bytes
   */
  preview(bytes) {
    self.postMessage({ preview: this.#decoder.decode(bytes) });
  }

  /** @param {boolean} nodesRun */
  #beat(nodesRun) {
    if (!this.#code) return;
    this.#nextBeat = nodesRun ? performance.now() + BEAT_MS : 0;
    self.postMessage({ nodesRun, status: this.#status.step || this.#status.run });
  }
}

const scriptHost = new ScriptHost();
