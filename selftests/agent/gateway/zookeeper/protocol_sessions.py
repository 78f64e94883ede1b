#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Sessions move, expire and end; containers and TTL nodes are removed."""
from protocol import *


def test_the_timeout_is_kept_within_bounds():
    gateway, = start()
    equal([connect(gateway, timeout=asked).timeout for asked in (-1, 0, 999, 5000, 2 ** 31 - 1)],
          [1000, 1000, 1000, 5000, LONG_LIVED])


def test_a_session_survives_its_gateway():
    gateway, other = start(2)
    old = connect(gateway)
    old.ok(create("/e", b"mine", EPHEMERAL))
    gateway.kill()
    zk = resume(old, other)
    equal((zk.session, zk.password, zk.timeout), (old.session, old.password, old.timeout))
    equal(zk.ok(exists("/e")).ephemeral_owner, old.session)
    equal(zk.ok(get_ephemerals()), ["/e"])
    gateway.start()
    zk = resume(zk, gateway)
    zk.close()
    assert gone(connect(other), "/e")


def test_a_session_that_moves_closes_its_old_connection():
    gateways = start(2)
    zk = connect(gateways[0])
    for gateway in gateways[1], gateways[1], gateways[0]:
        old, zk = zk, resume(zk, gateway)
        equal(rest(old), [])
        zk.ok(create("/", flags=EPHEMERAL_SEQUENTIAL))
    equal(len(zk.ok(get_ephemerals())), 3)


def test_a_gateway_that_has_not_heard_of_the_move_cannot_write():
    gateway, other = start(2)
    old = connect(gateway)
    old.ok(create("/e", b"old", EPHEMERAL))
    stop_feed(gateway, connect(other))
    zk = resume(old, other)
    old.send(set_data("/e", b"late"))
    equal(rest(old), [])
    equal(all_ok(zk, [sync(), get_data("/e")])[1][0], b"old")


def test_pipelined_writes_of_the_old_connection_are_all_fenced():
    gateway, other = start(2)
    old = connect(gateway)
    old.ok(create("/a"))
    # Each move and each write changes the session's key. No count of them may let one through.
    for writes in range(4):
        hits = fault(gateway, "held txn 100")
        old.send(*[set_data("/a", b"late")] * 6)
        until(lambda: fault(gateway) > hits)
        zk = resume(old, other)
        all_ok(zk, [create("/", flags=SEQUENTIAL)] * writes)
        fault(gateway, "none", "release")
        assert all(reply.err for reply in rest(old))
        equal(all_ok(zk, [sync(), exists("/a")])[1].version, 0)
        old = resume(zk, gateway)


def test_a_wrong_password_does_not_disturb_the_session():
    gateway, other = start(2)
    zk = connect(gateway)
    zk.ok(create("/e", flags=EPHEMERAL))
    wrong = zk.password[:-1] + bytes([zk.password[-1] ^ 1])
    for password in wrong, zk.password[:-1], zk.password + b"\0", b"", None:
        for there in gateway, other:
            refused(resume(zk, there, password=password))
    zk.ok(set_data("/e", b"still mine"))
    assert zk.password != connect(gateway).password


def test_a_closed_or_unknown_session_is_expired():
    gateway, other = start(2)
    zk = connect(gateway)
    zk.send(create("/e", flags=EPHEMERAL), close_session(), create("/after"))
    equal([(reply.op, reply.err) for reply in rest(zk)], [(Op.CREATE, 0), (Op.CLOSE_SESSION, 0)])
    refused(resume(zk, other))
    for session in 12345, -1, 2 ** 63 - 1:
        refused(resume(zk, other, session=session))
    equal(connect(other).ok(get_children("/")), ["zookeeper"])


def test_a_client_that_has_seen_the_future_is_turned_away():
    gateway, = start()
    zk = connect(gateway)
    zk.ok(create("/a"))
    early = connect(gateway, greet=False)
    early.write(greeting(LONG_LIVED, zxid=zk.zxid + 1000))
    equal(rest(early), [])
    until(lambda: leases(gateway) == 1)
    refused(resume(zk, gateway, zxid=zk.zxid + 1000))


