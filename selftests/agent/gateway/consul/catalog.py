# SPDX-License-Identifier: GPL-2.0
"""Writes to the catalog and queries of it, for several tests."""
from typing import Any

from cases import draw
from servers import Agent

UUID = "11111111-2222-3333-4444-555555555555"
QUERIES = [f"/v1/{path}" for path in """
    catalog/nodes catalog/nodes?node-meta=rack:1 catalog/services catalog/services?node-meta=rack:1
    catalog/service/web catalog/service/DB catalog/service/web?tag=x&tag=Y
    catalog/service/web?node-meta=rack:1&node-meta=spare catalog/node/A catalog/node-services/b
    health/node/a health/checks/web health/checks/db?node-meta=rack:1 health/service/web
    health/service/db?passing health/service/db?passing=false&tag=x&node-meta=rack:1
    health/state/any health/state/critical health/state/passing?node-meta=rack:1
""".split()] + [f"/v1/catalog/node/{UUID}"]

# Additions to a valid registration, and the status with which Consul refuses them.
REFUSED: list[tuple[dict[str, Any], int]] = [
    ({"Node": ""}, 500), ({"Node": 1}, 400), ({"Address": ""}, 500), ({"ID": "x"}, 500),
    ({"Datacenter": "other"}, 500), ({"NodeMeta": {"a": 1}}, 400), ({"Service": []}, 400),
    ({"Service": {"ID": "s"}}, 500), ({"Service": {"Service": "s", "Tags": [1]}}, 400),
    ({"Service": {"Service": "s", "Address": "0.0.0.0"}}, 500),
    ({"Service": {"Service": "s", "Port": "80"}}, 400),
    ({"Service": {"Service": "s", "TaggedAddresses": {"lan": "x"}}}, 400),
    *(({"Service": {"Service": "s", "Meta": meta}}, 500) for meta in (
        {"a b": ""}, {"": ""}, {"consul-a": ""}, {"a": "x" * 513}, {"a" * 129: ""},
        {str(n): "" for n in range(65)})),
    ({"Check": {}}, 500), ({"Checks": [1]}, 400), ({"Check": {"Name": "c", "Node": "z"}}, 500),
    ({"Service": {"Service": "s"}, "Check": {"Name": "c", "ServiceID": "other"}}, 500),
    ({"Check": {"Name": "c", "Definition": {"Interval": "soon"}}}, 400),
    ({"Check": {"Name": "c", "Definition": {"Header": {"a": "b"}}}}, 400),
    ({"Check": {"Name": "c", "Definition": {"Header": {"a": ["b", 1]}}}}, 400),
]


def register(server: Agent, node: str, **fields: Any) -> None:
    assert server.ok("PUT", "/v1/catalog/register",
                     {"Node": node, "Address": "127.0.0.1", **fields})


def deregister(server: Agent, node: str, **fields: Any) -> None:
    assert server.ok("PUT", "/v1/catalog/deregister", {"Node": node, **fields})


def instances(server: Agent, query: str) -> list[str]:
    return [entry["Service"]["ID"] for entry in server.ok("GET", f"/v1/health/service/{query}")]


def some(**choices: list[Any]) -> dict[str, Any]:
    return {name: draw.choice(values) for name, values in choices.items() if draw.random() < 0.6}


def random_check() -> dict[str, Any]:
    """Its Notes differ each time, because Consul ignores a change to some of the other fields."""
    return {"Name": draw.choice("cde"), "Notes": str(draw.random()), **some(
        Status=["passing", "passing", "warning"], ServiceID=["s", "t"], Output=["é\n"],
        Definition=[{"tcp": "127.0.0.1:1", "Interval": "3690.5s", "Timeout": 250_000_000}])}


def random_write() -> tuple[str, dict[str, Any]]:
    """A path and a body. Some name a service that is missing, and fail."""
    node = draw.choice("ab")
    if draw.random() < 0.25:
        return "/v1/catalog/deregister", {
            "Node": node, **some(ServiceID=["s", "t"], CheckID=["c", "d", "e"])}
    service = {"ID": draw.choice("st"), "Service": draw.choice(["web", "db"]), **some(
        Tags=[["x"], ["y", "x"]], Port=[80, 81], Address=["::1"], Meta=[{"v": "1"}],
        Weights=[{"Passing": 3}], EnableTagOverride=[True],
        TaggedAddresses=[{"lan": {"address": "127.0.0.9"}}])}
    return "/v1/catalog/register", {
        "Node": node, "Address": "127.0.0.1", "ID": UUID if node == "b" else "", **some(
            SkipNodeUpdate=[True], NodeMeta=[{"rack": "1", "spare": ""}, {"rack": "1"}],
            TaggedAddresses=[{"lan": "127.0.0.8"}], Service=[service],
            Checks=[[random_check()], [random_check(), random_check()]])}
