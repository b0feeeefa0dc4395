// wasm.js FOLDER runs the playground's worker under Node.js, for wasm.py. It reads a job from each line of stdin, and
// prints the reply as a line. In place of its bytes, a history has a path. A job for the editor also has `code`.
const fs = require("fs");
const readline = require("readline");

const folder = process.argv[2];
const compiled = new WebAssembly.Module(fs.readFileSync(`${folder}/eddy.wasm`));
const scope = {
  location: { href: "" },
  onmessage: (/** @type {object} */ _event) => {},
  postMessage: (/** @type {object} */ reply) =>
    "nodesRun" in reply || "preview" in reply || console.log(JSON.stringify(reply)),
};

/**
 * Returns what sandbox.js would add to a job.
 * @param {string} code
 */
function programWith(code) {
  /** @type {Record<string, string>} */
  const sources = {};
  for (const part of ["workloads/lab-kit/javascript", "harness/playground/interpreter/guest"]) {
    const path = `${__dirname}/../../../../${part}`;
    for (const name of fs.readdirSync(path)) {
      if (name.endsWith(".js")) sources[name] = String(fs.readFileSync(`${path}/${name}`));
    }
  }
  sources["node.js"] = code;
  return { module: new WebAssembly.Module(fs.readFileSync(`${folder}/quickjs.wasm`)), sources };
}

new Function("self", String(fs.readFileSync(`${folder}/worker.js`)))(scope);
readline.createInterface({ input: process.stdin }).on("line", (line) => {
  const job = JSON.parse(line);
  if (job.path) job.bytes = fs.readFileSync(job.path);
  scope.onmessage({ data: { module: compiled, job, program: job.code && programWith(job.code) } });
});
