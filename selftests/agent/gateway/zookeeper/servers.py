# SPDX-License-Identifier: GPL-2.0
"""The servers of these tests, on loopback. Run `make all fake` first.

    with Gateways(3, "ReapInterval = 100ms") as gateways, ZooKeeper() as zookeeper:
        use(gateways.hosts, gateways[0].port, zookeeper.address)
        gateways[0].kill()
        gateways[0].start()

$PAXOS_ZOOKEEPER names another gateway program, such as a sanitized build.
"""
from __future__ import annotations

import os
import signal
import socket
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import launch
from launch import BUILD, PATIENCE, Gateway, Server

PROGRAM = Path(os.environ.get("PAXOS_ZOOKEEPER") or BUILD / "paxos-zookeeper").absolute()
CLASSPATH = "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar"
# For a JVM that starts fast and stays small. A benchmark must not use them.
SMALL_JVM = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xms32m")


def four_letters(port: int, word: str, patience: float = PATIENCE) -> str:
    """The answer to a command such as srvr."""
    with socket.create_connection(("127.0.0.1", port), patience) as client:
        client.sendall(word.encode())
        return b"".join(iter(lambda: client.recv(65536), b"")).decode()


class Gateways(launch.Gateways[Gateway]):
    kind = Gateway
    program = PROGRAM


class ZooKeeper(Server):
    """Debian's ZooKeeper, standalone, with TTL nodes and without fsync.

    LINES go into zoo.cfg. PROPERTIES are Java's, such as {"znode.container.checkIntervalMs": "100"}.
    The data survives stop() and start().
    """

    def __init__(self, *lines: str, properties: Mapping[str, str] | None = None,
                 jvm: Sequence[str] = SMALL_JVM) -> None:
        self.directory = tempfile.TemporaryDirectory()
        self.work = Path(self.directory.name)
        super().__init__(self.work)
        config = self.work / "zoo.cfg"
        config.write_text("\n".join((
            f"dataDir={self.work}/data", f"clientPort={self.port}", "clientPortAddress=127.0.0.1",
            "tickTime=2000", "maxClientCnxns=0", "admin.enableServer=false",
            "4lw.commands.whitelist=*", *lines, "")))
        chosen = {"zookeeper.extendedTypesEnabled": "true", "zookeeper.forceSync": "no",
                  "zookeeper.jmx.log4j.disable": "true", "java.net.preferIPv4Stack": "true",
                  "file.encoding": "UTF-8", "org.slf4j.simpleLogger.defaultLogLevel": "warn",
                  **(properties or {})}
        self.command = ["java", *jvm, *(f"-D{name}={value}" for name, value in chosen.items()),
                        "-cp", CLASSPATH, "org.apache.zookeeper.server.ZooKeeperServerMain",
                        str(config)]

    def serves(self) -> bool:
        # While it starts, it may leave the connection open for ever.
        try:
            return "Mode: standalone" in four_letters(self.port, "srvr", 1)
        except (ConnectionError, TimeoutError):
            return False

    def start(self) -> None:
        self.launch(self.command, self.serves)

    def stop(self) -> None:
        self.end(signal.SIGKILL)

    def __enter__(self) -> ZooKeeper:
        self.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self.stop()
        self.directory.cleanup()
