"""Messages, timers and a disk for a node in eddy's simulator. TASKS.md explains each name."""
import heapq, itertools, json, os, random, sys
from typing import Any, Callable

exec(os.environ.get("EDDY_FORK", ""), {})  # lets eddy fork this interpreter, instead of starting one for each node
sys.stdout.reconfigure(write_through=False)  # type: ignore  # one write a turn, even with PYTHONUNBUFFERED

Body = dict[str, Any]
Handler = Callable[[str, Body], None]
me, now, wall = "", 0, 0
nodes: list[str] = []
_timers: list[tuple[float, int, Callable[[], object]]] = []
_order = itertools.count()
_eddy, sys.stdout = sys.stdout, sys.stderr  # print() writes to the node's log
random.seed(os.environ.get("EDDY_SEED") or sys.exit("This node needs eddy's simulator: run `eddy lab`."))

def send(dest: str, body: Body) -> None:
    _eddy.write(json.dumps({"src": me, "dest": dest, "body": body}) + "\n")

def reply(src: str, request: Body, body: Body) -> None:
    send(src, {**body, "in_reply_to": request["msg_id"]} if "msg_id" in request else body)

def after(ms: float, callback: Callable[[], object]) -> None:
    assert callable(callback), "after() needs a function to call later: helper.after(ms, lambda: ...)"
    heapq.heappush(_timers, (now + max(round(ms), 1), next(_order), callback))

def store(record: object) -> None:
    _eddy.write(f"store {json.dumps(record, separators=(',', ':'))}\n")

def replace(records: list[Any]) -> None:
    _eddy.write(f"replace {json.dumps(records, separators=(',', ':'))}\n")

def run(handlers: dict[str, Handler], start: Callable[[list[Any]], None] = lambda records: None) -> None:
    global me, nodes, now, wall
    for turn in map(json.loads, sys.stdin):
        now, wall, body = turn["now"], turn["wall"], turn.get("body")
        while _timers and _timers[0][0] <= now:
            heapq.heappop(_timers)[2]()
        if "stored" in turn:
            records = turn["stored"]
        if body is not None and body.get("type") == "init":
            me, nodes = body["node_id"], body["node_ids"]
            reply(turn["src"], body, {"type": "init_ok"})
            start(records)
        elif body is not None and me:  # what comes before init is lost, as if the node were still dead
            handler = handlers.get(body.get("type")) or sys.exit(f"helper.run() has no handler for the type of {body}")
            handler(turn["src"], body)
        _eddy.write(f"done {_timers[0][0]}\n" if _timers else "done\n")
        _eddy.flush()
