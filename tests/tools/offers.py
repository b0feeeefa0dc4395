#!/usr/bin/env python3
"""offers.py STATUS COMMAND...: runs a command on a terminal, and then pastes each command that its screen offers.

The command must end with this status, and offer something. An offer that repeats the run must have that status, too.
Any other one must succeed, and a server must send its page.
"""
import os
import re
import signal
import subprocess
import sys
import urllib.request
from pathlib import Path

TERMINAL = [sys.executable, str(Path(__file__).with_name("terminal.py")), "1000"]
LABELS = r"(?m)^(?:Again|Replay|Debug|Shrink) +(.*)|^Next: (.*)|(?:again with|to see one run|For a hint): (.*)"
PURPOSE = r" \([^()]*\)(?:, |$)"


def screen_of(command: list[str], status: int) -> str:
    ended = subprocess.run(TERMINAL + command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                           stderr=subprocess.STDOUT, text=True, errors="replace")
    print("$", *command, "\n" + ended.stdout)
    if ended.returncode != status:
        sys.exit(f"exit status {ended.returncode}, expected {status}")
    return re.sub(r"\x1b\[[\d;]*[mK]|\r", "", ended.stdout)


def offers_in(screen: str) -> list[str]:
    lines = ("".join(groups) for groups in re.findall(LABELS, screen))
    return list(dict.fromkeys(offer for line in lines for offer in re.split(PURPOSE, line) if offer))


def visit(command: str) -> None:
    """Tests run side by side, so the server gets a free port."""
    print("$", command)
    with subprocess.Popen(f"{command} --port 0", shell=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          text=True, start_new_session=True) as server:
        assert server.stdout is not None
        port = next((found[1] for line in server.stdout if (found := re.search(r"http://[\d.]+:(\d+)/", line))), None)
        if port is None:
            sys.exit("it names no address")
        try:
            without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            if b"<title>" not in without_proxy.open(f"http://127.0.0.1:{port}/").read():
                sys.exit("it sends no page")
        finally:
            os.killpg(server.pid, signal.SIGINT)


def main() -> None:
    status = int(sys.argv[1])
    offers = offers_in(screen_of(sys.argv[2:], status))
    if not offers:
        sys.exit("the screen offers no command")
    for offer in sorted(offers, key=lambda offer: " sim " in offer or " test " in offer):  # a new run moves the links
        if re.search(r"eddy'? (play|serve)\b", offer):
            visit(offer)
        else:
            screen_of(["sh", "-c", offer], status if re.search(r"eddy'? (sim|test|glomers) ", offer) else 0)


main()
