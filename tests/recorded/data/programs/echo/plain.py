"""Replies from a timer, after an RPC. Its handler returns the body, and it reads the nodes before init."""
import helper

print("nodes so far:", helper.nodes)


def echo(src, request):
    body = {"type": "echo_ok", "echo": request["echo"]}
    helper.rpc(helper.me, {"type": "ping"}, lambda _: helper.after(1, lambda: helper.reply(src, request, body)))
    return body


helper.run({"echo": echo, "ping": lambda src, request: helper.reply(src, request, {"type": "ping_ok"})})
