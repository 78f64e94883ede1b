#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The services of `paxosctl service register` in the catalog."""
import json
import signal
import subprocess

from cases import cleanup, equal, main, start, until
from catalog import instances
from servers import BUILD, Gateway


def grant(gateway: Gateway) -> str:
    return gateway.paxosctl("kv", "lease", "grant", "600s").split()[-1]


def offer(gateway: Gateway, lease: str, instance: str, address: str = "host:80") -> None:
    gateway.paxosctl("kv", "put", "--reserved", "--lease", lease, f"service/{instance}", address)


def withdraw(gateway: Gateway, instance: str) -> None:
    gateway.paxosctl("kv", "del", "--reserved", f"service/{instance}")


def new_revision(gateway: Gateway) -> int:
    return int(gateway.paxosctl("kv", "put", "unrelated", "x").split()[-1])


def places(gateway: Gateway) -> list[tuple[str, int]]:
    return [(entry["ServiceAddress"], entry["ServicePort"])
            for entry in gateway.ok("GET", "/v1/catalog/service/web")]


def node_is_gone(gateway: Gateway) -> bool:
    return gateway.ok("GET", "/v1/catalog/node/paxosctl") is None


def test_an_instance_is_listed_while_paxosctl_runs() -> None:
    gateway, = start()
    assert node_is_gone(gateway)
    process = cleanup.enter_context(subprocess.Popen(
        [BUILD / "paxosctl", "service", "register", "--id", "one", "web", "127.0.0.1:80"],
        env=gateway.env, stdout=subprocess.DEVNULL))
    cleanup.callback(process.kill)
    equal(until(lambda: instances(gateway, "web?passing")), ["web/one"])
    process.terminate()
    process.wait()
    equal(instances(gateway, "web"), [])
    until(lambda: node_is_gone(gateway))


def test_any_address_is_taken_and_unfit_names_are_left_out() -> None:
    gateway, = start()
    lease = grant(gateway)
    gateway.paxosctl("kv", "put", "service/web/config", "no lease")
    for instance in "web/\udcff", "web/\t", "web/" + "x" * 255, "web/a/b", "\udcff/a":
        offer(gateway, lease, instance)
    addresses = {"127.0.0.1:80": ("127.0.0.1", 80), "[::1]:81": ("::1", 81), "::1": ("::1", 0),
                 "db.example": ("db.example", 0), "https://host:82/path": ("host", 82),
                 "pg://me:secret@a_b:83?x": ("a_b", 83), "[fe80::1%eth0]:84": ("fe80::1%eth0", 84),
                 **dict.fromkeys(("", "/run/socket", "two words", "host:99999", "\udcff",
                                  "x" * 40000), ("", 0))}
    for number, address in enumerate(addresses):
        offer(gateway, lease, f"web/{number:02}", address)
    until(lambda: len(places(gateway)) >= len(addresses))
    equal(places(gateway), list(addresses.values()))


def test_an_address_is_shown_without_its_secrets() -> None:
    gateway, = start()
    lease = grant(gateway)
    addresses = {"pg://me:secret@db:83/app": "pg://db:83/app", "me:secret@db:80": "db:80",
                 "jdbc:pg://db/app?password=secret": "jdbc:pg://db/app", "[::1]:81": "[::1]:81",
                 "sql://db;password=secret": "sql://db", "pg://me:sec@ret@db": "pg://db",
                 "pg://me:se/c@ret@db": "pg://", "https://db/@scope/package": "https://",
                 "pg://me:secret?@db": "pg://", "host=db password=secret": "",
                 '{"key":"secret","url":"http://a"}': "", "/run/socket": "/run/socket"}
    for number, address in enumerate(addresses):
        offer(gateway, lease, f"web/{number:02}", address)
    until(lambda: len(places(gateway)) == len(addresses))
    equal([entry["ServiceMeta"]["address"] for entry in gateway.ok("GET", "/v1/catalog/service/web")],
          list(addresses.values()))
    for path in "health/service/web", "catalog/node/paxosctl", "catalog/node-services/paxosctl":
        assert "secret" not in str(gateway.ok("GET", f"/v1/{path}")), path
    equal(gateway.ok("GET", "/v1/catalog/service/web?filter=secret+in+ServiceMeta.address"), [])


def test_three_gateways_write_each_change_once() -> None:
    gateways = start(3)
    gateway = gateways[0]
    old, new = grant(gateway), grant(gateway)
    for port in range(1, 11):
        offer(gateway, old if port < 10 else new, "web/a", f"host:{port}")
        until(lambda: all(places(each) == [("host", port)] for each in gateways))
    copy = json.loads(gateway.paxosctl("-j", "kv", "get", "consul/service/paxosctl/web/a"))
    equal(copy["version"], 10)
    gateway.paxosctl("kv", "lease", "revoke", old)
    equal(places(gateway), [("host", 10)])
    withdraw(gateway, "web/a")
    until(lambda: node_is_gone(gateway))


def test_it_catches_up_after_a_restart() -> None:
    gateway, = start()
    lease = grant(gateway)
    offer(gateway, lease, "web/old")
    until(lambda: instances(gateway, "web"))
    gateway.stop()
    withdraw(gateway, "web/old")
    offer(gateway, lease, "web/new")
    gateway.start()
    until(lambda: instances(gateway, "web") == ["web/new"])
    gateway.stop()
    gateway.paxosctl("kv", "lease", "revoke", lease)
    gateway.start()
    until(lambda: node_is_gone(gateway))


def test_it_catches_up_after_a_compaction() -> None:
    gateway, = start()
    lease = grant(gateway)
    offer(gateway, lease, "web/old")
    until(lambda: instances(gateway, "web"))
    assert gateway.process
    cleanup.callback(gateway.process.send_signal, signal.SIGCONT)
    gateway.process.send_signal(signal.SIGSTOP)
    offer(gateway, lease, "other/answers-the-pending-watch")
    withdraw(gateway, "web/old")
    offer(gateway, lease, "web/new")
    gateway.paxosctl("kv", "compact", str(new_revision(gateway)))
    gateway.process.send_signal(signal.SIGCONT)
    until(lambda: instances(gateway, "web") == ["web/new"])


main(globals())
