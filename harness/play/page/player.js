// @ts-check

/**
 * The state of the page: a scenario, a moment in it, and a film that covers that moment. The three change together.
 *
 * @typedef {{ node: string } | { link: string[] } | { flight: string }} Selected
 */

/** Simulated seconds for each real one. */
const SPEEDS = [1 / 1000, 1 / 200, 1 / 50, 1 / 20, 1 / 10, 1 / 5, 1 / 2, 1, 2, 5];
/** For so many real nanoseconds the page shows what takes no time, and at first a message is under way so long. */
const GLIMPSE = 0.5 * SECOND;

class Player {
  /**
   * @param {Simulator} simulator
   * @param {Cluster} cluster
   * @param {Scenario} scenario
   */
  constructor(simulator, cluster, scenario) {
    this.simulator = simulator;
    this.cluster = cluster;
    this.phrasebook = new Phrasebook(cluster);
    /** @type {WrongAnswer[]} Those of the last verdict. */
    this.wrong = [];
    this.scenario = scenario;
    this.film = new Film([], 0);
    /** @type {Film | undefined} One that covers the time 0. */
    this.opening = undefined;
    this.now = 0;
    /** When playing gets here, the next film is fetched. */
    this.refillAt = Infinity;
    this.isPlaying = false;
    this.speed = SPEEDS.find((speed) => speed * GLIMPSE >= (cluster.latency || SECOND / 10)) ?? 1;
    /** @type {{ scenario: Scenario, now: number }[]} */
    this.earlier = [];
    /** @type {Selected | undefined} */
    this.selected = undefined;
    /** @type {string[] | undefined} The faults that a puzzle allows, as scenarios name them. */
    this.allowed = undefined;
    /** How many moves wait for the simulator. Time stands still meanwhile. */
    this.pending = 0;
    /** @type {Promise<unknown>} */
    this.queue = Promise.resolve();
    this.sought = 0;
    /** @type {WeakMap<Scenario, number>} When each run ends, once it has been judged as a whole. */
    this.endings = new WeakMap();
  }

  /** When the run ends. Until that is known, it is when the last requests are due. */
  get ending() {
    const { scenario, cluster, film } = this;
    if (film.isLast) return film.to;
    const due = scenario.end + (scenario.concludes ? cluster.recovery : 0);
    return this.endings.get(scenario) ?? Math.max(due, scenario.events[scenario.events.length - 1]?.time ?? 0);
  }

  get afterglow() {
    return this.speed * GLIMPSE;
  }

  get isOver() {
    return this.film.isLast && this.now >= this.film.to;
  }

  /** The run up to the present. One that is over needs no cut, which might come before a crash that has no time. */
  get played() {
    return this.isOver ? this.scenario : this.scenario.until(this.now);
  }

  /** A click takes effect right after all that has happened by now. */
  get clickTime() {
    return Math.max(this.now + 1, 0);
  }

  get takesClicks() {
    return !this.cluster.hasChoices && !this.isOver && this.clickTime < this.scenario.end;
  }

  // ---- films

  /**
   * Returns a film that covers the time, or else the end of the run.
   * @param {Scenario} scenario
   * @param {number} time
   * @param {number} margin how far it reaches back. It reaches twice as far ahead.
   * @returns {Promise<Film>}
   */
  async filmAround(scenario, time, margin = Math.max(SECOND, 2 * this.speed * SECOND)) {
    const film = await this.simulator.view(scenario, time - margin, time + 2 * margin);
    if (film.to < film.from) return this.filmAround(scenario, film.to);
    const isTooFull = film.to <= time && !film.isLast;
    return isTooFull ? this.simulator.view(scenario, time - 1, time + margin) : film;
  }

  /** @param {Film} film */
  insert(film) {
    this.film = film;
    this.now = Math.min(Math.max(this.now, film.beginning), film.to);
    this.refillAt = film.isLast ? Infinity : (this.now + film.to) / 2;
  }

  /**
   * Changes nothing if the simulator refuses the scenario.
   * @param {Scenario} scenario
   * @param {number} time
   */
  async show(scenario, time) {
    const isAtHand = scenario === this.scenario && this.film.covers(time);
    // A click waits for its film. While time stands still, a short one is enough.
    const margin = scenario !== this.scenario && !this.isPlaying ? Math.ceil(this.afterglow) : undefined;
    const film = isAtHand ? undefined : await this.filmAround(scenario, time, margin);
    this.scenario = scenario;
    this.now = time;
    if (film) this.insert(film);
  }

