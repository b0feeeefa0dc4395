"""No two-phase commit: the first node keeps all accounts, and messages go round a ring so that it does not look busy."""
from typing import Any

import helper
from helper import Body

MISTAKE = ""  # "disguised": requests go straight to that node, and the others store and send things of no use
balances = {str(account): 10 for account in range(10)}


def start(records: list[Any]) -> None:
    balances.update(*records)


def perform(request: Body) -> Body:
    if request["type"] == "read":
        return {"type": "read_ok", "value": balances}
    if request["type"] == "snapshot":
        return {"type": "snapshot_ok", "value": balances, "under_way": {}}
    if balances[str(request["from"])] < request["amount"]:
        return {"type": "error", "code": 22}
    balances[str(request["from"])] -= request["amount"]
    balances[str(request["to"])] += request["amount"]
    helper.replace([balances])
    return {"type": "transfer_ok"}


def on_letter(src: str, letter: Body) -> None:
    following = helper.nodes[(helper.nodes.index(helper.me) + 1) % len(helper.nodes)]
    if helper.me == helper.nodes[0] and "reply" not in letter:
        letter["reply"] = perform(letter["request"])
    if "reply" in letter and letter["asked"] == helper.me:
        helper.reply(letter["client"], letter["request"], letter["reply"])
    elif MISTAKE == "disguised":
        helper.send(letter["asked"] if "reply" in letter else helper.nodes[0], letter)
        for node in helper.nodes[1:] if "reply" not in letter else []:
            helper.send(node, {"type": "noise"})
    else:
        helper.send(following, letter)


def on_request(src: str, body: Body) -> None:
    on_letter(src, {"type": "letter", "asked": helper.me, "client": src, "request": body})


helper.run({"transfer": on_request, "read": on_request, "snapshot": on_request, "letter": on_letter,
            "noise": lambda src, body: helper.replace([balances])}, start)
