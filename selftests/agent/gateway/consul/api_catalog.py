#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""/v1/catalog, /v1/health and /v1/status."""
import contextlib
import gzip
import json
import subprocess
from typing import Any

import filters
from cases import cleanup, draw, equal, main, start, until
from catalog import QUERIES, REFUSED, UUID, deregister, instances, random_write, register
from servers import exchange


def test_queries_select_by_tags_metadata_and_health() -> None:
    writer, reader = start(2)
    for node, tags, status in ("a", "xy", "passing"), ("b", "x", "warning"), ("c", "z", ""):
        register(writer, node, NodeMeta={"rack": f"{node}:1"},
                 Service={"Service": "web", "ID": node, "Tags": list(tags)},
                 Check={"Name": "up", "ServiceID": node, "Status": status})
    for query, expected in {"": "abc", "tag=X": "ab", "tag=x&tag=y": "a", "passing": "a",
                            "passing=false": "abc", "node-meta=rack:b:1": "b",
                            "node-meta=rack": ""}.items():
        equal((query, instances(reader, f"WEB?{query}")), (query, list(expected)))
    equal(reader.ok("GET", "/v1/catalog/services"), {"consul": [], "web": ["x", "y", "z"]})
    check, = reader.ok("GET", "/v1/health/state/critical")
    equal((check["Node"], check["ServiceName"], check["ServiceTags"]), ("c", "web", ["z"]))

    deregister(writer, "a")
    deregister(writer, "b", CheckID="up")
    deregister(writer, "c", ServiceID="c")
    equal(instances(reader, "web?passing"), ["b"])
    equal(reader.ok("GET", "/v1/catalog/node/a"), None)
    equal({check["CheckID"] for check in reader.ok("GET", "/v1/health/state/any")}, {"serfHealth"})


def test_filters() -> None:
    gateway, = start()
    filters.fill(gateway)
    filters.check_expressions(gateway)
    for name in "one", "two":
        gateway.ok("PUT", "/v1/agent/service/register", {"Name": name, "Check": {"TTL": "1h"}})
    for path, expression, expected in (
            ("agent/services", "Service == one", ["one"]),
            ("agent/checks", "ServiceName != one", ["service:two"]),
            ("catalog/services", "NodeMeta.rack == 1", ["db", "web"]),
            ("catalog/services", "Node == a and ServiceMeta.v is empty", ["db"]),
            ("catalog/services", "ServiceMeta.v matches `.*`", ["web"])):
        equal(list(gateway.ok("GET", filters.filtered(path, expression))), expected)
    register(gateway, "a", Check={"Name": "long", "Output": "a" * 60 + "b"})
    register(gateway, "a", Check={"Name": "longer", "Notes": "a" * 4000 + "\u0100" * 200})
    for pattern in r"\w{4}\pL+$", "a(?i)(?i)", r"[^\x{2603}]$":
        equal(len(gateway.ok("GET", filters.filtered("health/node/a", f"Notes matches `{pattern}`"))), 1)
    wide = "".join(chr(0x1000 + 2 * i) for i in range(1000)) + "\u0100"
    for expression, status, why in (("Output matches `^(a|aa)+$`", 500, b"takes too long"),
                                    # These do their work within single items of the pattern.
                                    ("Notes matches `.{5000}|b`", 500, b"takes too long"),
                                    ("Notes matches `(?<=.{5000})a|b`", 500, b"takes too long"),
                                    (f"Notes matches `[{wide}]+[bc]`", 500, b"takes too long"),
                                    (r"Notes matches `(a+)\1b`", 500, b"not supported"),
                                    (r"Notes matches `\X{2}b`", 500, b"not supported"),
                                    ("Notes matches `(*sr:a+)b`", 500, b"not supported"),
                                    ("(" * 5000, 500, b"expected a value"),
                                    ("x" * 9000, 413, b"8192 byte limit")):
        answer = gateway.request("GET", filters.filtered("health/node/a", expression))
        assert answer.status == status and why in answer.body, answer
    for _ in range(150):
        text = list(draw.choice(list(filters.SELECTED)))
        text[draw.randrange(len(text))] = draw.choice(["", *'"`\\()[]. '])
        path = filters.filtered("health/service/web", "".join(text[:draw.randrange(1, 80)]))
        assert gateway.request("GET", path).status in (200, 500)


