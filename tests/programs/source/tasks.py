#!/usr/bin/env python3
"""As echo.py, with a task of asyncio for each request. Its handlers return their replies."""
import asyncio
import json
import sys

count = 0


async def handle_init(_):
    return {"type": "init_ok"}


async def handle_echo(body):
    global count
    count += 1
    await asyncio.sleep(0.001)
    if count >= 3 and sys.argv[1] == "waits":
        await asyncio.Event().wait()  # WAITS
    if count == 3 and sys.argv[1] == "returns":
        async with asyncio.Lock():
            raise KeyError  # RETURNS
    return {"type": "echo_ok", "echo": body["echo"] if count != 3 else ""}  # SENDS


async def serve(request):
    body = await globals()["handle_" + request["body"]["type"]](request["body"])
    body["in_reply_to"] = request["body"]["msg_id"]
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)


async def main():
    tasks = []
    while line := await asyncio.to_thread(sys.stdin.readline):
        tasks.append(asyncio.create_task(serve(json.loads(line))))


asyncio.run(main())
