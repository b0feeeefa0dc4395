// @ts-check

/** Takes a file that is dropped or chosen. It opens code and scenarios, and checks all else as a history. */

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
    byId("recheck").addEventListener("submit", (event) => {
      event.preventDefault();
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
    const dialog = /** @type {HTMLDialogElement} */ (byId("checker"));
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
    inputById("flags").value = "";
    dialog.showModal();
    await this.check();
  }

  async check() {
    const { name, bytes } = this.history;
    const flags = inputById("flags").value.split(/\s+/).filter(Boolean);
    setText(byId("checked"), name);
    setText(byId("result"), "Checking…");
    const result = await this.engine.check(bytes, name, flags).then(({ text }) => text, messageOf);
    if (bytes === this.history.bytes) setText(byId("result"), result);
  }
}
