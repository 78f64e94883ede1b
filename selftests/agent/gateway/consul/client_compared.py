#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""A client host behaves like Consul's client agent. Each case runs with both kinds."""
import json
import signal
import socket
import uuid
from collections.abc import Callable, Mapping
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import dns.message
import dns.query
import dns.rcode

from cases import cleanup, equal, main, until
from clients import catalog, client, members
from recursor import RECORDS, Recursor, resolve_through
from servers import PATIENCE, Agent, Consul, consul_program

ROOT = {"X-Consul-Token": str(uuid.uuid4())}


class ConsulClient(Consul):
    def __init__(self, server: str, files: Mapping[str, str] | None = None, **options: Any) -> None:
        super().__init__(node_name="host", retry_join=[server], retry_interval="1s",
                         node_id="00000000-0000-4000-8000-000000000001", **options)
        self.headers = ROOT if "acl" in options else None
        for name, text in (files or {}).items():
            (self.work / name).write_text(text)

    def start(self) -> None:
        self.launch([consul_program(), "agent", "-config-dir", self.work], lambda: self.alive(self.headers))


def gossip(server: Consul) -> str:
    return f"127.0.0.1:{json.loads(server.config.read_text())['ports']['serf_lan']}"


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
    until(lambda: server.ok("GET", "/v1/health/state/critical"))
    server.ok("PUT", "/v1/agent/force-leave/host")
    reaches()
    host.start()
    reaches("new")

    host.end(signal.SIGKILL)
    host = new_host()
    rejoin(host)
    register("other")
    reaches("other")


def test_life_with_consul() -> None:
    server = cleanup.enter_context(Consul())
    # Gossip takes up to half a minute to find a server again.
    life(server, lambda: cleanup.enter_context(ConsulClient(gossip(server))),
         lambda host: host.ok("PUT", f"/v1/agent/join/{gossip(server)}"))


def test_life_with_paxos_consul() -> None:
    member, = members(1)
    life(member, lambda: client([member], "NodeName = host"), lambda host: None)


def ask(host: Agent, name: str, kind: str = "A", tcp: bool = False) -> tuple[str, list[tuple[int, str]]]:
    """The status, and each answer with its TTL."""
    response = (dns.query.tcp if tcp else dns.query.udp)(
        dns.message.make_query(name, kind), "127.0.0.1", PATIENCE, host.dns_port, one_rr_per_rrset=True)
    return dns.rcode.to_text(response.rcode()), [(it.ttl, str(it[0])) for it in response.answer]


def lookups(server: Agent, host: Agent) -> None:
    """Answers have a TTL of 10 minutes, and the client caches them."""
    def register(name: str, address: str, agent: Agent = server) -> None:
        agent.ok("PUT", "/v1/agent/service/register",
                 {"Name": name, "Address": address, "Port": 80, "Tags": ["blue"]})
        until(lambda: server.ok("GET", f"/v1/catalog/service/{name}"))

    def answer(name: str, kind: str = "A", tcp: bool = False) -> tuple[str, list[str]]:
        status, records = ask(host, name, kind, tcp)
        assert all(0 < ttl <= 600 for ttl, _ in records), records
        return status, [text for _, text in records]

    equal(answer("web.service.consul"), ("NXDOMAIN", []))
    register("web", "192.0.2.1")
    register("own", "fd00::1", host)
    register("named", "db.test")
    until(lambda: answer("web.service.consul")[1])
    for tcp in False, True:
        for name, kind, expected in (
                ("web.service.consul", "A", ("NOERROR", ["192.0.2.1"])),
                ("blue.WEB.service.dc1.consul", "A", ("NOERROR", ["192.0.2.1"])),
                ("red.web.service.consul", "A", ("NXDOMAIN", [])),
                ("web.service.consul", "AAAA", ("NOERROR", [])),
                ("_web._tcp.service.consul", "SRV", ("NOERROR", ["1 1 80 c0000201.addr.dc1.consul."])),
                ("own.service.consul", "AAAA", ("NOERROR", ["fd00::1"])),
                ("host.node.consul", "A", ("NOERROR", ["127.0.0.1"])),
                ("named.service.consul", "A", ("NOERROR", ["db.test.", "127.3.0.1"])),
                ("db.test", "A", ("NOERROR", ["127.3.0.1"])),
                ("none.test", "A", ("NXDOMAIN", []))):
            equal((name, kind, answer(name, kind, tcp)), (name, kind, expected))
    equal(ask(host, "blue.own.service.consul", "AAAA"), ("NOERROR", [(600, "fd00::1")]))

    link = cleanup.enter_context(socket.socket(type=socket.SOCK_DGRAM))
    link.settimeout(PATIENCE)
    link.connect(("127.0.0.1", host.dns_port))
    for i in range(100):
        link.send(dns.message.make_query(f"s{i}.service.consul", "A", id=i).to_wire())
    equal(sorted((it.id, it.rcode()) for it in (dns.message.from_wire(link.recv(4096)) for _ in range(100))),
          [(i, dns.rcode.NXDOMAIN) for i in range(100)])

    server.end(signal.SIGKILL)
    equal(answer("web.service.consul"), ("NOERROR", ["192.0.2.1"]))
    equal(answer("db.test"), ("NOERROR", ["127.3.0.1"]))
    equal(answer("other.service.consul"), ("SERVFAIL", []))


