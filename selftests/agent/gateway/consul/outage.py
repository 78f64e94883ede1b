#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""After an outage of all members, and after a restore, the catalog equals what the clients run.

usage: outage.py CLIENTS
"""
import json
import sys
from typing import Any

from cases import equal, main, until
from clients import client, members
from keys import monitor
from local import get, put
from servers import Gateway

COUNT = int(sys.argv.pop(1))
TIMEOUT = f"NodeTimeout = {1 if COUNT < 10 else 10}s"


def register(host: Gateway, name: str, port: int = 80) -> None:
    put(host, "service/register", Name=name, Port=port, Check={"TTL": "1h", "Status": "passing"})


def change(host: Gateway, gone: str, new: str, status: str) -> None:
    put(host, f"service/deregister/{gone}")
    register(host, new)
    register(host, "moves", len(new))
    put(host, f"check/{status}/service:stays")


def run_by(hosts: list[Gateway]) -> set[tuple[Any, ...]]:
    return {(host.node, name, service["Port"], checks[f"service:{name}"]["Status"])
            for host in hosts for checks in [get(host, "checks")]
            for name, service in get(host, "services").items()}


def agree(member: Gateway, hosts: list[Gateway], *names: str) -> None:
    expected = run_by(hosts)
    equal({each[:2] for each in expected},
          {(host.node, name) for host in hosts for name in (*names, "file", "moves", "stays")})
    checks = {(node, f"service:{name}", status) for node, name, _, status in expected} | \
             {(each.node, "serfHealth", "passing") for each in hosts}

    def is_equal() -> bool:
        return checks == {
            (each["Node"], each["CheckID"], each["Status"])
            for each in member.ok("GET", "/v1/health/state/any") if each["Node"].startswith("client")
        } and {each[:3] for each in expected} == {
            (each["Node"], name, each["ServicePort"])
            for name in member.ok("GET", "/v1/catalog/services") if name != "consul"
            for each in member.ok("GET", f"/v1/catalog/service/{name}")}

    until(is_equal)


def records(member: Gateway) -> dict[str, str]:
    return {pair["key"]: pair["value"] for kind in ("node", "service", "check", "commit")
            for pair in map(json.loads, member.paxosctl(
                "kv", "get", "--json", "--prefix", f"consul/{kind}/client").splitlines())}


def restore(member: Gateway, backup: dict[str, str]) -> None:
    """The fake kernel has no snapshots, so this puts the records back, and begins a new history."""
    now = records(member)
    for key in now.keys() - backup.keys():
        member.paxosctl("kv", "del", "--reserved", key)
    for key, value in backup.items() - now.items():
        member.paxosctl("kv", "put", "--reserved", key, value)
    equal(records(member), backup)
    member.begin_history()


def test_an_outage_and_a_restore() -> None:
    servers = members(3)
    file = {"file.json": '{"service": {"name": "file", "check": {"ttl": "1h"}}}'}
    hosts = [client(servers, TIMEOUT, files=file) for _ in range(COUNT)]
    for host in hosts:
        for name in "first", "moves", "stays":
            register(host, name)
    agree(servers[0], hosts, "first")
    backup = records(servers[0])

    for server in servers:
        server.kill()
    until(lambda: all(monitor(host, "/health").status == 503 for host in hosts))
    for number, host in enumerate(hosts):
        # Some crash before their programs register, and some after.
        for step in range(2):
            if number % 10 == step:
                host.kill()
                host.start(healthy=False)
            if not step:
                change(host, "first", "second", "warn")
    until(lambda: not servers[0].paxosctl("kv", "get", "--prefix", "consul/alive/client"))
    for server in servers:
        server.start()
    agree(servers[1], hosts, "second")

    for host in hosts:
        change(host, "second", "the-third", "fail")
    agree(servers[2], hosts, "the-third")
    for server in servers:
        server.stop()
    restore(servers[0], backup)
    for server in servers:
        server.start()
    agree(servers[0], hosts, "the-third")
    until(lambda: all(monitor(host, "/health").status == 200 for host in hosts))


main(globals())