  // ---- moves

  /**
   * Makes a move once the earlier ones are done.
   * @param {() => Promise<void>} move
   */
  async inTurn(move) {
    const done = this.queue.then(move).finally(() => this.pending--);
    this.pending++;
    this.queue = done.catch(() => (this.isPlaying = false));
    await done;
  }

  /** @param {number} time */
  async begin(time) {
    this.now = time;
    this.insert(await this.filmAround(this.scenario, time));
    this.opening ??= this.film.from <= 0 ? this.film : await this.simulator.view(this.scenario, 0, 0);
  }

  /**
   * Of several times that wait for their turn, only the last one is shown.
   * @param {number} time
   */
  seek(time) {
    this.sought = time;
    return this.inTurn(async () => (time === this.sought ? this.show(this.scenario, time) : undefined));
  }

  /**
   * Goes to the next or previous moment at which something happens, but no further than a second.
   * @param {1 | -1} direction
   */
  step(direction) {
    const neighbour = () => {
      const ahead = this.film.steps.filter((time) => direction * (time - this.now) > 0);
      return direction > 0 ? ahead[0] : ahead.pop();
    };
    this.isPlaying = false;
    return this.inTurn(async () => {
      if (neighbour() === undefined) await this.begin(this.now);
      const distance = Math.min(Math.abs((neighbour() ?? Infinity) - this.now), SECOND);
      await this.show(this.scenario, this.now + direction * distance);
    });
  }

  /**
   * Replaces the scenario, so that undo() brings it back.
   * @param {() => [Scenario, number] | Promise<[Scenario, number]>} change returns the new one, and the time to show
   */
  edit(change) {
    return this.inTurn(async () => {
      const before = { scenario: this.scenario, now: this.now };
      await this.show(...(await change()));
      this.earlier.push(before);
    });
  }

  /**
   * Returns the scenario with a line for the present moment. A checker may rely on no value being sent twice. So it
   * drops the later requests that have such a value of the line. If the past has one, the line is not valid.
   * @param {"op" | "fault"} word
   * @param {string} rest what follows the time
   */
  extended(word, rest) {
    const { scenario, phrasebook, clickTime: time } = this;
    const event = { time, line: `${word} ${timeInFile(time)} ${rest}` };
    const own = phrasebook.uniqueParts(event.line);
    const repeats = (/** @type {string} */ line) => phrasebook.uniqueParts(line).some((part) => own.includes(part));
    return scenario.with([...scenario.events.filter((one) => one.time <= time || !repeats(one.line)), event]);
  }

  /** @param {string} rest of the line */
  addFault(rest) {
    return this.edit(() => [this.extended("fault", rest), this.clickTime]);
  }

  removeLaterEvents() {
    return this.edit(() => [this.scenario.with(this.scenario.until(this.now).events), this.now]);
  }

  undo() {
    this.isPlaying = false;
    return this.inTurn(async () => {
      const last = this.earlier[this.earlier.length - 1];
      if (last) await this.show(last.scenario, last.now);
      this.earlier.pop();
    });
  }

  // ---- playing

  /** Whether nothing moves, so that slow motion would only make people wait. */
  isIdle() {
    const { steps, flights } = this.film;
    return (
      !steps.some((time) => this.now - this.afterglow < time && time <= this.now) &&
      !flights.some(({ message, to }) => message.time <= this.now && this.now < Math.min(message.due, to))
    );
  }

  /** @param {number} elapsed real nanoseconds */
  async advance(elapsed) {
    if (!this.isPlaying || this.pending > 0) return;
    const { film, now } = this;
    const hurried = this.isIdle() ? Math.min(now + elapsed, film.steps.find((time) => time > now) ?? Infinity) : now;
    this.now = Math.min(Math.round(Math.max(now + this.speed * elapsed, hurried)), film.to);
    this.isPlaying = !this.isOver;
    if (this.now < this.refillAt) return;
    this.refillAt = Infinity;
    const next = await this.filmAround(this.scenario, this.now).finally(() => {
      if (this.film === film) this.refillAt = film.to;
    });
    if (this.film === film && next.covers(this.now)) this.insert(next);
  }
}
