#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The same writes to the catalogs of Consul and paxos-consul give the same answers, and move
the same indexes."""
import contextlib
from typing import Any

import filters
from cases import cleanup, equal, main, start
from catalog import QUERIES, REFUSED, UUID, random_write, register
from servers import Consul, Response, exchange


def comparable(value: Any) -> Any:
    """Without the values of indexes, and without the server's own node."""
    if isinstance(value, list):
        return [comparable(item) for item in value
                if not (isinstance(item, dict) and item.get("Node") == "node1")]
    if isinstance(value, dict):
        return {name: name.endswith("Index") or comparable(item) for name, item in value.items()}
    return value


def in_order(path: str, value: Any) -> Any:
    """Sort what the two list in different orders."""
    if "/catalog/services" in path:
        return {name: sorted(tags) for name, tags in value.items()}
    if "/health/service/" in path and "?" in path:
        return sorted(value, key=lambda entry: (entry["Node"]["Node"], entry["Service"]["ID"]))
    if "/health/state/" in path or "/health/checks/" in path:
        return sorted(value, key=lambda check: (check["Node"], check["CheckID"]))
    return value


def refresh_checks(consul: Consul, node: str) -> None:
    """In Consul, a check shows the name and tags that its service had when it was written."""
    if checks := consul.ok("GET", f"/v1/health/node/{node}"):
        register(consul, node, SkipNodeUpdate=True, Checks=checks)


def test_random_and_refused_writes() -> None:
    consul = cleanup.enter_context(Consul())
    connections = [cleanup.enter_context(contextlib.closing(server.connect()))
                   for server in (*start(), consul)]
    refused = [("/v1/catalog/register", {"Node": "a", "Address": "127.0.0.1", **fields})
               for fields, _ in REFUSED]
    for write in refused + [random_write() for _ in range(100)]:
        equal(*((exchange(each, "PUT", *write).status, write) for each in connections))
        if "Service" in write[1]:
            refresh_checks(consul, write[1]["Node"])
        for path in QUERIES:
            ours, theirs = (in_order(path, comparable(exchange(each, "GET", path).json))
                            for each in connections)
            assert ours == theirs, f"{path} after {write}:\n{ours}\n{theirs}"


def test_filters() -> None:
    servers = *start(), cleanup.enter_context(Consul())
    for server in servers:
        filters.fill(server)
    filters.check_expressions(servers[1])
    for path, expression in filters.ELSEWHERE.items():
        path = filters.filtered(path, expression)
        equal(*((path, in_order(path, comparable(each.ok("GET", path)))) for each in servers))


def subject(path: str) -> list[str]:
    """The queries that show all of what PATH is about: a service, a node, or the catalog."""
    kind, _, name = path.partition("?")[0].lower().split("/", 3)[3].partition("/")
    if kind in ("service", "checks"):
        return [f"/v1/health/service/{name}"]
    nodes = ["b" if name == UUID else name] if kind in ("node", "node-services") else ["a", "b"]
    return [f"/v1/{api}/node/{node}" for node in nodes for api in ("catalog", "health")]


def test_an_index_moves_when_consuls_does() -> None:
    """Unless nothing of its subject has changed: Consul has one index for each of its tables."""
    connections = [cleanup.enter_context(contextlib.closing(server.connect()))
                   for server in (*start(), cleanup.enter_context(Consul()))]
    paths = {*QUERIES, *(shown for path in QUERIES for shown in subject(path))}
    signals = set()

    def read() -> list[dict[str, Response]]:
        return [{path: exchange(each, "GET", path) for path in paths} for each in connections]

    ours, theirs = read()
    for write in (random_write() for _ in range(40)):
        for each in connections:
            exchange(each, "PUT", *write)
        we_had, they_had, (ours, theirs) = ours, theirs, read()
        for path in QUERIES:
            if theirs[path].index != they_had[path].index and any(
                    ours[shown].body != we_had[shown].body for shown in subject(path)):
                assert ours[path].index > we_had[path].index, f"{path} after {write}"
                if ours[path].body == we_had[path].body:
                    signals.add(path)
    assert {"/v1/catalog/services", "/v1/health/state/critical"} <= signals, signals


main(globals(), isolated=True)
