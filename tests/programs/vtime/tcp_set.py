#!/usr/bin/env python3
"""A g-set whose nodes gossip over TCP, with asyncio. With --hasty it takes each read for whole lines."""
import asyncio
import json
import sys

PORT = 7000
elements = set()


async def hear(reader, writer):
    try:
        while text := await (reader.read(1 << 20) if "--hasty" in sys.argv else reader.readline()):
            for line in text.splitlines() if "--hasty" in sys.argv or text.endswith(b"\n") else []:
                elements.update(json.loads(line))
    except ValueError:
        sys.exit("half a line")
    except OSError:
        pass
    writer.close()


async def gossip(peer):
    while True:
        try:
            _, writer = await asyncio.wait_for(asyncio.open_connection(peer, PORT), 1)
            while True:
                writer.write(json.dumps(sorted(elements)).encode() + b"\n")
                await writer.drain()
                await asyncio.sleep(0.5)
        except (OSError, asyncio.TimeoutError):
            await asyncio.sleep(0.5)


async def main():
    stdin, tasks = asyncio.StreamReader(), []
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(stdin), sys.stdin)
    async for line in stdin:
        message = json.loads(line)
        body = message["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "init":
            tasks.append(await asyncio.start_server(hear, body["node_id"], PORT))
            tasks += [asyncio.create_task(gossip(peer)) for peer in body["node_ids"] if peer != body["node_id"]]
        elif body["type"] == "add":
            elements.add(body["element"])
        else:
            reply["value"] = sorted(elements)
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)


asyncio.run(main())