def test_dns_with_consul() -> None:
    server = cleanup.enter_context(Consul())
    lookups(server, cleanup.enter_context(ConsulClient(
        gossip(server), recursors=[Recursor().address], performance={"rpc_hold_timeout": "1s"},
        dns_config={"service_ttl": {"*": "10m"}, "node_ttl": "10m", "use_cache": True})))


def test_dns_with_paxos_consul() -> None:
    member, = members(1, "DNSTTL = 10m")
    lookups(member, client([member], "NodeName = host", f"DNSRecursor = {Recursor().address}"))


def one_name(servers: list[Agent], new_host: Callable[[str], Agent]) -> None:
    """The client is its host's resolver, and nothing listens at one of the name's addresses."""
    RECORDS["members.test."] = [("A", f"127.0.0.{number}") for number in (9, 1, 2, 3)]
    resolve_through("127.0.0.53")
    host = new_host(Recursor().address)
    for server in servers:
        server.end(signal.SIGKILL)
        until(lambda: host.request("PUT", "/v1/kv/a", str(server.port)).status == 200)
        server.start()
        until(lambda: server.request("GET", "/v1/kv/a?raw&stale").body == b"%d" % server.port)


class ConsulServer(Consul):
    def __init__(self, number: int) -> None:
        super().__init__(node_name=f"node{number}", bind_addr=f"127.0.0.{number}", server=True,
                         bootstrap_expect=3, retry_join=["127.0.0.1", "127.0.0.2"], retry_interval="1s",
                         performance={"raft_multiplier": 1},
                         ports={"serf_lan": 8301, "server": 8300, "serf_wan": -1})

    def listens(self) -> bool:
        with socket.socket() as probe:
            return not probe.connect_ex(("127.0.0.1", self.port))

    def start(self) -> None:
        self.launch([consul_program(), "agent", "-config-dir", self.work], self.listens)


def test_one_name_with_consul() -> None:
    one_name([cleanup.enter_context(ConsulServer(number)) for number in (1, 2, 3)],
             lambda recursor: cleanup.enter_context(ConsulClient(
                 "members.test:8301", recursors=[recursor], addresses={"dns": "127.0.0.53"},
                 ports={"dns": 53})))


def test_one_name_with_paxos_consul() -> None:
    one_name(members(3, "Listen = 127.0.0.{member}:8500"),
             lambda recursor: client([SimpleNamespace(place="http://members.test")], "AllowPlaintext = yes",
                                     "DNSListen = 127.0.0.53:53", f"DNSRecursor = {recursor}"))


def bad_tokens(server: Agent, root: Mapping[str, str],
               new_host: Callable[[str, dict[str, str]], Agent]) -> None:
    """The file of a has a token that does not exist yet, and that of c has the token of b."""
    def call(agent: Agent, method: str, path: str, body: object = None) -> Any:
        response = agent.request(method, f"/v1/{path}", body, root)
        assert response.status == 200, response
        return response.json if response.body else None

    def token(name: str, rules: str, **more: str) -> str:
        call(server, "PUT", "acl/policy", {"Name": name, "Rules": rules})
        return str(call(server, "PUT", "acl/token", {"Policies": [{"Name": name}], **more})["SecretID"])

    def reaches(*names: str) -> None:
        until(lambda: sorted(call(server, "GET", "catalog/services")) == sorted(["consul", *names]))

    node = 'node "host" { policy = "write" }\n'
    tokens = {name: token(name, f'{node} service "{name}" {{ policy = "write" }}') for name in "bd"}
    tokens |= {"a": str(uuid.uuid4()), "c": tokens["b"]}
    host = new_host(token("own", node), {f"{name}.json": json.dumps({"service": {
        "name": name, "token": secret, "check": {"ttl": "1h"}}}) for name, secret in tokens.items()})
    reaches("b", "d")
    equal(sorted(call(host, "GET", "agent/services")), list("abcd"))
    call(host, "PUT", "agent/check/pass/service:d")
    until(lambda: call(server, "GET", "health/service/d?passing"))
    call(host, "PUT", "agent/service/register", {"Name": "e"})
    reaches("b", "d", "e")
    token("a", f'{node} service "a" {{ policy = "write" }}', SecretID=tokens["a"])
    call(host, "PUT", "agent/reload")
    reaches("a", "b", "d", "e")


class ConsulWithTokens(Consul):
    def synced(self) -> bool:
        return self.alive(ROOT) and self.request("GET", "/v1/acl/tokens", headers=ROOT).status == 200


def test_bad_tokens_with_consul() -> None:
    acl = {"enabled": True, "default_policy": "deny", "token_ttl": "1s"}
    secret = ROOT["X-Consul-Token"]
    server = cleanup.enter_context(ConsulWithTokens(
        primary_datacenter="dc1", acl={**acl, "tokens": {"master": secret, "agent": secret}}))
    bad_tokens(server, ROOT, lambda own, files: cleanup.enter_context(ConsulClient(
        gossip(server), files, primary_datacenter="dc1", acl={**acl, "tokens": {"agent": own}})))


def test_bad_tokens_with_paxos_consul() -> None:
    def new_host(own: str, files: dict[str, str]) -> Any:
        Path("own").write_text(own)
        return client([member], f"AgentTokenFile = {Path.cwd()}/own", "NodeName = host", files=files)

    member, = members(1, "ACLDefaultPolicy = deny")
    bad_tokens(member, {"X-Consul-Token": member.ok("PUT", "/v1/acl/bootstrap")["SecretID"]}, new_host)


main(globals(), isolated=True)
