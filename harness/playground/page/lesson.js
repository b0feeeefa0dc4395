// @ts-check

/**
 * A node's lesson is its first comment, and the assumptions in its record. Each command `eddy sim` in them becomes a
 * link to its run. If the command replays a scenario, that file's comments tell the story of the run.
 */

/** In a comment, only a command with a prompt is complete. */
const SIM_COMMAND = /^(?:\t\$ build\/bin\/)?eddy sim (.*)/;

/**
 * Returns the scenario of a command. Its flags follow those of the file that it replays, and its arguments for the node
 * replace the file's.
 * @param {string} command
 */
function scenarioOfCommand(command) {
  const words = ` ${SIM_COMMAND.exec(command)?.[1]}`.replace(/ (2>&1|\|).*| (-q|--trace|--transcript)\b/g, "");
  const [replay = "", file] = / --replay (\S+)/.exec(words) ?? [];
  const [flags, args] = words.replace(replay, "").split(" -- ");
  return (file ? textOfFile(file) : "format 3\nrun\n").replace(/^run\b.*/m, (line) => {
    const [oldFlags, oldArgs] = line.split(" -- ");
    return [oldFlags + flags, args ?? oldArgs].filter(Boolean).join(" -- ");
  });
}

/**
 * Returns the paragraphs of a scenario's comments. Only a line with nothing but "#" ends a paragraph.
 * @param {string} scenario
 */
function storyOf(scenario) {
  const lines = [...scenario.matchAll(/^# ?(.*)/gm)].map(([, text]) => text);
  return lines.join("\n").split("\n\n").filter(Boolean);
}

/**
 * @param {string} text
 * @param {string} fragment
 */
const pageLink = (text, fragment) => Object.assign(html("a", "", text), { href: `#${fragment}` });

class Lesson {
  /** @param {NodeFacts} facts */
  constructor(facts) {
    const [comment] = textOfFile(sourcePathOf(facts.name)).split("*/");
    this.facts = facts;
    this.text = comment
      .replace(/^[/ ]\* ?/gm, "")
      .replace(/ *\\\n\s*/g, " ")
      .trim();
    /** Those that break an assumption come first. */
    this.commands = [
      ...facts.breaks.map(({ command }) => command),
      ...this.text.split("\n").filter((line) => SIM_COMMAND.test(line)),
    ];
    /** The scenario of each command, by its number in links. */
    this.runs = new Map(this.commands.map((command, i) => [String(i + 1), scenarioOfCommand(command)]));
  }

  /**
   * @param {string} text
   * @param {string} command
   */
  linkTo(text, command) {
    return pageLink(text, `node=${this.facts.name}&lesson=${this.commands.indexOf(command) + 1}`);
  }

  /** @param {Break} one */
  drawBreak({ assumes, command }) {
    return html(
      "span",
      "",
      ...drawRecordText(`The program assumes ${assumes}: `),
      this.linkTo("see why", command),
      ". ",
    );
  }

  /**
   * An indented paragraph is a table, a picture or a command.
   * @param {string} text
   */
  drawParagraph(text) {
    const drawLine = (/** @type {string} */ line) =>
      SIM_COMMAND.test(line) ? ["\t", this.linkTo(`▶ ${line.replace(/.*?bin\//, "")}`, line), "\n"] : [`${line}\n`];
    if (/^\s/m.test(text)) return html("pre", "", ...text.split("\n").flatMap(drawLine));
    return html("p", "", ...drawRecordText(text));
  }

  /** @param {Puzzle[]} puzzles those about this node */
  draw(puzzles) {
    const { title, source, breaks } = this.facts;
    return [
      html("h2", "", title, " ", html("small", "dim", ...drawRecordText(source ?? ""))),
      ...this.text.split("\n\n").map((paragraph) => this.drawParagraph(paragraph)),
      html("p", "", ...breaks.map((one) => this.drawBreak(one))),
      ...puzzles.map((one) => html("p", "", "A puzzle: ", pageLink(one.field("title"), `puzzle=${one.name}`))),
    ];
  }

  /**
   * Returns nothing for a random run.
   * @param {string} number
   */
  drawStory(number) {
    return storyOf(this.runs.get(number) ?? "").map((paragraph) => this.drawParagraph(paragraph));
  }

  drawWayBack() {
    return pageLink(`Back to ${this.facts.title}`, `node=${this.facts.name}`);
  }

  /**
   * Says which of its runs this is.
   * @param {string} number
   */
  drawRun(number) {
    const [broken, command] = [this.facts.breaks[Number(number) - 1], this.commands[Number(number) - 1]];
    if (broken) return drawRecordText(`The program assumes ${broken.assumes}. This run breaks that assumption. `);
    return drawRecordText(`This is the run of \`${command.replace(/.*?bin\/| (2>&1|\|).*/g, "")}\`. `);
  }
}
