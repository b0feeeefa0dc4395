// @ts-check

/** The pane with the C source. It follows the turns of the nodes, as harness/play/handlers.c has recorded them. */

const LOOK_BACK = 120 * SECOND;

/**
 * Returns the turns that people can see in the picture. A timer that sends nothing and changes no state is left out.
 * @param {Film} film
 */
function visibleTurns(film) {
  const deeds = new Set([
    ...[...film.copies.values()].map(([{ message }]) => `${message.src} ${message.time}`),
    ...[...film.remarks.values()].flat().map(({ node, time }) => `${node} ${time}`),
  ]);
  const turns = film.turns.map(({ at, node, message, functions }) => ({
    time: at + film.beginning,
    node,
    message: film.copies.get(message)?.[0].message,
    functions,
  }));
  return turns.filter(({ node, time, message }) => message || deeds.has(`${node} ${time}`));
}

/** @typedef {ReturnType<typeof visibleTurns>[number]} VisibleTurn */

/** @param {VisibleTurn} turn */
const turnInWords = ({ node, message }) =>
  `${node}: ${message ? `${shorten(message.kind, 40)} from ${message.src}` : "a timer"}`;

/**
 * Chooses where to begin reading. A peer's message often passes a dispatcher first, so the names decide: raft_append
 * leads to follower_append(). The other functions of the turn are one click away.
 * @param {Definition[]} entered
 * @param {VisibleTurn} turn
 */
function handlerAmong(entered, { message }) {
  const first = entered.find(({ listing }) => !listing.path.startsWith("common/")) ?? entered[0];
  if (!message || isClient(message.src)) return first;
  const word = message.kind.split(" ")[0].replace(/_ok$/, "").split("_").pop();
  const namesakes = entered.filter(({ name }) => `_${name}`.includes(`_${word}`));
  const handler = namesakes.find(({ name }) => /(^|_)(handle|on|receive)(_|$)/.test(name));
  if (!first.name.startsWith("handle")) return handler ?? first;
  return handler ?? entered.find(({ name }) => name.includes("_on_")) ?? namesakes[0] ?? first;
}

/**
 * Fills a menu, and acts on its chosen item, now and at each change.
 * @template T
 * @param {string} id
 * @param {{ items: T[], chosen?: T, words: (item: T) => string, act: (item?: T) => void }} choice
 */
function offerChoice(id, { items, chosen, words, act }) {
  const menu = inputById(id);
  menu.replaceChildren(...items.map((item, i) => new Option(words(item), String(i), false, item === chosen)));
  menu.disabled = items.length === 0;
  menu.onchange = () => act(items[Number(menu.value)]);
  act(chosen);
}

class HandlerPane {
  /** @param {Player} player */
  constructor(player) {
    this.player = player;
    /** @type {Film | undefined} */
    this.film = undefined;
    /** @type {{ film: Film, turns: VisibleTurn[] }[]} The player's film, and perhaps the one before it. */
    this.periods = [];
    /** @type {string | undefined} Stands for the turns that are shown. They stay the same in a new film. */
    this.shown = undefined;

    const path = sourcePathOf(player.cluster.program);
    byId("code").hidden = textOfFile(path) === "";
    const { definitions } = Listing.of(path);
    this.showDefinition(definitions.find(({ name }) => name.startsWith("handle")) ?? definitions[0]);
  }

  /** @param {Definition} definition */
  showDefinition({ listing, element }) {
    setText(byId("code-file"), listing.path);
    refill(byId("listing"), [listing], () => [listing.element]);
    byId("listing").scrollTo(0, element.offsetTop);
  }

  /**
   * @param {Film} film
   * @param {VisibleTurn} [turn]
   */
  showTurn({ functions }, turn) {
    const places = turn?.functions.map((number) => functions[number - 1]) ?? [];
    const entered = places.map(({ file, line }) => Listing.of(file).definitionAt(line));
    /** @type {Set<Element>} */
    const elements = new Set(entered.map(({ element }) => element));
    offerChoice("entered", {
      items: entered,
      chosen: turn && handlerAmong(entered, turn),
      words: ({ name }) => `ran ${name}()`,
      act: (chosen) => {
        if (chosen) this.showDefinition(chosen);
        for (const one of byId("listing").querySelectorAll(".definition")) {
          one.classList.toggle("present", one === chosen?.element);
          one.classList.toggle("entered", elements.has(one));
        }
      },
    });
  }

  /**
   * The last turn may be older than the player's film. Until that is known, the pane stays as it is.
   * @param {Film} film
   */
  async lookBack(film) {
    const { simulator, scenario } = this.player;
    const periods = this.periods;
    this.periods = [];
    const earlier = await simulator.view(scenario, film.from - LOOK_BACK, film.from).catch(() => new Film([], 0));
    if (film !== this.film) return;
    this.periods = [...periods, { film: earlier, turns: earlier.covers(film.from) ? visibleTurns(earlier) : [] }];
    if (playground.pane === this) this.update();
  }

  /** Shows the last moment at which code has run. Of its turns, the selected node and messages come first. */
  update() {
    const { film, now, selected } = this.player;
    if (byId("code").hidden) return;
    if (film !== this.film) [this.film, this.periods] = [film, [{ film, turns: visibleTurns(film) }]];
    const period = this.periods.find(({ turns }) => lastAt(turns, now));
    if (!period && this.periods.length === 1 && film.from > 0) this.lookBack(film);
    if (this.periods.length === 0) return;
    const time = period && lastAt(period.turns, now)?.time;
    const turns = period?.turns.filter((turn) => turn.time === time) ?? [];
    const own = turns.filter(({ node }) => selected && "node" in selected && selected.node === node);
    const chosen = own.find(({ message }) => message) ?? own[0] ?? turns.find(({ message }) => message) ?? turns[0];
    const shown = JSON.stringify([time, turns.map(turnInWords), chosen?.node]);
    if (shown === this.shown) return;
    this.shown = shown;
    setText(byId("code-time"), time === undefined ? "" : `at ${timeInWords(time)}`);
    offerChoice("turns", {
      items: turns,
      chosen,
      words: turnInWords,
      act: (turn) => this.showTurn(period?.film ?? film, turn),
    });
  }
}
