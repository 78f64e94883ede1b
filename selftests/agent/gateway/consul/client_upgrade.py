#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Clients and members of a release meet today's. usage: client_upgrade.py RELEASED_PROGRAM"""
import signal
import socket
import sys
from pathlib import Path

import dns.message

import keys
from cases import cleanup, equal, main, until
from clients import catalog, client, frozen, members
from keys import metric, session
from local import get, put, reaches
from servers import PATIENCE, SANITIZED, Gateway

RELEASED = Path(sys.argv.pop(1)).absolute()


def upgrade(gateway: Gateway) -> None:
    gateway.check(gateway.end(signal.SIGINT), 0)
    gateway.program = SANITIZED
    gateway.start()


def resolves_many(member: Gateway, host: Gateway) -> None:
    link = cleanup.enter_context(socket.socket(type=socket.SOCK_DGRAM))
    link.settimeout(PATIENCE)
    link.connect(("127.0.0.1", host.dns_port))
    names = [f"s{i}" for i in range(20)] + ["web"]
    with frozen(member):
        for i, name in enumerate(names):
            link.send(dns.message.make_query(f"{name}.service.consul", "A", id=i).to_wire())
    responses = [dns.message.from_wire(link.recv(4096)) for _ in names]
    equal({names[each.id]: each.rcode() for each in responses}, dict.fromkeys(names, 3) | {"web": 0})


def roll(member_first: bool) -> None:
    member, = members(1, program=RELEASED)
    host = client([member], "NodeTimeout = 8s", program=RELEASED,
                  files={"file.json": '{"service": {"name": "file"}}'})
    put(host, "service/register", Name="web", Check={"CheckID": "c", "TTL": "8s", "Status": "passing"})
    lock = session(host, Checks=["serfHealth", "c"])
    assert keys.put(host, f"lock?acquire={lock}")
    before = catalog(member, host)
    for gateway in (member, host) if member_first else (host, member):
        upgrade(gateway)
        put(host, "check/warn/c")
        reaches(host, c="warning")
        put(host, "check/pass/c")
        equal((catalog(member, host), sorted(get(host, "services"))), (before, ["file", "web"]))
        resolves_many(member, host)
        if host.program == SANITIZED:
            host.stop()
            equal(catalog(member, host), {})
            host.start()
            until(lambda: catalog(member, host).keys() == before.keys())
            before = catalog(member, host)
    equal(keys.get(member, "lock")["Session"], lock)


def test_the_member_first() -> None:
    roll(True)


def test_the_client_first() -> None:
    roll(False)


def test_a_stop_keeps_a_service_whose_token_is_unknown() -> None:
    member, = members(1, "ACLDefaultPolicy = deny")
    root = {"X-Consul-Token": member.ok("PUT", "/v1/acl/bootstrap")["SecretID"]}
    member.request("PUT", "/v1/acl/policy", {"Name": "own", "Rules": 'node "host" { policy = "write" }'}, root)
    Path("own").write_text(
        member.request("PUT", "/v1/acl/token", {"Policies": [{"Name": "own"}]}, root).json["SecretID"])
    host = client([member], f"AgentTokenFile = {Path.cwd()}/own", "NodeName = host", program=RELEASED)

    def register() -> None:
        equal(host.request("PUT", "/v1/agent/service/register", {"Name": "web"}, root).status, 200)

    def is_listed() -> bool:
        return bool(member.request("GET", "/v1/catalog/service/web", headers=root).json)

    register()
    upgrade(host)
    until(lambda: 'refuse the service "web"' in host.log())
    host.stop()
    assert is_listed()
    host.start()
    register()
    until(lambda: not metric(host, "unsynced"))
    host.stop()
    assert not is_listed()


main(globals())
