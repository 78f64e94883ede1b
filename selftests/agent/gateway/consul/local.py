# SPDX-License-Identifier: GPL-2.0
"""What the tests of /v1/agent share."""
import json
import subprocess
from typing import Any

from cases import until
from servers import Gateway
from launch import children


def get(gateway: Gateway, path: str) -> Any:
    return gateway.ok("GET", f"/v1/agent/{path}")


def put(gateway: Gateway, path: str, **body: object) -> None:
    gateway.ok("PUT", f"/v1/agent/{path}", body or None)


def put_as_nobody(gateway: Gateway, path: str, body: object, *options: str) -> str:
    """The answer and its status. Only root can call this."""
    return subprocess.check_output(
        ["curl", "-qs", "--noproxy", "*", "-XPUT", "-w", " %{http_code}", "-d", json.dumps(body),
         *options, f"{gateway.address}/v1/{path}"], user=65534, text=True)


def stored(gateway: Gateway, field: str = "Status") -> dict[str, Any]:
    """A field of each of its checks, as the catalog has them."""
    return {check["CheckID"]: check[field]
            for check in gateway.ok("GET", f"/v1/health/node/{gateway.node}")
            if check["CheckID"] != "serfHealth"}


def reaches(gateway: Gateway, **statuses: str) -> None:
    until(lambda: statuses.items() <= stored(gateway).items())


def probes(gateway: Gateway) -> list[int]:
    return children(gateway.broker())


def contents(gateway: Gateway) -> list[Any]:
    """Every key in the store, with the revision in which it was last written."""
    listing = gateway.paxosctl("kv", "get", "--prefix", "consul/", "--json")
    assert listing
    return [json.loads(line) for line in listing.splitlines()]
