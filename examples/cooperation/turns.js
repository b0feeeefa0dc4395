// Messages and timers for a node, under `eddy sim --cooperative` and in real time.
const simulated = "EDDY_SEED" in process.env;
/** @type {{due: number, callback: () => void}[]} */
const timers = [];
let now = 0, seed = Number(process.env.EDDY_SEED);
if (simulated) Math.random = () => (seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0) / 2 ** 32;

/** @type {(src: string, dest: string, body: object) => void} */
exports.send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));

/** @type {(ms: number, callback: () => void) => void} */
exports.after = (ms, callback) => {
  if (!simulated) return void setTimeout(callback, ms).unref();
  timers.push({ due: now + Math.max(ms, 1), callback });
  timers.sort((a, b) => a.due - b.due);
};

/** @type {(handle: (message: {src: string, dest: string, body: any}) => void) => void} */
exports.run = (handle) => {
  require("readline").createInterface({ input: process.stdin }).on("line", (/** @type {string} */ line) => {
    const turn = JSON.parse(line);
    now = turn.now;
    while (timers.length > 0 && timers[0].due <= now) timers.splice(0, 1)[0].callback();
    if (turn.body) handle(turn);
    // Promises that this turn has resolved run first.
    if (simulated) setImmediate(() => console.log(`done ${timers.length > 0 ? timers[0].due : ""}`));
  });
};
