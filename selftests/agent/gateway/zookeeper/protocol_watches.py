#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Events come once, in the right place among the answers, and none is missed."""
import threading

from protocol import *

CREATED, DELETED, DATA, CHILDREN = Change.CREATED, Change.DELETED, Change.DATA, Change.CHILDREN
# How many ACLs a gateway reads at a time for events.
INQUIRIES = 64


def follow(zk, read, version_of, last):
    """Watch again after each event, as a cache does, with unwatched reads in between."""
    while (version := version_of(zk.ok(read(True)))) < last:
        assert not zk.events, "an event came before the answer that set its watch"
        while not zk.events:
            seen = version_of(zk.ok(read(False)))
            assert seen == version or zk.events, "an answer showed a change before its event"
        equal(len(zk.events), 1)
        zk.events.clear()
        assert version_of(zk.ok(read(False))) > version, "an event for an older change"


def count_changes(zk, last):
    """A recursive watch has given an event for each change that an answer shows."""
    changes = 0
    while changes < 2 * last:
        stat = zk.ok(exists("/a"))
        changes = stat.version + stat.cversion
        assert len(zk.events) >= changes, "an answer showed a change before its event"
    told = events(zk)
    equal(told.count((DATA, "/a")), last)
    equal([path for kind, path in told if kind != DATA], [f"/a/{n:010}" for n in range(last)])


def write(zk, times):
    for _ in range(times):
        all_ok(zk, [set_data("/a", b"x"), create("/a/", flags=SEQUENTIAL)])


def race(gateways, times):
    first, *others = gateways
    counter = connect(first)
    all_ok(counter, [create("/a"), add_watch("/a", recursive=True)])
    last = times * len(others)
    data, children = connect(first), connect(first)
    together(
        lambda: follow(data, lambda watch: get_data("/a", watch), lambda v: v[1].version, last),
        lambda: follow(children, lambda watch: get_children("/a", watch), len, last),
        lambda: count_changes(counter, last),
        *(lambda zk=connect(gateway): write(zk, times) for gateway in others))


def test_events_keep_their_place_while_other_gateways_write():
    race(start(3), 200)


def test_events_keep_their_place_when_the_store_is_slow():
    gateways = start(3)
    fault(gateways[0], "delayed watch 50", "delayed get 20")
    for gateway in gateways[1:]:
        fault(gateway, "delayed txn 30")
    race(gateways, 60)
    assert fault(gateways[0])


def test_an_event_precedes_the_answer_to_the_clients_own_write():
    gateway, = start()
    zk = connect(gateway)
    zk.ok(create("/a"))
    fault(gateway, "delayed watch 50")
    zk.send(*[get_data("/a", True), set_data("/a", b"x")] * 20)
    equal([getattr(zk.receive(), "op", "event") for _ in range(60)],
          [Op.GET_DATA, "event", Op.SET_DATA] * 20)


def test_a_change_between_a_read_and_its_answer_is_not_missed():
    gateway, other = start(2)
    zk, writer = connect(gateway), connect(other)
    zk.ok(create("/a"))
    for read, change, event in (
            (get_data("/a", True), set_data("/a", b"x"), (DATA, "/a")),
            (get_children("/a", True), create("/a/b"), (CHILDREN, "/a")),
            (exists("/new", True), create("/new"), (CREATED, "/new"))):
        hits = fault(gateway, "held get 100")
        zk.send(read)
        until(lambda: fault(gateway) > hits)
        fault(gateway, "none")
        zxid = writer.call(change).zxid
        fault(gateway, "release")
        reply = zk.receive()
        assert isinstance(reply, Reply), reply
        equal(events(zk), [event] if reply.zxid < zxid else [])


def test_no_answer_passes_events_that_are_stuck():
    gateway, other = start(2)
    zk, writer = connect(gateway), connect(other)
    all_ok(zk, [create("/a"), get_data("/a", True)])
    stop_feed(gateway, writer)
    writer.ok(set_data("/a", b"new"))
    data, _ = zk.ok(get_data("/a"))
    assert data == b"" or zk.events
    zk.send(sync(), get_data("/a"))
    fault(gateway, "none", "release")
    zk.reply()
    equal((zk.reply().value[0], len(zk.events)), (b"new", 1))


