"""Starts a member of an ensemble of Apache ZooKeeper, for zookeeper.py and znodes.py."""
import os
import shutil
import socket
import time
from contextlib import suppress
from importlib.util import find_spec
from pathlib import Path

from adapter import require, spawn

HOST, PORT = "127.0.0.1", 2181
JARS = ["/usr/share/java/zookeeper.jar", "/usr/share/java/slf4j-simple.jar"]
QUICK_START = ["-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+UnlockDiagnosticVMOptions",
               "-XX:-BytecodeVerificationRemote", "-Dzookeeper.jmx.log4j.disable=true"]

require(shutil.which("java") and all(map(os.path.exists, JARS)) and find_spec("kazoo"), "zookeeper python3-kazoo")


def is_serving() -> bool:
    with suppress(OSError), socket.create_connection((HOST, PORT)) as connection:
        connection.sendall(b"isro")
        return connection.recv(4) == b"rw"
    return False


def start_member(me: str, nodes: list[str]) -> None:
    """Waits until the member serves clients, but at most 5 s: after a restart it may be without a majority."""
    os.makedirs("data", exist_ok=True)
    Path("data/myid").write_text(str(nodes.index(me) + 1))
    Path("zoo.cfg").write_text("\n".join([
        "dataDir=./data", f"clientPortAddress={HOST}", f"clientPort={PORT}", "maxClientCnxns=0", "preAllocSize=64",
        "tickTime=200", "initLimit=10", "syncLimit=5", "maxSessionTimeout=600000",
        "admin.enableServer=false", "4lw.commands.whitelist=isro",
        "metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider",
        *[f"server.{number}={node}:2888:3888" for number, node in enumerate(nodes, 1)]]))
    spawn("java", *QUICK_START, "-cp", ":".join(JARS), "org.apache.zookeeper.server.quorum.QuorumPeerMain", "zoo.cfg")
    deadline = time.monotonic() + 5
    while not is_serving() and time.monotonic() < deadline:
        time.sleep(0.25)
