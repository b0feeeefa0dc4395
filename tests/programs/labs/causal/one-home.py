"""A lazy way round the lab causal: n0 has the only list, and the others pass requests on to it."""
import helper
from helper import Body

posts: list[int] = []


def on_request(src: str, body: Body) -> None:
    helper.send("n0", {"type": "ask", "client": src, "request": body})


def on_ask(src: str, body: Body) -> None:
    reply: Body = {"type": "read_ok", "posts": posts}
    if body["request"]["type"] == "post":
        posts.append(body["request"]["post"])
        reply = {"type": "post_ok"}
    helper.send(src, {**body, "type": "answer", "reply": reply})


def on_answer(src: str, body: Body) -> None:
    helper.reply(body["client"], body["request"], body["reply"])


helper.run({"post": on_request, "read": on_request, "ask": on_ask, "answer": on_answer})
