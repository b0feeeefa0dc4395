// @ts-check

/**
 * Connects the parts to the controls. A control only changes the player, and each frame draws what the player has.
 *
 *   scenario.js   the lines that clicks add      stage.js     the picture of the cluster
 *   simulator.js  the requests to eddy           cards.js     the nodes' states
 *   film.js       a period of the run            actions.js   what a click can do
 *   player.js     time, edits and undo           verdict.js   the checker's verdict
 *   search.js     finds a failure                lists.js     the history and the events
 *   session.js    all these, for one scenario    elements.js  what they all use
 *   intro.js      the program and its promise
 */

/** @type {Record<string, (session: Session) => unknown>} By the id of the button. */
const CONTROLS = {
  play: (session) => session.togglePlaying(),
  back: ({ player }) => player.step(-1),
  step: ({ player }) => player.step(1),
  undo: ({ player }) => player.undo(),
  clear: ({ player }) => player.removeLaterEvents(),
  end: (session) => session.endHere(),
  search: (session) => session.toggleSearch(),
  save: (session) => session.save(),
  switch: (session) => session.switchView(),
};
/** @type {Record<string, string>} */
const SHORTCUTS = { " ": "play", ArrowLeft: "back", ArrowRight: "step", u: "undo" };

/** @param {KeyboardEvent} event */
function takeShortcut(event) {
  const needsKey = event.key === " " ? "input, select, button, summary, dialog *" : "input, select, dialog *";
  if (!(event.key in SHORTCUTS) || event.ctrlKey || event.metaKey || event.altKey || byId("cluster").hidden) return;
  if (event.target instanceof Element && event.target.matches(needsKey)) return;
  event.preventDefault();
  byId(SHORTCUTS[event.key]).click();
}

/** A control that was used with the mouse gives up the focus, or it would take the space bar and the arrow keys. */
function keepShortcutsFree() {
  let usesPointer = false;
  const release =
    (/** @type {string} */ selector) =>
    (/** @type {Event} */ { target }) => {
      if (usesPointer && target instanceof HTMLElement && target.matches(selector)) target.blur();
    };
  document.addEventListener("pointerdown", () => (usesPointer = true), true);
  document.addEventListener("keydown", () => (usesPointer = false), true);
  document.addEventListener("click", release("button"));
  document.addEventListener("change", release("select:not(dialog *), #time"));
}

/** The first click of a double click may bring another button under the pointer. Nobody has meant to press that one. */
function guardDoubleClicks() {
  /** @type {string | null | undefined} */
  let first;
  const guard = (/** @type {MouseEvent} */ event) => {
    const target = event.target instanceof Element ? event.target : undefined;
    const pressed = target?.closest("button")?.textContent;
    if (event.detail <= 1) first = pressed;
    else if (pressed && pressed !== first && target?.closest("main")) event.stopPropagation();
  };
  document.addEventListener("click", guard, true);
}

class Page {
  constructor() {
    this.foreground = new Simulator();
    this.background = new Simulator();
    /** @type {Session | undefined} */
    this.session = undefined;
    this.opened = 0;

    for (const [id, act] of Object.entries(CONTROLS)) this.on(id, "click", act);
    for (const speed of SPEEDS)
      byId("speed").append(new Option(`${speed < 1 ? `1/${1 / speed}` : speed} ×`, `${speed}`));
    this.on("speed", "input", ({ player }) => (player.speed = Number(inputById("speed").value)));
    this.on("time", "input", ({ player }) => {
      player.isPlaying = false;
      player.seek(Math.round(Number(inputById("time").value)));
    });
    byId("dismiss").addEventListener("click", () => say(""));
    window.addEventListener("resize", () => this.session?.cards.fit(0));
    document.addEventListener("keydown", takeShortcut);
    keepShortcutsFree();
    guardDoubleClicks();
    followRows(byId("verdict"), (row) => this.session?.showDiagram(row));
    window.addEventListener("unhandledrejection", (event) => {
      event.preventDefault();
      if (this.session) this.session.player.isPlaying = false;
      else showVerdict("unknown", "? The cluster has not started", []);
      say(messageOf(event.reason));
    });
    this.animate(performance.now());
  }

  /**
   * @param {string} id
   * @param {string} type of the event
   * @param {(session: Session) => unknown} act
   */
  on(id, type, act) {
    byId(id).addEventListener(type, () => this.session && act(this.session));
  }

  /**
   * A hidden page gets no frames, and must not jump ahead when it comes back.
   * @param {number} last the time of the last frame, in milliseconds
   */
  animate(last) {
    requestAnimationFrame((time) => {
      this.animate(time);
      this.session?.frame(Math.min(Math.max(time - last, 0), 100) * 1e6);
    });
  }

  /**
   * Shows a scenario. Without a time it plays from the start. Returns undefined if a later call has overtaken this one.
   * @param {string} text
   * @param {number} [time]
   */
  async open(text, time) {
    const turn = ++this.opened;
    const { cluster, scenario } = await this.foreground.open(text);
    const player = new Player(this.foreground, cluster, scenario);
    await player.begin(time ?? 0);
    if (turn !== this.opened) return undefined;
    if (time === undefined) player.now = player.film.beginning;
    player.isPlaying = time === undefined && !matchMedia("(prefers-reduced-motion)").matches;
    this.session?.close();
    this.session = new Session(player, this.background);
    return player;
  }
}
