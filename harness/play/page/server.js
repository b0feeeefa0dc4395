// @ts-check

/** Connects the page to `eddy play` (play_server.h), and starts it. */

/** @param {string} path */
async function post(path, body = "") {
  const response = await fetch(path, { method: "POST", body }).catch(() => {
    throw new Error("eddy play does not answer. Start it again with the same command, and go on.");
  });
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
