"""A solution of the lab causal: a post names those that it answers, and is held back until they are shown.

Its author's node sends it to each other node, in a message of its own, until that has acknowledged it.
"""
from typing import Any

import helper
from helper import Body

MISTAKE = ""
RESEND_MS = 700

shown: list[int] = []
held: dict[int, list[int]] = {}  # what each post answers, for those that are not shown yet
unacknowledged: dict[tuple[str, int], list[int]] = {}  # the same, by receiver and post
counts: dict[str, int] = {}  # of the posts of each node


def is_ready(answers: list[int]) -> bool:
    if MISTAKE == "shows-on-arrival":
        return True
    awaited = answers[-1:] if MISTAKE == "awaits-the-last" else answers
    return all(post in shown or (MISTAKE == "received-is-enough" and post in held) for post in awaited)


def show_ready() -> None:
    while ready := [post for post, answers in held.items() if is_ready(answers)]:
        for post in ready:
            del held[post]
            shown.append(post)
        if MISTAKE == "one-pass":
            return


def remember(post: int, answers: list[int], author: str) -> None:
    counts[author] = counts.get(author, 0) + 1
    held[post] = answers
    show_ready()


def is_stored(post: int, author: str) -> bool:
    if MISTAKE == "stores-only-its-own":
        return author == helper.me
    if MISTAKE == "stores-only-the-shown":
        return post in shown
    return MISTAKE != "no-disk"


def accept(post: int, answers: list[int], author: str) -> None:
    if (post in shown or post in held) and MISTAKE != "shows-copies":
        return
    remember(post, answers, author)
    if is_stored(post, author):
        helper.store([post, answers, author])


def offer(node: str, post: int, answers: list[int]) -> None:
    clock = {"clock": [counts.get(peer, 0) for peer in helper.nodes]} if MISTAKE == "vector-clock" else {}
    helper.send(node, {"type": "news", "post": post, "answers": answers, "author": helper.me, **clock})


def publish(post: int, answers: list[int]) -> None:
    for node in helper.nodes:
        if node != helper.me:
            unacknowledged[node, post] = answers
            offer(node, post, answers)


def resend() -> None:
    for (node, post), answers in unacknowledged.items():
        offer(node, post, answers)
    helper.after(RESEND_MS, resend)


def on_post(src: str, body: Body) -> None:
    accept(body["post"], body["answers"], helper.me)
    publish(body["post"], body["answers"])
    helper.reply(src, body, {"type": "post_ok"})


def on_news(src: str, body: Body) -> None:
    accept(body["post"], body["answers"], body["author"])
    helper.send(src, {"type": "thanks", "post": body["post"]})


def on_thanks(src: str, body: Body) -> None:
    unacknowledged.pop((src, body["post"]), None)


def on_read(src: str, body: Body) -> None:
    helper.reply(src, body, {"type": "read_ok", "posts": shown[::-1] if MISTAKE == "newest-first" else shown})


def start(records: list[Any]) -> None:
    for post, answers, author in records:
        remember(post, answers, author)
        if author == helper.me and MISTAKE != "forgets-to-resend":
            publish(post, answers)
    if MISTAKE != "sends-once":
        helper.after(RESEND_MS, resend)


helper.run({"post": on_post, "read": on_read, "news": on_news, "thanks": on_thanks}, start)
