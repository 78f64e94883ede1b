#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Blocking queries on keys and sessions, and the consistency modes."""
import resource
import socket
from select import select

from cases import cleanup, draw, equal, main, start, until
from catalog import register
from keys import (METRICS, QUIET, background, fixed_rights, get, metric, op, put, revision, run_all,
                  session)
from servers import PATIENCE, PROGRAM


def blocked(gateway, path, index=None):
    """Start a query, and return its future once it waits."""
    before = metric(gateway, "blocking_queries")
    index = index or gateway.request("GET", path).index
    response = background(gateway, "GET", f"{path}&index={index}")
    until(lambda: metric(gateway, "blocking_queries") > before)
    return response


def stall_feed(gateway, other):
    gateway.fault("held watch 100")
    # The watch that already waits is not held.
    waiting = blocked(gateway, "/v1/kv/wake?")
    put(other, "wake")
    waiting.result()


def test_an_index_rises_exactly_when_its_result_changes():
    gateway, other = start(2)
    keys = [f"{a}/{b}" for a in "abcde" for b in "abcd"]
    paths = ["/v1/kv/b/a", *(f"/v1/kv/{prefix}?recurse" for prefix in ("", "a", "b/", "c", "e/d"))]
    last = [gateway.request("GET", path) for path in paths]
    for _ in range(120):
        key = draw.choice(keys)
        run_all(other, [draw.choice([op("set", key), op("set", key, b"x"), op("delete", key),
                                     op("delete-tree", key[0])])])
        now = [gateway.request("GET", path) for path in paths]
        for was, is_ in zip(last, now):
            assert is_.index == was.index if is_.body == was.body else is_.index > was.index
        last = now


def test_each_kind_of_change_wakes_its_query():
    gateway, other = start(2, METRICS)
    holder = session(other)
    for path, change in (
            ("kv/a/b?", ("PUT", "kv/a/b")), ("kv/a/b?stale", ("PUT", "kv/a/b?flags=1")),
            ("kv/a/?keys", ("PUT", f"kv/a/c?acquire={holder}")),
            ("kv/a/c?consistent", ("PUT", f"session/destroy/{holder}")),
            ("kv/a/?recurse", ("DELETE", "kv/a/b")), ("kv/a/c?", ("DELETE", "kv/?recurse")),
            ("session/list?", ("PUT", "session/create")),
            ("session/node/node2?", ("PUT", "session/create"))):
        waiting = blocked(gateway, f"/v1/{path}")
        put(other, "unrelated", path)
        other.ok(change[0], f"/v1/{change[1]}")
        equal(waiting.result().body, other.request("GET", f"/v1/{path}").body)


def test_a_query_ends_with_its_time_its_client_or_its_gateway():
    gateway, = start(1, METRICS)
    index = gateway.request("GET", "/v1/kv/a").index
    equal(gateway.request("GET", f"/v1/kv/a?index={index}&wait=10ms").index, index)
    client = gateway.connect()
    client.request("GET", f"/v1/kv/a?index={index}")
    until(lambda: metric(gateway, "blocking_queries"))
    client.close()
    until(lambda: not metric(gateway, "blocking_queries"))
    waiting = blocked(gateway, "/v1/kv/a?")
    gateway.stop()
    equal(waiting.result().status, 500)


def test_an_index_of_another_cluster_hides_no_change():
    gateway, = start(1, METRICS)
    waiting = blocked(gateway, "/v1/kv/a?", 2**40)
    put(gateway, "a")
    equal(waiting.result().status, 200)


def test_a_deletion_is_noticed_after_a_restart_and_after_it_is_forgotten():
    gateway, other = start(2, program=PROGRAM)

    def forget():
        for part in range(5):
            run_all(other, [op("set", f"x{part}{n:01000}") for n in range(2000)])
            other.ok("DELETE", "/v1/kv/x?recurse")

    for then in gateway.restart, forget:
        run_all(other, [op("set", "t/a"), op("set", "t/b")])
        index = gateway.request("GET", "/v1/kv/t/?keys").index
        other.ok("DELETE", "/v1/kv/t/b")
        then()
        assert gateway.request("GET", "/v1/kv/t/?keys").index > index


