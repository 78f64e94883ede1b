#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""A client with many services: its limit, and the work that it takes to register them all."""
import json
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from cases import equal, main, until
from clients import catalog, client, members, saved
from keys import QUIET, metric
from local import put
from servers import BUILD, PROGRAM

LIMIT = 16384


def give(host: Any, count: int, headers: dict[str, str] | None = None) -> None:
    """Stop it, and save that many services for its next start. The API would save after each."""
    equal(host.request("PUT", "/v1/agent/service/register", {"Name": "s"}, headers).status, 200)
    host.stop()
    file = saved(host)[-1]
    state = json.loads(file.read_text())
    key = f"service/{host.node}/s"
    state["Records"] = {f"{key}{i}": state["Records"][key] | {"ID": f"s{i}"} for i in range(count)}
    file.write_text(json.dumps(state))


def test_the_limit() -> None:
    def register(name: str) -> tuple[int, bytes]:
        response = host.request("PUT", "/v1/agent/service/register", {"ID": name, "Name": "s", "Port": 1})
        return response.status, response.body.strip()

    member, = members(1, program=PROGRAM)
    host = client([member], QUIET, program=PROGRAM)
    give(host, LIMIT - 1)
    host.start()
    equal([register(name) for name in ("last", "over", "s0")],
          [(200, b""), (429, b"A client has at most 16384 services"), (200, b"")])
    put(host, "service/deregister/s1")
    equal(register("instead"), (200, b""))
    until(lambda: not metric(host, "unsynced"))
    expected = {"last", "instead", *(f"s{i}" for i in range(LIMIT - 1))} - {"s1"}
    equal(set(catalog(member, host)), expected)
    # It now begins with the catalog's copy of them all.
    host.kill()
    host.start()
    equal(register("over")[0], 429)


def is_linear(counts: tuple[int, int], new_host: Callable[[], Any], done: Callable[[Any, int], bool],
              headers: dict[str, str] | None = None) -> None:
    each = []
    for count in counts:
        host = new_host()
        give(host, count, headers)
        lookups = Path(f"lookups-{count}").absolute()
        lookups.write_bytes(bytes(8))
        host.env |= {"LD_PRELOAD": f"{BUILD}/gateway/lookups.so", "PAXOS_LOOKUPS": str(lookups)}
        host.start()
        until(lambda: done(host, count))
        host.stop()
        each.append(int.from_bytes(lookups.read_bytes(), sys.byteorder) // count)
    print(f"# the client's lookups for each of {counts} services: {each}")
    assert 0 < each[1] < 1.3 * each[0]


def test_a_resync_takes_linear_work() -> None:
    member, = members(1, program=PROGRAM)
    is_linear((500, 4000), lambda: client([member], QUIET, program=PROGRAM),
              lambda host, count: metric(member, 'records{kind="service"}') > count)


def test_a_refused_one_takes_linear_work() -> None:
    def new_host() -> Any:
        return client([member], QUIET, f"AgentTokenFile = {Path.cwd()}/own", program=PROGRAM)

    member, = members(1, "ACLDefaultPolicy = deny", program=PROGRAM)
    root = {"X-Consul-Token": member.ok("PUT", "/v1/acl/bootstrap")["SecretID"]}
    member.request("PUT", "/v1/acl/policy", {"Name": "own", "Rules": 'node_prefix "" { policy = "write" }'}, root)
    Path("own").write_text(member.request("PUT", "/v1/acl/token", {"Policies": [{"Name": "own"}]},
                                          root).json["SecretID"])
    is_linear((50, 400), new_host, lambda host, count: host.log().count("members refuse") == count, root)


main(globals())
