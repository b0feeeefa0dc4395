// @ts-check

/** The lines at the top of the page, which say what the cluster runs and what that promises. */

/**
 * Draws a text of a node's record. Its `code` stands out, and its links become plain words.
 * @param {string} text
 */
function drawRecordText(text) {
  const parts = text.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1").split("`");
  return parts.map((part, i) => (i % 2 === 1 ? html("code", "", part) : part));
}

/** @param {Player} player */
function showIntro({ cluster, scenario }) {
  const { program, title, summary, workload, job, promise } = cluster;
  const [, model] = /.*--consistency-models[ =](\S+)/.exec(scenario.head.split(" -- ")[0]) ?? [];
  const fact = (/** @type {string} */ name, /** @type {string | undefined} */ text) =>
    text ? html("span", "", html("b", "", `${name}: `), ...drawRecordText(`${text}. `)) : "";
  document.title = `${title ?? program} · eddy`;
  setText(byId("algorithm"), title ?? "");
  setText(byId("program"), program);
  setText(byId("summary"), summary ?? workload);
  byId("promise").replaceChildren(
    fact("The job", job),
    fact("Checked as", model),
    fact("These nodes promise", promise),
  );
}
