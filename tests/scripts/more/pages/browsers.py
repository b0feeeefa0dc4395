"""Headless browsers for tests, with one interface. They need nothing but Python's own library.

Chromium is driven through chromedriver, with WebDriver's protocol. Firefox takes the same commands itself, in the
protocol Marionette. Neither resolves the name of a host, so they reach only files and 127.0.0.1.
"""

from __future__ import annotations

import base64
import json
import os
import shutil
import socket
import subprocess
import tempfile
import time
import urllib.error
import urllib.request
from abc import ABC, abstractmethod
from collections.abc import Sequence
from pathlib import Path
from typing import Any

ELEMENT = "element-6066-11e4-a52e-4f735466cecf"  # the key of an element's id, as the standard has it
ARROW_LEFT, ARROW_RIGHT, HOME, END, ENTER = "\ue012", "\ue014", "\ue011", "\ue010", "\ue007"
TAB = "\ue004"
SELECT_ALL = "\ue009a"  # for press(), which holds Control to its end
TIMEOUT_S = 120
CAPABILITIES = {"timeouts": {"script": TIMEOUT_S * 1000}}

# The texts of the elements that a reader sees without scrolling: no box cuts them off, and nothing covers them.
VISIBLE = """[...document.querySelectorAll(%s)].filter((element) => {
  const box = element.getBoundingClientRect();
  for (let outer = element.parentElement; outer; outer = outer.parentElement) {
    const clip = outer.getBoundingClientRect();
    const sticksOut = box.top < clip.top - 1 || box.bottom > clip.bottom + 1;
    if (sticksOut && getComputedStyle(outer).overflowY !== "visible") return false;
  }
  return box.width > 0 && box.top >= 0 && box.bottom <= innerHeight && box.left >= 0 && box.right <= innerWidth;
}).map((element) => (element.innerText ?? element.textContent).replace(/\\s+/g, " ").trim())"""


class Browser(ABC):
    """One window, at first of 1280 by 800 pixels. A command that fails raises a RuntimeError."""

    @abstractmethod
    def command(self, name: str, **arguments: Any) -> Any:
        """Runs a command of WebDriver, by the name that it has in Marionette."""

    @abstractmethod
    def resize(self, width: int, height: int) -> None:
        """Sets the size that the page has."""

    @abstractmethod
    def close(self) -> None:
        """Ends the browser."""

    def open(self, url: str) -> None:
        self.command("Navigate", url=url)

    def reload(self) -> None:
        self.command("Refresh")

    def run(self, script: str) -> Any:
        """Returns the value of an expression, and waits for it if it is a promise."""
        return self.command("ExecuteScript", script=f"return {script}", args=[])

    def find(self, selector: str, using: str = "css selector") -> str:
        return str(self.command("FindElement", using=using, value=selector)[ELEMENT])

    def press(self, selector: str, keys: str) -> None:
        """Types into an element. An input for files takes a path."""
        self.command("ElementSendKeys", id=self.find(selector), text=keys)

    def keys(self, keys: str) -> None:
        """Types wherever the focus is."""
        strokes = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self.command("PerformActions", actions=[{"type": "key", "id": "keyboard", "actions": strokes}])

    def click_on(self, selector: str, using: str = "css selector") -> None:
        """Clicks with the mouse. That fails if the element is hidden or covered."""
        self.command("ElementClick", id=self.find(selector, using))

    def click_at(self, x: int, y: int, times: int = 1, pause_ms: int = 0) -> None:
        """Clicks on a point of the window. Firefox cannot click on a group in an SVG in any other way.

        Only the clicks of one call make a double click.
        """
        move = {"type": "pointerMove", "x": x, "y": y, "duration": 0}
        click: list[dict[str, Any]] = [{"type": "pointerDown", "button": 0}, {"type": "pointerUp", "button": 0}]
        steps = [move, *click, *[{"type": "pause", "duration": pause_ms}, *click] * (times - 1)]
        self.command("PerformActions", actions=[{"type": "pointer", "id": "mouse", "actions": steps}])
        self.command("ReleaseActions")

    def click(self, text: str) -> None:
        """Clicks on the first button or text of the diagram that has these words."""
        self.click_on(f'//*[(self::button or local-name()="text") and contains(., "{text}")]', "xpath")

    def sees(self, selector: str) -> list[str]:
        return list(self.run(VISIBLE % json.dumps(selector)))

    def screenshot(self) -> bytes:
        """Returns what the window shows, as a PNG."""
        return base64.b64decode(self.command("TakeScreenshot", full=False))


