// @ts-check

/** A link has a scenario in zlib's format, whose checksum shows damage, and in URL-safe Base64. */

const LINK_MAX = 32000; // characters
const SCENARIO_MAX = 1000000; // bytes, from a link or a file

/** @type {Record<string, new (format: string) => TransformStream<Uint8Array, Uint8Array>>} */
const streams = Object(globalThis); // older TypeScript does not know the two that compress

/**
 * Returns what comes out of a filter, or undefined as soon as that is more than `max` bytes.
 * @param {string | Uint8Array} input
 * @param {TransformStream<Uint8Array, Uint8Array>} filter
 * @param {number} max
 */
async function filtered(input, filter, max) {
  const reader = new Blob([input]).stream().pipeThrough(filter).getReader();
  const output = new Uint8Array(max);
  for (let length = 0; ;) {
    const { value } = await reader.read();
    if (!value) return output.subarray(0, length);
    if (length + value.length > max) return undefined;
    output.set(value, length);
    length += value.length;
  }
}

/** @param {string} text */
async function packScenario(text) {
  const bytes = await filtered(text, new streams.CompressionStream("deflate"), (LINK_MAX / 4) * 3);
  if (!bytes || new Blob([text]).size > SCENARIO_MAX) {
    throw new Error("This scenario is too large for a link. Save it, and share the file.");
  }
  const base64 = btoa(String.fromCharCode(...bytes));
  return base64.replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
}

/** @param {string} packed */
async function unpackScenario(packed) {
  const tooLarge = (/** @type {string} */ limit) =>
    new Error(`The link is too large: the limit is ${limit}. Ask for the scenario as a file.`);
  const inflate = async () => {
    const binary = atob(packed.replace(/-/g, "+").replace(/_/g, "/"));
    const deflated = Uint8Array.from(binary, (character) => character.charCodeAt(0));
    return filtered(deflated, new streams.DecompressionStream("deflate"), SCENARIO_MAX);
  };
  if (packed.length > LINK_MAX) throw tooLarge(`${LINK_MAX} characters`);
  const bytes = await inflate().catch(() => {
    throw new Error("The link is damaged, or its end is cut off. Copy the whole link again.");
  });
  if (!bytes) throw tooLarge(`a scenario of ${SCENARIO_MAX} bytes`);
  return new TextDecoder().decode(bytes);
}
