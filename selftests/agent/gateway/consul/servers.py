# SPDX-License-Identifier: GPL-2.0
"""The servers of these tests. Run `make all fake` first.

    isolate()       # only for Consul
    with Gateways(3, "NodeTimeout = 1s") as gateways, Consul(session_ttl_min="1s") as consul:
        gateways[0].request("PUT", "/v1/kv/greeting", "hello")
        print(consul.request("GET", "/v1/catalog/nodes").json)

$PAXOS_CONSUL names another gateway program, such as a sanitized build.
"""
from __future__ import annotations

import contextlib
import functools
import http.client
import json
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))
import launch
from launch import BUILD as BUILD, PATIENCE as PATIENCE
from loopback import isolate as isolate, isolated
from ports import free_dns_port, free_port as free_port

PROGRAM = Path(os.environ.get("PAXOS_CONSUL") or BUILD / "paxos-consul").absolute()
SANITIZED = Path(os.environ.get("PAXOS_CONSUL") or BUILD / "gateway/paxos-consul").absolute()


@functools.cache
def consul_program() -> Path:
    """Its first installation needs the network, so run ./programs before isolate()."""
    return Path(subprocess.check_output([HERE / "programs"], text=True).strip()) / "consul"


@dataclass
class Response:
    status: int
    headers: http.client.HTTPMessage = field(repr=False)
    body: bytes

    @property
    def json(self) -> Any:
        return json.loads(self.body)

    @property
    def index(self) -> int:
        return int(self.headers["X-Consul-Index"])


def exchange(connection: http.client.HTTPConnection, method: str, path: str, body: object = None,
             headers: Mapping[str, str] | None = None) -> Response:
    """A BODY that is neither bytes nor text is sent as JSON."""
    if not (body is None or isinstance(body, bytes)):
        body = (body if isinstance(body, str) else json.dumps(body)).encode()
    # A server may refuse a large body, and close, before all of it is sent.
    with contextlib.suppress(BrokenPipeError, ConnectionResetError):
        connection.request(method, path, body, headers or {})
    response = connection.getresponse()
    return Response(response.status, response.headers, response.read())


class Agent(launch.Server):
    """Either kind of server."""

    node: str
    dns_port: int

    def connect(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection(self.address, timeout=PATIENCE)

    def request(self, method: str, path: str, body: object = None,
                headers: Mapping[str, str] | None = None) -> Response:
        """On a connection of its own, so threads may call it at once."""
        with contextlib.closing(self.connect()) as connection:
            return exchange(connection, method, path, body, headers)

    def ok(self, method: str, path: str, body: object = None) -> Any:
        """The JSON, if any, of a request that must succeed."""
        response = self.request(method, path, body)
        assert response.status == 200, f"{method} {path}: {response}"
        return response.json if response.body else None

    def alive(self, headers: Mapping[str, str] | None = None) -> bool:
        """Whether its serfHealth passes."""
        try:
            response = self.request("GET", f"/v1/health/node/{self.node}", headers=headers)
        except ConnectionError:
            return False
        return response.status == 200 and any(
            (check["CheckID"], check["Status"]) == ("serfHealth", "passing")
            for check in response.json)


def settings(lines: Sequence[str]) -> dict[str, str]:
    return {key.strip(): value.strip() for key, _, value in (line.partition("=") for line in lines)}


class Gateway(launch.Gateway, Agent):
    """paxos-consul. Its lines override DEFAULTS, and may use the same fields."""

    DEFAULTS = {"NodeName": "node{member}", "NodeAddress": "127.0.0.{member}",
                "DNSListen": "127.0.0.1:{dns_port}", "ServiceDirectory": "{services}"}

    def __init__(self, work: Path, member: int, program: Path, lines: Sequence[str]) -> None:
        self.member = member
        self.dns_port = free_dns_port()
        self.services = work / f"services-{member}"
        self.services.mkdir()
        defaults = [f"{key} = {value}" for key, value in self.DEFAULTS.items()
                    if key not in settings(lines)]
        super().__init__(work, member, program, [*defaults, *lines])

    def start(self, healthy: bool = True) -> None:
        """Waits for its serfHealth to pass, unless HEALTHY is false or it uses TLS."""
        chosen = settings(self.config.read_text().splitlines())
        self.node = chosen.get("NodeName", os.uname().nodename)

        def ready() -> bool:
            if "serving" not in self.log():
                return False
            if not healthy or "Certificate" in chosen:
                return True
            file = chosen.get("TokenFile") or chosen.get("ReadOnlyTokenFile")
            # Its check may be hidden, but it serves only once that passes.
            if "ACLDefaultPolicy" in chosen and not file:
                return True
            headers = {"X-Consul-Token": Path(file).read_text().split()[-1]} if file else {}
            return self.alive(headers)

        self.launch([self.program, self.config], ready, self.env)


class Gateways(launch.Gateways[Gateway]):
    kind = Gateway
    program = PROGRAM


class Consul(Agent):
    """One real server, node1, with its data in memory. OPTIONS go into its configuration."""

    def __init__(self, port: int = 0, ports: Mapping[str, int] | None = None, **options: object) -> None:
        assert isolated(), "call isolate() first"
        self.directory = tempfile.TemporaryDirectory()
        self.work = Path(self.directory.name)
        super().__init__(self.work)
        if port:
            self.port, self.address = port, f"127.0.0.1:{port}"
        self.node = str(options.get("node_name", "node1"))
        self.dns_port = free_dns_port()
        self.config = self.work / "consul.json"
        self.config.write_text(json.dumps({
            "node_name": self.node, "bind_addr": "127.0.0.1", "disable_update_check": True,
            "data_dir": str(self.work / "data"), "log_level": "warn", "connect": {"enabled": False},
            "ports": {"http": self.port, "dns": self.dns_port, "server": free_port(),
                      "serf_lan": free_port(), "serf_wan": free_port(), "grpc": -1, **(ports or {})},
            **options}))

    def synced(self) -> bool:
        """The agent's first sync with the catalog adds the node's tagged addresses."""
        return self.alive() and bool(self.ok("GET", "/v1/catalog/nodes")[0]["TaggedAddresses"])

    def start(self) -> None:
        self.launch([consul_program(), "agent", "-dev", "-config-file", self.config], self.synced)

    def stop(self) -> None:
        self.end(signal.SIGKILL)

    def __enter__(self) -> Consul:
        self.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self.stop()
        self.directory.cleanup()