def test_a_client_sees_no_older_state_on_a_gateway_that_lags():
    gateway, other = start(2)
    zk = connect(gateway)
    zk.ok(create("/a"))
    connect(other).ok(exists("/a"))
    stop_feed(other, zk)
    zk.ok(set_data("/a", b"new"))
    moved = connect(other, greet=False)
    moved.write(greeting(LONG_LIVED, zk.session, zk.password, zk.zxid) +
                moved.encode(get_data("/a")))
    # The old connection is closed once the store has the move.
    equal(rest(zk), [])
    moved.read_frame()
    fault(other, "none", "release")
    equal(moved.reply().value[0], b"new")


def test_expiry_removes_all_nodes_in_one_revision():
    gateway, other = start(2)
    zk, mortal = connect(other), connect(gateway)
    all_ok(mortal, [create("/p"), create("/p/stays"), create("/q"),
                    create("/q/e", flags=EPHEMERAL), create("/q/early", flags=EPHEMERAL),
                    *[create("/p/", flags=EPHEMERAL_SEQUENTIAL)] * 50, delete("/q/early")])
    zk.ok(add_watch("/", recursive=True))
    before = {path: mortal.ok(exists(path)) for path in ("/p", "/q")}
    events(zk)
    revision = store(other)["revision"]
    # The leader proposes the same when a lease runs out.
    other.paxosctl("kv", "lease", "revoke", "--reserved", str(mortal.session))
    equal(len([kind for kind, _ in events(zk) if kind == Change.DELETED]), 51)
    p, q = zk.ok(exists("/p")), zk.ok(exists("/q"))
    equal(p, before["/p"]._replace(cversion=101, num_children=1, pzxid=revision + 1))
    equal(q, before["/q"]._replace(cversion=4, num_children=0, pzxid=revision + 1))
    equal(rest(mortal), [])
    refused(resume(mortal, other))
    equal(zk.ok(create("/p/", flags=SEQUENTIAL)), "/p/0000000051")
    zk.ok(delete("/q"))


def test_a_client_that_hangs_up_after_close_session_still_ends_it():
    gateway, = start()
    zk = connect(gateway)
    fault(gateway, "held txn 100")
    zk.send(create("/e", flags=EPHEMERAL), close_session())
    until(lambda: fault(gateway))
    zk.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    zk.drop()
    until(lambda: not leases(gateway))


def test_an_empty_container_is_removed_once_it_had_a_child():
    gateways = start(2, "ReapInterval = 100ms")
    zk = connect(gateways[0])
    all_ok(zk, [create("/unused", flags=CONTAINER), create("/full", flags=CONTAINER),
                create("/full/child"), create("/c", flags=CONTAINER),
                create("/c/inner", flags=CONTAINER), create("/c/inner/child"),
                create("/again", flags=CONTAINER), delete("/again"), create("/again"),
                create("/again/child"), delete("/again/child"),
                exists("/c", True), delete("/c/inner/child")])
    equal(zk.event()[:2], (Change.DELETED, "/c"))
    children, stat = zk.ok(get_children2("/"))
    equal(sorted(children), ["again", "full", "unused", "zookeeper"])
    equal(stat.num_children, 4)


def test_a_container_that_gets_a_child_meanwhile_stays():
    gateway, other = start(2, "ReapInterval = 100ms")
    zk = connect(other)
    all_ok(zk, [create("/c", flags=CONTAINER), create("/c/a")])
    other.stop()
    other.config.write_text(other.config.read_text().replace("100ms", "900s"))
    other.start()
    zk = resume(zk, other)
    fault(gateway, "held txn 100")
    zk.ok(delete("/c/a"))
    until(lambda: fault(gateway))
    zk.ok(create("/c/b"))
    fault(gateway, "none", "release")
    equal(all_ok(zk, [sync(), get_children("/c")])[1], ["b"])