def test_changes_that_were_compacted_away_are_not_missed():
    gateway, other = start(2, METRICS, QUIET)
    holder = session(other, Behavior="delete")
    put(other, f"a?acquire={holder}")
    key, info = blocked(gateway, "/v1/kv/a?"), blocked(gateway, f"/v1/session/info/{holder}?")
    stall_feed(gateway, other)
    other.ok("PUT", f"/v1/session/destroy/{holder}")
    put(other, "later")
    other.paxosctl("kv", "compact", str(revision(other)))
    gateway.fault("none", "release")
    equal((key.result().status, info.result().json), (404, []))
    equal((metric(gateway, "catalog_reloads_total"), metric(gateway, 'records{kind="lock"}')), (1, 0))


def test_a_holder_does_not_wait_on_a_replica_that_is_stuck_but_has_a_leader():
    gateway, other = start(2, METRICS, QUIET, *fixed_rights())
    holder = session(gateway)
    put(gateway, f"a?acquire={holder}")
    waiting = blocked(gateway, "/v1/kv/a?consistent")
    stall_feed(gateway, other)
    gateway.fault("held barrier 100")
    other.ok("PUT", f"/v1/session/destroy/{holder}")
    assert "Session" not in waiting.result().json[0]


def test_a_restore_reloads_the_catalog():
    gateway, = start(1, METRICS)
    gateway.fault("restored")
    until(lambda: put(gateway, "a", draw.randbytes(8)) and metric(gateway, "catalog_reloads_total"))
    assert put(gateway, f"a?acquire={session(gateway)}")


def test_a_restore_ends_every_query_and_lowers_no_index():
    gateway, = start(1, METRICS, QUIET)
    put(gateway, "a", "db1")
    put(gateway, "b")
    # What a client has seen of a write that the restore loses.
    seen = revision(gateway)
    paths = "/v1/kv/a?", "/v1/kv/a?recurse", "/v1/kv/none?", "/v1/catalog/nodes?"
    waiting = [blocked(gateway, path, seen) for path in paths]
    first = gateway.begin_history()
    assert all(each.result(PATIENCE).index >= first for each in waiting)
    gateway.restart()
    for path in paths:
        assert gateway.request("GET", f"{path}&index={seen}").index >= first
    equal(gateway.ok("GET", "/v1/catalog/nodes")[0]["ModifyIndex"], first)
    equal((get(gateway, "a")["ModifyIndex"], gateway.request("GET", "/v1/kv/a").index), (first, first))
    waiting = blocked(gateway, "/v1/kv/a?")
    equal([put(gateway, f"a?cas={index}", "db3") for index in (seen, first, first)],
          [False, True, False])
    assert waiting.result(PATIENCE).index > first
    gateway.ok("DELETE", f"/v1/kv/b?cas={first}")
    equal(get(gateway, "b"), None)


def test_only_a_stale_read_may_lag():
    gateway, other = start(2, METRICS, QUIET)
    get(gateway, "a")
    stall_feed(gateway, other)
    holder = session(other)
    current = [background(gateway, "GET", f"/v1/session/list?{mode}") for mode in ("", "consistent")]
    for mode in "stale", "cached", "max_stale=1s":
        equal(gateway.ok("GET", f"/v1/session/list?{mode}"), [])
    gateway.fault("none", "release")
    equal([response.result().json[0]["ID"] for response in current], [holder] * 2)


def test_queries_that_start_or_wake_together_may_read_more_than_fits_into_memory():
    """The sanitized gateway has 64 MiB for all requests."""
    gateway, = start(1, METRICS, QUIET)
    run_all(gateway, [op("set", f"t/a/{n:01000}") for n in range(1000)])
    index = revision(gateway)
    clients = [gateway.connect() for _ in range(200)]
    for client in clients:
        client.request("GET", f"/v1/kv/t/?keys&separator=/&index={index}")
    sockets = [client.sock for client in clients]
    until(lambda: metric(gateway, "blocking_queries") == 200 or select(sockets, [], [], 0)[0])
    put(gateway, "t/b")
    equal({client.getresponse().read() for client in clients}, {b'["t/a/","t/b"]'})


