#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The life of a client host leaves the same in the catalog as with Consul's client agent."""
import json
import signal
from collections.abc import Callable

from cases import cleanup, equal, main, until
from clients import catalog, client, members
from servers import PATIENCE, Agent, Consul, consul_program


class ConsulClient(Consul):
    def __init__(self, server: Consul) -> None:
        port = json.loads(server.config.read_text())["ports"]["serf_lan"]
        self.server = f"127.0.0.1:{port}"
        super().__init__(node_name="host", retry_join=[self.server], retry_interval="1s",
                         node_id="00000000-0000-4000-8000-000000000001")

    def start(self) -> None:
        self.launch([consul_program(), "agent", "-config-file", self.config], self.alive)


def life(server: Agent, new_host: Callable[[], Agent], rejoin: Callable[[Agent], object]) -> None:
    def register(name: str) -> None:
        host.ok("PUT", "/v1/agent/service/register", {"Name": name})

    def reaches(*names: str) -> None:
        until(lambda: sorted(catalog(server, host)) == list(names))

    host = new_host()
    register("old")
    reaches("old")

    server.end(signal.SIGKILL)
    register("new")
    host.ok("PUT", "/v1/agent/service/deregister/old")
    equal(list(host.ok("GET", "/v1/agent/services")), ["new"])
    server.start()
    rejoin(host)
    reaches("new")

    equal(host.end(signal.SIGTERM), 0)
    reaches()
    host.start()
    reaches("new")

    host.ok("PUT", "/v1/agent/leave")
    assert host.process
    equal(host.process.wait(PATIENCE), 0)
    host.end(signal.SIGKILL)
    until(lambda: not server.ok("GET", "/v1/catalog/node/host"))
    host.start()
    reaches("new")

    host.end(signal.SIGKILL)
    host = new_host()
    rejoin(host)
    register("other")
    reaches("other")


def test_consul() -> None:
    server = cleanup.enter_context(Consul())
    # Gossip takes up to half a minute to find a server again.
    life(server, lambda: cleanup.enter_context(ConsulClient(server)),
         lambda host: host.ok("PUT", f"/v1/agent/join/{getattr(host, 'server')}"))


def test_paxos_consul() -> None:
    member, = members(1)
    life(member, lambda: client([member], "NodeName = host"), lambda host: None)


main(globals(), isolated=True)
