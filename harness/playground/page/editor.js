// @ts-check

/**
 * The view in which the user writes a node. Its address is #exercise=WORKLOAD, and may go on with:
 *
 *   &challenge=NAME                one of the workload's challenges
 *   &code=PACKED                   code, as link.js packs it
 *   &at=SECONDS&scenario=PACKED    a run of that code
 *
 * No address and no file runs any code. Only test() and watch() do, and they follow from a button or its key.
 *
 *   drafts.js   the user's own code      sandbox.js     runs code
 *   exam.js     the tests and results    node_file.js   the file to download
 *   failure.js  why a test has failed    course.js      tasks, hints, solutions and progress
 *
 * @typedef {{ text: string, time?: number, about?: string }} OfferedRun A scenario that the user may watch.
 */

const HANGING_COLUMNS = 4;
const HANGING_MAX = 24; // columns, so that a phone keeps room for the code

/** @param {Challenge} challenge */
const addressOf = ({ workload, name }) => `exercise=${workload}&challenge=${name}`;

/**
 * @param {Challenge} challenge
 * @param {string} code
 */
async function addressWithCode(challenge, code) {
  const packed = await packScenario(code).catch(() => {
    throw new Error("This code is too large for a link. Download it, and share the file.");
  });
  return `${addressOf(challenge)}&code=${packed}`;
}

/**
 * Returns a view in which a line that is too long goes on below, further to the right than it begins.
 * @param {Element} parent
 * @param {Record<string, unknown>} options
 */
function wrappingView(parent, options) {
  const view = CodeMirror(parent, { ...options, lineWrapping: true });
  view.on("renderLine", (_, { text }, element) => {
    const hanging = CodeMirror.countColumn(text, null, view.getOption("tabSize")) + HANGING_COLUMNS;
    element.style.setProperty("--hanging", `${Math.min(hanging, HANGING_MAX)}ch`);
  });
  view.refresh();
  return view;
}

class Editor {
  /** @type {Promise<Challenge[]> | undefined} */
  #challenges;
  /** @type {CodeView | undefined} */
  #view;
  /** @type {Exam | undefined} It has the present challenge. */
  #exam;
  /** @type {OfferedRun | undefined} */
  #offered;
  /** @type {CodeMarks | undefined} */
  #marks;
  /** @type {string | undefined} The code that the results are about. */
  #tested;