def test_a_ttl_node_is_removed_when_it_is_old_and_has_no_children():
    gateway, = start(1, "ReapInterval = 100ms")
    zk = connect(gateway)
    began = time.monotonic()
    all_ok(zk, [multi(create("/parent", flags=TTL, ttl=1), create("/parent/child"),
                      create("/young", flags=TTL, ttl=LONG_LIVED),
                      create("/t", flags=TTL, ttl=500))])
    time.sleep(0.2)
    renewed = time.monotonic()
    if not zk.call(set_data("/t", b"x")).err:
        began = renewed
    until(lambda: gone(zk, "/t"))
    assert time.monotonic() - began >= 0.499
    equal(sorted(zk.ok(get_children("/"))), ["parent", "young", "zookeeper"])
    zk.ok(delete("/parent/child"))
    until(lambda: gone(zk, "/parent"))


def test_nothing_is_left_in_the_store():
    gateway, = start(1, "ReapInterval = 100ms")
    witness = connect(gateway)

    def keys():
        zk = connect(gateway)
        all_ok(zk, [create("/c", flags=CONTAINER), create("/c/e", flags=EPHEMERAL),
                    create("/", flags=TTL_SEQUENTIAL, ttl=1), create("/p"),
                    create("/p/", flags=EPHEMERAL_SEQUENTIAL), create("/p/a", bytes(50000)),
                    delete("/p/a"), create("/d", flags=CONTAINER), delete("/d"), close_session()])
        witness.ok(delete("/p"))
        until(lambda: witness.ok(get_children("/")) == ["zookeeper"])
        return gateway.paxosctl("kv", "get", "--prefix", "--json", "zookeeper/").count('"key')

    first = keys()
    assert first
    equal(keys(), first)
    equal(leases(gateway), 1)


def restore(gateway):
    fault(gateway, "restored")
    # The gateway asks about the group at most every 10 ms.
    time.sleep(0.02)


def test_a_restored_cluster_serves_no_old_session():
    gateway, other = start(2)
    idle, reader, writer, mover = (connect(gateway) for _ in range(4))
    elsewhere = connect(other)
    stop_feed(gateway, elsewhere)
    elsewhere.ok(set_data("/", b""))
    restore(gateway)
    reader.send(exists("/"))
    writer.send(create("/a"))
    equal((rest(reader), rest(writer)), ([], []))
    fault(gateway, "none", "release")
    equal(rest(idle), [])
    refused(resume(mover, gateway))
    assert gone(connect(gateway), "/a")


@contextlib.contextmanager
def leases_untouched(gateway):
    """After a restore, the id of an old session may be that of someone else's lease."""
    hits = fault(gateway, "none", "held keep 100", "held revoke 100")
    yield
    until(lambda: "Connections: 1\n" in four_letters(gateway.port, "srvr"))
    # Opening a session follows whatever the old ones have sent to the store.
    with contextlib.suppress(Closed):
        connect(gateway)
    equal(fault(gateway), hits)


def test_an_old_session_revokes_nothing_after_a_restore():
    gateway, other = start(2)
    zk = connect(gateway)
    stop_feed(gateway, connect(other))
    restore(gateway)
    with leases_untouched(gateway):
        zk.send(close_session())


def test_an_old_session_revokes_nothing_once_the_feed_follows_the_restore():
    gateway, other = start(2)
    zk = connect(gateway)
    fault(gateway, "held txn 100")
    zk.send(create("/a"), close_session())
    until(lambda: fault(gateway))
    with leases_untouched(gateway):
        restore(gateway)
        other.paxosctl("kv", "put", "--reserved", "zookeeper/wake", "")


def test_an_old_session_renews_nothing_after_a_restore():
    gateway, other = start(2)
    elsewhere = connect(other)
    renewing, due = (connect(gateway, timeout=3000) for _ in range(2))
    stop_feed(gateway, elsewhere)
    # A renewal is due after a quarter of the time-out.
    time.sleep(0.76)
    hits = fault(gateway, "held keep 100")
    renewing.send(ping())
    until(lambda: fault(gateway) > hits)
    restore(gateway)
    with leases_untouched(gateway):
        renewing.drop()
        due.send(ping())


main(globals())
