#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""A released gateway beside this one, as during a rolling upgrade.

usage: upgrade.py PROGRAM       the released paxos-consul
"""
import sys
from pathlib import Path

from cases import equal, main, start
from catalog import QUERIES, random_write
from keys import put as put_key, session
from local import put, reaches
from servers import SANITIZED, Gateway
from targets import grpc_server

RELEASED = Path(sys.argv.pop()).absolute()
PATHS = [*QUERIES, "/v1/health/node/node1", "/v1/health/node/node2", "/v1/session/list",
         "/v1/kv/?recurse", "/v1/kv/?keys&separator=/&pretty", "/v1/catalog/nodes?pretty"]


def switch(gateway: Gateway, program: Path) -> None:
    gateway.program = program
    gateway.restart()


def answers(gateway: Gateway) -> list[tuple[str, bytes]]:
    return [(path, gateway.request("GET", path).body) for path in PATHS]


def test_both_serve_what_either_has_written() -> None:
    old, new = start(2, program=RELEASED)
    put(old, "service/register", Name="web", Check={"TTL": "1h", "Status": "passing"})
    put_key(old, f"a/lock?acquire={session(new)}", "held")
    for _ in range(30):
        old.request("PUT", *random_write())
    before = answers(old)
    switch(new, SANITIZED)
    equal(answers(new), before)
    for gateway in (old, new) * 10:
        gateway.request("PUT", *random_write())
        for ours, theirs in zip(answers(new), answers(old)):
            equal(ours, theirs)


def test_the_released_gateway_copes_with_new_kinds_of_records() -> None:
    old, new = start(2, program=RELEASED)
    settings = new.config.read_text()
    new.config.write_text(settings + "NodeMeta = rack:1\n")
    switch(new, SANITIZED)
    put(new, "service/register", Name="web", Check={
        "CheckID": "rpc", "GRPC": grpc_server(), "TLSServerName": "a.test", "Interval": "100ms"})
    reaches(new, rpc="passing")
    equal(answers(old), answers(new))
    equal(len(old.ok("GET", "/v1/health/service/web?passing&node-meta=rack:1")), 1)
    # After a downgrade, a check that cannot run must not go on passing.
    new.config.write_text(settings)
    switch(new, RELEASED)
    reaches(new, rpc="critical")


def test_the_released_gateway_ignores_tokens_and_policies() -> None:
    old, new = start(2, program=RELEASED)
    new.config.write_text(new.config.read_text() + "ACLDefaultPolicy = allow\n")
    switch(new, SANITIZED)
    root = new.ok("PUT", "/v1/acl/bootstrap")["SecretID"]
    new.ok("PUT", f"/v1/acl/policy?token={root}", {"Name": "a", "Rules": 'acl = "read"'})
    old.restart()
    put_key(old, "a")
    equal(answers(old), answers(new))
    equal(len(new.ok("GET", f"/v1/acl/policies?token={root}")), 2)


main(globals())
