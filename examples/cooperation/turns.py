"""Messages and timers for a node, under `eddy sim --cooperative` and in real time."""
import json, os, random, select, sys, time
from collections.abc import Callable

exec(os.environ.get("EDDY_FORK", ""), {})  # lets eddy fork this interpreter, instead of starting one for each node
sys.stdout.reconfigure(write_through=False)  # type: ignore  # one write a turn, even with PYTHONUNBUFFERED
simulated = "EDDY_SEED" in os.environ
random.seed(os.environ.get("EDDY_SEED"))
now = 0.0  # milliseconds
timers: list[tuple[float, Callable[[], None]]] = []

def send(src: str, dest: str, body: object) -> None:
    print(json.dumps({"src": src, "dest": dest, "body": body}))

def after(ms: float, callback: Callable[[], None]) -> None:
    timers.append((now + max(ms, 1), callback))
    timers.sort(key=lambda timer: timer[0])

def run(handle: Callable[..., None]) -> None:
    global now
    stdin = open(0, "rb", buffering=-1 if simulated else 0)  # select() cannot see into a buffer
    while True:
        ready = simulated or select.select([0], [], [], (timers[0][0] - now) / 1000 if timers else None)[0]
        turn = json.loads(stdin.readline() or sys.exit()) if ready else {}
        now = turn["now"] if simulated else time.monotonic() * 1000
        while timers and timers[0][0] <= now:
            timers.pop(0)[1]()
        if "body" in turn:
            handle(turn)
        if simulated:
            print("done", timers[0][0] if timers else "")
        sys.stdout.flush()