class Chromium(Browser):
    ROUTES = {
        "Navigate": "POST /url",
        "Refresh": "POST /refresh",
        "ExecuteScript": "POST /execute/sync",
        "FindElement": "POST /element",
        "ElementSendKeys": "POST /element/{id}/value",
        "ElementClick": "POST /element/{id}/click",
        "PerformActions": "POST /actions",
        "ReleaseActions": "DELETE /actions",
        "SwitchToFrame": "POST /frame",
        "TakeScreenshot": "GET /screenshot",
    }
    # With these, Chromium prepares a new process or frame for each page, and further ones for toolbars that nobody sees.
    WASTEFUL = [
        "BackForwardCache",
        "RenderDocument",
        "SpareRendererForSitePerProcess",
        "InitialWebUI",
        "WebUIOmniboxPopup",
        "WebUIOmniboxAimPopup",
    ]
    FLAGS = [
        "--headless=new",
        *(["--no-sandbox"] if os.geteuid() == 0 else []),  # as root, Chromium does not start with its sandbox
        "--disable-gpu",
        "--disable-background-networking",
        "--disable-component-update",
        f"--disable-features={','.join(WASTEFUL)}",
        "--no-proxy-server",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
    ]

    def __init__(self) -> None:
        self.driver = subprocess.Popen(["chromedriver", "--port=0"], stdout=subprocess.PIPE, text=True)
        assert self.driver.stdout is not None
        line = ""
        while "on port" not in line or "successfully" not in line:
            line = self.driver.stdout.readline()
            if not line:
                raise RuntimeError("chromedriver did not start")
        self.base = f"http://127.0.0.1:{line.rstrip().rstrip('.').split()[-1]}/session"
        wanted = {**CAPABILITIES, "goog:chromeOptions": {"args": self.FLAGS}, "goog:loggingPrefs": {"browser": "ALL"}}
        session = self.call("POST", "", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]
        self.base += f"/{session}"
        self.resize(1280, 800)

    def call(self, method: str, path: str, body: dict[str, Any] | None = None) -> Any:
        data = json.dumps(body or {}).encode() if method == "POST" else None
        request = urllib.request.Request(self.base + path, data, {"Content-Type": "application/json"}, method=method)
        try:
            with urllib.request.urlopen(request, timeout=TIMEOUT_S) as reply:
                return json.load(reply)["value"]
        except urllib.error.HTTPError as error:
            raise RuntimeError(json.load(error)["value"]["message"]) from None

    def command(self, name: str, **arguments: Any) -> Any:
        method, path = self.ROUTES[name].format(**arguments).split()
        return self.call(method, path, arguments)

    def devtools(self, name: str, **arguments: Any) -> None:
        """Runs a command of Chromium's own protocol."""
        self.call("POST", "/goog/cdp/execute", {"cmd": name, "params": arguments})

    def resize(self, width: int, height: int) -> None:
        screen = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False}
        self.devtools("Emulation.setDeviceMetricsOverride", **screen)

    def download_to(self, folder: Path) -> None:
        self.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(folder))

    def drop(self, file: Path, x: int = 200, y: int = 200, others: Sequence[Path] = ()) -> None:
        """Drags a file onto the page, and the others along with it."""
        dragged = {"items": [], "files": [str(one) for one in (file, *others)], "dragOperationsMask": 1}
        for step in ("dragEnter", "dragOver", "drop"):
            self.devtools("Input.dispatchDragEvent", type=step, x=x, y=y, data=dragged)

    def complaints(self) -> list[str]:
        """Errors on the console since the last call. Firefox has no such command."""
        entries = self.call("POST", "/se/log", {"type": "browser"})
        return [entry["message"] for entry in entries if entry["level"] == "SEVERE"]

    def close(self) -> None:
        try:
            self.call("DELETE", "")
        finally:
            self.driver.kill()
            self.driver.wait()


