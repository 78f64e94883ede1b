#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The same writes to the catalogs of Consul and paxos-consul give the same answers."""
import contextlib
from typing import Any

from cases import cleanup, equal, main, start
from catalog import QUERIES, REFUSED, random_write, register
from servers import Consul, exchange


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


main(globals(), isolated=True)
