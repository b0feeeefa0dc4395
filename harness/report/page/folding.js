// @ts-check

/**
 * Decides which steps and messages the diagram shows. eddy has marked the messages that only repeat earlier ones. They
 * fold away, with what nodes habitually print or change on such occasions.
 *
 * @typedef {{
 *   type: string, node: string, sought?: RegExp, fold: boolean, echoes: boolean, opened: Set<number>,
 * }} Filter
 *   `echoes` shows the lines that only repeat a message;
 *   `opened` has the steps that the reader has unfolded
 */

/** The steps in which nothing happens but repetitions. */
const routine = (() => {
  const HABIT_MIN = 5; // times
  const HABIT_SHARE = 0.2; // of a node's steps without news

  const isOld = (/** @type {Message | undefined} */ message) => !message || (message.repeats && !message.told);
  const habitsOf = (/** @type {Step} */ { lane, lines, changes }) => [
    ...lines.filter(({ echo }) => !echo).map(({ text }) => `${lane} says ${text.replace(/\d+/g, "0")}`),
    ...changes.map(({ member }) => `${lane} changes ${member}`),
  ];
  const quiet = steps.filter((step) => !step.fault && [step.got, step.lost, ...step.sent].every(isOld));
  /** @type {Map<string | number, number>} */
  const counts = new Map();
  for (const step of quiet) for (const key of [step.lane, ...new Set(habitsOf(step))]) tally(counts, key);

  const seen = new Set();
  return new Set(
    quiet.filter((step) => {
      const least = Math.max(HABIT_MIN, HABIT_SHARE * (counts.get(step.lane) ?? 0));
      const habits = habitsOf(step);
      const usual = habits.every((habit) => seen.has(habit) && (counts.get(habit) ?? 0) >= least);
      for (const habit of habits) seen.add(habit);
      return usual && !replacements.has(step.index) && !step.lines.some((line) => line.told);
    }),
  );
})();

/**
 * Returns the pattern for a search. Rows, captions and JSON differ in the signs between their words, as in `key: 7`,
 * `key 7` and `"key":7`. So any such signs stand for any others, unless there is nothing else to search for.
 * @param {string} typed
 */
function patternOf(typed) {
  const between = /[\s":,{}]+/;
  const words = /\w/.test(typed) ? typed.split(between) : [typed];
  const literal = (/** @type {string} */ word) => word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  return typed === "" ? undefined : new RegExp(words.map(literal).join(between.source), "i");
}

/**
 * @param {Filter} filter
 * @param {string} text
 */
const matches = (filter, text) => filter.sought?.test(text) ?? false;

/**
 * Whether a search finds the line. It leaves out an echo if it finds the message itself.
 * @param {Filter} filter
 * @param {Step} step
 * @param {Line} line
 */
const isFound = (filter, { got, sent }, { text, echo }) =>
  matches(filter, text) && !(echo && [got, ...sent].some((message) => message && matches(filter, message.body)));

/**
 * Returns the lines of a step without the echoes that are hidden.
 * @param {Filter} filter
 * @param {Step} step
 */
const linesOf = (filter, step) =>
  step.lines.filter((line) => !line.echo || filter.echoes || isFound(filter, step, line));

/**
 * Returns the steps and messages to show, and the messages that are only folded.
 * @param {Filter} filter
 */
function applyFilter(filter) {
  const isOpen = (/** @type {Step} */ step) =>
    !filter.fold || filter.opened.has(step.index) || step.lines.some((line) => isFound(filter, step, line));
  const passing = messages.filter(
    ({ type, src, dest }) =>
      (filter.type === "" || type === filter.type) &&
      (filter.node === "" || src === filter.node || dest === filter.node),
  );
  const shown = new Set(
    passing.filter(
      (message) =>
        !message.repeats ||
        message.told ||
        matches(filter, message.body) ||
        isOpen(steps[message.sent]) ||
        message.ends.some((end) => isOpen(steps[end]) || !routine.has(steps[end])),
    ),
  );
  const speaks = (/** @type {Step} */ step) =>
    filter.type === "" &&
    (filter.node === "" || lanes[step.lane] === filter.node) &&
    linesOf(filter, step).length + step.changes.length > 0 &&
    (isOpen(step) || !routine.has(step));
  const hasArrow = (/** @type {Step} */ { got, lost, sent }) =>
    [got, lost, ...sent].some((one) => one && shown.has(one));
  return {
    steps: steps.filter(
      (step) =>
        step.fault || step.timeout || [homeStep, failureStep].includes(step.index) || hasArrow(step) || speaks(step),
    ),
    messages: shown,
    folded: new Set(passing.filter((message) => !shown.has(message))),
  };
}
/** @typedef {ReturnType<typeof applyFilter>} Shown */
