// @ts-check

/**
 * The controls for one kind of request: its button, and then its phrase with a field for each blank.
 *
 * `read` returns the value in EDN, or throws what is wrong with it.
 * @typedef {{ parts: (Node | string)[], read: () => string }} RequestForm
 */

const FIELD_MAX = 34; // characters of width

/**
 * @param {string} label
 * @param {string} value
 */
function requestField(label, value) {
  const input = Object.assign(document.createElement("input"), { value, spellcheck: false });
  const fit = () => (input.style.width = `${Math.min(input.value.length + 2.5, FIELD_MAX)}ch`);
  input.setAttribute("aria-label", label);
  input.addEventListener("input", fit);
  return input;
}

/**
 * A list may get more items, so it has one field for the whole value. The words behind it say what that means.
 * @param {Phrasebook} phrasebook
 * @param {Offer} offer
 */
function wholeValueForm(phrasebook, { f, value }) {
  if (value === undefined) return { parts: [], read: () => "nil" };
  const [input, meaning] = [requestField(`value of ${f}`, value), html("span", "dim")];
  const explain = () => setText(meaning, phrasebook.fill(f, input.value.trim(), "asked") ?? "");
  input.addEventListener("input", explain);
  const read = () => {
    if (valuesIn(input.value).length > 1) throw new Error(`"${f}" needs one value, such as ${value}`);
    return input.value;
  };
  return { parts: [input, meaning], read };
}

/**
 * @param {Phrasebook} phrasebook
 * @param {Offer} offer
 */
function phraseForm(phrasebook, { f, value = "nil" }) {
  const phrase = phrasebook.find(f, value, "asked");
  if (!phrase || [...phrase.blanks.keys()].some((blank) => phrasebook.isList(blank))) return undefined;
  const fields = new Map(
    [...phrase.blanks].map(([blank, content]) => [blank, requestField(`${blank.slice(1)} of ${f}`, content)]),
  );
  const contentOf = (/** @type {string} */ blank) => {
    const content = fields.get(blank)?.value ?? "";
    if (valuesIn(content).length === 1) return content;
    throw new Error(`"${blank.slice(1)}" needs one value, such as ${phrase.blanks.get(blank)}`);
  };
  return {
    parts: phrase.words.split(BLANK).map((part) => fields.get(part) ?? part),
    read: () => phrase.pattern.replace(BLANK, contentOf),
  };
}

/**
 * @param {Phrasebook} phrasebook
 * @param {Offer} offer
 * @param {Map<string, string>} typed has and gets what the user has put into the fields, by their labels
 * @param {(form: RequestForm) => unknown} send
 */
function drawRequest(phrasebook, offer, typed, send) {
  const form = phraseForm(phrasebook, offer) ?? wholeValueForm(phrasebook, offer);
  const submit = () => send(form);
  const element = html("span", "request", button(offer.f, submit), ...form.parts);
  for (const input of element.querySelectorAll("input")) {
    const label = input.getAttribute("aria-label") ?? "";
    input.value = typed.get(label) ?? input.value;
    input.dispatchEvent(new Event("input"));
    input.addEventListener("input", () => typed.set(label, input.value));
    input.addEventListener("keydown", ({ key }) => key === "Enter" && submit());
  }
  return element;
}
