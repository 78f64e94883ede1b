#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The requests of a session take effect in order and once, whatever happens to its proposals."""
import urllib.request

from protocol import *

SECRET = (Acl(ALL, "digest", digest("owner:secret")),)
DISORDER = ("refused txn 10", "not-chosen txn 10", "delayed txn 20", "delayed get 10",
            "delayed watch 20")


def script(root, length, large):
    """(request, error, test of the value), where each outcome depends on all that came before."""
    node, data, version, acl = f"{root}/node", None, 0, OPEN
    yield create(root), Error.OK, None
    for number in range(length):
        new = b"%d" % number
        if large and draw.random() < 0.06:
            new = new.ljust(draw.choice((40000, MEGABYTE)), b".")
        kind = draw.randrange(12)
        if data is None:
            if kind < 4:
                yield draw.choice((get_data(node), set_data(node, new), delete(node))), \
                    Error.NO_NODE, None
            else:
                data, version, acl = new, 0, OPEN
                yield create(node, new), Error.OK, None
        elif kind == 0:
            yield create(node, new), Error.NODE_EXISTS, None
        elif kind == 1:
            data = None
            yield delete(node, version), Error.OK, None
        elif kind == 2:
            # The client may always change the ACL, but it is not the owner.
            acl = draw.choice((OPEN, (Acl(ALL & ~WRITE, "world", "anyone"), *SECRET)))
            yield set_acl(node, acl), Error.OK, None
        elif kind < 5:
            yield get_data(node), Error.OK, \
                lambda value, now=(data, version): (value[0], value[1].version) == now
        elif acl != OPEN:
            yield set_data(node, new, version), Error.NO_AUTH, None
        elif kind == 5:
            yield set_data(node, new, version + 1), Error.BAD_VERSION, None
        elif kind == 6:
            yield multi(set_data(node, new), check(node, version)), Error.BAD_VERSION, None
        else:
            data, version = new, version + 1
            yield set_data(node, new, draw.choice((-1, version - 1))), Error.OK, \
                lambda stat, now=version: stat.version == now


def play(zk, steps):
    replies = zk.pipeline(step[0] for step in steps)
    for number, (reply, (request, error, test)) in enumerate(zip(replies, steps)):
        assert error_of(reply) == error and (not test or test(reply.value)), \
            f"step {number}: {request.op.name} should give {error.name}: {repr(reply)[:300]}"
    zxids = [reply.zxid for reply in replies]
    equal(zxids, sorted(zxids))


def play_on(gateways, length, large):
    together(*(lambda zk=connect(gateway), steps=list(script(f"/{number}", length, large)):
               play(zk, steps) for number, gateway in enumerate([*gateways] * 2)))


def test_pipelined_requests_take_effect_in_order():
    play_on(start(2), 500, large=False)


def test_lone_requests_have_the_same_results():
    gateway, = start()
    zk = connect(gateway)
    for step in script("/lone", 300, large=False):
        play(zk, [step])
    equal(zk.call(set_data("/missing", b"")).err, Error.NO_NODE)
    all_ok(zk, [create("/a", b"x" * 40000), create("/a/b"), create("/a/c"), delete("/a/c"),
                create("/ab"), set_acl("/a", OPEN)])
    stat = zk.ok(set_data("/a", b"short"))
    equal(stat, zk.ok(exists("/a")))


def test_a_lone_write_meets_an_acl_that_its_gateway_has_not_seen():
    gateway, other = start(2, "MetricsListen = 127.0.0.1:{spare_port}")
    zk, owner = connect(gateway), connect(other)
    all_ok(zk, [create("/open"), create("/closed")])
    fault(gateway, "held watch 100")
    until(lambda: owner.ok(set_data("/open", b"")) and fault(gateway))
    all_ok(owner, [set_acl("/open", (*OPEN, *SECRET)), set_acl("/closed", SECRET)])
    equal(zk.call(set_data("/closed", b"new")).err, Error.NO_AUTH)
    stat = zk.ok(set_data("/open", b"new"))
    owner.ok(sync())
    equal(owner.ok(get_data("/open")), (b"new", stat))
    assert zk.call(set_data("/missing", b"")).zxid > stat.mzxid
    with urllib.request.urlopen(f"http://127.0.0.1:{gateway.spare_port}/metrics") as page:
        assert b"writes_resent_total 2\n" in page.read()


def test_large_writes_keep_their_place():
    play_on(start(), 150, large=True)


def test_reordered_and_refused_proposals_keep_their_place():
    gateways = start(2)
    for gateway in gateways:
        fault(gateway, *DISORDER)
    play_on(gateways, 100, large=True)
    assert all(fault(gateway) > 20 for gateway in gateways)


def test_reordered_unconditional_writes_keep_their_place():
    gateway, = start()
    zk = connect(gateway)
    zk.ok(create("/queue"))
    fault(gateway, *DISORDER)
    names = all_ok(zk, [create("/queue/", flags=SEQUENTIAL)] * 60)
    equal(names, [f"/queue/{number:010}" for number in range(60)])
    equal(zk.ok(exists("/queue")).num_children, 60)


def test_a_write_waits_for_one_that_is_stuck():
    gateway, other = start(2)
    zk, witness = connect(gateway), connect(other)
    zk.ok(create("/a"))
    fault(gateway, "held txn 100")
    zk.send(set_data("/a", b"first"))
    until(lambda: fault(gateway))
    fault(gateway, "none")
    zk.send(create("/b"), set_data("/a", b"second"), get_data("/a"))
    # Another client's write passes on the same host, so these had their chance.
    connect(gateway).ok(create("/c"))
    witness.ok(sync())
    equal(witness.call(exists("/b")).err, Error.NO_NODE)
    fault(gateway, "release")
    data, stat = [zk.reply() for _ in range(4)][-1].value
    equal((data, stat.version), (b"second", 2))


