// @ts-check

/** node.js is the code of the editor and the labs' helper in one file, which needs only Node.js. */

const NODE_FILE_BEGIN = /^function main\(require\) \{( "use strict";)?\n/m; // earlier releases were strict
const NODE_FILE_END = "\n/* The end of your code. The rest is the helper of eddy's labs. */ }\n";
const EARLIER_END = "\n} // The end of your code. The rest is the helper of eddy's labs.\n";

/** Returns the files of the helper by their names. Only a lab needs helper_preload.js. */
const helperTexts = () => textsMatching(/\/lab-kit\/javascript\/(?!helper_preload)(.*)/);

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
  const modules = [...helperTexts()].map(([file, text]) => `"./${file}": function (require, module) { ${text}},`);
  return `#!/usr/bin/env node
// After chmod +x node.js, test it with either of these:
//   eddy glomers ${name} ./node.js
//   maelstrom test -w ${workload} --bin ./node.js [the flags of the challenge]
function main(require) {
${code.replace(/^#!/, "//#!")}${NODE_FILE_END}
((sources) => {
  // Below a package.json with "type": "module" there is no require, so this file runs itself again as a script.
  if (typeof require !== "function") {
    return import("module").then(({ createRequire }) => {
      const filename = process.argv[1], main = { exports: {} };
      const require = Object.assign(createRequire(filename), { main });
      const text = require("fs").readFileSync(filename, "utf8").replace("#!", "//");
      require("vm").compileFunction(text, ["require", "module", "exports"], { filename })(require, main, main.exports);
    });
  }
  // Each part of the helper becomes a script with a name of its own. So errors and eddy tell its lines from yours.
  function start(sources, require, main) {
    const loaded = {};
    function load(name) {
      const file = name.replace(/(\\.js)?$/, ".js").replace(/^\\.\\/node\\.js$/, "./helper_demo.js");
      if (!sources[file]) return require(name);
      if (!loaded[file]) {
        require("vm").runInThisContext(\`(\${sources[file]})\`, \`eddy\${file.slice(1)}\`)(load, (loaded[file] = {}));
      }
      return loaded[file].exports;
    }
    load("./helper.js");
    main(Object.assign(load, require));
  }
  process.nextTick(require("vm").runInThisContext(\`(\${start})\`, "eddy/helper_start.js"), sources, require, main);
})({
${modules.join("\n")}
});
`;
}

/**
 * Returns the code of such a file, and the name of its challenge. Any other file is all code.
 * @param {string} text
 */
function readNodeFile(text) {
  const begin = NODE_FILE_BEGIN.exec(text);
  const end = Math.max(text.lastIndexOf(NODE_FILE_END), text.lastIndexOf(EARLIER_END));
  if (!begin || end < begin.index) return { code: text };
  const code = text.slice(begin.index + begin[0].length, end).replace(/^\/\/#!/, "#!");
  return { code, name: /eddy glomers (\w+)/.exec(text)?.[1] };
}