def test_near_puts_that_node_first() -> None:
    gateway, = start()
    for node in "a", "b", gateway.node:
        register(gateway, node, SkipNodeUpdate=True, Service={"Service": "web", "ID": node})
    for near, order in ("_agent", "node1 a b"), ("B", "b a node1"), ("gone", "a b node1"):
        equal(instances(gateway, f"web?near={near}"), order.split())
        for path in "nodes", "service/web":
            equal([entry["Node"] for entry in gateway.ok("GET", f"/v1/catalog/{path}?near={near}")],
                  order.split())


def test_node_metadata_comes_from_the_configuration() -> None:
    gateway, = start(1, "NodeMeta = rack:7", "NodeMeta = url:http://a, b")
    equal(gateway.ok("GET", "/v1/agent/self")["Meta"], {"rack": "7", "url": "http://a, b"})
    equal(instances(gateway, "consul?node-meta=rack:7"), ["consul"])
    settings = gateway.config.read_text()
    for wrong, why in ("zone", "KEY:VALUE"), ("rack:8", "once"), ("consul-a:1", "reserved"):
        gateway.config.write_text(f"{settings}NodeMeta = {wrong}\n")
        done = subprocess.run([gateway.program, "--check", gateway.config], capture_output=True)
        assert done.returncode > 0 and why in done.stderr.decode(), done
    gateway.config.write_text(settings.replace("rack:7", "rack:8"))
    gateway.restart()
    until(lambda: instances(gateway, "consul?node-meta=rack:8"))


def test_long_answers_are_compressed_for_those_who_accept_it() -> None:
    gateway, = start()
    register(gateway, "a", Checks=[{"Name": str(n), "Notes": draw.randbytes(2000).hex()}
                                   for n in range(20)])
    gateway.ok("PUT", "/v1/kv/a", draw.randbytes(100_000))
    for path, accepted, compressed in (
            ("health/node/a", "gzip", True), ("health/node/a?pretty", "br, GZIP;q=0.5", True),
            ("kv/a?raw", "gzip, br;q=0", True), ("health/node/a", "gzip; q=0.0, br", False),
            ("catalog/nodes", "gzip", False)):
        answer = gateway.request("GET", f"/v1/{path}", headers={"Accept-Encoding": accepted})
        equal(answer.headers["Content-Encoding"], "gzip" if compressed else None)
        equal(gzip.decompress(answer.body) if compressed else answer.body,
              gateway.request("GET", f"/v1/{path}").body)


def test_status_names_the_members() -> None:
    gateway, = start()
    peers = gateway.ok("GET", "/v1/status/peers")
    equal(len(set(peers)), 3)
    assert gateway.ok("GET", "/v1/status/leader") in peers
    equal(gateway.ok("GET", "/v1/catalog/datacenters"), ["dc1"])


def test_bad_input_changes_nothing() -> None:
    gateway, = start()
    register(gateway, "b")
    before = [gateway.ok("GET", path) for path in QUERIES]
    services: list[dict[str, Any]] = [
        {"Kind": "mesh-gateway"}, {"Connect": {"Native": True}}, {"Port": 65536}, {"ID": "\x1b"},
        {"Connect": {"SidecarService": {}}}, {"Proxy": {"Upstreams": [{}]}}, {"Namespace": "n"}]
    for fields, status in [
            *REFUSED, *(({"Service": {"Service": "s", **more}}, 400) for more in services),
            *(({"Node": node}, 400) for node in ("a/b", "a\n", "a" * 256, "a" * 3000, "Paxosctl")),
            ({"Check": {"Name": "c", "Status": "fine"}}, 400),
            ({"Node": gateway.node, "ID": UUID}, 500)]:
        body = {"Node": "a", "Address": "127.0.0.1", **fields}
        equal((gateway.request("PUT", "/v1/catalog/register", body).status, body), (status, body))
    equal(gateway.request("PUT", "/v1/catalog/deregister",
                          {"Node": "b", "ServiceID": 1}).status, 400)
    for path in "catalog/service/", "health/state/", "health/service/web?passing=maybe":
        equal(gateway.request("GET", f"/v1/{path}").status, 400)
    equal([gateway.ok("GET", path) for path in QUERIES], before)


def test_the_longest_names_work_and_a_result_can_be_registered_again() -> None:
    gateway, = start()
    node, name = "n" * 255, "s/" + "s" * 253
    register(gateway, node, Service={"Service": name}, Check={"Name": name, "ServiceID": name})
    entry, = gateway.ok("GET", f"/v1/health/service/{name}")
    equal(len(entry["Checks"]), 1)
    register(gateway, node, Service=entry["Service"], Checks=entry["Checks"])
    equal(gateway.ok("GET", f"/v1/health/service/{name}"), [entry])
    equal(instances(gateway, "s"), [])


