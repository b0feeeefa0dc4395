// @ts-check

/**
 * Connects the page to `eddy play` (play_server.h), and starts it. A page shows one version of the program, and loads
 * itself again for the next. So nothing of two versions can be on the screen together.
 *
 * A program has a `version` if it is ready, a `problem` if it does not build, and neither while it is being built.
 * @typedef {{ version?: number, problem?: string, edited?: string }} Program
 */

const LOOK_MS = 300; // between two questions about the program
const CHANGED = '{"type":"changed"}\n';

/** @type {number | undefined} The version that this page shows. */
let shownVersion;

/** @param {string} path */
async function post(path, body = "") {
  const response = await fetch(path, { method: "POST", body }).catch(() => {
    throw new Error("eddy play does not answer. Start it again with the same command, and go on.");
  });
  if (response.status === 413) throw new Error("The run is too large to play. Lower --rate or --time-limit.");
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}

/** @returns {Promise<never>} */
const loadAgain = () => new Promise(() => location.reload());

class Engine {
  /**
   * @param {string} _head The server has its own.
   * @param {string} request
   */
  async ask(_head, request) {
    const answer = await post(`/ask?${shownVersion}`, request);
    return answer === CHANGED ? loadAgain() : answer;
  }
}

/**
 * Yields the state of the program again and again, but not while the server is away.
 * @returns {AsyncGenerator<Program>}
 */
async function* programStates() {
  for (;;) {
    const text = await post("/program").catch(() => "");
    if (text !== "") yield JSON.parse(text);
    await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
  }
}

/** @param {Program} program */
function showBuild({ problem, edited }) {
  if (problem === undefined) showVerdict("open", `${edited ? `${edited} has changed. ` : ""}Starting…`, []);
  else if (!edited) showVerdict("invalid", "✗ The program cannot start", ["Edit it, and this page will follow."]);
  else showVerdict("invalid", `✗ ${edited} has changed, and the program cannot start`, ["Your clicks are kept."]);
  setText(problemBox, problem ?? "");
}

/** @param {Program} program */
async function showProgram({ version = 0, edited }) {
  shownVersion = version;
  problemBox.remove();
  showVerdict("open", "Starting…", []);
  const tab = new TabState(page, await post("/scenario"), version);
  const cause = edited ? `${edited} has changed` : "eddy play was started again";
  await tab.restore();
  if (tab.isOfOtherVersion) say(`${cause}. These are the same clicks on the program as it is now.`);
}

async function followProgram() {
  for await (const program of programStates()) {
    if (shownVersion !== undefined && program.version !== shownVersion) await loadAgain();
    else if (program.version === undefined) showBuild(program);
    else if (shownVersion === undefined) showProgram(program); // an edit must not wait for a run that hangs
  }
}

const page = new Page();
const problemBox = Object.assign(document.createElement("pre"), { id: "problem" });
problemBox.style.overflow = "auto";
byId("cluster").before(problemBox);
followProgram();
