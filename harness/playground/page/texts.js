// @ts-check

/**
 * The project's files that texts.sh has put into the page.
 *
 * @typedef {{ assumes: string, command: string }} Break
 * @typedef {{
 *   name: string, title: string, topic: string, algorithm: string, source?: string, available: string, play: string,
 *   breaks: Break[],
 * }} NodeFacts
 */

const textElements = new Map(
  [...document.querySelectorAll("[data-file]")].map((one) => [one.getAttribute("data-file") ?? "", one]),
);

/**
 * Returns "" for a file that the page lacks.
 * @param {string} path
 */
const textOfFile = (path) => textElements.get(path)?.textContent ?? "";

/**
 * Returns the texts of the files whose paths match, by the pattern's first group.
 * @param {RegExp} pattern
 */
function textsMatching(pattern) {
  const paths = [...textElements.keys()].filter((path) => pattern.test(path));
  return new Map(paths.map((path) => [pattern.exec(path)?.[1] ?? "", textOfFile(path)]));
}

/**
 * Returns the rest of each comment "# KEY TEXT" of a scenario.
 * @param {string} scenario
 * @param {string} key
 */
const commentsOf = (scenario, key) =>
  [...scenario.matchAll(new RegExp(`^# ${key} (.*)$`, "gm"))].map(([, rest]) => rest);

/**
 * Returns the path of a program's file. A node lies in nodes/, or in the folder of its topic.
 * @param {string} program as --node takes it
 */
function sourcePathOf(program) {
  if (program.endsWith(".c")) return program;
  if (program.startsWith("broken:")) return `${program.replace("broken:", "tests/broken/")}.c`;
  const isItsFile = (/** @type {string} */ path) => path.replace(/^nodes\/([^/]+\/)?/, "") === `${program}.c`;
  return [...textElements.keys()].find(isItsFile) ?? `nodes/${program}.c`;
}

/** @type {NodeFacts[]} What `eddy list --json` has printed. */
const catalogue = JSON.parse(textsMatching(/\/(nodes)\.json$/).get("nodes") ?? "[]");
