// @ts-check

/**
 * What the nodes' states say about the picture at one moment: roles, neighbours, links and places on a ring.
 * docs/reference/play.md describes these shapes.
 *
 * @typedef {"neighbours" | "links"} EdgeKind
 */

/**
 * Returns the nodes that a member of a state names, each with its label. Returns undefined if it is no such member.
 * @param {string} name
 * @param {unknown} value
 * @param {string[]} nodes
 */
function edgesIn(name, value, nodes) {
  if (!["neighbours", "links"].includes(name) || !isCollection(value)) return undefined;
  const pairs = Array.isArray(value) ? value.map((node) => [node, ""]) : Object.entries(value);
  if (!pairs.every(([node, label]) => nodes.includes(node) && !isCollection(label))) return undefined;
  return new Map(pairs.map(([node, label]) => [String(node), String(label)]));
}

class Graph {
  /**
   * @param {string[]} nodes
   * @param {(string | undefined)[]} texts their states
   */
  constructor(nodes, texts) {
    const states = texts.map((text) => parse(text ?? "null")).map((state) => (isObject(state) ? state : {}));
    const edges = (/** @type {EdgeKind} */ kind) =>
      new Map(nodes.map((node, i) => [node, edgesIn(kind, states[i][kind], nodes)]));
    this.nodes = nodes;
    this.texts = texts;
    this.states = new Map(nodes.map((node, i) => [node, states[i]]));
    this.edges = { neighbours: edges("neighbours"), links: edges("links") };
  }

  /** @param {string} node */
  roleOf(node) {
    const role = this.states.get(node)?.role;
    return typeof role === "string" ? role : "";
  }

  /** The role that most nodes have. */
  get usualRole() {
    /** @type {Map<string, number>} */
    const counts = new Map();
    for (const node of this.nodes) tally(counts, this.roleOf(node));
    return ranked(counts)[0];
  }

  /**
   * Returns whether any state has this member.
   * @param {EdgeKind} kind
   */
  has(kind) {
    return [...this.edges[kind].values()].some(Boolean);
  }

  /**
   * Returns the ends that the other end names.
   * @param {EdgeKind} kind
   * @param {string[]} ends
   */
  named(kind, ends) {
    return ends.filter((end, i) => this.edges[kind].get(ends[1 - i])?.has(end));
  }

  /** @param {string[]} ends */
  labelOf([a, b]) {
    const labels = [this.edges.links, this.edges.neighbours].map((all) => all.get(a)?.get(b) || all.get(b)?.get(a));
    return labels.find(Boolean) ?? "";
  }

  /** The nodes in the order of their ring, if each has one place on a ring of nodes. Otherwise as they are listed. */
  get order() {
    const positionOf = (/** @type {string} */ node) => {
      const ring = Object.values(this.states.get(node) ?? {}).find(isRing)?.ring ?? {};
      return Object.keys(ring).every((name) => this.nodes.includes(name)) ? Number(ring[node]) : NaN;
    };
    if (this.nodes.map(positionOf).some(Number.isNaN)) return this.nodes;
    return [...this.nodes].sort((a, b) => positionOf(a) - positionOf(b));
  }
}