def test_a_read_does_not_see_a_later_write():
    gateway, = start()
    zk = connect(gateway)
    zk.ok(create("/a"))
    fault(gateway, "delayed get 50")
    values = all_ok(zk, [get_data("/a"), set_data("/a", b"")] * 30)
    equal([stat.version for _, stat in values[::2]], list(range(30)))


def test_credentials_count_from_their_place_in_the_pipeline():
    gateway, = start()
    zk = connect(gateway)
    zk.ok(create("/a", acl=SECRET))
    replies = zk.pipeline([set_data("/a", b"1"), get_data("/a"), auth("digest", "owner:secret"),
                           set_data("/a", b"2"), get_data("/a")])
    equal([reply.err for reply in replies], [Error.NO_AUTH] * 2 + [Error.OK] * 3)


def test_an_acl_that_changes_under_a_write_is_obeyed():
    gateway, other = start(2)
    zk, owner = connect(gateway), connect(other)
    zk.ok(create("/a"))
    for write in set_data("/a", b"x"), create("/a/b"), set_acl("/a", OPEN):
        hits = fault(gateway, "held txn 100")
        zk.send(write)
        until(lambda: fault(gateway) > hits)
        all_ok(owner, [auth("digest", "owner:secret"), set_acl("/a", SECRET)])
        fault(gateway, "none", "release")
        equal(zk.reply().err, Error.NO_AUTH)
        owner.ok(set_acl("/a", OPEN))
        zk.ok(sync())


def unknown_outcome(kind):
    """The children of /q after a pipeline whose first write meets that fault."""
    gateway, other = start(2)
    zk = connect(gateway)
    zk.ok(create("/q"))
    fault(gateway, f"{kind} txn 100")
    zk.send(create("/q/", flags=SEQUENTIAL))
    equal(rest(zk), [])
    fault(gateway, "none")
    zk = resume(zk, other)
    assert zk.timeout
    children = zk.ok(get_children("/q"))
    # What the client has seen after it reconnected is final.
    fault(gateway, "release")
    equal(all_ok(zk, [sync(), get_children("/q")])[1], children)
    return children


def test_an_unknown_outcome_closes_the_connection_and_is_not_repeated():
    equal(unknown_outcome("unknown"), ["0000000000"])


def test_a_lost_write_closes_the_connection():
    equal(unknown_outcome("lost"), [])


def test_a_late_write_does_nothing_after_a_reconnect():
    equal(unknown_outcome("late"), [])


def test_unknown_outcomes_leave_a_prefix_of_the_pipeline():
    gateway, other = start(2)
    zk, witness = connect(gateway), connect(other)
    zk.ok(create("/q"))
    done = breaks = 0
    while breaks < 8:
        fault(gateway, "unknown txn 3", "lost txn 3", "late txn 3", "delayed txn 10")
        zk.send(*(create(f"/q/{done + number:05}") for number in range(40)))
        answered = 0
        with contextlib.suppress(Closed):
            while answered < 40:
                equal(zk.reply().err, Error.OK)
                answered += 1
        breaks += answered < 40
        fault(gateway, "none")
        zk = resume(zk, gateway)
        fault(gateway, "release")
        names = sorted(all_ok(witness, [sync(), get_children("/q")])[1])
        equal(names, [f"{number:05}" for number in range(len(names))])
        assert len(names) >= done + answered
        done = len(names)


def test_every_kind_of_write_is_one_revision():
    gateway, = start()
    zk = connect(gateway)
    zk.ok(auth("digest", "owner:secret"))
    writes = [create("/a"), create2("/a/e", flags=EPHEMERAL), create("/a/", flags=SEQUENTIAL),
              create("/c", flags=CONTAINER), create("/t", flags=TTL, ttl=LONG_LIVED),
              create("/s", acl=SECRET), create("/s/child"), set_data("/s", b"x"),
              set_acl("/a", SECRET), delete("/a/e"), delete("/s/child"),
              multi(create("/m"), create("/m/a"), set_data("/m/a", b"x"), delete("/s"))]
    revision = store(gateway)["revision"]
    for number, write in enumerate(writes, revision + 1):
        reply = zk.call(write)
        equal((error_of(reply), reply.zxid), (Error.OK, number))
    equal(store(gateway)["revision"], revision + len(writes))


def test_64_clients_create_under_one_parent_without_a_retry():
    gateways = start(3)
    clients = [connect(gateways[number % 3]) for number in range(64)]
    clients[0].ok(create("/q"))
    for zk in clients:
        zk.ok(sync())
    revision = store(gateways[0])["revision"]
    for zk in clients:
        zk.send(*[create("/q/", flags=EPHEMERAL_SEQUENTIAL)] * 10)
    replies = sorted((zk.reply() for zk in clients for _ in range(10)), key=lambda r: r.zxid)
    equal([reply.value for reply in replies], [f"/q/{number:010}" for number in range(640)])
    equal(store(gateways[0])["revision"], revision + 640)
    stat = all_ok(clients[0], [sync(), exists("/q")])[1]
    equal((stat.cversion, stat.num_children, stat.pzxid), (640, 640, revision + 640))


main(globals())