def test_an_answer_is_built_once_for_all_who_ask_the_same():
    gateway, other = start(2, METRICS, QUIET)
    put(other, "t/a")
    for same, different, change in (
            ("health/state/any?", "health/state/any?pretty",
             lambda: register(other, "far", Check={"Name": "c"})),
            ("kv/t/?recurse", "kv/t/?recurse&pretty", lambda: put(other, "t/b"))):
        index = revision(gateway)
        paths = [f"/v1/{path}" for path in (same, f"{same}&stale", f"{same}&wait=9m", different)]
        waiting = [blocked(gateway, path, index) for path in paths]
        built = metric(gateway, "answers_built_total")
        change()
        equal([response.result().body for response in waiting],
              [other.request("GET", path).body for path in paths])
        equal(metric(gateway, "answers_built_total") - built, 2)


def test_a_long_list_shows_one_revision():
    gateway, = start(1, QUIET)

    def write(n):
        register(gateway, "far", Checks=[{"Name": name, "Output": str(n)} for name in "az"])

    register(gateway, "far", Checks=[{"Name": f"m{n}", "Notes": "x" * 20000} for n in range(24)])
    write(0)
    for _ in range(3):
        reading = background(gateway, "GET", "/v1/health/node/far?pretty")
        while not reading.done():
            write(draw.random())
        first, *others, last = reading.result().json
        equal((first["Output"], len(others), last["ModifyIndex"]),
              (last["Output"], 24, reading.result().index))


def test_a_client_that_reads_late_or_leaves_holds_up_nobody():
    gateway, = start(1, QUIET)
    for n in range(20):
        put(gateway, f"t/{n}", bytes(400_000))
    late, leaving, gone = (gateway.connect() for _ in range(3))
    for client in gone, leaving, late:
        client.request("GET", "/v1/kv/t/?recurse")
    gone.close()
    responses = [late.getresponse(), leaving.getresponse()]
    gateway.ok("DELETE", "/v1/kv/t/1?recurse")
    equal(len(gateway.ok("GET", "/v1/kv/t/?recurse")), 9)
    responses[1].close()
    leaving.close()
    equal(responses[0].read().count(b'"Key"'), 20)


def test_a_client_that_closes_its_end_gets_a_short_list_that_needs_no_quorum():
    gateway, = start(1, QUIET)
    gateway.ok("GET", "/v1/catalog/nodes")
    for path in ("agent/checks", "catalog/nodes?stale") * 10:
        with socket.create_connection(("127.0.0.1", gateway.port), PATIENCE) as client:
            # The request and the end arrive together.
            client.send(f"GET /v1/{path} HTTP/1.1\r\n\r\n".encode(), socket.MSG_MORE)
            client.shutdown(socket.SHUT_WR)
            equal(client.recv(12), b"HTTP/1.1 200")


def test_5000_queries_wait_and_an_unrelated_write_rereads_none():
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    gateway, = start(1, METRICS, QUIET, program=PROGRAM)
    index, clients = revision(gateway), []
    for n in range(5000):
        clients.append(cleanup.enter_context(socket.create_connection(("127.0.0.1", gateway.port),
                                                                      PATIENCE)))
        clients[-1].send(f"GET /v1/kv/w/{n % 50}/?recurse&index={index} HTTP/1.1\r\n\r\n".encode())
    until(lambda: metric(gateway, "blocking_queries") == 5000)
    reads = gateway.fault("delayed get 100")
    put(gateway, "w/other")
    gateway.ok("DELETE", "/v1/kv/w/other")
    gateway.ok("GET", "/v1/session/list")
    equal((metric(gateway, "blocking_queries"), gateway.fault("none")), (5000, reads))
    run_all(gateway, [op("set", f"w/{n}/a") for n in range(50)])
    equal({client.recv(12) for client in clients}, {b"HTTP/1.1 200"})


main(globals())
