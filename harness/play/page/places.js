// @ts-check

/**
 * Where things stand in the picture, whose middle is (0, 0). Nodes stand on a circle, unless their neighbours give them
 * another figure, such as a star or a grid.
 *
 * @typedef {{ x: number, y: number }} Point
 */

const NODE_RADIUS = 36;
const CORNER = { x: 260, y: 200 }; // of the picture, for up to ROOMY_NODES. For more it grows
const ROOMY_NODES = 6;
const BORDER = { x: 70, y: 79 }; // from the outer nodes' centres to the edge, for their clients
const DETOUR = 64; // how far a way bends to avoid a node
const RELAXATIONS = 100;
const SERVICE_CORNER = { x: 36, y: 18 }; // of a service's box, from its centre
const LINK_SAMPLES = 50; // points of a link that must lie outside such a box
/** From the middle of the nodes. A service takes the first one that is free, if possible one that no link crosses. */
const SERVICE_SPOTS = [0, 100, -100].flatMap((y) => [0, 84, -84].map((x) => ({ x, y })));

/** @param {Point} point */
const movedTo = ({ x, y }) => `translate(${x.toFixed(1)} ${y.toFixed(1)})`;

/**
 * @param {Point} a
 * @param {Point} b
 */
const distanceOf = (a, b) => Math.hypot(b.x - a.x, b.y - a.y);

/**
 * @param {Point} a
 * @param {Point} b
 * @param {number} share of the way from a to b
 */
const pointBetween = (a, b, share) => ({ x: a.x + share * (b.x - a.x), y: a.y + share * (b.y - a.y) });

/**
 * @param {Point[]} points
 * @param {number[]} weights
 */
function middleOf(points, weights = points.map(() => 1)) {
  const total = weights.reduce((sum, weight) => sum + weight);
  const mean = (/** @type {keyof Point} */ axis) => points.reduce((sum, p, i) => sum + weights[i] * p[axis], 0) / total;
  return { x: mean("x"), y: mean("y") };
}

/** @param {Point[]} points */
const narrowestGap = (points) => Math.min(...points.flatMap((a, i) => points.slice(0, i).map((b) => distanceOf(a, b))));

// ---- figures

/**
 * Stretches a figure until it fills a rectangle.
 * @param {Point[]} points
 * @param {Point} corner
 */
function stretched(points, corner) {
  const along = (/** @type {keyof Point} */ axis) => {
    const all = points.map((point) => point[axis]);
    const [low, high] = [Math.min(...all), Math.max(...all)];
    return all.map((one) => (high - low < 1e-6 ? 0 : (corner[axis] * (2 * one - low - high)) / (high - low)));
  };
  const ys = along("y");
  return along("x").map((x, i) => ({ x, y: ys[i] }));
}

/**
 * Returns the number of hops between any two nodes (Floyd and Warshall).
 * @param {Graph} graph
 * @param {string[]} nodes
 */
function countHops(graph, nodes) {
  const direct = (/** @type {string[]} */ ends) => (graph.named("neighbours", ends).length > 0 ? 1 : Infinity);
  const hops = nodes.map((a) => nodes.map((b) => (a === b ? 0 : direct([a, b]))));
  for (const via of nodes.keys()) {
    for (const row of hops) {
      for (const to of nodes.keys()) row[to] = Math.min(row[to], row[via] + hops[via][to]);
    }
  }
  return hops;
}

/**
 * Moves the points until their distances are close to the hops (stress majorization).
 * @param {Point[]} start
 * @param {number[][]} hops
 */
function relaxed(start, hops) {
  const points = [...start];
  for (let round = 0; round < RELAXATIONS; round++) {
    for (const [i, row] of hops.entries()) {
      const own = points[i];
      const wanted = points.map((other, k) => pointBetween(other, own, row[k] / (distanceOf(other, own) || 1)));
      const weights = row.map((count) => count && count ** -2);
      points[i] = middleOf(wanted, weights);
    }
  }
  return points;
}

/**
 * Returns the figure of the hops, turned so that the nodes have the most room.
 * @param {Point[]} circle
 * @param {number[][]} hops
 * @param {Point} corner
 */
function figureOf(circle, hops, corner) {
  // To start from, nodes are placed by their hops from two outer ones. From the circle alone a grid would get twisted.
  const outer = hops.filter((row) => row.includes(Math.max(...hops.flat())));
  const other = outer.find((row) => row[hops.indexOf(outer[0])] > 0) ?? outer[0];
  const start = circle.map(({ x, y }, i) => ({ x: outer[0][i] + x / 3, y: other[i] + y / 3 }));
  const points = relaxed(start, hops);
  const turns = Array.from({ length: 180 }, (_, degrees) => {
    const { x: sin, y: cos } = onCircle(0.5 + degrees / 360, 1);
    const turned = points.map(({ x, y }) => ({ x: x * cos - y * sin, y: x * sin + y * cos }));
    return stretched(turned, corner);
  });
  const gaps = turns.map(narrowestGap);
  const best = turns[gaps.indexOf(Math.max(...gaps))];
  // The first node goes to the upper left.
  return best.map(({ x, y }) => ({ x: best[0].x > 0 ? -x : x, y: best[0].y > 0 ? -y : y }));
}