def test_an_index_rises_whenever_its_result_changes() -> None:
    gateway, = start()
    connection = cleanup.enter_context(contextlib.closing(gateway.connect()))
    known = {path: gateway.request("GET", path) for path in QUERIES}
    for _ in range(100):
        write = random_write()
        exchange(connection, "PUT", *write)
        for path, old in known.items():
            new = known[path] = exchange(connection, "GET", path)
            assert new.index >= old.index + (new.json != old.json), (write, path)


def test_an_index_rises_for_the_changes_that_concern_it_and_no_others() -> None:
    gateway, = start()
    for node, name in ("a", "web"), ("a", "db"), ("b", "mail"):
        register(gateway, node, Service={"Service": name})
    groups = {"nodes": "catalog/nodes", "services": "catalog/services catalog/services?node-meta=x",
              "states": "health/state/any health/state/warning health/node/a",
              "a": "catalog/node/a", "b": "catalog/node/b health/node/b",
              **{name: f"catalog/service/{name} health/service/{name} health/checks/{name}"
                 for name in ("web", "db", "mail")}}

    def indexes() -> dict[str, int]:
        return {path: gateway.request("GET", f"/v1/{path}").index
                for paths in groups.values() for path in paths.split()}

    instance, whole = "services states a web", "nodes services states a web db"
    writes: list[tuple[Any, dict[str, Any], str]] = [
        (register, {}, ""),
        (register, {"Check": {"Name": "c", "ServiceID": "web", "Status": "passing"}}, "states web"),
        (register, {"Check": {"Name": "disk"}}, "states web db"),
        (register, {"Service": {"Service": "web", "Address": "127.0.0.13"}}, instance),
        (register, {"Service": {"Service": "web", "ID": "second"}}, instance),
        (deregister, {"ServiceID": "second"}, instance),
        (register, {"Address": "127.0.0.2"}, whole),
        (deregister, {"CheckID": "disk"}, f"{instance} db"),
        (deregister, {"ServiceID": "missing"}, ""),
        (deregister, {}, whole)]
    for write, fields, concerned in writes:
        before = indexes()
        write(gateway, "a", **fields)
        equal((fields, {path for path, index in indexes().items() if index != before[path]}),
              (fields, {path for group in concerned.split() for path in groups[group].split()}))


def test_a_catalog_write_leaves_a_service_with_its_agent() -> None:
    gateway, = start()
    gateway.ok("PUT", "/v1/agent/service/register", {"Name": "web", "EnableTagOverride": True})
    register(gateway, gateway.node, SkipNodeUpdate=True,
             Service={"Service": "web", "EnableTagOverride": True, "Tags": ["new"]})
    equal(gateway.ok("GET", "/v1/agent/services")["web"]["Tags"], ["new"])
    assert b'"Agent"' not in gateway.request("GET", "/v1/health/service/web").body


def test_a_dead_gateways_services_turn_critical_and_recover() -> None:
    survivor, victim = start(2, "NodeTimeout = 2s")
    victim.ok("PUT", "/v1/agent/service/register", {"Name": "web"})
    path = "/v1/health/service/web?passing"
    healthy = until(lambda: answer if (answer := survivor.request("GET", path)).json else None)
    waiting = cleanup.enter_context(contextlib.closing(survivor.connect()))
    waiting.request("GET", f"{path}&index={healthy.index}")
    victim.kill()
    equal(json.load(waiting.getresponse()), [])
    equal(instances(survivor, "web"), ["web"])
    victim.start()
    until(lambda: instances(survivor, "web?passing"))


def test_a_service_outside_the_group_outlives_a_gateway_only_as_the_manual_says() -> None:
    survivor, victim = start(2, "NodeTimeout = 1s")
    for name, gateways in ("once", [victim]), ("twice", [victim, survivor]):
        for gateway in gateways:
            gateway.ok("PUT", "/v1/agent/service/register", {"Name": name, "Address": "127.0.0.9"})
    register(victim, "outside", Service={"Service": "own"})
    victim.kill()
    until(lambda: [instances(survivor, f"{name}?passing") for name in ("once", "twice", "own")]
          == [[], ["twice"], ["own"]])


main(globals())
