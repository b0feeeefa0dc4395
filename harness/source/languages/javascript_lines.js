// Tells eddy each line of the user's code that runs (harness/source/probe.h). That is slow, so eddy must ask for it.
//
// Every line gets a breakpoint in V8's debugger. Its condition tells eddy and is false, so the program never stops.
"use strict";

const inspector = require("inspector");

const TURN_VISITS = 5000; // EXECUTION_TURN_VISITS
const HOOK = "__eddyLine";

/**
 * Begins to watch the scripts that are loaded from now on.
 * @param {(url: string) => boolean} isOwn whether a script is the user's
 * @param {() => void} tellLine is called with the line on the stack
 * @returns {() => void} a function to call when input arrives
 */
function watchLines(isOwn, tellLine) {
  const session = new inspector.Session();
  let visits = 0;

  /** @param {boolean} active */
  const activate = (active) => session.post("Debugger.setBreakpointsActive", { active });

  /**
   * Returns the places where a script can stop, from a line on. V8 tells only the first 1000.
   * @param {string} scriptId
   * @param {number} lineNumber
   */
  function locationsFrom(scriptId, lineNumber) {
    /** @type {{lineNumber: number, type?: string}[]} */
    let found = [];
    session.post("Debugger.getPossibleBreakpoints", { start: { scriptId, lineNumber } }, (_, answer) => {
      found = answer ? answer.locations : [];
    });
    return found.filter((location) => location.lineNumber >= lineNumber);
  }

  /** @param {string} scriptId */
  function watchScript(scriptId) {
    const watched = new Set();
    for (let found, next = 0; (found = locationsFrom(scriptId, next)).length > 0; ) {
      for (const location of found) {
        // A function of one line is made and runs on the same line, so a return needs a breakpoint of its own.
        const key = `${location.lineNumber} ${location.type === "return"}`;
        if (!watched.has(key)) session.post("Debugger.setBreakpoint", { location, condition: `${HOOK}()` });
        watched.add(key);
        next = Math.max(next, location.lineNumber + 1);
      }
    }
  }

  Object.defineProperty(globalThis, HOOK, {
    value: () => {
      tellLine();
      if (++visits === TURN_VISITS) activate(false);
      return false;
    },
  });
  session.connect();
  session.on("Debugger.scriptParsed", ({ params }) => isOwn(params.url) && watchScript(params.scriptId));
  session.post("Debugger.enable");
  return () => {
    if (visits >= TURN_VISITS) activate(true);
    visits = 0;
  };
}

module.exports = { watchLines };
