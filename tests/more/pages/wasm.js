// wasm.js FOLDER runs the playground's worker under Node.js, for wasm.py. It reads a job from each line of stdin, and
// prints the reply as a line. In place of its bytes, a history has a path.
const fs = require("fs");
const readline = require("readline");

const folder = process.argv[2];
const compiled = new WebAssembly.Module(fs.readFileSync(`${folder}/eddy.wasm`));
const scope = {
  location: { href: "" },
  onmessage: (/** @type {object} */ _event) => {},
  postMessage: (/** @type {object} */ reply) => console.log(JSON.stringify(reply)),
};

new Function("self", String(fs.readFileSync(`${folder}/worker.js`)))(scope);
readline.createInterface({ input: process.stdin }).on("line", (line) => {
  const job = JSON.parse(line);
  if (job.path) job.bytes = fs.readFileSync(job.path);
  scope.onmessage({ data: { module: compiled, job } });
});
