#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""What clients see on a host that lags, stalls, is cut off or loses answers."""
import base64
import time
from functools import partial

import dns.message
import dns.query

from cases import equal, main, start, together
from catalog import register
from keys import QUIET, background, fixed_rights, get, op, put, session
from servers import PATIENCE


def behind(order, *lines):
    """A gateway that still has a = old, and the one that wrote a = new."""
    gateway, other = start(2, QUIET, *lines)
    put(gateway, "a", "old")
    gateway.fault(order)
    put(other, "a", "new")
    return gateway, other


def txn_value(gateway, verb, query=""):
    result, = gateway.ok("PUT", f"/v1/txn{query}", [op(verb, "a")])["Results"]
    return base64.b64decode(result["KV"]["Value"])


def test_a_key_read_catches_up():
    gateway, other = behind("lag", *fixed_rights())
    for target in "a", "a?consistent", "a?recurse":
        put(other, "a", target)
        equal(get(gateway, target)["Value"], target.encode())
    put(other, "b")
    equal(gateway.ok("GET", "/v1/kv/?keys"), ["a", "b"])


def test_a_transaction_read_catches_up():
    gateway, other = behind("lag", *fixed_rights())
    for verb in "get", "get-tree":
        put(other, "a", verb)
        equal(txn_value(gateway, verb), verb.encode())


def test_catalog_and_session_reads_catch_up():
    gateway, other = behind("lag", *fixed_rights())
    for name in "catalog", "health":
        register(other, "far", Service={"Service": name})
        equal(len(gateway.ok("GET", f"/v1/{name}/service/{name}")), 1)
    equal(len(gateway.ok("GET", f"/v1/session/info/{session(other)}")), 1)


def test_a_write_is_judged_by_the_latest_state():
    gateway, other = behind("lag", *fixed_rights())
    # This must not count as a put that changes nothing.
    assert put(gateway, "a", "old")
    equal(get(other, "a")["Value"], b"old")
    put(other, "b")
    assert not put(gateway, "b?cas=0")
    put(other, "c")
    assert put(gateway, f"c?cas={get(other, 'c')['ModifyIndex']}", "mine")
    holder = session(other)
    assert put(gateway, f"lock?acquire={holder}")
    assert put(other, f"lock?release={holder}")
    assert put(gateway, f"lock?acquire={session(other)}")
    gateway.ok("PUT", f"/v1/session/renew/{session(other, TTL='3600s')}")
    doomed = session(other)
    gateway.ok("PUT", f"/v1/session/destroy/{doomed}")
    equal(other.ok("GET", f"/v1/session/info/{doomed}"), [])
    register(other, "far")
    gateway.ok("PUT", "/v1/catalog/deregister", {"Node": "far"})
    equal(other.ok("GET", "/v1/catalog/node/far"), None)


def test_stale_reads_need_no_quorum_and_wake_when_it_returns():
    gateway, other = behind("cut")
    register(other, "far", Service={"Service": "web"})
    equal(gateway.ok("GET", "/v1/catalog/service/web?stale"), [])
    # Until its rights are too old for other requests.
    time.sleep(0.5)
    equal(txn_value(gateway, "get", "?stale"), b"old")
    equal(gateway.request("PUT", "/v1/txn?stale", [op("set", "a")]).status, 500)
    stale = gateway.request("GET", "/v1/kv/a?raw&stale")
    equal(stale.body, b"old")
    blocked = background(gateway, "GET", f"/v1/kv/a?raw&stale&index={stale.index}")
    gateway.fault("heal")
    equal(blocked.result().body, b"new")


def test_a_long_outage_is_an_error_that_says_if_the_outcome_is_unknown():
    """All at once, since each request waits for its time-out."""
    cut, stalled, deaf = start(3, QUIET, *fixed_rights())
    cut.fault("cut")
    stalled.fault("stall")
    deaf.fault("unanswered txn 100")

    def fails(gateway, text, *request):
        response = gateway.request(*request)
        assert response.status == 500 and text in response.body, (request, response)

    reads = ("GET", "/v1/kv/a"), ("GET", "/v1/catalog/nodes"), ("PUT", "/v1/txn", [op("get", "a")])
    together(*(partial(fails, gateway, b"No cluster leader", *read)
               for gateway in (cut, stalled) for read in reads),
             partial(fails, cut, b"No cluster leader", "PUT", "/v1/kv/cut"),
             partial(fails, stalled, b"outcome is unknown", "PUT", "/v1/kv/stalled"),
             partial(fails, deaf, b"outcome is unknown", "PUT", "/v1/kv/deaf"))
    equal(cut.request("GET", "/v1/kv/a?stale").headers["X-Consul-KnownLeader"], "false")
    for gateway in cut, stalled, deaf:
        gateway.fault("none", "heal")
        equal(gateway.ok("GET", "/v1/kv/?keys"), ["deaf", "stalled"])


def test_dns_never_sees_half_of_a_large_revision():
    gateway, other = start(2)
    # The mirror takes these over several turns, and the one that fails last.
    checks = [{"Name": f"c{n:04}", "ServiceID": "db", "Status": "passing" if n < 1999 else "critical"}
              for n in range(2000)]
    query = dns.message.make_query("db.service.consul", "A")
    index = gateway.request("GET", "/v1/health/checks/db").index
    listed = background(gateway, "GET", f"/v1/health/checks/db?index={index}")
    written = background(other, "PUT", "/v1/catalog/register", {
        "Node": "a", "Address": "127.0.0.9", "Service": {"Service": "db"}, "Checks": checks})
    while not (listed.done() and written.done()):
        equal(dns.query.udp(query, "127.0.0.1", PATIENCE, gateway.dns_port).answer, [])
    equal((written.result().status, len(listed.result().json)), (200, len(checks)))


main(globals())