def test_set_watches_tells_what_was_missed():
    gateway, other = start(2)
    zk, writer = connect(gateway), connect(other)
    all_ok(zk, map(create, ("/same", "/changed", "/gone", "/parent", "/barren")))
    gateway.kill()
    all_ok(writer, [set_data("/changed", b"x"), delete("/gone"), create("/new"),
                    create("/parent/child"), delete("/barren")])
    events(writer)
    compact(other)
    seen = zk.zxid
    zk = resume(zk, other)
    zk.ok(set_watches2(seen, data=["/same", "/changed", "/gone"], exist=["/new", "/later"],
                       child=["/same", "/parent", "/barren"], persistent=["/changed"],
                       recursive=["/parent"]))
    equal(sorted(events(zk)), [(CREATED, "/new"), (DELETED, "/barren"), (DELETED, "/gone"),
                               (DATA, "/changed"), (CHILDREN, "/parent")])
    all_ok(writer, [set_data("/same", b""), create("/later"), create("/same/child"),
                    set_data("/changed", b""), set_data("/parent/child", b""),
                    set_data("/new", b""), create("/gone"), create("/barren")] +
           [set_data("/same", b""), set_data("/changed", b"")])
    equal(events(zk), [(DATA, "/same"), (CREATED, "/later"), (CHILDREN, "/same"),
                       (DATA, "/changed"), (DATA, "/parent/child"), (DATA, "/changed")])


def test_set_watches_misses_nothing_while_others_write():
    gateway, other = start(2)
    zk, writer = connect(gateway), connect(other)
    paths = [f"/{number}" for number in range(1000)]
    all_ok(zk, map(create, paths))
    seen = zk.zxid
    fault(gateway, "delayed get 2", "delayed watch 30")
    writer.send(*(set_data(path, b"x") for path in draw.sample(paths, len(paths))))
    zk.ok(set_watches(seen, data=paths))
    for _ in paths:
        writer.reply()
    equal(sorted(events(zk)), sorted((DATA, path) for path in paths))


def test_events_respect_acls():
    gateway, other = start(2)
    stranger, friend, owner = connect(gateway), connect(gateway), connect(other)
    secret = (Acl(ALL, "digest", digest("owner:secret")),)
    for zk in friend, owner:
        zk.ok(auth("digest", "owner:secret"))
    for zk in stranger, friend:
        zk.ok(add_watch("/", recursive=True))
    all_ok(owner, [create("/open"), create("/secret", acl=secret), set_data("/secret", b"x"),
                   delete("/secret"), set_acl("/open", secret), set_data("/open", b"x"),
                   set_acl("/open", OPEN), delete("/open")])
    equal(events(stranger), [(CREATED, "/open"), (DELETED, "/open")])
    equal(events(friend), [(CREATED, "/open"), (CREATED, "/secret"), (DATA, "/secret"),
                           (DELETED, "/secret"), (DATA, "/open"), (DELETED, "/open")])


def test_exists_needs_the_permission_to_read():
    gateway, = start(1)
    stranger, owner = connect(gateway), connect(gateway)
    equal(stranger.call(exists("/secret", True)).err, Error.NO_NODE)
    all_ok(owner, [auth("digest", "owner:secret"), create("/secret", acl=[Acl(ALL, "auth", "")]),
                   exists("/secret")])
    stranger.ok(sync())
    equal(stranger.call(exists("/secret", True)).err, Error.NO_AUTH)
    all_ok(owner, [set_acl("/secret", OPEN), set_data("/secret", b"x")])
    equal(events(stranger), [])
    equal(stranger.ok(exists("/secret")).version, 1)


