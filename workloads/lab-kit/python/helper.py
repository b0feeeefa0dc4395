"""Messages, timers and a disk for a node, in eddy's simulator and in real time. TASKS.md explains each name."""
import heapq, itertools, json, os, random, sys
from typing import Any, Callable, Iterable, Optional

exec(os.environ.get("EDDY_FORK", ""), {})  # lets eddy fork this interpreter, instead of starting one for each node
sys.stdout.reconfigure(write_through=False)  # type: ignore  # one write a turn, even with PYTHONUNBUFFERED

Body = dict[str, Any]
Handler = Callable[[str, Body], object]
_Timer = tuple[float, int, Callable[[], object]]

me, now, wall = "", 0, 0
nodes: list[str] = []
initial_members: Optional[list[str]] = None  # only at a node whose disk eddy has wiped
_timers: list[_Timer] = []
_order = itertools.count()
_requests: dict[int, tuple[Callable[[Body], object], _Timer]] = {}  # those that wait for a reply, by msg_id
_describe: Optional[Callable[[], object]] = None
_shown, _allowance = "", 4 << 20  # the last state, and how many bytes further states may take

# The node works in turns (eddy's docs/reference/cooperation.md). Without the simulator, helper_real.py plays its part.
_turns: Iterable[Body]
_host: Any  # takes the lines of a turn
_claims: Any  # takes those for the log
if os.environ.get("EDDY_SEED"):
    random.seed(os.environ["EDDY_SEED"])
    _turns, _host, _claims = map(json.loads, sys.stdin), sys.stdout, sys.stderr
    _first_id = int(os.environ["EDDY_SEED"]) // 4
else:
    from helper_real import Host
    _host = _claims = Host(sys.argv[1:])
    _turns = _host.turns()
    _first_id = random.getrandbits(30)
_last_id = _first_id  # it begins at random, so that a reply from before a kill fits no request after it
sys.stdout = sys.stderr  # print() writes to the node's log


def send(dest: str, body: Body) -> None:
    _host.write(json.dumps({"src": me, "dest": dest, "body": body}) + "\n")


def reply(src: str, request: Body, body: Body) -> None:
    send(src, {**body, "in_reply_to": request["msg_id"]} if "msg_id" in request else body)


def after(ms: float, callback: Callable[[], object]) -> None:
    assert callable(callback), "after() needs a function to call later: helper.after(ms, lambda: ...)"
    _set_timer(ms, callback)


def rpc(dest: str, body: Body, callback: Callable[[Body], object], timeout_ms: float = 1000) -> None:
    """Sends a request. Calls callback once: with the reply, or with error 0 if none has come in time."""
    global _last_id
    assert callable(callback), "rpc() needs a function for the reply: helper.rpc(dest, body, lambda reply: ...)"
    msg_id = _last_id = _last_id + 1
    error = {"type": "error", "code": 0, "text": f"{dest} did not answer in time"}
    _requests[msg_id] = callback, _set_timer(timeout_ms, lambda: _requests.pop(msg_id)[0](error))
    send(dest, {**body, "msg_id": msg_id})


def store(record: object) -> None:
    _host.write(f"store {json.dumps(record, separators=(',', ':'))}\n")


def replace(records: list[Any]) -> None:
    _host.write(f"replace {json.dumps(records, separators=(',', ':'))}\n")


def claim(key: str, value: object) -> None:
    """All nodes that ever claim this key must name the same value. Otherwise eddy ends the run."""
    _claims.write(f"@claim {key} = {json.dumps(value, sort_keys=True, default=_plain)}\n")


def reached(place: str) -> None:
    """Lets eddy count how often the nodes came here."""
    _claims.write(f"@reached {place}\n")


def show(describe: Callable[[], object]) -> None:
    """The page of a run shows what describe() returns after each message and timer. It must change nothing."""
    global _describe
    assert callable(describe), "show() needs a function that returns the state: helper.show(lambda: {...})"
    _describe = describe


def run(handlers: dict[str, Handler], start: Callable[[list[Any]], object] = lambda records: None) -> None:
    global me, nodes, initial_members, now, wall
    watched = False
    for turn in _turns:
        now, wall, body = turn["now"], turn["wall"], turn.get("body")
        while _timers and _timers[0][0] <= now:
            _check(heapq.heappop(_timers)[2]())
        if "stored" in turn:
            records, watched = turn["stored"], turn.get("watched", False)
        if body is not None and body.get("type") == "init":
            me, nodes, members = body["node_id"], body["node_ids"], body.get("initial_member_ids")
            initial_members = None if members is None or me in members else members
            reply(turn["src"], body, {"type": "init_ok"})
            _check(start(records))
        elif body is not None and me:  # what comes before init is lost, as if the node were still dead
            _deliver(handlers, turn["src"], body)
        if watched and me:
            _show_state()
        _host.write(f"done {_timers[0][0]}\n" if _timers else "done\n")
        _host.flush()


def _check(result: object) -> None:
    """A function with async or yield returns before it has run its first line."""
    if result is not None and (code := getattr(result, "cr_code", None) or getattr(result, "gi_code", None)):
        getattr(result, "close")()
        sys.exit(f"{os.path.basename(code.co_filename)}:{code.co_firstlineno}: the helper cannot run {code.co_name}, "
                 "which has async or yield. Use a plain def, with callbacks for helper.rpc and helper.after")


def _set_timer(ms: float, callback: Callable[[], object]) -> _Timer:
    timer = (now + max(round(ms), 1), next(_order), callback)
    heapq.heappush(_timers, timer)
    return timer


def _deliver(handlers: dict[str, Handler], src: str, body: Body) -> None:
    msg_id, handler = body.get("in_reply_to"), handlers.get(body.get("type", ""))
    if isinstance(msg_id, int) and _first_id < msg_id <= _last_id:
        if msg_id in _requests:  # otherwise it is late, or a copy
            callback, timer = _requests.pop(msg_id)
            _timers.remove(timer)
            heapq.heapify(_timers)
            _check(callback(body))
    elif handler is not None:
        _check(handler(src, body))
    elif msg_id is not None:  # perhaps for a request from before a kill
        print(f"dropped a reply that nothing waits for: {body}")
    else:
        sys.exit(f"helper.run() has no handler for the type of {body}")


def _show_state() -> None:
    """A large state is shown less often, so that a long run stays cheap."""
    global _shown, _allowance
    _allowance += 512
    if _describe is None or _allowance < 0:
        return
    state = json.dumps(_describe(), default=_plain, skipkeys=True)
    _allowance -= len(state)
    if state != _shown:
        _shown = state
        _claims.write(f"@state {state}\n")


def _plain(value: Any) -> object:
    """Stands in for a value that JSON has no form for."""
    if isinstance(value, (set, frozenset)):
        return sorted(value, key=lambda item: (0, item) if isinstance(item, (int, float)) else (1, repr(item)))
    if isinstance(getattr(value, "name", None), str) and hasattr(type(value), "__members__"):
        return value.name  # of an enum
    if isinstance(value, Iterable):
        return list(value)
    return getattr(value, "__dict__", None) or repr(value)
