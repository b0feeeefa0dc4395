// @ts-check

/** The two lists under the states: the last operations and faults, and the scenario's lines around the present. */

const HISTORY_SHOWN = 6;
const EVENTS_SHOWN = 3; // on each side of the present

/** @param {Player} player */
function showHistory({ film, now }) {
  const lines = film.historyAt(now).slice(-HISTORY_SHOWN);
  const wordsOf = (/** @type {Operation | Fault} */ line) =>
    line.type === "fault" ? line.text : `${line.node} ${operationWords(line)} ${line.error ?? ""}`;
  refill(byId("history"), lines, () =>
    lines.map((line) => html("li", line.type, html("time", "", timeInWords(line.time)), drawWords(wordsOf(line)))),
  );
}

/** @param {Player} player */
function showEvents(player) {
  const { scenario, now, cluster } = player;
  const past = countWhile(scenario.events, ({ time }) => time <= now);
  const remove = (/** @type {ScenarioEvent} */ event) =>
    player.edit(() => [player.scenario.with(player.scenario.events.filter((one) => one !== event)), player.now]);
  refill(byId("events"), [scenario, past], () =>
    scenario.events.slice(Math.max(past - EVENTS_SHOWN, 0), past + EVENTS_SHOWN).map((event) => {
      const go = button(timeInWords(event.time), () => player.seek(event.time), "Go there");
      const row = html("li", event.time > now ? "dim" : "", go, drawWords(event.line.replace(/\s+\S+/, "")));
      if (!cluster.hasChoices && event.time <= scenario.end) row.append(button("remove", () => remove(event)));
      return row;
    }),
  );
}
