// Runs the jobs of engine.js. Each gets a new instance of eddy (main.c), so leaks and crashes do no harm.
// The build puts emscripten's runtime, interpreter.js and script_host.js in front of this file.

const TROUBLE_STATUS = 253; // harness/os/trouble.h
const CRASH_STATUS = 255; // harness/exit.h
const CRASH_LINES = 12; // of the output, in the report of a crash
const NO_MEMORY = "eddy needs more memory than the browser gives it. Try a shorter run, or an installed eddy.";
const NO_STACK = "eddy needs a deeper stack than the browser gives it. Try a shorter run, or an installed eddy.";

/**
 * Ends the job as soon as the memory cannot grow. A failed malloc() could look like the crash of a node.
 * @param {WebAssembly.Imports} imports
 */
function watchMemory(imports) {
  const grow = /** @type {(bytes: number) => boolean} */ (imports.env.emscripten_resize_heap);
  imports.env.emscripten_resize_heap = (/** @type {number} */ bytes) => {
    if (!grow(bytes)) throw new Error(NO_MEMORY);
    return true;
  };
}

/**
 * @param {WebAssembly.Module} module
 * @param {string[]} printed gets the lines of stdout and stderr
 * @returns {Promise<EddyInstance>}
 */
function instantiate(module, printed) {
  return new Promise((resolve, reject) => {
    startEddy({
      thisProgram: "eddy",
      print: (line) => printed.push(line),
      printErr: (line) => printed.push(line),
      instantiateWasm(imports, done) {
        watchMemory(imports);
        WebAssembly.instantiate(module, imports).then(done, () => reject(new Error(NO_MEMORY)));
        return {};
      },
    }).then(resolve, reject);
  });
}

/**
 * Runs main(), and returns its exit status. Throws if eddy itself cannot go on.
 * @param {EddyInstance} eddy
 * @param {string[]} words
 * @param {string[]} printed
 */
function runMain(eddy, words, printed) {
  try {
    const status = eddy.callMain(words);
    if (status === TROUBLE_STATUS) throw new Error(printed[printed.length - 1]);
    return status;
  } catch (error) {
    if (error instanceof CodeStopped) throw error;
    // Browsers agree on neither the class of this error nor its words.
    if (/call stack|recursion/.test(String(error))) throw new Error(NO_STACK);
    if (!(error instanceof WebAssembly.RuntimeError)) throw error;
    printed.push(`WebAssembly has stopped the program: ${error.message}`);
    return CRASH_STATUS;
  }
}

/**
 * @param {EddyInstance} eddy
 * @param {PlayJob} job
 * @param {string[]} printed
 * @returns {JobResult}
 */
function play(eddy, job, printed) {
  eddy.FS.writeFile("head", new TextEncoder().encode(job.head));
  eddy.FS.writeFile("request", new TextEncoder().encode(job.request));
  const status = runMain(eddy, ["play", "head", "request", "answer"], printed);
  const text = new TextDecoder().decode(eddy.FS.readFile("answer"));
  if (status === 0) return { status, text };
  const crash = JSON.stringify({ type: "crash", text: printed.slice(-CRASH_LINES).join("\n") });
  return { status, text: `${text.slice(0, text.lastIndexOf("\n") + 1)}${crash}\n` };
}

/**
 * @param {EddyInstance} eddy
 * @param {CheckJob} job
 * @param {string[]} printed
 * @returns {JobResult}
 */
function check(eddy, job, printed) {
  // A name must not be taken for a folder or a flag.
  const nameOf = (/** @type {DroppedFile} */ { name }) => name.replace(/[/\0]|^-|^\.*$/g, "_");
  eddy.FS.chdir("/tmp");
  for (const file of [...(job.others ?? []), job]) eddy.FS.writeFile(nameOf(file), file.bytes);
  const status = runMain(eddy, ["check", "/answer", ...job.flags, nameOf(job)], printed);
  const answer = new TextDecoder().decode(eddy.FS.readFile("/answer"));
  return { status, text: printed.map((line) => `${line}\n`).join(""), answer };
}

/**
 * @param {EddyInstance} eddy
 * @param {ExerciseJob} job
 * @param {string[]} printed
 * @returns {JobResult}
 */
function exercise(eddy, job, printed) {
  eddy.FS.mkdir("workloads");
  eddy.FS.mkdir("workloads/lab-kit");
  eddy.FS.writeFile("workloads/lab-kit/glomers", new TextEncoder().encode(job.track));
  const status = runMain(eddy, ["exercise", "answer", ...(job.test === undefined ? [] : [`${job.test}`])], printed);
  if (status !== 0) throw new Error(`eddy itself has failed. ${printed.slice(-CRASH_LINES).join("\n")}`);
  return { status, text: new TextDecoder().decode(eddy.FS.readFile("answer")) };
}

/** @param {WebAssembly.Module} module */
async function prepare(module) {
  /** @type {string[]} */
  const printed = [];
  return { eddy: await instantiate(module, printed), printed };
}

/** @type {Promise<{ eddy: EddyInstance, printed: string[] } | undefined>[]} Made ahead, to save clicks the wait. */
const spares = [];

/**
 * @param {WebAssembly.Module} module
 * @param {Job} job
 * @param {ScriptProgram} [program]
 * @returns {Promise<JobReply>}
 */
async function runJob(module, job, program) {
  try {
    const { eddy, printed } = (await spares.pop()) ?? (await prepare(module));
    scriptHost.begin(program);
    if ("track" in job) return exercise(eddy, job, printed);
    if ("bytes" in job) return check(eddy, job, printed);
    return play(eddy, job, printed);
  } catch (error) {
    if (error instanceof CodeStopped) return { error: error.message, isOfCode: true, log: error.log };
    return { error: error instanceof Error ? error.message : String(error) };
  }
}

self.onmessage = async ({ data: { module, job, program } }) => {
  self.postMessage(await runJob(module, job, program));
  spares.push(prepare(module).catch(() => undefined));
};
