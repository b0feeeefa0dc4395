// @ts-check

/** Connects the page to `eddy play` (play_server.h), and starts it. */

/** @param {string} path */
async function post(path, body = "") {
  const response = await fetch(path, { method: "POST", body }).catch(() => {
    throw new Error("eddy play does not answer. Start it again with the same command, and go on.");
  });
  if (response.status === 413) throw new Error("The run is too large to play. Lower --rate or --time-limit.");
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}

class Engine {
  /**
   * @param {string} _head The server has its own.
   * @param {string} request
   */
  ask(_head, request) {
    return post("/ask", request);
  }
}

const page = new Page();
post("/scenario").then((text) => page.open(text));
window.addEventListener("beforeunload", (event) => {
  if (page.session?.player.scenario !== page.session?.saved) event.preventDefault();
});
