// @ts-check

/** node.js is the code of the editor and the labs' helper in one file, which needs only Node.js. */

const NODE_FILE_BEGIN = 'function main(require) { "use strict";\n';
const NODE_FILE_END = "\n} // The end of your code. The rest is the helper of eddy's labs.\n";

/** @param {string} name of a file of the helper */
const helperText = (name) => textOfFile(`workloads/lab-kit/javascript/${name}`);

/**
 * Whether a scenario is for that program (script.h).
 * @param {string} scenario
 */
const namesNodeFile = (scenario) => /^[ \t]*run\s.*--bin \.\/node\.js\s/m.test(`${scenario}\n`);

/**
 * @param {string} code
 * @param {Challenge} challenge
 */
function writeNodeFile(code, { name, workload }) {
  const modules = ["helper.js", "helper_real.js"].map(
    (file) => `"./${file}"(require, module) {\n${helperText(file)}},`,
  );
  return `#!/usr/bin/env node
// After chmod +x node.js, test it with either of these:
//   eddy glomers ${name} ./node.js
//   maelstrom test -w ${workload} --bin ./node.js [the flags of the challenge]
${NODE_FILE_BEGIN}${code}${NODE_FILE_END}
const sources = {
${modules.join("\n")}
};
const loaded = {};
main(function load(name) {
  if (!sources[name]) return require(name);
  if (!loaded[name]) sources[name](load, (loaded[name] = {}));
  return loaded[name].exports;
});
`;
}

/**
 * Returns the code of such a file, and the name of its challenge. Any other file is all code.
 * @param {string} text
 */
function readNodeFile(text) {
  const [begin, end] = [text.indexOf(NODE_FILE_BEGIN), text.lastIndexOf(NODE_FILE_END)];
  if (begin < 0 || end < begin) return { code: text.replace(/^#!/, "//") };
  return { code: text.slice(begin + NODE_FILE_BEGIN.length, end), name: /eddy glomers (\w+)/.exec(text)?.[1] };
}
