// @ts-check

/**
 * Corrects the links from a run to its store. They are written for the run's own folder, but a browser may have come
 * by a symbolic link: `latest`, `current`, or `shrunk` in the folder of the original run.
 */
(() => {
  const nav = document.getElementById("store");
  if (!nav) return;
  const folders = location.pathname.split("/").slice(0, -1);
  const isBelowOriginal = folders[folders.length - 1] === "shrunk";
  const [parent, name] = folders.slice(0, isBelowOriginal ? -1 : undefined).slice(-2);
  // Below its original, a shrunk run is as deep in the store as in its own folder.
  const isHigher = ["latest", "current"].includes(name) && parent !== nav.dataset.workload;
  for (const link of nav.querySelectorAll('a[href^="../"]')) {
    const path = link.getAttribute("href")?.slice(isHigher ? "../".length : 0) ?? "";
    // `eddy serve` makes a new list at its root, also if it serves only the folder of one workload.
    link.setAttribute("href", location.protocol === "file:" ? path : path.replace(/index\.html$/, ""));
  }
})();
