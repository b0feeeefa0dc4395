#!/usr/bin/env python3
"""Prints the milliseconds from a click on Kill to the frame that shows it, in Chromium: the median of several clicks.

usage: PYTHONPATH=tests/scripts/more/pages tests/bench/click.py BUILD linked|python|playground
"""

import statistics
import sys
from contextlib import closing

from browsers import Chromium
from play_page import PLAYGROUND, Page
from playing import ROOT

CLICKS = 9
# As in the playground's menu.
FLAGS = "-w lin-kv --node-count 5 --concurrency 2n --rate 1 --latency 100 --time-limit 120 --max-writes-per-key 200"
PROGRAMS = {
    "linked": ["--node", "lin-kv", "--", "--data-dir", "disk"],
    "python": ["--bin", str(ROOT / "tests/programs/search/raft.py"), "--cooperative"],
}

# It starts when the browser gets the release of the button. A timer that is set in a frame fires after the painting.
STOPWATCH = """void (window.took = new Promise((resolve) => {
  document.addEventListener("click", ({ timeStamp }) => {
    const stop = () => resolve(performance.now() - timeStamp);
    const look = () => (document.querySelector("#nodes .killed") ? setTimeout(stop) : requestAnimationFrame(look));
    requestAnimationFrame(look);
  }, { once: true, capture: true });
}))"""


def time_a_kill(page: Page, node: str) -> float:
    page.on_node(node)
    page.browser.run(STOPWATCH)
    page.act("Kill")
    took = float(page.browser.run("window.took"))
    page.click("#undo")
    return took


def measure(page: Page) -> None:
    page.seek(60)
    assert page.now() == 60
    print(round(statistics.median(time_a_kill(page, f"n{i % 5}") for i in range(CLICKS))))


def main(kind: str) -> None:
    with closing(Chromium()) as browser:
        page = Page(browser)
        if kind == "playground":
            page.load(f"{PLAYGROUND}#node=lin-kv")
            measure(page)
        else:
            with page.playing(*FLAGS.split(), "--seed", "1", *PROGRAMS[kind]):
                measure(page)


if __name__ == "__main__":
    main(sys.argv[2])