def test_one_read_of_an_acl_serves_all_watchers_and_changes():
    gateway, other = start(2, "ReapInterval = 3600s", "FourLetterWords = wchs")
    writer, watchers = connect(other), [connect(gateway) for _ in range(20)]
    all_ok(writer, [create("/a"), set_acl("/a", OPEN)])
    for zk in watchers:
        all_ok(zk, [sync(), add_watch("/a")])
    hits = fault(gateway, "held get 100")
    all_ok(writer, [set_data("/a", b"")] * 10)
    until(lambda: fault(gateway) > hits and feed_revision(gateway) >= writer.zxid)
    # Those who leave meanwhile take nothing away from the others.
    for zk in watchers[:10]:
        zk.drop()
    until(lambda: "Total watches:10\n" in four_letters(gateway.port, "wchs"))
    equal(fault(gateway, "none", "release"), hits + 1)
    for zk in watchers[10:]:
        equal(events(zk), [(DATA, "/a")] * 10)


def stall_acls(gateway, writer, count):
    """Change COUNT nodes whose ACLs GATEWAY cannot read until its faults are released.

    Returns their watcher, and the events that it is due.
    """
    paths = [f"/stalled/{n}" for n in range(count)]
    all_ok(writer, [create("/stalled"), set_acl("/stalled", OPEN), multi(*map(create, paths))])
    zk = connect(gateway)
    zk.ok(add_watch("/stalled", recursive=True))
    fault(gateway, "held get 100")
    all_ok(writer, [multi(*(set_data(path, b"") for path in paths))])
    until(lambda: fault(gateway) >= min(count, INQUIRIES))
    return zk, [(DATA, path) for path in paths]


def test_acls_are_read_a_few_at_a_time():
    gateway, other = start(2, "ReapInterval = 3600s")
    zk, due = stall_acls(gateway, connect(other), 3 * INQUIRIES)
    connect(gateway)
    equal(fault(gateway, "none", "release"), INQUIRIES)
    equal(events(zk), due)


def test_an_acl_that_waits_to_be_read_survives_compaction_and_other_watchers():
    gateway, other = start(2, "ReapInterval = 3600s")
    zk, writer = connect(gateway), connect(other)
    all_ok(zk, [create("/a"), add_watch("/a")])
    leaving, _ = stall_acls(gateway, writer, 2 * INQUIRIES)
    all_ok(writer, [set_data("/a", b""), create("/b"), create("/c")])
    until(lambda: feed_revision(gateway) >= writer.zxid)
    other.paxosctl("kv", "compact", str(writer.zxid))
    fault(gateway, "none")
    leaving.drop()
    equal(events(zk), [(DATA, "/a")])


def changing_acls(ahead):
    """No ACL is read until all changes are made. AHEAD other reads come first."""
    gateway, other = start(2, "ReapInterval = 3600s")
    stranger, owner, mortal = connect(gateway), connect(other), connect(other)
    secret, change = [Acl(ALL, "auth", "")], set_data("/a", b"")
    for zk in owner, mortal:
        zk.ok(auth("digest", "owner:secret"))
    stranger.ok(add_watch("/a"))
    stall_acls(gateway, owner, ahead)
    steps = [
        (owner, [create("/a"), change, change], [CREATED, DATA, DATA]),
        (owner, [set_acl("/a", secret), change, create("/a/b")], []),
        (owner, [set_acl("/a", OPEN), delete("/a/b"), delete("/a")], [CHILDREN, DELETED]),
        (owner, [create("/a", acl=secret), change, delete("/a")], []),
        (owner, [create("/a"), change], [CREATED, DATA]),
        (owner, [multi(change, delete("/a"), create("/a", acl=secret), change), change],
         [DATA, DELETED]),
        (owner, [multi(change, delete("/a"), create("/a"), change), delete("/a")],
         [CREATED, DATA, DELETED]),
        # The end of a session may delete the ACL before the data.
        (mortal, [create("/a", flags=EPHEMERAL, acl=secret), close_session()], []),
        (owner, [create("/a"), change, set_acl("/a", secret)], [CREATED, DATA])]
    for zk, requests, _ in steps:
        for request in requests:
            all_ok(zk, [request])
    until(lambda: feed_revision(gateway) >= owner.zxid)
    fault(gateway, "none", "release")
    equal(events(stranger), [(kind, "/a") for _, _, kinds in steps for kind in kinds])


