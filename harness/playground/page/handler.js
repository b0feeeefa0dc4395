// @ts-check

/** The pane with the C source. It follows the turns of the nodes, as harness/play/handlers.c has recorded them. */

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
 * Chooses where to begin reading. The first functions of a turn may only pass its message on.
 * @param {Definition[]} entered
 * @param {VisibleTurn} turn
 */
function handlerAmong(entered, { message }) {
  const [type] = message?.kind.split(" ") ?? [];
  return entered.find(({ name }) => type && `_${name}`.endsWith(`_${type}`)) ?? entered[0];
}

class HandlerPane {
  /** @param {Player} player */
  constructor(player) {
    this.player = player;
    /** @type {Film | undefined} */
    this.film = undefined;
    /** @type {VisibleTurn[]} */
    this.turns = [];
    /** @type {string | undefined} Stands for the turns that are shown. They stay the same in a new film. */
    this.shown = undefined;

    const path = sourcePathOf(player.cluster.program);
    byId("code").hidden = textOfFile(path) === "";
    this.showDefinition(Listing.of(path).definitions[0]);
  }

  /** @param {Definition} definition */
  showDefinition({ listing, element }) {
    setText(byId("code-file"), listing.path);
    refill(byId("listing"), [listing], () => [listing.element]);
    byId("listing").scrollTo(0, element.offsetTop);
  }

  /**
   * Fills a row with buttons of which one is pressed, and acts on that one.
   * @template T
   * @param {string} id
   * @param {{ items: T[], chosen?: T, words: (item: T) => string, act: (item?: T) => void }} choice
   */
  offer(id, { items, chosen, words, act }) {
    const buttons = items.map((item) => button(words(item), () => choose(item)));
    const choose = (/** @type {T | undefined} */ item) => {
      for (const [i, one] of buttons.entries()) one.setAttribute("aria-pressed", String(items[i] === item));
      act(item);
    };
    const row = byId(id);
    row.replaceChildren(...buttons);
    choose(chosen);
    if (chosen) row.scrollLeft = buttons[items.indexOf(chosen)].offsetLeft - row.clientWidth / 2;
  }

  /**
   * @param {Film} film
   * @param {VisibleTurn} [turn]
   */
  showTurn({ functions }, turn) {
    const places = turn?.functions.map((number) => functions[number - 1]) ?? [];
    const entered = places.map(({ file, line }) => Listing.of(file).definitionAt(line));
    this.offer("entered", {
      items: entered,
      chosen: turn && handlerAmong(entered, turn),
      words: ({ name }) => name,
      act: (chosen) => {
        if (chosen) this.showDefinition(chosen);
        for (const one of byId("listing").querySelectorAll(".definition")) {
          one.classList.toggle("present", one === chosen?.element);
          one.classList.toggle(
            "entered",
            entered.map(({ element }) => element).some((element) => element === one),
          );
        }
      },
    });
  }

  /** Shows the last moment at which code has run. Of its turns, that of the selected node comes first. */
  update() {
    const { film, now, selected } = this.player;
    if (film !== this.film) [this.film, this.turns] = [film, visibleTurns(film)];
    const time = lastAt(this.turns, now)?.time;
    const turns = this.turns.filter((turn) => turn.time === time);
    const chosen = turns.find(({ node }) => selected && "node" in selected && selected.node === node) ?? turns[0];
    const shown = JSON.stringify([time, turns.map(turnInWords), chosen?.node]);
    if (shown === this.shown) return;
    this.shown = shown;
    setText(
      byId("code-time"),
      time === undefined ? "Press Step to see the code that runs next." : `at ${timeInWords(time)}`,
    );
    this.offer("turns", { items: turns, chosen, words: turnInWords, act: (turn) => this.showTurn(film, turn) });
  }
}
