// Plays the simulator's part for helper.js under `eddy test` and Maelstrom, with the real clock and a real file.
const fs = require("fs");

// Nodes start side by side, and Maelstrom cuts a node off if it writes to one that is not there yet. So a node's first
// messages wait until somebody has written to it, or for this long. When eddy restarts a node, all others exist.
const STARTUP_MS = process.env.EDDY_RESTARTED ? 0 : 2000;

const { setTimeout, clearTimeout } = globalThis; // helper_timers.js replaces the global ones
const nowMs = () => Number(process.hrtime.bigint() / BigInt(1000000));

/** @type {(why: string) => never} */
function fail(why) {
  console.error(why);
  return process.exit(1);
}

/**
 * Writes the lines, if there are any, and syncs.
 * @param {string} path
 * @param {string} mode
 * @param {string[]} [lines]
 */
function sync(path, mode, lines) {
  const descriptor = fs.openSync(path, mode);
  if (lines) fs.writeFileSync(descriptor, lines.map((line) => `${line}\n`).join(""));
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

/** The records of one node: a file with a line of JSON for each. */
class Disk {
  /**
   * @param {string} folder
   * @param {string} node
   */
  constructor(folder, node) {
    this.folder = folder;
    this.path = `${folder}/${node}.jsonl`;
  }

  /** Returns the records. They are written anew, since the last process may have died before its sync. */
  load() {
    fs.mkdirSync(this.folder, { recursive: true });
    sync(`${this.folder}/..`, "r");
    // A line without its end was never promised to anybody.
    const lines = fs.readFileSync(this.path, { encoding: "utf8", flag: "a+" }).split("\n").slice(0, -1);
    const records = lines.map((line, i) => {
      try {
        return JSON.parse(line);
      } catch {
        return fail(`${this.path}: line ${i + 1} is damaged: mend it, or take a new --data-dir`);
      }
    });
    this.replace(lines);
    return records;
  }

  /** @param {string[]} lines */
  append(lines) {
    sync(this.path, "a", lines);
  }

  /** @param {string[]} lines */
  replace(lines) {
    sync(`${this.path}.new`, "w", lines);
    fs.renameSync(`${this.path}.new`, this.path);
    sync(this.folder, "r");
  }
}

/** Returns the value of --data-dir, if it is given. */
function dataDir() {
  const words = process.argv.slice(2).flatMap((word) => word.split(/(?<=^--data-dir)=/));
  if (!words.includes("--data-dir")) return undefined;
  return words[words.indexOf("--data-dir") + 1] || fail("--data-dir needs the name of a folder");
}

/**
 * Stores the records among the lines of a turn.
 * @type {(disk: Disk, lines: string[]) => void}
 */
function storeRecords(disk, lines) {
  let records = /** @type {string[]} */ ([]), replaces = false;
  for (const line of lines) {
    if (line.startsWith("store ")) {
      records.push(line.slice("store ".length));
    } else if (line.startsWith("replace ")) {
      records = JSON.parse(line.slice("replace ".length)).map((/** @type {unknown} */ it) => JSON.stringify(it));
      replaces = true;
    }
  }
  if (replaces) disk.replace(records);
  else if (records.length > 0) disk.append(records);
}

/**
 * Makes turns of the messages on stdin, and does what the lines of a turn say: first its records reach the disk, then
 * its claims the log, and then its messages leave. Returns a function that asks for a turn without a message.
 * @type {(take: (turn: Record<string, any>, finish: (lines: string[]) => void) => void) => () => void}
 */
module.exports = (take) => {
  const folder = dataDir();
  /** @type {Disk | undefined} */
  let disk;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let alarm;
  let startingUntil = 0, held = /** @type {string[]} */ ([]);

  /** @type {(turn: Record<string, any>) => void} */
  const step = (turn) => {
    if (turn.body && turn.body.type === "init") {
      disk = folder ? new Disk(folder, turn.body.node_id) : undefined;
      Object.assign(turn, { stored: disk ? disk.load() : [], watched: true });
      startingUntil = STARTUP_MS > 0 ? nowMs() + STARTUP_MS : 0;
    } else if (turn.body || nowMs() >= startingUntil) {
      startingUntil = 0;
    }
    take({ ...turn, now: nowMs(), wall: Date.now() }, finish);
  };

  /** @type {(lines: string[]) => void} */
  const finish = (lines) => {
    if (disk) storeRecords(disk, lines);
    for (const line of lines.filter((line) => line.startsWith("@"))) console.error("%s", line);

    const messages = [...held, ...lines.filter((line) => line.startsWith("{"))];
    const waits = (/** @type {string} */ line) => startingUntil > 0 && !JSON.parse(line).dest.startsWith("c");
    held = messages.filter(waits);
    process.stdout.write(messages.filter((line) => !waits(line)).map((line) => `${line}\n`).join(""));

    const due = Math.min(Number(lines[lines.length - 1].slice("done ".length)) || Infinity, startingUntil || Infinity);
    clearTimeout(alarm);
    if (due < Infinity) alarm = setTimeout(() => step({}), Math.min(Math.max(due - nowMs(), 0), 2 ** 30));
    if (alarm) alarm.unref(); // the node ends with its input
  };
  require("readline").createInterface(process.stdin).on("line", (/** @type {string} */ line) => {
    if (line.trim()) step(JSON.parse(line));
  });
  return () => step({});
};