def test_an_acl_that_is_being_read_filters_only_its_own_events():
    changing_acls(1)


def test_an_acl_that_waits_to_be_read_filters_only_its_own_events():
    changing_acls(INQUIRIES)


def test_acls_that_are_read_out_of_order_filter_the_right_events():
    gateway, other = start(2)
    stranger, owner = connect(gateway), connect(other)
    all_ok(owner, [auth("digest", "owner:secret"), create("/open"),
                   create("/secret", acl=[Acl(ALL, "auth", "")])])
    all_ok(stranger, [sync(), add_watch("/", recursive=True)])
    paths = draw.choices(["/open", "/secret"], k=200)
    fault(gateway, "delayed get 50")
    all_ok(owner, [set_data(path, b"") for path in paths])
    equal(events(stranger), [(DATA, "/open")] * paths.count("/open"))


def test_events_that_wait_for_their_client_need_no_history():
    gateway, other = start(2)
    zk, writer = connect(gateway), connect(other)
    all_ok(writer, [create("/a"), set_acl("/a", OPEN)])
    all_ok(zk, [sync(), add_watch("/a")])
    # Events wait while a request runs.
    hits = fault(gateway, "held txn 100")
    zk.send(create("/b"))
    until(lambda: fault(gateway) > hits)
    fault(gateway, "none")
    all_ok(writer, [set_data("/a", b"")] * 10)
    events(connect(gateway))
    compact(other)
    fault(gateway, "release")
    equal(zk.reply().value, "/b")
    equal(events(zk), [(DATA, "/a")] * 10)


def test_watches_end_with_their_connection():
    gateway, = start()
    zk, writer = connect(gateway), connect(gateway)
    all_ok(zk, [create("/a"), get_data("/a", True), get_children("/a", True), add_watch("/", True)])
    equal(mntr(gateway)["zk_watch_count"], "3")
    zk = resume(zk, gateway)
    until(lambda: mntr(gateway)["zk_watch_count"] == "0")
    writer.ok(delete("/a"))
    equal(events(zk), [])


def test_a_large_value_does_not_hide_its_event():
    gateway, other = start(2)
    zk, writer = connect(gateway), connect(other)
    zk.ok(add_watch("/", recursive=True))
    large = bytes(MEGABYTE)
    all_ok(writer, [create("/a", large), set_data("/a", large), set_acl("/a", OPEN), delete("/a")])
    equal(events(zk), [(CREATED, "/a"), (DATA, "/a"), (DELETED, "/a")])


def test_clients_read_and_watch_while_history_is_compacted():
    gateways = start(3)
    done = threading.Event()

    def compact_always():
        """As far as every gateway has followed. More would close connections."""
        compacted = 0
        while not done.is_set():
            revision = min(map(feed_revision, gateways))
            if revision > compacted:
                compacted = revision
                gateways[0].paxosctl("kv", "compact", str(revision))

    def work():
        try:
            race(gateways, 150)
        finally:
            done.set()

    together(compact_always, work)
    assert store(gateways[0])["compacted"]


def test_events_that_were_compacted_away_close_the_connection():
    gateway, other = start(2)
    zk, writer = connect(gateway), connect(other)
    all_ok(zk, [create("/a"), get_data("/a", True)])
    stop_feed(gateway, writer)
    writer.ok(set_data("/a", b"new"))
    events(writer)
    compact(other)
    fault(gateway, "none", "release")
    equal(rest(zk), [])
    seen = zk.zxid
    zk = resume(zk, gateway)
    zk.ok(set_watches(seen, data=["/a"]))
    equal(events(zk), [(DATA, "/a")])


main(globals())
