// @ts-check

/** Gives each type of message a few letters and a colour, and lists them under the picture. */
class Legend {
  constructor() {
    /** @type {Map<string, { letters: string, tint: string }>} */
    this.badges = new Map();
    byId("legend").replaceChildren();
    this.addSign("person", PERSON, "clients");
  }

  /**
   * Explains a sign of the picture, unless that has been done.
   * @param {string} className
   * @param {string} path
   * @param {string} meaning
   */
  addSign(className, path, meaning) {
    if (byId("legend").querySelector(`.${className}`)) return;
    const item = byId("legend").appendChild(html("li", ""));
    draw(draw(item, "svg", { viewBox: "-8 -8 16 16" }), "path", { class: className, d: path });
    item.append(` ${meaning}`);
  }

  /** @param {string} kind */
  badgeOf(kind) {
    return this.badges.get(kind) ?? this.add(kind);
  }

  /** @param {string} kind */
  add(kind) {
    const words = kind.split(" in ")[0].match(/\p{Lu}?[\p{Ll}\d]+|\p{L}+/gu) ?? ["?"];
    const initials = words.map((word) => word[0].toUpperCase()).join("");
    const whole = words.length > 1 ? initials : words[0];
    const short = whole.length > 4 ? whole.slice(0, 3) : whole;
    const taken = [...this.badges.values()].map(({ letters }) => letters);
    const letters = taken.includes(short) ? `${short.slice(0, 2)}${this.badges.size}` : short;
    const badge = { letters, tint: `tint${(this.badges.size + 1) % TINTS}` };
    byId("legend").append(html("li", "", html("b", badge.tint, letters), ` ${shorten(kind, 30)}`));
    this.badges.set(kind, badge);
    return badge;
  }
}
