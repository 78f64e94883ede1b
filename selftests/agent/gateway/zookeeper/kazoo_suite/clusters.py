# SPDX-License-Identifier: GPL-2.0
"""The two clusters that kazoo's harness runs its tests against."""
from __future__ import annotations

import contextlib
import os
import re
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from kazoo.testing import harness

sys.path.append(str(Path(__file__).resolve().parents[1]))
from servers import CLASSPATH, SMALL_JVM, Gateway, Gateways, ZooKeeper, four_letters

# As the harness configures ZooKeeper: the password is "test".
SUPER = "SuperDigest = super:D/InIHSb7yEEbrWz8b9l71RjZJU="
USERS = "super:super_secret\njaasuser:jaas_password"


class Member:
    """A gateway in the place of kazoo's ManagedZooKeeper."""

    def __init__(self, gateway: Gateway) -> None:
        self.gateway, self.address, self.stop = gateway, gateway.address, gateway.stop

    @property
    def running(self) -> bool:
        return self.gateway.running

    def run(self) -> None:
        if not self.running:
            self.gateway.start()


class Cluster(list[Member]):
    def start(self) -> None:
        for member in self:
            member.run()


@contextlib.contextmanager
def gateways() -> Iterator[None]:
    with tempfile.NamedTemporaryFile("w") as users:
        print(USERS, file=users, flush=True)
        with Gateways(3, SUPER, f"SASLUserFile = {users.name}") as started:
            cluster = Cluster(map(Member, started))
            harness.get_global_cluster = lambda: cluster
            yield


def zookeeper_version() -> str:
    with ZooKeeper() as server:
        return str(re.findall(r"version: ([\d.]+)", four_letters(server.port, "srvr"))[0])


@contextlib.contextmanager
def zookeepers() -> Iterator[None]:
    """The harness starts three JVMs itself, on fixed ports of all addresses."""
    os.environ.update(
        ZOOKEEPER_CLASSPATH=CLASSPATH, ZOOKEEPER_VERSION=zookeeper_version(),
        JAVA_TOOL_OPTIONS=" ".join((*SMALL_JVM, "-Dzookeeper.admin.enableServer=false",
                                    "-Dzookeeper.forceSync=no",
                                    "-Dorg.slf4j.simpleLogger.defaultLogLevel=off")))
    try:
        yield
    finally:
        if harness.CLUSTER:
            harness.CLUSTER.terminate()
