// @ts-check

/**
 * Connects the parts to each other, and to the keys and controls. The address names the chosen step: #step=17. A link
 * may instead name a row, #row=5, or a node, a time and a place: #at=n1,2505000,88. `eddy play` names a time or a row
 * in the body's attributes data-time and data-row.
 */

/**
 * Marks a row of the screen, or none.
 * @param {{ element: Element } | undefined} row
 */
function markRow(row) {
  for (const old of document.querySelectorAll("#transcript .chosen")) old.classList.remove("chosen");
  row?.element.classList.add("chosen");
}

/** @param {number} number */
function showRow(number) {
  const row = rows.find((one) => one.number === number);
  markRow(row);
  row?.element.scrollIntoView({ block: "nearest" });
  return row;
}

/** Returns the number of the row that the address names, or undefined. */
function linkedRow() {
  const digits = /^#row=(\d+)$/.exec(location.hash)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Brings the marked line and the witnesses into view: their rows, and their bars in the picture of a history. */
function showWitnesses() {
  if (document.querySelector("#transcript .witness")) pinWitnesses(byId("evidence"), byId("transcript"));
  fitSummary();
  keepFindingInView();
  showMarkedLine();
  const tracks = document.querySelector(".tracks");
  const bars = [...document.querySelectorAll(".tracks .told")].map((bar) => bar.getBoundingClientRect());
  if (!tracks || bars.length === 0) return;
  const { right, bottom } = tracks.getBoundingClientRect();
  tracks.scrollLeft += Math.max(...bars.map((bar) => bar.right)) + 30 - right;
  tracks.scrollTop += Math.max(...bars.map((bar) => bar.bottom)) + 4 - bottom;
}

/** In a frame, this script may run before the page has a size, and the window then gets no resize event. */
function keepWitnessesInView() {
  let width = innerWidth;
  showWitnesses();
  new ResizeObserver(() => {
    if (width !== innerWidth) showWitnesses();
    width = innerWidth;
  }).observe(document.documentElement);
  window.addEventListener("resize", fitSummary);
}

/** A frame would hide dropped files from the playground around it. */
function passOnDrops() {
  document.addEventListener("dragover", (event) => event.preventDefault());
  document.addEventListener("drop", (event) => {
    event.preventDefault();
    parent.postMessage([...(event.dataTransfer?.files ?? [])], "*");
  });
}

if (location.protocol === "about:") passOnDrops();
for (const part of document.querySelectorAll(".explanation, #transcript")) {
  linkRows(part);
  breakAtCommas(part);
}
(() => {
  if (messages.length === 0) {
    const followLink = () => showRow(linkedRow() ?? NaN);
    keepWitnessesInView();
    followLink();
    window.addEventListener("hashchange", followLink);
    return followRows(document.body, showRow);
  }
  byId("view").hidden = byId("events").hidden = false;

  const [type, node, text, fold, echoes, follow] = ["type", "node", "text", "fold", "echoes", "follow"].map(inputById);
  /** @type {Set<number>} */
  const opened = new Set();
  /** @returns {Filter} */
  const filter = () => ({
    type: type.value,
    node: node.value,
    sought: patternOf(text.value),
    fold: fold.checked,
    echoes: echoes.checked,
    opened,
  });
  const newLayout = () => new Layout(applyFilter(filter()), filter());

  const overview = new Overview();
  const diagram = new Diagram(newLayout(), ({ from, to }) => {
    for (let index = from; index < to; index++) opened.add(index);
    arrange();
    diagram.redraw();
  });
  let chosen = homeStep;
  /** @type {Entry[]} */
  let found = [];
  let hasStarted = false; // whether goToStart() has had a view to scroll

  function arrange(layout = newLayout()) {
    const { messages: shown, folded } = layout.shown;
    diagram.layout = layout;
    diagram.resize();
    byId("note").textContent = `${shown.size} messages${folded.size > 0 ? `, and ${folded.size} folded` : ""}`;
  }

  /**
   * @param {number} index
   * @param {number} share of the diagram's height at which the step is shown, if it has to be scrolled to
   */
  function go(index, share, anew = false) {
    chosen = index;
    diagram.choose(index, share, anew);
    overview.pointAt(steps[index].time);
    inspect(steps[index], diagram.layout.filter, follow.checked);
    markRow(rows.find(({ number }) => number > 0 && number === rowOf(steps[index])));
  }

  /** @param {1 | -1} direction */
  function stepOn(direction) {
    const all = diagram.layout.shown.steps;
    const next =
      all[countWhile(all, ({ index }) => (direction > 0 ? index <= chosen : index < chosen)) - (direction > 0 ? 0 : 1)];
    if (next) go(next.index, direction > 0 ? 0.7 : 0.3);
  }

  /** What leads up to a failure is above it, but what happens in an interval is below its beginning. */
  function goToFailure() {
    go(failureStep, run.focus && !interval ? 0.9 : 0.2, true);
  }

  /** Shows the decisive message, with as much as fits of the rest of the explanation and of the faults at that time. */
  function goHome() {
    overview.lookAtAll();
    if (!decisive) return goToFailure();
    const told = messages.filter((message) => message.told).flatMap(({ sent, ends }) => [sent, ...ends]);
    const faults = spells.filter(({ firstStep, lastStep }) => firstStep <= homeStep && homeStep <= lastStep);
    told.sort((a, b) => Math.abs(a - homeStep) - Math.abs(b - homeStep));
    go(homeStep, 0.5, true);
    diagram.showAlso([decisive.sent, ...told, failureStep, ...faults.map(({ firstStep }) => firstStep)]);
  }

  /** @param {number} index */
  function goAndUnfold(index) {
    if (diagram.layout.blockOf(index)?.step.index !== index) {
      opened.add(index);
      arrange();
    }
    go(index, 0.6);
  }

  /** @param {number} time */
  function goToTime(time) {
    rows[countWhile(rows, (row) => row.time <= time) - 1]?.element.scrollIntoView({ block: "nearest" });
    goAndUnfold(stepAt(time));
  }

  /** @param {Pick<(typeof rows)[number], "step" | "message">} row */
  function goToRow({ step, message }) {
    visit(step);
    if (message) diagram.showAlso([message.sent]);
    byId("details").scrollIntoView({ block: "nearest" }); // on a phone it is far below
  }

  /**
   * A text may name a row that the screen has folded into another one.
   * @param {number} number
   */
  function goToNumber(number) {
    const message = messages.find(({ row }) => row === number);
    const row = showRow(number) ?? (message && { step: stepOf(message), message });
    if (row) goToRow(row);
    else byId("note").textContent = `Row ${number} is not on this page.`;
  }

  /** A page in a frame has no address of its own. */
  function remember() {
    if (location.protocol !== "about:") history.replaceState(null, "", `${location.href.split("#")[0]}#step=${chosen}`);
  }

  function followLink() {
    const numbered = Number(/^#step=(\d+)$/.exec(location.hash)?.[1]);
    if (numbered < steps.length) goAndUnfold(numbered);
    if (numbered >= steps.length) {
      byId("note").textContent = `There is no step ${numbered}: the last one is ${steps.length - 1}.`;
      remember();
    }
    const row = linkedRow();
    if (row !== undefined) goToNumber(row);
    const [, name, time, place] = /^#at=([^,]+),(-?\d+),(\d+)$/.exec(location.hash) ?? [];
    if (name === undefined) return;
    const step = steps
      .filter(({ lane, lost, fault }) => lanes[lane] === name && !lost && !fault)
      .filter((one) => one.place <= Number(place) && one.time <= Number(time))
      .pop();
    if (step && isInWindow(step) && Number(place) <= run.end) goAndUnfold(step.index);
    else byId("note").textContent = "The linked step is outside the period that this page holds.";
  }

  /** Goes to where the page opens. */
  function goToStart() {
    goHome();
    if (!run.focus && document.body.dataset.time) goToTime(Number(document.body.dataset.time));
    if (document.body.dataset.row) goToNumber(Number(document.body.dataset.row));
    followLink();
    hasStarted = diagram.scroller.clientHeight > 0;
  }

  function refilter() {
    found = search(filter());
    if (text.value === "") showChronicle();
    else listEntries([`${found.length} found`], found, chosen);
    if (text.value !== "") byId("events").classList.remove("idle");
    arrange();
    go(chosen, 0.6, true);
  }

  /** @type {Record<string, () => void>} */
  const actions = {
    ArrowDown: () => stepOn(1),
    ArrowRight: () => stepOn(1),
    ArrowUp: () => stepOn(-1),
    ArrowLeft: () => stepOn(-1),
    "+": () => overview.zoom(0.5),
    "-": () => overview.zoom(2),
    Home: goHome,
    f() {
      overview.lookAtFailure();
      goToFailure();
    },
    End: () => goAndUnfold(steps.length - 1),
  };

  diagram.scroller.addEventListener("keydown", (event) => {
    const action = actions[event.key];
    if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  });
  for (const button of document.querySelectorAll("button[data-key]")) {
    button.addEventListener("click", () => {
      actions[button.getAttribute("data-key") ?? ""]();
      diagram.scroller.focus({ preventScroll: true });
      remember();
    });
  }
  document.addEventListener("visit", (event) => {
    goAndUnfold(/** @type {CustomEvent<number>} */ (event).detail);
    diagram.scroller.focus({ preventScroll: true });
    remember();
  });
  for (const row of rows) {
    row.element.addEventListener("click", ({ target }) => {
      if (target instanceof HTMLAnchorElement) return;
      goToRow(row);
      markRow(row);
    });
  }
  followRows(document.body, goToNumber);
  document.getElementById("handler")?.addEventListener("click", () => (follow.checked = run.source !== undefined));
  byId("wide").addEventListener("input", () => {
    document.querySelector("main")?.classList.toggle("wide");
    showWitnesses();
  });
  follow.addEventListener("input", () => visit(chosen));
  diagram.scroller.addEventListener("keyup", remember);
  text.addEventListener("keydown", ({ key }) => {
    if (key !== "Enter" || found.length === 0) return;
    goAndUnfold((found.find(({ step }) => step > chosen) ?? found[0]).step);
    remember();
  });
  for (const control of [type, node, text, fold, echoes]) control.addEventListener("input", refilter);
  window.addEventListener("hashchange", followLink);
  // In a frame, this script may run before the page has a size, and the window then gets no resize event.
  new ResizeObserver(() => {
    diagram.resize();
    diagram.redraw();
    overview.redraw();
    if (!hasStarted) goToStart();
  }).observe(diagram.scroller, { box: "border-box" });

  for (const choice of [...new Set(messages.map((message) => message.type))].sort())
    type.append(new Option(choice, choice));
  for (const name of lanes.slice(1)) node.append(new Option(name, name));
  byId("home").textContent = !run.focus ? "Beginning" : decisive?.dropped ? "Lost message" : "Start of explanation";
  byId("home").hidden = run.focus !== undefined && homeStep === failureStep;
  byId("failure").hidden = !run.focus;
  byId("failure").textContent = FINDING[0].toUpperCase() + FINDING.slice(1);
  byId("echoes-label").textContent = `show ${echoCount} send/receive logs`;
  echoes.parentElement?.toggleAttribute("hidden", echoCount === 0);
  follow.parentElement?.toggleAttribute("hidden", !run.source);
  follow.checked = run.source !== undefined && biographies.every(({ members }) => members.size === 0);
  showChronicle();
  keepWitnessesInView();
  overview.redraw();
  arrange(diagram.layout);
  goToStart();
  diagram.scroller.focus({ preventScroll: true });
})();
