"""A broadcast node that sends each value to all its peers, but only once."""
import json
import sys

values, peers = [], []


def send(cause, dest, **body):
    print(json.dumps({"src": cause["dest"], "dest": dest, "body": body}), flush=True)


for message in map(json.loads, sys.stdin):
    body = message["body"]
    if body["type"] == "init":
        peers = [node for node in body["node_ids"] if node != body["node_id"]]
    if "message" in body:
        values.append(body["message"])
    if body["type"] == "broadcast":
        for peer in peers:
            send(message, peer, type="copy", message=body["message"])
    if body["type"] != "copy":
        more = {"messages": values} if body["type"] == "read" else {}
        send(message, message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)
