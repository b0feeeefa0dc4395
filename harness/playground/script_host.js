// The other side of script.c. In a sandbox (page/sandbox.js) it runs the user's nodes, and can record what they print
// on a tape. The page's own worker has no such code, and plays that tape instead.

const BEAT_MS = 200;
const STATUS_RUN = 2; // harness/os/status_line.h

class ScriptHost {
  /** @type {ScriptProgram | undefined} Only a sandbox has one. */
  program;
  /** @type {Turn[] | undefined} */
  tape;
  #played = 0;
  /** @type {Map<number, ScriptNode>} */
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
   * @param {Turn[] | undefined} tape to record on, or to play
   */
  begin(tape) {
    this.tape = tape;
    this.#played = this.#nextBeat = 0;
    this.#nodes.clear();
    this.#status = { step: "", run: "" };
  }

  /**
   * Returns the number of a new node.
   * @param {number} seed
   */
  start(seed) {
    if (this.program) this.#nodes.set(++this.#started, new ScriptNode(this.program, seed));
    return this.#started;
  }

  /**
   * Gives a node a line. Returns false if an exception has ended the node.
   * @param {number} number
   * @param {Uint8Array} line
   */
  turn(number, line) {
    const node = this.#nodes.get(number);
    const [out, err, lives] = node ? this.#run(node, line) : this.#play();
    this.#unread = [String(out), String(err)];
    return lives === true;
  }

  /**
   * @param {ScriptNode} node
   * @param {Uint8Array} line
   */
  #run(node, line) {
    if (performance.now() >= this.#nextBeat) this.#beat(true);
    const turn = node.turn(this.#decoder.decode(line));
    this.tape?.push(turn);
    return turn;
  }

  #play() {
    const turn = this.tape?.[this.#played++];
    if (!turn) throw new Error("The code of node.js is missing, or has tampered with the simulator.");
    return turn;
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

  /** @param {boolean} nodesRun */
  #beat(nodesRun) {
    if (!this.program) return;
    this.#nextBeat = nodesRun ? performance.now() + BEAT_MS : 0;
    self.postMessage({ nodesRun, status: this.#status.step || this.#status.run });
  }
}

const scriptHost = new ScriptHost();
