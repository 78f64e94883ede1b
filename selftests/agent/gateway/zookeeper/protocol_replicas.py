#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""What clients see on a host that lags, stalls, is cut off or loses answers."""
from protocol import *


def behind(order):
    """A gateway that still has /a = old, its client, and the client that wrote /a = new."""
    gateway, other = start(2)
    zk, writer = connect(gateway), connect(other)
    all_ok(zk, [create("/a", b"old"), get_data("/a")])
    fault(gateway, order)
    writer.ok(set_data("/a", b"new"))
    return gateway, zk, writer


def data(zk, path="/a"):
    return zk.ok(get_data(path))[0]


def test_a_read_is_stale_until_a_sync():
    _, zk, _ = behind("lag")
    equal(data(zk), b"old")
    equal(all_ok(zk, [sync(), get_data("/a")])[1][0], b"new")


def test_a_write_is_judged_by_the_latest_state():
    _, zk, writer = behind("lag")
    equal(zk.call(set_data("/a", b"mine", 0)).err, Error.BAD_VERSION)
    equal(data(zk), b"new")
    locked = (Acl(READ, "world", "anyone"),)
    for theirs, ours, error in (
            (set_data("/a", b""), set_data("/a", b"", 2), Error.OK),
            (create("/b"), create("/b"), Error.NODE_EXISTS),
            (create("/c"), create("/c/child"), Error.OK),
            (create("/b/child"), delete("/b"), Error.NOT_EMPTY),
            (delete("/b/child"), delete("/b"), Error.OK),
            (delete("/a"), create("/a"), Error.OK),
            (set_data("/a", b""), multi(check("/a", 0)), Error.BAD_VERSION),
            (set_data("/a", b""), multi(check("/a", 2)), Error.OK),
            (set_acl("/a", locked), set_data("/a", b""), Error.NO_AUTH)):
        writer.ok(theirs)
        equal((ours, error_of(zk.call(ours))), (ours, error))


def test_a_session_that_moves_to_a_lagging_host_reads_its_writes():
    gateway, _, writer = behind("lag")
    equal(data(resume(writer, gateway)), b"new")


def test_a_watch_fires_when_its_host_applies_the_change():
    gateway, zk, _ = behind("stall")
    equal((zk.ok(get_data("/a", watch=True))[0], data(zk), zk.events), (b"old", b"old", []))
    fault(gateway, "heal")
    equal((zk.event().path, data(zk)), ("/a", b"new"))


def test_requests_outlast_a_short_outage():
    for order in "stall", "cut":
        gateway, zk, _ = behind(order)
        fault(gateway, "held barrier 100")
        zk.send(sync(), get_data("/a"), set_data("/a", b"mine"))
        until(lambda: fault(gateway))
        fault(gateway, "none", "release", "heal")
        _, read, write = (zk.reply().value for _ in range(3))
        equal((read[0], write.version), (b"new", 2))


def test_a_long_outage_closes_the_connection_without_an_answer():
    """All at once, since each request waits for its time-out."""
    cut, stalled, deaf, healthy = start(4)
    calls = [(connect(gateway), request) for gateway, request in (
        (cut, sync()), (cut, set_data("/cut", b"")), (stalled, sync()),
        (stalled, set_data("/stalled", b"")), (deaf, set_data("/deaf", b"")))]
    paths = "/cut", "/stalled", "/deaf"
    observer = connect(healthy)
    all_ok(observer, map(create, paths))
    for zk, _ in calls:
        all_ok(zk, [sync(), exists("/")])
    fault(cut, "cut")
    fault(stalled, "stall")
    fault(deaf, "unanswered txn 100")
    newcomer = connect(cut, greet=False)
    newcomer.write(greeting())
    for zk, request in calls:
        zk.send(request)
    equal([rest(zk) for zk, _ in calls], [[]] * len(calls))
    equal(rest(newcomer), [])
    for gateway in cut, stalled, deaf:
        fault(gateway, "none", "heal")
        observer = resume(observer, gateway)
        observer.ok(sync())
        equal([observer.ok(exists(path)).version for path in paths], [0, 1, 1])


main(globals())
