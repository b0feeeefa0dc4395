// @ts-check

/** The tutorial: the menu of its failing runs, and a pane with the chapter that opens at the section of the run. */

/**
 * @param {string} type
 * @param {string} text
 */
const dataAddress = (type, text) => `data:${type},${encodeURIComponent(text)}`;

class Tutorial {
  /** @param {() => unknown} willTurn is called before a link in a chapter leads to another place */
  constructor(willTurn) {
    this.willTurn = willTurn;
    /** @type {string | undefined} */
    this.run = undefined;
    /** @type {string | undefined} Where a link has led: the name of a chapter's file, and an anchor behind a slash. */
    this.place = undefined;
    const runs = [...textsMatching(/\/tutorial\/(.*)\.scenario$/)];
    /** The scenario of each run, by its name in links. Chapter 10 comes after chapter 9. */
    this.runs = new Map(runs.sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true })));
    this.pane = Object.assign(html("article", ""), { id: "chapter", hidden: true, tabIndex: 0 });
    this.pane.setAttribute("aria-label", "The chapter");
    const beside = Object.assign(html("div", "", this.pane), { id: "beside" });
    byId("cluster").before(beside);
    beside.append(byId("cluster"), byId("report"));
    for (const name of this.runs.keys()) byId("tutorial-menu").append(new Option(this.field(name, "title"), name));
  }

  /**
   * @param {string} run
   * @param {"title" | "chapter" | "section"} key
   */
  field(run, key) {
    return commentsOf(this.runs.get(run) ?? "", key)[0];
  }

  /**
   * @param {string} [run] without one, the pane is hidden
   * @param {string} [place] to read in place of the run's section
   */
  show(run, place) {
    const [name, anchor = ""] = place?.split("/") ?? [];
    const chapter = `docs/tutorial/${name}.md`;
    [this.run, this.place] = [
      run,
      run !== undefined && textOfFile(chapter) && /^[\w-]*$/.test(anchor) ? place : undefined,
    ];
    inputById("tutorial-menu").value = run ?? "";
    this.pane.hidden = run === undefined;
    if (this.place) this.read(chapter, anchor);
    else if (run !== undefined) this.read(this.field(run, "chapter"), anchorOf(this.field(run, "section")));
  }

  /**
   * A chapter opens in the pane, and a program is downloaded. A link to a file that the page lacks is only text.
   * @param {URL} address
   */
  drawLink({ protocol, href, pathname, hash }) {
    if (protocol === "https:") return Object.assign(html("a", ""), { href, target: "_blank" });
    const [path, download] = [pathname.slice(1), pathname.split("/").pop()];
    const text = textOfFile(path);
    if (!text) return Object.assign(html("span", ""), { title: `${path} in the project` });
    if (!path.endsWith(".md")) return Object.assign(html("a", ""), { href: dataAddress("text/x-c", text), download });
    const link = pageLink("", `tutorial=${this.runsOf(path)[0]}`);
    link.addEventListener("click", async (event) => {
      event.preventDefault();
      this.read(path, hash.slice(1));
      await this.willTurn();
      this.place = `${download?.replace(/\.md$/, "")}/${hash.slice(1)}`;
    });
    return link;
  }

  /** @param {string} chapter */
  runsOf(chapter) {
    return [...this.runs.keys()].filter((run) => this.field(run, "chapter") === chapter);
  }

  /**
   * @param {string} anchor
   * @returns {HTMLElement | null}
   */
  headingAt(anchor) {
    return this.pane.querySelector(`[data-anchor="${anchor}"]`);
  }

  /**
   * @param {string} chapter its path
   * @param {string} anchor of a heading, or "" for the beginning
   */
  async read(chapter, anchor) {
    const resolve = (/** @type {string} */ target) => new URL(target, `file:///${chapter}`);
    const blocks = drawMarkdown(textOfFile(chapter), {
      link: (target) => this.drawLink(resolve(target)),
      image: (target) => dataAddress("image/svg+xml", textOfFile(resolve(target).pathname.slice(1))),
    });
    this.pane.replaceChildren(...blocks);
    for (const run of this.runsOf(chapter)) {
      const isOpen = run === this.run;
      const note = html("small", "dim", isOpen ? "this run" : pageLink("▶ open its run", `tutorial=${run}`));
      this.headingAt(anchorOf(this.field(run, "section")))?.append(" ", note);
    }
    // A heading has its place only when the pictures above it have their sizes.
    await Promise.allSettled([...this.pane.querySelectorAll("img")].map((image) => image.decode()));
    if (blocks[0].isConnected) this.pane.scrollTop = this.headingAt(anchor)?.offsetTop ?? 0;
  }
}
