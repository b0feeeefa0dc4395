// @ts-check

/**
 * Takes the files that are dropped or chosen. It opens code and scenarios, and checks all else as a history. Further
 * files are put beside the history, as in the folder of a run.
 */

/**
 * What main.c tells of a history. `usual` has the verdict for each of the usual consistency models. The `model`
 * `isAssumed` if neither the user nor the files have named it. `workload` is Maelstrom's for a history that was judged
 * only by Elle.
 * @typedef {{
 *   verdict?: string, remark?: string, model?: string, isAssumed?: boolean, words?: string,
 *   usual?: Record<string, string>, workload?: string, page?: string,
 * }} Checked
 */

const HISTORY_MAX = 200e6; // bytes
const HISTORY_NAMES = [/^history\.edn$/, /^history\./, /^jepsen\.log$/]; // of the files of a run, the best first

/**
 * Whether the verdict depends on a model that nobody has named.
 * @param {Checked} checked
 */
const lacksModel = ({ verdict, isAssumed, usual = {} }) =>
  Boolean(isAssumed) && verdict === "invalid" && Object.values(usual).some((held) => held !== "invalid");

/**
 * @param {File} file
 * @returns {Promise<DroppedFile>}
 */
async function readDropped(file) {
  const content = await file.arrayBuffer().catch(() => {
    throw new Error(`${file.name} cannot be read. If it is the folder of a run, drop the files that are in it.`);
  });
  return { name: file.name, bytes: new Uint8Array(content) };
}

/**
 * Editors add byte order marks, and some save UTF-16.
 * @param {Uint8Array} bytes
 */
function decodeText(bytes) {
  const encoding = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.subarray(0, 2).join()];
  return new TextDecoder(encoding)
    .decode(bytes)
    .replace(/\r\n?/g, "\n")
    .replace(/\u00a0/g, " ");
}

class FileDrop {
  /** @param {(text: string) => Promise<void>} openScenario */
  constructor(openScenario) {
    this.openScenario = openScenario;
    this.engine = new Engine();
    /** @type {DroppedFile} */
    this.history = { name: "", bytes: new Uint8Array() };
    /** @type {DroppedFile[]} */
    this.others = [];
    /** The consistency model that the user has chosen, or "". */
    this.model = "";
    this.checks = 0;

    byId("open").addEventListener("click", () => byId("file").click());
    byId("file").addEventListener("change", () => {
      this.take([...(inputById("file").files ?? [])]);
      inputById("file").value = "";
    });
    document.addEventListener("dragover", (event) => event.preventDefault());
    document.addEventListener("drop", (event) => {
      event.preventDefault();
      this.take([...(event.dataTransfer?.files ?? [])]);
    });
    window.addEventListener("message", ({ source, data }) => {
      const isFromReport = [...document.querySelectorAll("iframe")].some((frame) => frame.contentWindow === source);
      if (isFromReport && Array.isArray(data)) this.take(data.filter((one) => one instanceof File));
    });
    byId("recheck").addEventListener("submit", (event) => {
      event.preventDefault();
      this.check();
    });
    byId("model-menu").addEventListener("change", () => {
      this.model = inputById("model-menu").value;
      inputById("flags").value = inputById("flags").value.replace(/(^|\s)(-c|--consistency-models)[ =]+\S+/g, "");
      this.check();
    });
  }

  /** @param {File[]} files */
  async take(files) {
    const [file] = [...HISTORY_NAMES.flatMap((pattern) => files.filter(({ name }) => pattern.test(name))), ...files];
    if (!file) return;
    if (files.reduce((sum, { size }) => sum + size, 0) > HISTORY_MAX) {
      const subject = files.length > 1 ? "These files have" : `${file.name} has`;
      throw new Error(`${subject} more than ${HISTORY_MAX / 1e6} MB. Use eddy check.`);
    }
    const { bytes } = await readDropped(file);
    const text = decodeText(bytes.subarray(0, SCENARIO_MAX));
    const dialog = dialogById("checker");
    dialog.close();
    if (/\.c?js$/i.test(file.name)) {
      if (file.size > SCENARIO_MAX) throw new Error(`${file.name} has more than ${SCENARIO_MAX} bytes. Shorten it.`);
      return editor.openCode(text);
    }
    if (/^[ \t]*run[ \t]+-/m.test(text)) {
      if (file.size > SCENARIO_MAX) throw new Error(`${file.name} has more than ${SCENARIO_MAX} bytes. Use eddy play.`);
      return namesNodeFile(text) ? editor.openScenario(text) : this.openScenario(text);
    }
    // Folders such as node-logs cannot be read, and are not needed.
    const others = files.filter((other) => other !== file).map((other) => readDropped(other).catch(() => []));
    this.others = (await Promise.all(others)).flat();
    this.history = { name: file.name, bytes };
    inputById("flags").value = this.model = "";
    this.show({});
    dialog.showModal();
    await this.check(true);
  }

  /** @param {Checked} checked */
  show(checked) {
    const { verdict, remark = "", model, words = "", usual = {}, page } = checked;
    const asks = lacksModel(checked);
    const signs = new Map([
      ["valid", "✓"],
      ["invalid", "✗"],
    ]);
    const all = Object.entries({ ...usual, ...(model && { [model]: verdict }) }); // the order stays, for the arrow keys
    const option = (/** @type {[string, string | undefined]} */ [name, held = ""]) =>
      new Option(`${signs.get(held) ?? "?"} ${name}`, name, false, name === model && !asks);
    const prompt = Object.assign(new Option("Choose…", "", false, true), { disabled: true });
    const heading = asks ? "which consistency model did the run use?" : verdict && verdict + remark;
    const question = "The verdict depends on it. Choose it, or drop the run's jepsen.log along with the history.";
    setText(byId("checked"), `${this.history.name}${heading ? `: ${heading}` : ""}`);
    setText(byId("models"), asks ? question : words);
    byId("model-menu").replaceChildren(...(asks ? [prompt] : []), ...all.map(option));
    byId("model-menu").parentElement?.toggleAttribute("hidden", !model);
    byId("history-page").replaceChildren(page && !asks ? reportFrame("The failure", page) : "");
  }

  /**
   * The flags come after the model of the menu, and so override it. A new history is taken for one of Maelstrom's, and
   * the flag that says so is there for the user to remove.
   */
  async check(isNew = false) {
    const { name, bytes } = this.history;
    const flags = `${this.model && `--consistency-models ${this.model}`} ${inputById("flags").value}`;
    const turn = ++this.checks;
    setText(byId("result"), "Checking…");
    const { text, answer } = await this.engine
      .check(bytes, name, flags.split(/\s+/).filter(Boolean), this.others)
      .catch((error) => ({ text: messageOf(error), answer: "" }));
    if (turn !== this.checks) return;
    /** @type {Checked} */
    const checked = JSON.parse(answer || "{}");
    if (isNew && checked.workload) {
      inputById("flags").value = `-w ${checked.workload}`;
      await this.check();
      return;
    }
    this.show(checked);
    setText(byId("result"), lacksModel(checked) ? "" : text);
  }
}
