// @ts-check

/** Takes a file that is dropped or chosen. It opens code and scenarios, and checks all else as a history. */

/**
 * What main.c tells of a history. `usual` has the verdict for each of the usual consistency models.
 * @typedef {{
 *   verdict?: string, model?: string, words?: string, usual?: Record<string, string>, page?: string,
 * }} Checked
 */

const HISTORY_MAX = 200e6; // bytes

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
    this.history = { name: "", bytes: new Uint8Array() };
    /** The consistency model that the user has chosen, or "". */
    this.model = "";
    this.checks = 0;

    byId("open").addEventListener("click", () => byId("file").click());
    byId("file").addEventListener("change", () => {
      this.take(inputById("file").files?.[0]);
      inputById("file").value = "";
    });
    document.addEventListener("dragover", (event) => event.preventDefault());
    document.addEventListener("drop", (event) => {
      event.preventDefault();
      this.take(event.dataTransfer?.files[0]);
    });
    window.addEventListener("message", ({ source, data }) => {
      const isFromReport = [...document.querySelectorAll("iframe")].some((frame) => frame.contentWindow === source);
      if (isFromReport && data instanceof File) this.take(data);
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

  /** @param {File | undefined} file */
  async take(file) {
    if (!file) return;
    if (file.size > HISTORY_MAX) throw new Error(`${file.name} has more than ${HISTORY_MAX / 1e6} MB. Use eddy check.`);
    const content = await file.arrayBuffer().catch(() => {
      throw new Error(`${file.name} cannot be read. If it is the folder of a run, drop its history.edn.`);
    });
    const bytes = new Uint8Array(content);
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
    this.history = { name: file.name, bytes };
    inputById("flags").value = this.model = "";
    this.show({});
    dialog.showModal();
    await this.check();
  }

  /** @param {Checked} checked */
  show({ verdict, model, words = "", usual = {}, page }) {
    const signs = new Map([
      ["valid", "✓"],
      ["invalid", "✗"],
    ]);
    const all = Object.entries({ ...usual, ...(model && { [model]: verdict }) }); // the order stays, for the arrow keys
    const option = (/** @type {[string, string | undefined]} */ [name, held = ""]) =>
      new Option(`${signs.get(held) ?? "?"} ${name}`, name, false, name === model);
    setText(byId("checked"), `${this.history.name}${verdict ? `: ${verdict}` : ""}`);
    setText(byId("models"), words);
    byId("model-menu").replaceChildren(...all.map(option));
    byId("model-menu").parentElement?.toggleAttribute("hidden", !model);
    byId("history-page").replaceChildren(page ? reportFrame("The failure", page) : "");
  }

  /** The flags come after the model of the menu, and so override it. */
  async check() {
    const { name, bytes } = this.history;
    const flags = `${this.model && `--consistency-models ${this.model}`} ${inputById("flags").value}`;
    const turn = ++this.checks;
    setText(byId("result"), "Checking…");
    const { text, answer } = await this.engine
      .check(bytes, name, flags.split(/\s+/).filter(Boolean))
      .catch((error) => ({ text: messageOf(error), answer: "" }));
    if (turn !== this.checks) return;
    this.show(JSON.parse(answer || "{}"));
    setText(byId("result"), text);
  }
}
