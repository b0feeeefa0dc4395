// @ts-check

/** What outlasts the page: the browser's storage, and the clipboard. A browser may refuse both. */

/** @type {Map<string, string>} What the browser has refused to store lasts as long as the page. */
const unstored = new Map();

/** @param {string} key */
function stored(key) {
  try {
    return unstored.get(key) ?? localStorage.getItem(key) ?? undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns whether the text will survive a reload.
 * @param {string} key
 * @param {string} text
 */
function store(key, text) {
  try {
    localStorage.setItem(key, text);
    unstored.delete(key);
  } catch {
    unstored.set(key, text);
  }
  return !unstored.has(key);
}

/**
 * Says the words, and then whether the link is in the clipboard.
 * @param {string} link
 * @param {string} words
 * @param {string} wordsIfCopied
 */
async function shareLink(link, words, wordsIfCopied) {
  say(words);
  await navigator.clipboard?.writeText(link).then(
    () => say(wordsIfCopied),
    () => undefined,
  );
}
