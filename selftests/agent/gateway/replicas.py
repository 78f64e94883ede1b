#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""What clients of paxos-etcd see on a host that lags, stalls, is cut off or loses answers.

usage: replicas.py [WORD...]     only the tests whose names contain a WORD
"""
import base64
import http.client
import json
from functools import partial

import launch
from testing import cleanup, equal, main, started, together, until

UNAVAILABLE = 14


def encode(value):
    return base64.b64encode(value).decode()


def value_of(pair):
    return base64.b64decode(pair["value"])


class Gateway(launch.Gateway):
    def request(self, *request):
        connection = http.client.HTTPConnection(self.address, timeout=launch.PATIENCE)
        cleanup.callback(connection.close)
        connection.request(*request)
        return connection.getresponse()

    def ask(self, method, **fields):
        return self.request("POST", f"/v3/{method}", json.dumps(fields, default=encode))

    def ok(self, method, **fields):
        response = self.ask(method, **fields)
        assert response.status == 200, response.read()
        return json.load(response)

    def put(self, value):
        return self.ok("kv/put", key=b"a", value=value)["header"]["revision"]

    def get(self, **fields):
        return value_of(self.ok("kv/range", key=b"a", **fields)["kvs"][0])


class Gateways(launch.Gateways):
    kind = Gateway
    program = launch.BUILD / "paxos-etcd"


def start(count, *lines):
    started.extend(cleanup.enter_context(Gateways(count, *lines)))
    # A new gateway serves nothing until it has reached a quorum.
    for gateway in started:
        gateway.put(b"old")
    return started


def behind(order):
    """A gateway that still has a = old, and the one that wrote a = new."""
    gateway, other = start(2)
    gateway.fault(order)
    other.put(b"new")
    return gateway, other


def test_a_range_catches_up():
    gateway, other = behind("lag")
    equal(gateway.get(), b"new")
    other.put(b"range")
    equal(gateway.get(range_end=b"z"), b"range")
    other.put(b"sorted")
    equal(gateway.get(range_end=b"z", sort_target="MOD", sort_order="DESCEND"), b"sorted")
    equal(gateway.get(revision=other.put(b"named")), b"named")
    other.ok("kv/put", key=b"b")
    equal(gateway.ok("kv/range", key=b"a", range_end=b"z", count_only=True)["count"], "2")


def test_a_transaction_sees_the_latest_state():
    gateway, other = behind("lag")
    read = {"request_range": {"key": b"a"}}
    response, = gateway.ok("kv/txn", success=[read])["responses"]
    equal(value_of(response["response_range"]["kvs"][0]), b"new")
    for success in [], [read], [{"request_put": {"key": b"b"}}]:
        compare = {"key": b"a", "target": "MOD", "mod_revision": other.put(b"newer")}
        assert gateway.ok("kv/txn", compare=[compare], success=success).get("succeeded"), success


def test_a_transaction_may_be_as_long_as_the_setting_allows():
    gateway, = start(1, "MaxTxnOps = 1000")
    puts = [{"request_put": {"key": b"k%d" % n}} for n in range(1001)]
    twice = [*puts[:999], {"request_delete_range": {"key": b"k50!", "range_end": b"k501"}}]
    for operations, error in (puts, b"too many operations"), (twice, b"duplicate key"):
        assert error in gateway.ask("kv/txn", success=operations).read()
    equal(len(gateway.ok("kv/txn", success=puts[:1000])["responses"]), 1000)
    equal(gateway.ok("kv/range", key=b"k", range_end=b"l", count_only=True)["count"], "1000")


def test_leases_and_compactions_see_the_latest_state():
    gateway, other = behind("lag")
    lease = other.ok("lease/grant", TTL=3600)["ID"]
    equal(gateway.ok("lease/timetolive", ID=lease).get("grantedTTL"), "3600")
    other.ok("lease/revoke", ID=lease)
    assert {"ID": lease} not in gateway.ok("lease/leases").get("leases", [])
    lease = other.ok("lease/grant", TTL=3600)["ID"]
    equal(gateway.ok("lease/keepalive", ID=lease)["result"].get("TTL"), "3600")
    gateway.ok("kv/compaction", revision=other.put(b"newer"))


def test_auth_enable_binds_a_host_that_lags():
    gateway, other = start(2)
    other.ok("auth/user/add", name="root", options={"no_password": True})
    other.ok("auth/user/grant", user="root", role="root")
    gateway.ok("auth/status")
    gateway.fault("lag")
    other.ok("auth/enable")
    assert b"user name is empty" in gateway.ask("kv/put", key=b"a").read()


def test_a_host_that_is_cut_off_serves_stale_reads_and_is_not_ready():
    gateway, other = behind("cut")
    equal(gateway.get(serializable=True), b"old")
    until(lambda: "leader" not in gateway.ok("maintenance/status"))
    equal([gateway.request("GET", page).status for page in ("/livez", "/readyz")], [200, 503])
    member = other.ok("maintenance/status")["header"]["member_id"]
    gateway.fault("heal")
    until(lambda: gateway.ok("maintenance/status").get("leader") == member)
    equal(gateway.get(serializable=True), b"new")


def test_a_watch_gets_all_that_its_host_has_missed():
    gateway, other = start(2)
    stream = gateway.ask("watch", create_request={"key": b"a"})
    assert json.loads(stream.readline())["result"]["created"]
    for order in "stall", "cut":
        gateway.fault(order)
        revisions, seen = [other.put(b"new") for _ in range(3)], []
        gateway.fault("heal")
        while len(seen) < len(revisions):
            seen += json.loads(stream.readline())["result"]["events"]
        equal([event["kv"]["mod_revision"] for event in seen], revisions)


def test_no_lease_or_watch_goes_on_after_a_restore():
    gateway, = start(1)
    leases = [gateway.ok("lease/grant", TTL=3600, **chosen)["ID"] for chosen in ({}, {"ID": 7})]
    seen = gateway.ok("kv/put", key=b"held", lease=7)["header"]["revision"]
    gateway.put(b"unseen")
    first = gateway.begin_history()
    for lease in leases:
        equal(gateway.ok("lease/keepalive", ID=lease)["result"].get("TTL"), None)
        assert b"lease not found" in gateway.ask("kv/put", key=b"new", lease=lease).read()
        assert b"lease not found" in gateway.ask("lock/lock", name=b"door", lease=lease).read()
    equal(gateway.ok("kv/range", key=b"held")["kvs"][0]["lease"], "7")
    stream = gateway.ask("watch", create_request={"key": b"a", "start_revision": int(seen) + 1})
    equal([json.loads(stream.readline())["result"].get("compact_revision") for _ in range(2)],
          [None, str(first)])
    gateway.ok("lease/revoke", ID=7)
    gateway.ok("lease/grant", TTL=3600, ID=7)
    equal(gateway.ok("lease/keepalive", ID=7)["result"].get("TTL"), "3600")


def test_a_long_outage_is_unavailable_and_repeats_no_write():
    """All at once, since each request waits for its time-out."""
    cut, stalled, deaf = start(3)
    cut.fault("cut")
    # Or its put would wait to hear that authentication is still off, and never be sent.
    stalled.ok("auth/status")
    stalled.fault("stall")
    deaf.fault("unanswered txn 100")
    calls = ((cut, "range", b"a"), (cut, "put", b"cut"), (stalled, "range", b"a"),
             (stalled, "put", b"stalled"), (deaf, "put", b"deaf"))
    responses = together(*(partial(gateway.ask, f"kv/{method}", key=key)
                           for gateway, method, key in calls))
    equal([json.load(response).get("code") for response in responses], [UNAVAILABLE] * len(calls))
    for gateway in cut, stalled, deaf:
        gateway.fault("none", "heal")
        pairs = gateway.ok("kv/range", key=b"b", range_end=b"z")["kvs"]
        equal([(pair["key"], pair["version"]) for pair in pairs],
              [(encode(b"deaf"), "1"), (encode(b"stalled"), "1")])


main(globals())
