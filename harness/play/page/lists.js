// @ts-check

/** The two lists under the states: the last operations and faults, and the scenario's lines around the present. */

const HISTORY_SHOWN = 6;
const EVENTS_SHOWN = 3; // on each side of the present

/**
 * @param {Player} player
 * @param {Operation | Fault} line
 */
function drawHistoryLine(player, line) {
  const time = html("time", "", timeInWords(line.time));
  if (line.type === "fault") return html("li", "fault", time, drawWords(line.text));
  const { words, mood } = describeOperation(player, line);
  const remark = mood === "wrong" || mood === "joint" ? "(see the verdict)" : (line.error ?? "");
  return html("li", `op ${mood}`, time, drawWords(`${line.node} ${words} ${remark}`));
}

/** @param {Player} player */
function showHistory(player) {
  const lines = player.film.historyAt(player.now).slice(-HISTORY_SHOWN);
  refill(byId("history"), [player.wrong, ...lines], () => lines.map((line) => drawHistoryLine(player, line)));
}

/** @param {Player} player */
function showEvents(player) {
  const { scenario, now, cluster } = player;
  const past = countWhile(scenario.events, ({ time }) => time <= now);
  const remove = (/** @type {ScenarioEvent} */ event) =>
    player.edit(() => [player.scenario.with(player.scenario.events.filter((one) => one !== event)), player.now]);
  const isNew = refill(byId("events"), [scenario, past], () =>
    scenario.events.slice(Math.max(past - EVENTS_SHOWN, 0), past + EVENTS_SHOWN).map((event) => {
      const go = button(timeInWords(event.time), () => player.seek(event.time), "Go there");
      const row = html("li", event.time > now ? "dim" : "", go, drawWords(player.phrasebook.event(event.line)));
      if (!cluster.hasChoices && event.time <= scenario.end) row.append(button("remove", () => remove(event)));
      return row;
    }),
  );
  if (!isNew) return;
  // Long lines wrap, so the list may scroll. The present stays in its middle.
  const list = byId("events");
  const present = list.querySelector(".dim")?.getBoundingClientRect().top ?? Infinity;
  list.scrollTop += Math.min(present - list.getBoundingClientRect().top - list.clientHeight / 2, list.scrollHeight);
}