class Firefox(Browser):
    # Marionette itself turns off updates, telemetry and the like.
    PREFERENCES = {
        "marionette.port": 0,  # any that is free
        "network.dns.disabled": True,
        "network.trr.mode": 5,  # no DNS over HTTPS either
        "network.proxy.type": 0,  # none
        "network.captive-portal-service.enabled": False,
        "network.connectivity-service.enabled": False,
        "toolkit.legacyUserProfileCustomizations.stylesheets": True,
    }
    # With its toolbars the window could not be as narrow as a phone.
    STYLE = "#navigator-toolbox { display: none !important } * { min-width: 0 !important }"
    # Marionette's own scripts do not see the page's constants and classes. A script element does.
    IN_PAGE = """const element = document.createElement("script");
      element.textContent = arguments[0];
      document.documentElement.appendChild(element).remove();
      if (!element.run) throw new Error("the script is malformed, or the page allows none");
      return element.run();"""

    def __init__(self) -> None:
        self.profile = Path(tempfile.mkdtemp(prefix="eddy-firefox."))
        lines = [f'user_pref("{name}", {json.dumps(value)});\n' for name, value in self.PREFERENCES.items()]
        (self.profile / "user.js").write_text("".join(lines))
        (self.profile / "chrome").mkdir()
        (self.profile / "chrome/userChrome.css").write_text(self.STYLE)
        program = shutil.which("firefox-esr") or "firefox"
        self.process = subprocess.Popen(
            [program, "--headless", "--marionette", "--no-remote", "--profile", self.profile],
            env={**os.environ, "HOME": str(self.profile)},
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        try:
            self.stream = socket.create_connection(("127.0.0.1", self.await_port()), TIMEOUT_S).makefile("rwb")
            self.receive()  # its greeting
            self.command("NewSession", **CAPABILITIES)
            self.resize(1280, 800)
        except BaseException:
            self.close()
            raise

    def await_port(self) -> int:
        file = self.profile / "MarionetteActivePort"
        deadline = time.monotonic() + TIMEOUT_S
        while not (file.exists() and file.read_text()):
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError("Firefox did not start")
            time.sleep(0.1)
        return int(file.read_text())

    def receive(self) -> Any:
        """Reads a message: its length, a colon, and JSON."""
        length = b""
        while (byte := self.stream.read(1)) != b":":
            if not byte:
                raise RuntimeError("Firefox has ended")
            length += byte
        return json.loads(self.stream.read(int(length)))

    def command(self, name: str, **arguments: Any) -> Any:
        message = json.dumps([0, 0, f"WebDriver:{name}", arguments]).encode()  # 0 for a request, and its id
        self.stream.write(b"%d:%s" % (len(message), message))
        self.stream.flush()
        _, _, error, result = self.receive()
        if error:
            raise RuntimeError(error["message"])
        return result.get("value", result)

    def run(self, script: str) -> Any:
        source = f"document.currentScript.run = () => {{ return {script} }}"
        return self.command("ExecuteScript", script=self.IN_PAGE, args=[source])

    def resize(self, width: int, height: int) -> None:
        frame_width, frame_height = super().run("[outerWidth - innerWidth, outerHeight - innerHeight]")
        self.command("SetWindowRect", width=width + frame_width, height=height + frame_height)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        shutil.rmtree(self.profile, ignore_errors=True)
