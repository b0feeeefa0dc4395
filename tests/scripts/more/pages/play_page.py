"""The page of `eddy play` and of the playground, as a player uses it. Each action returns once the page shows it."""

from __future__ import annotations

import json
import shutil
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from tempfile import mkdtemp
from typing import Any
from unittest import SkipTest

from browsers import SELECT_ALL, TIMEOUT_S, Browser, Chromium, Firefox
from playing import BUILD, contains, equal, run_tests, serving

PLAYGROUND = (BUILD / "playground/index.html").as_uri()
IS_IDLE = "document.querySelector('#cluster[aria-busy=false]')"
IS_JUDGED = f"{IS_IDLE} && !document.querySelector('#verdict.stale')"
DIAGRAM_FITS = """document.getElementById('scroller').clientWidth > 0 &&
  document.getElementById('diagram').getAttribute('width') >= document.getElementById('scroller').clientWidth"""

# The page has asked for each frame earlier than this script, so it has drawn when the condition is tested.
WAIT = """new Promise((resolve) => {
  const look = () => ((%s) ? resolve(true) : requestAnimationFrame(look));
  requestAnimationFrame(look);
})"""

# Returns the middle of an element, if a mouse can reach it.
AIM = """(selector, text, place) => {
  const target = [...document.querySelectorAll(selector)].filter((one) => one.textContent.includes(text))[place];
  if (!target) throw new Error(`there is no ${selector} ${text}`);
  target.scrollIntoView({ block: "nearest" });
  const { x, y, width, height } = target.getBoundingClientRect();
  const point = [x + width / 2, y + height / 2].map(Math.round);
  if (!target.contains(document.elementFromPoint(...point))) throw new Error(`${selector} ${text} is covered`);
  return point;
}"""


def poll(probe: Callable[[], Any], describe: Callable[[], str]) -> Any:
    """Returns the first result that is true."""
    deadline = time.monotonic() + TIMEOUT_S
    while not (result := probe()):
        assert time.monotonic() < deadline, describe()
        time.sleep(0.02)
    return result


def labelled(label: str) -> str:
    return f"[aria-label={json.dumps(label)}]"


