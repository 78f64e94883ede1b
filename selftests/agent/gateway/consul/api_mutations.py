#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Valid requests of each endpoint, mutated by $PAXOS_SEED, against the sanitized gateway.

Each gets an answer, and one that is refused changes nothing. No mutation invents a field, so
there are never HTTP or TCP checks.
"""
import contextlib
import json
from typing import Any
from urllib.parse import quote

from cases import cleanup, draw, equal, main, start
from servers import Gateway, exchange

ROUNDS = 25
SESSION = "SESSION"     # stands for the ID of a live one
SERVICE = {"ID": "web", "Tags": ["a", "b"], "Address": "127.1.0.1", "Port": 80, "Meta": {"k": "v"},
           "Weights": {"Passing": 2, "Warning": 1}, "EnableTagOverride": True,
           "TaggedAddresses": {"lan_ipv6": {"Address": "::1", "Port": 80}}}
CHECK = {"Name": "disk", "Notes": "n", "Status": "passing"}
TIMED = {**CHECK, "TTL": "1h", "DeregisterCriticalServiceAfter": "1h"}
VERBS = ("set", "cas", "lock", "unlock", "get", "get-tree", "check-index", "check-session",
         "check-not-exists", "delete", "delete-tree", "delete-cas")

Request = tuple[str, str, Any]
SETUP: list[Request] = [
    ("PUT", "catalog/register", {
        "Node": "far", "Address": "127.1.0.2", "Datacenter": "dc1", "NodeMeta": {"k": "v"},
        "ID": "", "TaggedAddresses": {"lan": "127.1.0.2"}, "SkipNodeUpdate": False,
        "Service": {**SERVICE, "Service": "web"}, "Check": CHECK,
        "Checks": [{**CHECK, "CheckID": "up", "ServiceID": "web", "Node": "far", "Output": "o"}]}),
    ("PUT", "agent/service/register?replace-existing-checks=true",
     {**SERVICE, "Name": "web", "Check": TIMED, "Checks": [{**TIMED, "CheckID": "up"}]}),
    ("PUT", "agent/check/register", {**TIMED, "ID": "disk", "ServiceID": "web"}),
    ("PUT", "kv/a/b?flags=1", "value"),
]
REQUESTS: list[Request] = [
    *SETUP * 5,
    *[("PUT", "session/create", {"Name": "s", "Node": "far", "Checks": ["disk"], "TTL": "1h",
                                 "LockDelay": "1ms", "Behavior": "delete"})] * 3,
    ("PUT", "catalog/deregister", {"Node": "far", "ServiceID": "web", "CheckID": "disk"}),
    ("PUT", "agent/check/update/disk", {"Status": "warning", "Output": "o"}),
    *(("PUT", "txn", [{"KV": {"Verb": it, "Key": "a/b", "Value": "dg==", "Flags": 1, "Index": 1,
                              "Session": SESSION}} for it in ("set", verb)]) for verb in VERBS),
    *(("DELETE", path, None) for path in ("kv/a/b?cas=1", "kv/a?recurse")),
    *(("PUT", path, None) for path in """
        kv/a/b?cas=0 kv/a/b?acquire=SESSION kv/a/b?release=SESSION session/renew/SESSION
        session/destroy/SESSION agent/service/deregister/web agent/check/deregister/disk
        agent/service/maintenance/web?enable=true&reason=r agent/maintenance?enable=false
        agent/check/pass/disk?note=n agent/check/warn/disk agent/check/fail/disk agent/reload
        agent/force-leave/far""".split()),
    *(("GET", path, None) for path in """
        kv/a/b?raw kv/a?recurse kv/a?keys&separator=/ session/info/SESSION session/list
        session/node/far catalog/datacenters catalog/nodes?node-meta=k:v catalog/services
        catalog/service/web?tag=a catalog/node/far catalog/node-services/far health/node/far
        health/checks/web health/state/any health/service/web?passing status/leader status/peers
        agent/self agent/members agent/services agent/service/web agent/checks
        agent/health/service/id/web agent/health/service/name/web?format=text""".split()),
]
OPTIONS = """index stale consistent cached pretty dc token cas flags acquire release recurse keys
    raw separator tag node-meta passing enable reason note format filter prune""".split()
TEXTS = ["", " ", "/", "a/", "..", "%s%n", "\0", "\n\"\\", "é" * 128, "\ud800", "WEB", "far", "0",
         "-1", "true", "k:", "1.5h", "-1h", "9" * 20, "9" * 20 + "h", "critical", SESSION,
         *("x" * size for size in (255, 256, 1000, 1024, 5000))]
VALUES: list[Any] = [None, True, 0, -1, 2**63 - 1, 2**64, 1e300,
                     [], {}, [None], [[]], [{}], {"": None}]


def mutate_value(value: Any) -> Any:
    if not (value and isinstance(value, (dict, list))) or draw.random() < 0.1:
        return draw.choice(TEXTS) if draw.random() < 0.6 else draw.choice(VALUES)
    if isinstance(value, list) and len(value) < 3 and draw.random() < 0.2:
        return value * draw.choice((2, 32, 70))
    copy: Any = value.copy()
    key = draw.choice(list(value if isinstance(value, dict) else range(len(value))))
    if draw.random() < 0.2:
        del copy[key]
    else:
        copy[key] = mutate_value(copy[key])
    return copy


def mutate(method: str, target: str, body: Any) -> tuple[str, str, str]:
    path, _, query = target.partition("?")
    for _ in range(draw.randint(1, 2)):
        text = quote(draw.choice(TEXTS), errors="surrogatepass") + "%" * (draw.random() < 0.05)
        if body and draw.random() < 0.8:
            body = mutate_value(body)
        elif draw.random() < 0.7:
            query = f"{draw.choice(OPTIONS)}={text}&{query}"
        elif draw.random() < 0.8:
            path = f"{path.rpartition('/')[0]}/{text}"
        else:
            method = draw.choice(("GET", "PUT", "POST", "DELETE"))
    encoded = "" if body is None else json.dumps(body)
    if draw.random() < 0.05:
        encoded = encoded[:draw.randint(0, len(encoded))]
    return method, f"/v1/{path}?wait=1ms&{query}", encoded


def set_up(gateway: Gateway) -> str:
    for method, path, body in SETUP:
        gateway.ok(method, f"/v1/{path}", body)
    return str(gateway.ok("PUT", "/v1/session/create", {"Checks": []})["ID"])


def test_mutated_requests() -> None:
    gateway, = start(1, "NodeTimeout = 300s")
    connection = cleanup.enter_context(contextlib.closing(gateway.connect()))

    def state() -> list[bytes]:
        return [exchange(connection, "GET", f"/v1/{path}").body for path in (
            "kv/?recurse", "session/list", "catalog/nodes", "catalog/service/web",
            "catalog/services", "health/state/any")]

    for _ in range(ROUNDS):
        session = set_up(gateway)
        for request in draw.sample(REQUESTS, len(REQUESTS)):
            method, path, body = (part.replace(SESSION, session) for part in mutate(*request))
            before = state() if method != "GET" and draw.random() < 0.1 else None
            try:
                response = gateway.request(method, path, body)
                if response.body and response.headers["Content-Type"] == "application/json":
                    json.loads(response.body.decode())
                if before and response.status != 200:
                    equal(state(), before)
            except Exception as error:
                raise AssertionError(f"{method} {path} {body}") from error
    # All that was accepted can be loaded again.
    gateway.restart()


main(globals())
