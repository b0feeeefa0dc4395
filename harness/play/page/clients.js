// @ts-check

/** The clients of a node in the picture: a figure above or below it, with their last request or its answer. */

const CLIENT_DISTANCE = NODE_RADIUS + 30; // from the node's centre
const CLIENT_SIZE = 24;
const LETTER_WIDTH = 8.45; // in the font of stage.css
const ANSWER_SHOWN = 2 * SECOND;
const PERSON = "M0 -7.5a3.5 3.5 0 1 0 .01 0zM-6 7a6 6.5 0 0 1 12 0z";

/**
 * Returns the words for an operation, and its class: "wrong" or "joint" if the verdict says so, or else its outcome.
 * @param {Player} player
 * @param {Operation} op
 */
function describeOperation({ phrasebook, wrong }, { time, worker, outcome, f, value }) {
  const named = outcome === "ok" ? wrong.find((one) => one.time === time && one.worker === worker) : undefined;
  const sign = named && !named.isJoint ? "✗" : { invoke: "…", ok: "✓", fail: "✗", info: "?" }[outcome];
  const words = `${sign} ${phrasebook.operation(f, value, outcome === "ok" ? "answered" : "asked")}`;
  return { words, mood: named ? (named.isJoint ? "joint" : "wrong") : outcome };
}

/**
 * Returns where the clients of a node stand. They step outwards if another node is there.
 * @param {Places} places
 * @param {Point} node
 */
function clientSpot(places, { x, y }) {
  const spot = { x, y: y + (y > NODE_RADIUS ? CLIENT_DISTANCE : -CLIENT_DISTANCE) };
  const isFree = [...places.nodes.values()].every((other) => distanceOf(other, spot) > NODE_RADIUS + CLIENT_SIZE);
  return isFree ? spot : { x: x + Math.sign(x) * (BORDER.x - CLIENT_SIZE / 2), y };
}

/**
 * Returns how far words may reach to the left and right of a spot: to a node, or halfway to other clients.
 * @param {Places} places
 * @param {Point} spot
 */
function roomAround(places, spot) {
  const walls = [...places.nodes.values()].flatMap((node) => {
    const clients = clientSpot(places, node);
    const isBeside = Math.abs(node.y - spot.y) < NODE_RADIUS + CLIENT_SIZE / 2;
    return [
      ...(isBeside ? [node.x + Math.sign(spot.x - node.x) * (NODE_RADIUS + 6)] : []),
      ...(Math.abs(clients.y - spot.y) < CLIENT_SIZE ? [(clients.x + spot.x) / 2] : []),
    ];
  });
  return {
    left: Math.max(-places.corner.x, ...walls.filter((x) => x < spot.x)) + 2,
    right: Math.min(places.corner.x, ...walls.filter((x) => x > spot.x)) - 2,
  };
}

class Clients {
  /**
   * @param {SVGElement} group to draw into
   * @param {Places} places
   * @param {string} node
   */
  constructor(group, places, node) {
    this.group = group;
    this.node = node;
    this.place = places.of(node);
    this.spot = clientSpot(places, this.place);
    this.room = roomAround(places, this.spot);
  }

  /**
   * An arrow leads to the node while a request is open, and back if it succeeds.
   * @param {Operation & { words: string, mood: string } | undefined} op
   * @param {number} others how many more requests are open
   */
  draw(op, others) {
    const { place, spot, room } = this;
    const whole = op ? `${others > 0 ? `(+${others}) ` : ""}${op.words}` : "";
    const letters = Math.floor((room.right - room.left - CLIENT_SIZE) / LETTER_WIDTH) - 1;
    const words = letters > 1 ? shorten(whole, letters) : "";
    const width = CLIENT_SIZE + (words === "" ? 0 : (words.length + 1) * LETTER_WIDTH);
    const left = Math.max(room.left, Math.min(spot.x - width / 2, room.right - width));
    const degrees = (Math.atan2(spot.y - place.y, spot.x - place.x) * 180) / Math.PI;
    const [near, far] = [NODE_RADIUS, distanceOf(place, spot) - CLIENT_SIZE / 2];
    const arrow = { invoke: `M${near + 2} 0l7 -4v8z`, ok: `M${far - 2} 0l-7 -4v8z` };
    const head = op?.outcome === "invoke" || op?.outcome === "ok" ? arrow[op.outcome] : "";
    const figure = draw(this.group, "g", { class: op?.mood ?? "" });
    draw(figure, "title", {}, op ? `${whole} ${op.error ?? ""}` : `The clients of ${this.node}`);
    draw(figure, "path", { d: `M${near} 0H${far}${head}`, transform: `${movedTo(place)} rotate(${degrees})` });
    draw(figure, "rect", { x: left, y: spot.y - CLIENT_SIZE / 2, width, height: CLIENT_SIZE, rx: CLIENT_SIZE / 2 });
    draw(figure, "path", { d: PERSON, class: "person", transform: movedTo({ x: left + CLIENT_SIZE / 2, y: spot.y }) });
    draw(figure, "text", { x: left + CLIENT_SIZE, y: spot.y }, words);
    return figure;
  }

  /** @param {Player} player */
  update(player) {
    const { film, now, cluster } = player;
    const { node } = this;
    const recent = film.clientsAt(node, now).filter((op) => op.outcome === "invoke" || now - op.time < ANSWER_SHOWN);
    const last = recent.pop();
    const op = last && { ...last, ...describeOperation(player, last) };
    const others = recent.filter(({ outcome }) => outcome === "invoke").length;
    const exist = op !== undefined || (cluster.nodes.indexOf(node) < cluster.workers && !film.liars.has(node));
    refill(this.group, [JSON.stringify(op), others, exist], () => (exist ? [this.draw(op, others)] : []));
  }
}