class Page:
    def __init__(self, browser: Browser) -> None:
        self.browser = browser

    @property
    def chromium(self) -> Chromium:
        assert isinstance(self.browser, Chromium)
        return self.browser

    # ---- looking

    def wait(self, condition: str = IS_IDLE) -> None:
        self.browser.run(WAIT % condition)

    def each(self, selector: str, member: str = "textContent") -> list[Any]:
        return list(self.browser.run(f"[...document.querySelectorAll({json.dumps(selector)})].map((e) => e.{member})"))

    def text(self, selector: str) -> str:
        return " ".join(self.each(selector))

    def await_text(self, selector: str, part: str) -> None:
        poll(lambda: part in self.text(selector), lambda: f"no {part!r} in {self.text(selector)[:2000]!r}")

    def verdict(self) -> str:
        return str(self.browser.run(f"{WAIT % IS_JUDGED}.then(() => document.getElementById('verdict').textContent)"))

    def now(self) -> float:
        """In seconds."""
        return float(self.each("#time", "value")[0]) / 1e9

    def events(self) -> list[str]:
        """The scenario's operations and faults around the present, without their times."""
        return [line for line in self.each("#events .words", "title") if not line.startswith("final")]

    def flights(self, selector: str = "g") -> list[str]:
        """The messages under way, as "n0 to n1"."""
        return sorted(label.split(" from ")[-1] for label in self.each(f"#flights {selector} title"))

    def role(self, node: str) -> str:
        return self.text(f"{labelled(f'node {node}')} .role")

    def shows_as_text(self, selector: str, markup: str) -> None:
        """The markup must have an element whose name or id is `evil`."""
        contains(self.text(selector), markup)
        equal(self.each("evil, #evil"), [])

    # ---- opening

    def load(self, url: str) -> None:
        self.browser.open("about:blank")  # or a new fragment would not load the page again
        self.browser.open(url)
        self.wait()

    @contextmanager
    def playing(self, *arguments: str | Path) -> Iterator[None]:
        """Opens the page of `eddy play`, and stops it at the time 0."""
        with serving(*arguments) as port:
            try:
                self.load(f"http://127.0.0.1:{port}/")
                self.seek(0)
                yield
            finally:
                self.browser.open("about:blank")

    @contextmanager
    def frame(self, selector: str) -> Iterator[None]:
        """Waits for the page's only frame. Meanwhile, selectors are for that."""
        self.wait(f"document.querySelector('{selector}')")
        self.browser.command("SwitchToFrame", id=0)
        try:
            yield
        finally:
            self.browser.command("SwitchToFrame", id=None)

    @contextmanager
    def diagram(self, control: str = "#switch") -> Iterator[None]:
        """Switches to the other view. Meanwhile, selectors are for that."""
        self.click(control)
        with self.frame("#report iframe"):
            # Firefox answers a script with null if the blank page gives way to the diagram meanwhile.
            poll(lambda: self.browser.run("document.querySelectorAll('#drawing *').length"),
                 lambda: "the diagram is empty")
            poll(lambda: self.browser.run(DIAGRAM_FITS), lambda: "the diagram does not fit its frame")
            yield
        self.click("#switch")

    def seek(self, seconds: float) -> None:
        """Sets the slider by a script, since a mouse hits no exact time."""
        slider = f"Object.assign(document.getElementById('time'), {{ value: {round(seconds * 1e9)} }})"
        self.browser.run(f"{slider}.dispatchEvent(new Event('input'))")
        self.wait()

    # ---- the mouse and the keyboard

    def aim(self, selector: str, text: str, place: int) -> tuple[int, int]:
        """Returns the middle of one of the elements that have this text."""
        x, y = self.browser.run(f"({AIM})(...{json.dumps([selector, text, place])})")
        return x, y

    def click(self, selector: str, text: str = "", place: int = 0) -> None:
        """Clicks on one of the elements that have this text. It waits for the verdict, which may move them."""
        aim = f"() => ({AIM})(...{json.dumps([selector, text, place])})"
        self.browser.click_at(*self.browser.run(f"{WAIT % IS_JUDGED}.then({aim})"))
        self.wait()

    def keys(self, keys: str) -> None:
        self.browser.keys(keys)
        self.wait()

    def act(self, button: str) -> None:
        self.click("#actions button", button)

    def on_node(self, node: str, *buttons: str) -> None:
        self.click(labelled(f"node {node}"))
        for button in buttons:
            self.act(button)

    def on_flight(self, way: str, button: str, place: int = 0) -> None:
        """`place` counts the messages on this way in the order in which they have appeared."""
        self.click("#flights g", f" from {way}", place)
        self.act(button)

    def ask(self, node: str, f: str, value: str | None = None, **blanks: str) -> None:
        self.on_node(node)
        for name, typed in {"value": value, **blanks}.items():
            if typed is not None:
                self.browser.press(labelled(f"{name} of {f}"), SELECT_ALL)
                self.browser.keys(typed)
        self.act(f)

    def complete(self, node: str, f: str, value: str) -> None:
        """Sends a request, and steps to its outcome."""
        self.ask(node, f, value)
        self.step_until(lambda: "…" not in self.each("#history .op .words", "title")[-1])

    def step_until(self, condition: Callable[[], object]) -> None:
        for _ in range(100):
            if condition():
                return
            self.click("#step")
        raise AssertionError(f"it has not happened by {self.now()} s")

    def save(self) -> Path:
        """Returns the downloaded file."""
        folder = Path(mkdtemp(dir=Path.cwd()))
        self.chromium.download_to(folder)
        self.click("#save")
        self.await_text("#message", ": eddy sim ")
        self.click("#dismiss")
        files = poll(lambda: [file for file in folder.glob("*.scenario") if file.stat().st_size], lambda: "no file")
        return Path(files[0])


def in_firefox() -> Firefox:
    """Starts Firefox, or skips the test."""
    if not shutil.which("firefox-esr") and not shutil.which("firefox"):
        raise SkipTest("no Firefox")
    return Firefox()


def run_in_chromium(about: str, module: dict[str, Any]) -> int:
    """As run_tests(). Each test gets a Page, and must leave no error on the console."""
    with closing(Chromium()) as browser:

        def run(test: Callable[[Page], None]) -> None:
            browser.resize(1280, 800)
            browser.complaints()
            test(Page(browser))
            equal(browser.complaints(), [])

        return run_tests(about, module, run)