  /** @param {Playground} playground */
  constructor(playground) {
    this.playground = playground;
    this.drafts = new Drafts();
    this.course = new Course((challenge) => this.choose(challenge));

    const menu = inputById("exercise-menu");
    menu.append(...[...this.drafts.skeletons.keys()].map((name, i) => new Option(`${i + 1}. ${name}`, name)));
    menu.addEventListener("change", () => (location.hash = `exercise=${menu.value}`));
    byId("tutorial-menu").after(menu);
    byId("verdict").before(byId("own-run"));
    byId("beside").after(byId("editor"));

    /** @type {Record<string, (challenge: Challenge) => unknown>} By the id of the button. */
    const controls = {
      "test-code": (challenge) => (this.#exam?.isRunning ? this.#exam.stop() : this.test(challenge)),
      "play-code": ({ scenario }) => this.watch({ text: scenario }),
      "watch-run": () => this.#offered && this.watch(this.#offered),
      "next-hint": (challenge) => this.course.nextHint(challenge),
      "show-solution": (challenge) => this.course.toggleSolution(challenge),
      "take-solution": (challenge) => this.replaceDraft(challenge, solutionOf(challenge)),
      "undo-code": () => this.view.undo(),
      "reset-code": (challenge) => this.replaceDraft(challenge, choiceNamed(this.drafts.skeletons, challenge.workload)),
      "keep-code": (challenge) => this.replaceDraft(challenge, this.view.getValue()),
      "own-code": (challenge) => this.go(challenge),
      "back-to-code": (challenge) => this.go(challenge, this.view.getValue()),
      "download-code": (challenge) => this.download(challenge),
      "share-code": (challenge) => this.share(challenge),
    };
    for (const [id, act] of Object.entries(controls)) {
      byId(id).addEventListener("click", () => this.#exam && act(this.#exam.challenge));
    }
    followRows(byId("exam-finding"), showFailureRow);
  }

  get challenges() {
    return (this.#challenges ??= listChallenges(this.playground.page.foreground.engine));
  }

  get view() {
    if (this.#view) return this.#view;
    const test = () => byId("test-code").click();
    this.#view = wrappingView(byId("editor-code"), {
      lineNumbers: true,
      matchBrackets: true,
      dragDrop: false, // a dropped file must not become a part of the user's own code
      theme: "eddy",
      screenReaderLabel: "The code of the node. Escape leaves it",
      extraKeys: {
        "Ctrl-Enter": test,
        "Cmd-Enter": test,
        Tab: "indentMore",
        "Shift-Tab": "indentLess",
        Esc: () => byId("exam").focus(),
      },
    });
    this.#view.on("change", () => this.noteChange());
    this.#view.on("change", () => this.dropCodeFromAddress());
    return this.#view;
  }

  get marks() {
    return (this.#marks ??= new CodeMarks(this.view));
  }

  // ---- coming and going

  /**
   * Shows the editor. Code that differs from the user's own is only there to be read and run.
   * @param {Challenge} challenge
   * @param {string} [code]
   */
  async show(challenge, code) {
    const all = await this.challenges;
    const draft = this.drafts.of(challenge.workload);
    const known = [draft, this.view.getDoc()].find((one) => one.getValue() === code);
    const shown = code === undefined ? draft : (known ?? CodeMirror.Doc(code, "javascript"));
    this.takeOverPage(challenge);
    this.course.show(all, challenge);
    if (challenge !== this.#exam?.challenge || shown !== this.view.getDoc()) this.clearResults(challenge);
    if (shown !== this.view.getDoc()) this.view.swapDoc(shown);
    this.view.setOption("readOnly", shown !== draft);
    this.view.refresh();
    byId("foreign").hidden = shown === draft;
    inputById("undo-code").disabled = inputById("reset-code").disabled = shown !== draft;
    this.offerEarlier(challenge);
  }

  /** @param {Challenge} challenge */
  offerEarlier(challenge) {
    const earlier = this.drafts.earlier(challenge.workload);
    const menu = inputById("earlier-code");
    const words = (/** @type {KeptCode} */ { code, date }) =>
      `${code.trimEnd().split("\n").length} lines, replaced on ${new Date(date).toLocaleString()}`;
    menu.replaceChildren(new Option("Earlier…", ""), ...earlier.map((one, i) => new Option(words(one), String(i))));
    menu.hidden = earlier.length === 0;
    menu.onchange = () => this.replaceDraft(challenge, earlier[Number(menu.value)].code);
  }

  /**
   * Ends the player's session. While the cluster is hidden, its shortcuts are off.
   * @param {Challenge} challenge
   */
  takeOverPage({ workload }) {
    const { page } = this.playground;
    page.opened++;
    page.session?.close();
    page.session = undefined;
    this.closeSandbox();
    byId("cluster").hidden = true;
    document.body.classList.add("writing");
    document.title = `${workload}: write a node · eddy`;
    for (const menu of byId("tools").querySelectorAll("select")) menu.value = "";
    inputById("exercise-menu").value = workload;
    say("");
  }

  closeSandbox() {
    Engine.sandbox?.close();
    Engine.sandbox = undefined;
  }

  /**
   * The playground calls it for each scenario that it has opened.
   * @param {Player} player
   */
  giveWayTo(player) {
    const isOwn = namesNodeFile(player.scenario.head);
    this.#exam?.stop();
    if (!isOwn) this.closeSandbox();
    document.body.classList.remove("writing");
    byId("own-run").hidden = !isOwn;
    inputById("exercise-menu").value = "";
  }

  /**
   * As show(), with a new entry in the browser's history.
   * @param {Challenge} challenge
   * @param {string} [code]
   */
  async go(challenge, code) {
    await this.show(challenge, code);
    const plain = addressOf(challenge);
    const address = byId("foreign").hidden ? plain : await addressWithCode(challenge, code ?? "").catch(() => plain);
    history.pushState(null, "", `#${address}`);
  }

  /**
   * The challenges of one workload share their code, also if that has come from a link.
   * @param {Challenge} challenge
   */
  choose(challenge) {
    return this.go(challenge, challenge.workload === this.#exam?.challenge.workload ? this.view.getValue() : undefined);
  }

  /** @param {string} fragment */
  async openLink(fragment) {
    const { exercise, challenge: name, code, scenario, at } = Object.fromEntries(new URLSearchParams(fragment));
    choiceNamed(this.drafts.skeletons, exercise);
    const all = (await this.challenges).filter(({ workload }) => workload === exercise);
    const challenge = name === undefined ? all[0] : choiceNamed(new Map(all.map((one) => [one.name, one])), name);
    const unpacking = Promise.all([code, scenario].map((packed) => packed && unpackScenario(packed)));
    const [source, text] = await unpacking.catch(async (error) => {
      if (!this.playground.page.session) await this.show(challenge);
      throw error;
    });
    if (location.hash.slice(1) !== fragment) return;
    await this.show(challenge, source);
    if (text) this.offer({ text, time: Math.round(Number(at) * SECOND) || 0 }, "Watch the run of the link");
  }

  /** @param {string} text of a file */
  async openCode(text) {
    const { code, name } = readNodeFile(text);
    const challenge = (await this.challenges).find((one) => one.name === name) ?? this.#exam?.challenge;
    if (!challenge) throw new Error('Choose an exercise under "Write a node…", and open the file again.');
    await this.go(challenge, code);
  }

  /** @param {string} text of a file that names node.js */
  async openScenario(text) {
    const { workload } = (await this.playground.page.foreground.ask("open", { head: text, body: "" })).one("cluster");
    const challenge = [this.#exam?.challenge, ...(await this.challenges)].find((one) => one?.workload === workload);
    if (!challenge) throw new Error(`The playground has no exercise for ${workload}. Use eddy play.`);
    await this.go(challenge, challenge === this.#exam?.challenge ? this.view.getValue() : undefined);
    this.offer({ text, time: savedMoment(text) ?? 0 }, "Watch the run of the file");
  }

  /**
   * Returns what a link to the player's scenario must begin with.
   * @param {Player} player
   */
  async linkFor(player) {
    if (!namesNodeFile(player.scenario.head) || !this.#exam || !Engine.sandbox) return "";
    return `${await addressWithCode(this.#exam.challenge, Engine.sandbox.code)}&`;
  }

  // ---- running the code

  /** @param {Challenge} challenge */
  clearResults(challenge) {
    this.#exam?.stop();
    this.#tested = undefined;
    this.offer(undefined, "");
    this.noteChange();
    this.marks.reset();
    return (this.#exam = new Exam(challenge, new FailureView(this.marks), this.course.hasPassed(challenge)));
  }

  /** A player that is still starting must not interrupt the user. */
  noteChange() {
    if (Engine.sandbox && !this.playground.page.session) {
      this.playground.page.opened++;
      this.closeSandbox();
      say("");
    }
    byId("exam-stale").hidden = this.#tested === undefined || this.#tested === this.view.getValue();
  }

  /** The address of a run holds its code. Once the user has edited that code, a reload must show the new one. */
  dropCodeFromAddress() {
    if (this.#exam && document.body.matches(".writing") && location.hash.includes("&code="))
      history.replaceState(null, "", `#${addressOf(this.#exam.challenge)}`);
  }

  /**
   * @param {OfferedRun | undefined} run
   * @param {string} label
   */
  offer(run, label) {
    this.#offered = run;
    setText(byId("watch-run"), label);
    byId("watch-run").hidden = !run;
  }

  /**
   * A mark says only that the code in the editor has passed here, whoever has written it.
   * @param {Challenge} challenge
   */
  async test(challenge) {
    const exam = this.clearResults(challenge);
    const code = (this.#tested = this.view.getValue());
    say("");
    this.course.hideSolution();
    byId("editor-panes").scrollIntoView({ block: "start" });
    byId("exam-head").scrollIntoView({ block: "nearest" });
    await exam.run(
      code,
      (mark) => this.course.award(challenge, mark),
      (failed) => this.offerFailure(failed, exam.headline),
    );
  }

  /**
   * @param {Outcome} failed
   * @param {string} headline
   */
  offerFailure({ scenario, isShrunk }, headline) {
    const end = "This is the end of the shrunk run: press Play to watch it from the start.";
    const about = `${headline}${headline.endsWith("…") ? "" : "."} ${end}`;
    const run = scenario ? { text: scenario, ...(isShrunk && { time: AFTER_THE_END, about }) } : undefined;
    if (run && scenario !== this.#offered?.text) showEndOfFinding();
    this.offer(run, "Watch this run");
  }

  /**
   * Opens a run of the present code in the player.
   * @param {OfferedRun} run
   */
  async watch({ text, time, about }) {
    const code = this.view.getValue();
    this.closeSandbox();
    Engine.sandbox = new Sandbox(code);
    setText(byId("own-run-text"), (code === this.#tested && about) || "These nodes run the code of the editor.");
    say("Starting the nodes…");
    await this.playground.open(text, { time }).catch((error) => {
      this.marks.renumber();
      this.marks.showException(messageOf(error).replace(/^.*?: /, ""));
      throw error;
    });
    const player = this.playground.page.session?.player;
    if (!player) return;
    history.pushState(null, "", "#");
    this.playground.address = "";
    await this.playground.remember(player).catch(() => undefined);
  }

  // ---- the code itself

  /**
   * @param {Challenge} challenge
   * @param {string} code
   */
  async replaceDraft(challenge, code) {
    const isKept = this.drafts.replace(challenge.workload, code);
    this.clearResults(challenge);
    this.course.hideSolution();
    await this.go(challenge);
    const back = isKept
      ? 'Undo brings it back, and so does the menu "Earlier…"'
      : "Undo brings it back, until you leave";
    say(`Your code has been replaced. ${back}.`);
  }

  /** @param {Challenge} challenge */
  download(challenge) {
    downloadFile("node.js", writeNodeFile(this.view.getValue(), challenge));
    const caution = byId("foreign").hidden ? "" : "Read it first: outside this page it has no sandbox. ";
    say(`${caution}To test the file with Node.js: chmod +x node.js && eddy glomers ${challenge.name} ./node.js`);
  }

  /**
   * The page's own address stays, so that a reload shows the latest code.
   * @param {Challenge} challenge
   */
  async share(challenge) {
    const link = new URL(`#${await addressWithCode(challenge, this.view.getValue())}`, location.href).href;
    await shareLink(
      link,
      `This link holds the code: ${link}`,
      `This link holds the code, and is in your clipboard: ${link}`,
    );
  }
}
