// @ts-check

/**
 * Marks the printed lines that only repeat a message, such as `Received {"src": ...}`, whatever their format.
 *
 * Such a line names the type of a message that its node got or sent at that time. Its other words are in the message,
 * or only say that there is one. So `No handler for {"src": ...}` is no echo, and neither is `got add, total 7`.
 */

/** How many echoes there are. */
const echoCount = (() => {
  const NEAR = 8; // steps with messages before and after a line, since threads and pipes print early or late ...
  const NEAR_TIME = run.simulated ? 100e3 : Infinity; // ... within this time
  const LOGGER_SHARE = 0.8; // of the messages in one direction, see areLoggers()
  const FILLER = new Set(
    `receive received receiving recv recvd rx got get read incoming inbound in input stdin handle handling handler
    processing send sends sent sending tx outgoing outbound out output stdout write writing reply replied replying
    respond responding response request req res resp rpc message msg line raw json src dest dst body payload type id
    from to for of with a an the is node self info debug trace level time ts root main some none nil null undefined
    string str number object array map b 0`.split(/\s+/),
  );
  const NOISE = [
    /\x1b\[[\d;]*m/g, // colours
    /\d{4}[-/]\d\d[-/]\d\dT?|\d?\d:\d\d:\d\d([.,]\d+)?(Z|[-+]\d\d:?\d\d)?|\b\d{10,}(\.\d+)?/g, // dates and times
    /^\W*\d+\.\d+/g, // seconds since the start
    /[\w./-]+\.[a-z]+:\d+/g, // places in the source
    /\bid\W{1,4}\d+/g, // the network's number of the message
  ];

  /** @param {string} text */
  const wordsOf = (text) =>
    text
      .replace(/([a-z])([A-Z])/g, "$1 $2")
      .toLowerCase()
      .match(/[\p{L}\p{N}]+/gu) ?? [];

  /**
   * Go prints a raw body as the numbers of its bytes.
   * @param {string} line
   */
  const cleaned = (line) =>
    NOISE.reduce(
      (text, noise) => text.replace(noise, " "),
      line.replace(/\[(123 [\d ]+ 125)\]/, (_, bytes) => String.fromCharCode(...bytes.split(" ").map(Number))),
    );

  /** @type {Map<Message, Set<string>>} */
  const vocabularies = new Map();
  /** @param {Message} message */
  const vocabulary = (message) =>
    vocabularies.get(message) ??
    entry(vocabularies, message, new Set(wordsOf(`${message.src} ${message.dest} ${message.body}`)));
  const typeWords = new Map([...new Set(messages.map(({ type }) => type))].map((type) => [type, wordsOf(type)]));

  /**
   * Returns what a line says beyond the message that it comes closest to; undefined if it names none.
   * @param {string} line
   * @param {Step[]} nearby
   */
  function compare(line, nearby) {
    const text = cleaned(line);
    const all = new Set(wordsOf(text));
    /** @type {{ rest: string[], message: Message } | undefined} */
    let best;
    for (const { got, sent } of nearby) {
      for (const message of got ? [got, ...sent] : sent) {
        if (message.type === "" || !typeWords.get(message.type)?.every((word) => all.has(word))) continue;
        // What was cut for its length cannot be compared. One line may tell of a message to several nodes.
        const isCut = text.includes(" ... ") || (message.body.includes(" ... ") && !parse(message.body));
        const rest = [...(isCut ? wordsOf(text.replace(/\{.*\}/, " ")) : all)].filter(
          (word) =>
            !FILLER.has(word) &&
            !vocabulary(message).has(word) &&
            !sent.some(({ type, dest }) => type === message.type && dest === word),
        );
        // A line that names read_ok also names read.
        const gain = best ? best.rest.length - rest.length || message.type.length - best.message.type.length : 1;
        if (gain > 0) best = { rest, message };
        if (rest.length === 0) return best;
      }
    }
    return best;
  }

  /**
   * Words are the logger's own if they come with most of the messages that a node gets or sends, and with every type.
   * @param {Message[]} logged
   * @param {Message[]} all
   */
  function areLoggers(logged, all) {
    const types = new Set(logged.map(({ type }) => type));
    return types.size > 1 && logged.length > LOGGER_SHARE * all.length && all.every(({ type }) => types.has(type));
  }

  /**
   * Returns what a node has printed. An object that is spread over indented lines counts as one line.
   * @param {Step[]} own
   */
  function printsOf(own) {
    /** @type {{ step: Step, lines: Line[] }[]} */
    const prints = [];
    let isOpen = false;
    for (const step of own) {
      for (const line of step.lines.filter(({ kind }) => kind === "print")) {
        if (isOpen && /^[\s})\]]/.test(line.text)) prints[prints.length - 1].lines.push(line);
        else prints.push({ step, lines: [line] });
        isOpen = /[{([]$/.test(line.text) || (isOpen && /^\s/.test(line.text));
      }
    }
    return prints;
  }

  let count = 0;
  lanes.forEach((_, lane) => {
    const own = steps.filter((step) => step.lane === lane && isInWindow(step));
    const [got, sent] = [own.flatMap((step) => step.got ?? []), own.flatMap((step) => step.sent)];
    /** @type {Map<string, { lines: Line[], message: Message }[]>} by what they say beyond the message */
    const alike = new Map();
    const busy = own.filter((step) => step.got || step.sent.length > 0);
    for (const { step, lines } of printsOf(own)) {
      const i = countWhile(busy, ({ index }) => index < step.index);
      const around = [...busy.slice(Math.max(i - NEAR, 0), i).reverse(), ...busy.slice(i, i + NEAR)];
      const nearby = [step, ...around.filter((one) => one !== step && Math.abs(one.time - step.time) <= NEAR_TIME)];
      const found = compare(lines.map(({ text }) => text).join(" "), nearby);
      if (found) entry(alike, found.rest.join(" "), []).push({ lines, message: found.message });
    }
    for (const [rest, found] of alike) {
      const logged = found.map(({ message }) => message);
      if (rest !== "" && !areLoggers(logged, got) && !areLoggers(logged, sent)) continue;
      for (const line of found.flatMap(({ lines }) => lines)) line.echo = true;
      count += found.length;
    }
  });
  return count;
})();
