// @ts-check

/**
 * Arranges the diagram. Time goes down, but not to scale: whatever needs words has a row of its own, so that no two
 * texts overlap.
 *
 * Words stand right (`side` is 1) or left (-1) of a lane, or where there is more room (0). What nodes print or change
 * is their `output`, which has a column beside the arrows. `changes` take the place of `text`; they are put into words
 * only when they come into view. A block has the rows of one step, which begins at `y`. A fold is what is left out
 * between two steps.
 *
 * @typedef {{ y: number, lane: number, side: number, style: string, text: string, found: boolean, row: number }} Words
 * @typedef {{ y: number, style: string, text: string, found: boolean, changes?: Change[] }} Output
 * @typedef {{ step: Step, top: number, bottom: number, y: number, words: Words[], output: Output[] }} Block
 * @typedef {{ y: number, text: string, from: number, to: number }} Fold
 */

const TEXT_ROW = 16;
const ARRIVAL_ROW = 8;
const LINES_SHOWN = 4; // of one step; the inspector has all
const FOLD_MIN = 4; // fewer messages are left out without a row that says so

/**
 * A printed line without the date and the node's name that loggers put in front: its place in the diagram says both.
 * @param {string} line
 * @param {string} name
 */
function withoutPrefix(line, name) {
  const rest = line.replace(/^\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+Z? /, "");
  return rest !== line && rest.startsWith(`${name} `) ? rest.slice(name.length + 1) : rest;
}

/** Gives each step, and each message that it sends, its height. */
class Layout {
  /**
   * @param {Shown} shown
   * @param {Filter} filter
   */
  constructor(shown, filter) {
    this.shown = shown;
    this.filter = filter;
    /** @type {Block[]} */
    this.blocks = [];
    /** @type {Fold[]} */
    this.folds = [];
    /** @type {Map<Message, number>} */
    this.departures = new Map();
    this.height = 4;
    this.outputEnd = 0; // the height of the last row of output; 0: there is none
    shown.steps.forEach((step, i) => {
      this.addFold(shown.steps[i - 1], step.index);
      this.addStep(step);
    });
    this.addFold(shown.steps[shown.steps.length - 1], steps.length);
    this.height = Math.max(this.height, this.outputEnd) + TEXT_ROW;
  }

  /**
   * @param {Step | undefined} before
   * @param {number} to the index of the next step that is shown
   */
  addFold(before, to) {
    const from = before ? before.index + 1 : 0;
    const folded = steps
      .slice(from, to)
      .flatMap(({ sent }) => sent.filter((message) => this.shown.folded.has(message)));
    const types = [...new Set(folded.map(({ type }) => type))].join(", ");
    const leaps = before && steps[to] && isInWindow(before) !== isInWindow(steps[to]);
    if (!leaps && folded.length < FOLD_MIN) return;
    const text = leaps
      ? "⋯ the messages in between are not on this page"
      : `⋯ ${folded.length} repeated messages: ${shorten(types, 40)}`;
    this.height += TEXT_ROW;
    this.folds.push({ y: this.height - 3, text, from, to });
  }

  /** @param {Step} step */
  addStep(step) {
    const { lane, fault, lost } = step;
    const top = this.height;
    const output = this.addOutput(step);
    /** @type {Words[]} */
    const words = [];
    const say = (/** @type {string} */ style, /** @type {string} */ text, side = 0) => {
      this.height += TEXT_ROW;
      words.push({ y: this.height - 4, lane, side, style, text, found: matches(this.filter, text), row: rowOf(step) });
    };

    if (fault) say("fault", fault.text);
    else if (step.timeout) say("lost told", step.timeout);
    else if (lost) say(lost.told ? "lost told" : "lost", `lost: ${lost.dropped}`, lost.to >= lost.from ? 1 : -1);
    else if (step.got) this.height += ARRIVAL_ROW;
    const y = fault || lost || step.timeout ? this.height - 8 : step.got ? this.height : top + 8;

    if (replacements.has(step.index)) say("replaced told", replacements.get(step.index)?.where ?? "");
    this.addDepartures(step, words);
    this.height = Math.max(this.height, top + ARRIVAL_ROW, this.outputEnd);
    this.blocks.push({ step, top, bottom: this.height, y, words, output });
  }

  /**
   * Returns the rows of output of a step that begins at the present height.
   * @param {Step} step
   */
  addOutput(step) {
    const lines = linesOf(this.filter, step);
    const first = lines
      .filter((line, i) => i < LINES_SHOWN || line.told || matches(this.filter, line.text))
      .slice(0, 50);
    /** @type {Output[]} */
    const output = [];
    const say = (/** @type {string} */ style, /** @type {string} */ text) => {
      this.outputEnd = this.height + TEXT_ROW * (output.length + 1);
      output.push({ y: this.outputEnd - 2, style, text, found: matches(this.filter, text) });
    };

    for (const { kind, told, text } of first)
      say(`${kind}${told ? " told" : ""}`, withoutPrefix(text, lanes[step.lane]));
    if (first.length < lines.length) say("print", `and ${lines.length - first.length} more`);
    if (step.changes.length > 0) {
      say("change", "");
      output[output.length - 1].changes = step.changes;
    }
    return output;
  }

  /**
   * Messages with the same caption and the same number fan out from one row.
   * @param {Step} step
   * @param {Words[]} words
   */
  addDepartures({ lane, sent }, words) {
    /** @type {Map<string, Message[]>} */
    const fans = new Map();
    for (const message of sent) {
      if (this.shown.messages.has(message))
        entry(fans, `${message.row} ${message.untrue} ${message.caption}`, []).push(message);
    }
    for (const fan of fans.values()) {
      const [{ caption, untrue, row }] = fan;
      const text = `${caption}${untrue ? " (forged)" : ""}`;
      this.height += TEXT_ROW;
      const style = `caption${fan.some(({ told }) => told) ? " told" : ""}`;
      const found = fan.some(({ body }) => matches(this.filter, body));
      for (const message of fan) this.departures.set(message, this.height);
      for (const side of new Set(fan.map(({ from, to }) => (to >= from ? 1 : -1)))) {
        words.push({ y: this.height - 4, lane, side, style, text, found, row });
      }
      if (fan.some((message) => message === decisive && message.dropped)) this.height += TEXT_ROW; // see drawArrow()
    }
  }

  /**
   * Returns the block of a step, or of the last one before it that is shown.
   * @param {number} index
   * @returns {Block | undefined}
   */
  blockOf(index) {
    return this.blocks[Math.max(countWhile(this.blocks, ({ step }) => step.index <= index) - 1, 0)];
  }
}