class Places {
  /** @param {Graph} graph */
  constructor(graph) {
    const nodes = graph.order;
    const scale = Math.max(1, Math.sqrt(nodes.length / ROOMY_NODES));
    this.corner = { x: scale * CORNER.x, y: scale * CORNER.y };
    const inner = { x: this.corner.x - BORDER.x, y: this.corner.y - BORDER.y };
    const circle = nodes.map((_, i) => onCircle((nodes.length % 2 === 0 ? i - 0.5 : i) / nodes.length, 1));
    const hops = countHops(graph, nodes);
    // A full mesh, a line and a graph in pieces are clearest on the circle.
    const diameter = Math.max(...hops.flat());
    const figure = diameter > 1 && diameter < nodes.length - 1 ? figureOf(circle, hops, inner) : undefined;
    const points = figure && narrowestGap(figure) > 2 * NODE_RADIUS ? figure : stretched(circle, inner);
    this.nodes = new Map(nodes.map((node, i) => [node, points[i]]));
    /** @type {Map<string, Point>} */
    this.services = new Map();
  }

  /**
   * Any name that is no node's is a service, and gets its place now.
   * @param {string} name
   */
  of(name) {
    return this.nodes.get(name) ?? this.services.get(name) ?? entry(this.services, name, this.freeSpot());
  }

  freeSpot() {
    const middle = this.nodes.size > 2 ? middleOf([...this.nodes.values()]) : { x: 0, y: 130 };
    const taken = [...this.nodes.values(), ...this.services.values()];
    const spots = SERVICE_SPOTS.map(({ x, y }) => ({ x: middle.x + x, y: middle.y + y }));
    const free = spots.filter((spot) => taken.every((place) => distanceOf(place, spot) > 2 * NODE_RADIUS));
    return free.find((spot) => !this.isOnLink(spot)) ?? free[0] ?? middle;
  }

  /**
   * Returns whether a link between two nodes would run through a service at this spot.
   * @param {Point} spot
   * @returns {boolean}
   */
  isOnLink(spot) {
    const nodes = [...this.nodes.keys()];
    const shares = Array.from({ length: LINK_SAMPLES }, (_, i) => i / LINK_SAMPLES);
    const isInside = (/** @type {Point} */ { x, y }) =>
      Math.abs(x - spot.x) <= SERVICE_CORNER.x && Math.abs(y - spot.y) <= SERVICE_CORNER.y;
    return nodes.some((src, i) =>
      nodes.slice(0, i).some((dest) => shares.some((share) => isInside(this.along({ src, dest }, share)))),
    );
  }

  /**
   * Returns the three points of the Bézier curve between two places. It is straight, unless a node is in the way.
   * @param {string} src
   * @param {string} dest
   */
  way(src, dest) {
    const [from, to] = [this.of(src), this.of(dest)];
    const length = distanceOf(from, to);
    const middle = pointBetween(from, to, 0.5);
    const normal = { x: (from.y - to.y) / length, y: (to.x - from.x) / length };
    const asideOf = (/** @type {Point} */ { x, y }) => (x - middle.x) * normal.x + (y - middle.y) * normal.y;
    const isBlocked = [...this.nodes.values()].some(
      (place) => distanceOf(place, middle) < length / 2 - 1 && Math.abs(asideOf(place)) < NODE_RADIUS,
    );
    // It bends inwards, and passes below a node in the middle, whose clients are above it.
    const bend = isBlocked ? 2 * DETOUR * Math.sign(asideOf({ x: 1, y: NODE_RADIUS })) : 0;
    return [from, { x: middle.x + bend * normal.x, y: middle.y + bend * normal.y }, to];
  }

  /**
   * Returns a point on the way from the rim of one node to that of another, and the direction there.
   * @param {{ src: string, dest: string }} ends
   * @param {number} share of the way that lies behind it
   * @param {number} aside how far it is to the right
   */
  along({ src, dest }, share, aside = 0) {
    const margin = NODE_RADIUS + 14;
    if (src === dest) {
      const { x, y } = onCircle(share, margin);
      return { x: this.of(src).x + x, y: this.of(src).y + y, degrees: 360 * share };
    }
    const [from, control, to] = this.way(src, dest);
    const skipped = Math.min(margin / distanceOf(from, to), 0.5);
    const part = skipped + share * (1 - 2 * skipped);
    const [a, b] = [pointBetween(from, control, part), pointBetween(control, to, part)];
    const { x, y } = pointBetween(a, b, part);
    const angle = Math.atan2(b.y - a.y, b.x - a.x);
    return { x: x - aside * Math.sin(angle), y: y + aside * Math.cos(angle), degrees: (180 * angle) / Math.PI };
  }
}
