// @ts-check

/**
 * Returns a name that a browser keeps, and that a shell takes for neither a flag nor a hidden file. The hash keeps two
 * runs apart, or the browser would rename the second one.
 * @param {Cluster} cluster
 * @param {string | undefined} hash
 */
function scenarioName({ program, workload }, hash) {
  const words = (program.split("/").pop() ?? "").match(/\w+/g) ?? workload.match(/\w+/g) ?? [];
  return `${[...words, hash?.slice(0, 8) ?? "run"].join("-")}.scenario`;
}

/** One scenario on the page, with all that draws it. Each new picture is also an event "moment" on the document. */
class Session {
  /**
   * @param {Player} player
   * @param {Simulator} background for the requests that no click waits for
   */
  constructor(player, background) {
    this.player = player;
    this.background = background;
    this.stage = new Stage(player);
    this.cards = new Cards(player);
    this.actions = new Actions(player);
    this.referee = new Referee(player, background);
    /** @type {Search | undefined} */
    this.search = undefined;
    this.nextSeed = 1;
    this.saved = player.scenario;
    this.isClosed = false;
    /** @type {unknown[]} What the picture was last drawn from. */
    this.drawn = [];

    showIntro(player);
    inputById("speed").value = String(player.speed);
    showVerdict("open", "Checking…", []);
    this.showCluster();
  }

  close() {
    this.isClosed = true;
    if (this.search) this.search.isStopped = true;
  }

  updateControls() {
    const { scenario, film, now, isPlaying, pending, earlier, takesClicks, allowed } = this.player;
    const last = Math.max(scenario.end, now, this.player.ending);
    const faults = () => scenario.events.filter(({ line }) => line.startsWith("fault")).slice(0, SHOWN.marks);
    if (pending === 0) setSlider(inputById("time"), { min: film.beginning, max: last, value: now });
    byId("time").setAttribute("aria-valuetext", timeInWords(now));
    refill(byId("faults"), [scenario], () => faults().map(({ time }) => new Option("", String(time))));
    setText(byId("clock"), timeInWords(now));
    setText(byId("play"), isPlaying ? "Pause" : "Play");
    setText(byId("search"), this.search ? "Stop the search" : "Find a failure from here");
    inputById("undo").disabled = earlier.length === 0;
    inputById("end").disabled = inputById("clear").disabled = !takesClicks;
    inputById("search").disabled = !this.search && (!takesClicks || allowed !== undefined);
  }

  /** @param {number} elapsed real nanoseconds since the last frame */
  frame(elapsed) {
    const { player } = this;
    player.advance(elapsed);
    const facts = [player.film, player.now, player.selected, player.speed, player.wrong];
    if (!areSame(facts, this.drawn)) {
      this.drawn = facts;
      this.stage.update();
      document.dispatchEvent(new Event("moment"));
      this.cards.update();
      showHistory(player);
      showEvents(player);
    }
    this.actions.update();
    if (player.pending === 0) this.referee.update(() => !this.isClosed);
    this.updateControls();
    byId("cluster").setAttribute("aria-busy", String(player.pending > 0 || this.actions.isAsking));
    byId("verdict").classList.toggle("stale", !player.isPlaying && !this.referee.isCurrent);
  }

  // ---- controls

  async togglePlaying() {
    if (this.player.isOver) await this.player.seek(this.player.film.beginning);
    this.player.isPlaying = !this.player.isPlaying;
  }

  /** Returns the run up to the present, and stays there. */
  async played() {
    this.player.isPlaying = false;
    await this.player.queue;
    return this.player.played;
  }

  async endHere() {
    const played = await this.played();
    await this.player.edit(() => [played, this.player.now]);
    this.player.isPlaying = true;
  }

  async save() {
    const played = await this.referee.subject(await this.played());
    const { file, failure, hash } = await this.background.judge(played);
    const isPart = played.events.length < this.player.scenario.events.length;
    const rest = isPart ? "Later events are left out: go to the end to save them, too. " : "";
    const name = scenarioName(this.player.cluster, hash);
    const comments = hash ? `${failure && `# ${failure}\n`}# hash ${hash}\n` : "";
    downloadFile(name, `${comments}${file}# at ${timeInFile(Math.max(this.player.now, 0))}\n`);
    this.saved = this.player.scenario;
    say(`${rest}To repeat the run up to here${hash ? `, with the hash ${hash}` : ""}: eddy sim ${name}`);
  }

  async toggleSearch() {
    if (this.search) {
      this.search.isStopped = true;
      return;
    }
    const past = await this.played();
    const { scenario } = this.player;
    const search = (this.search = new Search(this.background, past, say));
    const found = await search.run(this.nextSeed).finally(() => (this.search = undefined));
    this.nextSeed += search.runs;
    if (this.isClosed) return say("");
    if (this.player.scenario !== scenario) return say("You have changed the scenario meanwhile. Search again.");
    if (!found) return say(`None of ${search.runs} random runs from here has failed. Search again to try others.`);
    const { title } = await this.background.judge(found, "explain");
    await this.player.edit(() => [found, past.end - 1]);
    say(`Found a failure: ${title}. Its events are now in the scenario. Press Play to watch them.`);
  }

  showCluster(shown = true) {
    byId("cluster").hidden = byId("transport").hidden = !shown;
    byId("report").hidden = shown;
    byId("report").replaceChildren();
    setText(byId("switch"), shown ? "Diagram" : "Cluster");
  }

  /**
   * The other view is the run's report.html. It opens at this row, or at its failure, or else at the present moment.
   * @param {number} [row]
   */
  async showDiagram(row) {
    const report = await this.background.report(await this.referee.subject(await this.played()));
    const body = `<body data-time="${Math.floor(this.player.now / 1000)}" data-row="${row ?? ""}">`;
    if (this.isClosed) return;
    this.showCluster(false);
    byId("report").append(reportFrame("The diagram and the transcript", report.replace("<body>", body)));
  }

  switchView() {
    return byId("cluster").hidden ? this.showCluster() : this.showDiagram();
  }
}
