#!/usr/bin/env python3
"""jaeger.py EDDY JAEGER FOLDER: exports runs, loads them into Jaeger, and reads them back. jaeger.sh runs it."""
import json
import os
import socket
import subprocess
import sys
import time
import urllib.request
from collections import Counter, defaultdict
from contextlib import ExitStack
from functools import partial

sys.path.append(os.path.abspath(os.path.join(os.path.dirname(__file__), "..")))
from named_tests import run_named

EDDY, JAEGER, FOLDER = sys.argv[1:]
LIMIT_S = 300
LISTENERS = [
    "collector.zipkin.host-port",
    "query.http-server.host-port",
    "admin.http.host-port",
    "collector.grpc-server.host-port",
    "collector.http-server.host-port",
    "http-server.host-port",
    "query.grpc-server.host-port",
    "processor.jaeger-binary.server-host-port",
    "processor.jaeger-compact.server-host-port",
    "processor.zipkin-compact.server-host-port",
]
RUNS = {
    "calls of a service": "kafka kafka-lin-kv --node-count 2 --concurrency 3n --key-count 1 --rate 40 --latency 5",
    "lost messages": "lin-kv lin-kv-plain --node-count 3 --concurrency 2n --rate 10 --latency 5 --nemesis loss",
}
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def free_addresses():
    with ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in LISTENERS]
        return [f"127.0.0.1:{s.getsockname()[1]}" for s in sockets]


def until_it_works(attempt):
    """Jaeger starts, and stores spans, in the background."""
    end = time.monotonic() + LIMIT_S
    while True:
        try:
            return attempt()
        except (OSError, AssertionError):
            if time.monotonic() > end or jaeger.poll() is not None:
                raise
            time.sleep(0.1)


def post(spans):
    request = urllib.request.Request(f"http://{zipkin}/api/v2/spans", spans, {"Content-Type": "application/json"})
    assert opener.open(request).status == 202


def read_back(trace_id, spans):
    trace = json.load(opener.open(f"http://{query}/api/traces/{trace_id}"))["data"][0]
    got = {
        span["spanID"]: (
            [reference["spanID"] for reference in span["references"]],
            trace["processes"][span["processID"]]["serviceName"],
            {tag["key"]: tag["value"] for tag in span["tags"] if tag["key"] in ("span.kind", "peer.service")},
            span["operationName"],
            span["startTime"],
            span["duration"],
        )
        for span in trace["spans"]
    }
    assert got == {
        span["id"]: (
            [span["parentId"]] if "parentId" in span else [],
            span["localEndpoint"]["serviceName"],
            {"span.kind": "server", "peer.service": span["tags"]["src"]},
            span["name"],
            span["timestamp"],
            span["duration"],
        )
        for span in spans
    }, (got, spans)


def check_messages(store, spans):
    """Each message of the run is a span, or the reply of one. Each request of a client begins a trace."""
    with open(f"{store}/latest/messages.jsonl") as log:
        events = [json.loads(line) for line in log]
    sent = [event["message"] for event in events if event["type"] == "send"]
    assert len(spans) + sum("reply" in span["tags"] for span in spans) == len(sent)
    requests = Counter(message["body"]["type"] for message in sent if message["src"][0] == "c")
    assert Counter(s["name"] for s in spans if "parentId" not in s and s["tags"]["cause"] == "client") == requests
    assert any("parentId" in span for span in spans) and any("error" in span["tags"] for span in spans)


def test(flags):
    store, export = f"{FOLDER}/store", f"{FOLDER}/traces.json"
    more = ["--time-limit", "3", "--nemesis-interval", "1", "--store", store]
    subprocess.run([EDDY, "sim", *flags.split(), *more], stdout=subprocess.DEVNULL)
    subprocess.run([EDDY, "why", "--zipkin", export, f"{store}/latest"], stdout=subprocess.DEVNULL, check=True)
    with open(export, "rb") as file:
        text = file.read()
    check_messages(store, json.loads(text))
    until_it_works(partial(post, text))
    traces = defaultdict(list)
    for span in json.loads(text):
        traces[span["traceId"]].append(span)
    for trace_id, spans in traces.items():
        until_it_works(partial(read_back, trace_id, spans))


zipkin, query, *_ = addresses = free_addresses()
options = [f"--{name}={address}" for name, address in zip(LISTENERS, addresses)]
options += [f"--reporter.grpc.host-port={addresses[3]}", "--collector.queue-size=1000000", "--log-level=error"]
with subprocess.Popen([JAEGER, *options], env={**os.environ, "JAEGER_DISABLED": "true"}) as jaeger:
    try:
        sys.exit(run_named([(f"Jaeger has {name}", partial(test, flags)) for name, flags in RUNS.items()], ""))
    finally:
        jaeger.kill()
