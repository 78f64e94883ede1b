#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
"""The kernel's Python client (lib/ynl.py) with uapi/*.yaml, against the modules.

usage: client.py YNL SPECS

YNL is the kernel's tools/net/ynl, SPECS the directory of the YAML files. Several
calls go through one socket, one after the other, and each must have an answer of
its own. This host leads group 1, from which member 2 is removed.
"""

import errno
import sys
from importlib import import_module
from typing import Any

GROUP: dict[str, Any] = {"group": 1}
WAIT: dict[str, Any] = {**GROUP, "timeout": 60000}


def check(what: str, good: bool, answer: Any) -> None:
    """Say what went well; end with the first answer that is wrong."""
    if not good:
        sys.exit(f"client.py: {what}: {answer}")
    print(f"{what}: ok")


def agree(paxos: Any) -> None:
    """The family paxos."""
    for value in b"from Python", b"also from Python":
        answer = paxos.do("propose", {**WAIT, "value": value})
        check("propose", bool(answer) and answer.get("outcome") == "chosen"
              and answer["slot"] > 0, answer)
    answer = paxos.do("read", WAIT)
    check("read", bool(answer) and answer.get("outcome") == "chosen", answer)
    answer = paxos.do("reconfigure", {**WAIT, "member": {"id": 2, "role": "none"}})
    check("reconfigure", bool(answer) and answer.get("outcome") == "chosen"
          and answer["epoch"] > 1, answer)
    # The leader campaigns again in a new epoch; a proposal waits for that.
    answer = paxos.do("propose", {**WAIT, "value": b"in the new epoch"})
    check("propose", bool(answer) and answer.get("outcome") == "chosen", answer)
    answer = paxos.do("group-get", GROUP)
    check("group-get", answer["phase"] == "leader", answer)


def store(kv: Any, error: Any) -> None:
    """The family paxos_kv."""
    put = {"section": "then", "what": 1, "key": b"python", "value": b"3"}
    answer = kv.do("txn", {**WAIT, "item": [put]})
    check("txn", bool(answer) and answer.get("status") == "ok", answer)
    revision = answer["revision"]
    answer = kv.do("get", {**WAIT, "key": b"python"})
    check("get", bool(answer) and answer["pair"][0]["value"] == b"3", answer)
    answer = kv.do("watch", {**WAIT, "key": b"python", "revision": revision})
    check("watch", bool(answer) and answer["pair"][0]["mod"] == revision, answer)
    answer = kv.do("txn", {**WAIT, "item": [{**put, "value": b"4"}]})
    answer = kv.do("watch", {**WAIT, "key": b"python", "before": 1,
                             "revision": answer["revision"]})
    check("the pair before", answer["pair"][0]["before"]["mod"] == revision, answer)
    answer = kv.do("barrier", WAIT)
    check("barrier", bool(answer) and answer["revision"] >= revision, answer)

    answer = kv.do("grant", {**WAIT, "ttl": 600000})
    check("grant", bool(answer) and answer["lease"] > 0, answer)
    lease = {**WAIT, "lease": answer["lease"]}
    for what, request in (
            ("keep", lease), ("revoke", lease),
            ("compact", {**WAIT, "revision": revision}),
            ("limit", {**WAIT, "limit": 1 << 24}),
            ("history", {**WAIT, "history": 1000})):
        answer = kv.do(what, request)
        check(what, bool(answer) and answer.get("status") == "ok", answer)

    # An error that comes late looks like any other.
    try:
        answer = kv.do("get", {**WAIT, "revision": 1 << 40})
    except error as late:
        answer = late
    check("get of the future", getattr(answer, "error", 0) == errno.ERANGE
          and "does not exist yet" in answer.nl_msg.extack["msg"], answer)
    answer = kv.do("info", GROUP)
    check("info", answer["limit"] == 1 << 24, answer)


def attach(paxos: Any, group: int, address: bytes) -> dict[str, Any]:
    """Be the agent of a new group."""
    this = {"group": group}
    paxos.do("group-add", {
        **this, "cluster": bytes(16), "key": bytes(16), "self": 1,
        "member": [{"id": 1, "address": address, "port": 7400 + group}]})
    answer = paxos.do("attach", this)
    check("attach", bool(answer) and answer.get("state") == "restoring", answer)
    paxos.do("start", {**this, "incarnation": 1, "lsn": 0})
    return this


def write(families: list[Any], error: Any) -> None:
    """What an agent does. Each needs a socket of its own."""
    address = families[0].do("group-get", GROUP)["member"][0]["address"]
    this = attach(families[0], 2, address)
    families[0].do("campaign", this)
    answer = families[0].do("pull", {**this, "lsn": 0})
    check("pull", bool(answer) and answer["record"][0]["lsn"] == 1, answer)
    answer = families[0].do("group-get", this)
    check("group-get", answer["group"] == 2, answer)

    # There are no records yet, so a pull waits until another command replaces it.
    for group, other in (3, "pull"), (4, "attach"):
        family = families[group - 2]
        request = {**attach(family, group, address), "lsn": 0}
        second = request if other == "pull" else {"group": group}
        try:
            answer = family.do_multi([("pull", request, []), (other, second, [])])
        except error as replaced:
            answer = replaced
        check(f"{other} during a pull",
              getattr(answer, "error", 0) == errno.ECANCELED, answer)


def main() -> None:
    """Drive both families."""
    tools, specs = sys.argv[1:]
    sys.path.insert(0, tools)
    ynl = import_module("lib")
    agree(ynl.YnlFamily(f"{specs}/paxos.yaml", ""))
    store(ynl.YnlFamily(f"{specs}/paxos_kv.yaml", ""), ynl.NlError)
    write([ynl.YnlFamily(f"{specs}/paxos.yaml", "") for _ in range(3)], ynl.NlError)


main()
