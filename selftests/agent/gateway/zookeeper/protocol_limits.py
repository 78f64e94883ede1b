#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Bad input, clients that do not read, a full store, and large trees."""
from protocol import *

FRAME_MOST = 0xfffff


def test_a_megabyte_of_data_comes_back_whole():
    gateway, other = start(2)
    zk, reader = connect(gateway), connect(other)
    data = draw.randbytes(FRAME_MOST - len(frame(0, create("/a"))) + 4)
    zk.ok(create("/a", data))
    equal(all_ok(reader, [sync(), get_data("/a")])[1][0], data)
    equal(zk.ok(set_data("/a", data[::-1])).data_length, len(data))
    equal(zk.ok(set_acl("/a", OPEN)).data_length, len(data))
    equal(all_ok(reader, [sync(), get_data("/a")])[1][0], data[::-1])


def test_large_writes_do_not_outrun_a_gateway():
    """They fill the store's history several times over, so it is compacted meanwhile."""
    gateway, other = start(2, program=SHIPPED)
    writer, watcher = connect(gateway), connect(other)
    all_ok(watcher, [create("/a"), add_watch("/a")])
    all_ok(writer, [set_data("/a", bytes(MEGABYTE))] * 200)
    equal(events(watcher), [(Change.DATA, "/a")] * 200)


def test_watches_on_large_nodes_are_restored():
    gateway, other = start(2)
    zk, large = connect(gateway), bytes(100000)
    all_ok(zk, [create("/same", large), create("/changed", large)])
    seen = zk.zxid
    all_ok(zk, [set_data("/changed", large), create("/changed/child")])
    zk = resume(zk, other)
    zk.ok(set_watches(seen, data=["/same", "/changed"], child=["/same", "/changed"]))
    equal(events(zk), [(Change.DATA, "/changed"), (Change.CHILDREN, "/changed")])
    equal(zk.ok(get_children("/changed")), ["child"])


def test_requests_may_arrive_byte_by_byte():
    gateway, = start()
    zk, other = connect(gateway, greet=False), connect(gateway)
    for byte in greeting(LONG_LIVED) + zk.encode(create("/a", b"x"), get_data("/a")):
        zk.write(bytes([byte]))
        other.ok(ping())
    zk.read_frame()
    equal((zk.reply().value, zk.reply().value[0]), ("/a", b"x"))


def test_a_bad_frame_ends_only_its_connection():
    gateway, = start()
    bystander = connect(gateway)
    all_ok(bystander, [create("/a"), get_data("/a", True)])
    huge = INT.pack(2 ** 31 - 1)
    bad = [INT.pack(FRAME_MOST + 1), INT.pack(-1), huge, buffer(b""), buffer(bytes(7)),
           frame(1, Request(Op.GET_DATA, huge + b"/a\0")),
           frame(1, Request(Op.GET_DATA, INT.pack(-2) + b"\0")),
           frame(1, Request(Op.CREATE, buffer("/b") + buffer(b"") + huge + bytes(4))),
           frame(1, Request(Op.SET_WATCHES, bytes(8) + huge + bytes(8))),
           frame(1, multi(set_data("/a", b""), multi())),
           frame(1, multi(set_data("/a", b""), get_data("/a"))),
           frame(1, multi_read(set_data("/a", b"")))]
    whole = multi(set_data("/a", b"x"), create("/b"))
    bad += [frame(1, Request(Op.MULTI, whole.body[:size])) for size in range(len(whole.body))]
    zk = connect(gateway)
    for data in bad:
        zk.write(data)
        equal(rest(zk), [])
        zk = resume(zk, gateway)
        assert zk.timeout
    for data in buffer(greeting()[4:30]), buffer(b""), b"GET / HTTP/1.1\r\n\r\n", huge:
        zk = connect(gateway, greet=False)
        zk.write(data)
        equal(rest(zk), [])
    equal((events(bystander), bystander.ok(exists("/a")).version), ([], 0))


def test_clients_may_vanish_at_any_point():
    gateway, = start()
    owner = connect(gateway)
    acl = (Acl(ALL, "ip", "127.0.0.1"),)
    all_ok(owner, [create("/a", acl=acl), create("/a/large", bytes(100000))])
    fault(gateway, *(f"delayed {command} 30" for command in ("txn", "get", "grant", "barrier")))
    requests = [add_watch("/", True), get_children("/a", True), set_data("/a", b"x"), sync(),
                create("/a/", flags=EPHEMERAL_SEQUENTIAL), get_data("/a/large", True),
                set_acl("/a", acl), set_watches(0, ["/a"], ["/b"], ["/a"]), get_ephemerals(),
                set_data("/a/large", bytes(100000)), close_session()]
    for _ in range(15):
        clients = [connect(gateway, greet=False) for _ in range(8)]
        for zk in clients:
            zk.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            with contextlib.suppress(Closed):
                zk.write(greeting() + zk.encode(*draw.sample(requests, 6)))
        for zk in clients:
            time.sleep(draw.random() / 200)
            zk.drop()
    fault(gateway, "none")
    owner.ok(set_data("/a", b""))
    until(lambda: [mntr(gateway)[f"zk_{name}"] for name in (
        "watch_count", "outstanding_requests", "num_alive_connections")] == ["0", "0", "2"])


def stuff(zk, data):
    """Send DATA again and again without reading, until the gateway takes no more."""
    sent = 0
    zk.socket.settimeout(0.5)
    with contextlib.suppress(TimeoutError):
        while True:
            sent += zk.socket.send(data[sent % len(data):])
            assert sent < 200 * MEGABYTE, "the gateway never stops reading"
    zk.socket.settimeout(PATIENCE)


def test_a_client_that_does_not_read_delays_only_itself():
    gateway, = start(program=SHIPPED)
    zk, other = connect(gateway), connect(gateway)
    zk.ok(create("/large", bytes(MEGABYTE)))
    zk.send(*[get_data("/large")] * 100, create("/last"))
    stuff(zk, frame(-2, ping()) * 5000)
    all_ok(other, [create("/other"), get_data("/large")] + [sync(), exists("/other")] * 500)
    equal(other.call(exists("/last")).err, Error.NO_NODE)
    equal([len(zk.reply().value[0]) for _ in range(100)], [MEGABYTE] * 100)
    equal(zk.reply().value, "/last")
    assert peak_mib(gateway) < 40, peak_mib(gateway)


def test_writes_do_not_pile_up_while_the_store_is_stuck():
    gateway, = start(program=SHIPPED)
    clients = [connect(gateway) for _ in range(2)]
    fault(gateway, "held txn 100")
    together(*(lambda zk=zk, size=size: stuff(zk, frame(1, set_data("/", bytes(size))) * 10)
               for zk, size in zip(clients, (100, MEGABYTE))))
    assert peak_mib(gateway) < 40, peak_mib(gateway)


def test_an_answer_cannot_take_all_memory():
    gateway, = start(program=SHIPPED)
    zk, other = connect(gateway), connect(gateway)
    zk.ok(create("/large", bytes(MEGABYTE)))
    zk.send(multi_read(*[get_data("/large")] * 10000))
    equal(rest(zk), [])
    assert peak_mib(gateway) < 200, peak_mib(gateway)
    other.ok(get_data("/large"))


def test_watches_have_a_limit():
    gateway, = start(program=SHIPPED)
    zk, other = connect(gateway), connect(gateway)
    other.call(exists("/a", True))
    with contextlib.suppress(Closed):
        for batch in range(100):
            zk.ok(set_watches2(0, persistent=[f"/{batch}-{n:0900}" for n in range(1000)]))
    assert 60 < batch < 75, batch
    until(lambda: "too many watches" in gateway.log() and mntr(gateway)["zk_watch_count"] == "1")


def test_paths_acls_and_ids_have_limits():
    gateway, = start()
    zk = connect(gateway)
    longest = "/" + "x" * 4279
    all_ok(zk, [create(longest, flags=CONTAINER), set_acl(longest, OPEN), delete(longest),
                create(longest[:-10], flags=EPHEMERAL_SEQUENTIAL)])
    many = [Acl(ALL, "ip", f"10.0.{n // 256}.{n % 256}") for n in range(400)]
    equal([error_of(reply) for reply in zk.pipeline([
        create(longest + "x"), create(longest[:-9], flags=SEQUENTIAL), get_data(longest * 200),
        create("/a", acl=many), create("/a", acl=many[:300])])],
        [Error.BAD_ARGUMENTS, Error.BAD_ARGUMENTS, Error.NO_NODE, Error.INVALID_ACL, Error.OK])
    zk.send(*(auth("digest", f"user{n}:secret") for n in range(66)))
    equal([reply.err for reply in rest(zk)], [Error.OK] * 64 + [Error.AUTH_FAILED])


def test_a_multi_returns_more_stats_than_fit_in_one_answer_of_the_store():
    gateway, = start()
    zk = connect(gateway)
    paths = [f"/{n}" for n in range(1000)]
    all_ok(zk, [multi(*map(create, paths)), multi(*(create(f"{path}/a") for path in paths[::2]))])
    steps, after = all_ok(zk, [multi(*(set_data(path, b"x") for path in paths)),
                               multi_read(*map(get_data, paths))])
    equal([step.value for step in steps], [step.value[1] for step in after])


def test_bulk_writes_do_not_outrun_their_gateway():
    gateway, = start(program=SHIPPED)
    gateway.paxosctl("kv", "limit", "8M")
    clients = [connect(gateway) for _ in range(32)]
    clients[0].ok(create("/a"))
    for zk in clients:
        zk.send(*[multi(*[set_data("/a", b"")] * 300)] * 12)
    for zk in clients:
        equal([error_of(zk.reply()) for _ in range(12)], [Error.OK] * 12)
    events(zk)
    assert store(gateway)["compacted"] and "compacted" not in gateway.log()


def test_writes_wait_while_their_gateway_lags():
    gateway, other = start(2)
    zk, idle, writer = connect(gateway), connect(gateway), connect(other)
    large = bytes(750000)
    # Neither failed writes nor those of clients that have left count.
    equal([zk.call(set_data("/a", large)).err for _ in range(4)], [Error.NO_NODE] * 4)
    leaving = [connect(gateway) for _ in range(3)]
    hits = fault(gateway, "held txn 100")
    for client in leaving:
        client.send(set_data("/a", large))
    until(lambda: fault(gateway) == hits + 3)
    fault(gateway, "none")
    zk.send(set_data("/", b""))
    for client in leaving:
        client.drop()
    equal(zk.reply().err, Error.OK)
    fault(gateway, "release")
    events(zk)
    stop_feed(gateway, writer)
    versions = [zk.ok(set_data("/", large)).version for _ in range(3)]
    zk.send(set_data("/", large))
    until(lambda: mntr(gateway)["zk_outstanding_requests"] == "1")
    idle.ok(sync())
    equal(all_ok(writer, [sync(), exists("/")])[1].version, versions[-1])
    fault(gateway, "none", "release")
    equal(zk.reply().value.version, versions[-1] + 1)


def waits(zk, gateway):
    return f":{zk.socket.getsockname()[1]}[1](queued=1," in four_letters(gateway.port, "stat")


def takes_turns(acl):
    gateway, other = start(2, program=SHIPPED)
    writer = connect(other)
    bulk, invalid, reader, *small = (connect(gateway) for _ in range(6))
    all_ok(bulk, [create("/bulk", acl=acl), create("/small"), exists("/")])
    stop_feed(gateway, writer)
    bulk.send(*[multi(*[set_data("/bulk", b"")] * 290)] * 60)
    # So many fill the window.
    for _ in range(14):
        bulk.reply()
    for zk in small:
        zk.send(set_data("/small", b"x"))
        until(lambda: waits(zk, gateway))
    # This one has no ACL to read, and must wait all the same.
    invalid.send(set_data("no path", b""))
    until(lambda: waits(invalid, gateway))
    # After these, the store has answered all that it was asked before.
    all_ok(reader, [exists("/"), sync()])
    assert all(waits(zk, gateway) for zk in (invalid, *small))
    fault(gateway, "none", "release")
    equal(invalid.reply().err, Error.BAD_ARGUMENTS)
    replies = [zk.reply() for zk in small]
    equal([reply.value.version for reply in replies], [1, 2, 3])
    assert sum(bulk.reply().zxid < replies[-1].zxid for _ in range(46)) <= 1


def test_writers_that_wait_take_turns():
    takes_turns(OPEN)


def test_writers_that_read_acls_keep_their_turn():
    takes_turns([Acl(ALL, "ip", "127.0.0.1")])


def test_a_multi_that_reads_acls_delays_no_other_writer():
    gateway, = start(1, "ReapInterval = 3600s")
    large, small = connect(gateway), connect(gateway)
    all_ok(large, [create("/a"), set_acl("/a", OPEN), exists("/")])
    fault(gateway, "held get 100")
    # It is larger than the window.
    large.send(multi(*[check("/a")] * 4200))
    until(lambda: fault(gateway))
    fault(gateway, "none")
    small.ok(set_data("/a", b""))
    assert waits(large, gateway)
    fault(gateway, "release")
    equal(error_of(large.reply()), Error.OK)


def fill(zk):
    """Create nodes until the store refuses even a small one, and return their paths."""
    paths = []
    for size in 20000, 1000, 0:
        while not (reply := zk.call(create("/", bytes(size), SEQUENTIAL))).err:
            paths.append(reply.value)
        equal(reply.err, Error.SYSTEM_ERROR)
    return paths


def test_a_full_store_still_takes_deletes_and_sessions():
    gateway, other = start(2)
    gateway.paxosctl("kv", "limit", "2M")
    gateway.paxosctl("kv", "history", "all")
    zk = connect(gateway)
    paths = fill(zk)
    until(lambda: "the store is full" in gateway.log())
    zk = resume(connect(other), gateway)
    replies = zk.pipeline([set_data(paths[0], bytes(30000)), delete(paths[0]),
                           create("/large", bytes(MEGABYTE)), *map(delete, paths[1:])])
    equal([reply.err for reply in replies],
          [Error.SYSTEM_ERROR, Error.OK, Error.SYSTEM_ERROR] + [Error.OK] * (len(paths) - 1))
    events(zk)
    compact(gateway)
    zk.ok(create("/large", bytes(MEGABYTE)))


def test_a_full_store_keeps_enough_history_for_a_gateway_that_lags():
    gateway, other = start(2)
    gateway.paxosctl("kv", "limit", "1M")
    zk, writer = connect(gateway), connect(other)
    all_ok(writer, [create("/a", bytes(1000)), create("/spare", bytes(1000))])
    # Each read waits for the feed, so that neither gateway lags yet.
    while not writer.call(create("/", bytes(20000), SEQUENTIAL)).err:
        for client in zk, writer:
            events(client)
    writer.ok(delete("/spare"))
    all_ok(zk, [sync(), add_watch("/a")])
    for _ in range(12):
        stop_feed(gateway, writer)
        all_ok(writer, [set_data("/a", bytes(1000))] * 100)
        fault(gateway, "none", "release")
        equal((events(zk), events(writer)), ([(Change.DATA, "/a")] * 100, []))
    assert store(gateway)["compacted"]


def test_a_store_beyond_its_limit_keeps_sessions_and_names_the_cure():
    gateway, other = start(2)
    zk, leaving = connect(gateway), connect(gateway)
    # More than the reserve for new sessions.
    all_ok(zk, [create(f"/large{n or ''}", bytes(MEGABYTE)) for n in range(5)])
    gateway.paxosctl("kv", "history", "all")
    gateway.paxosctl("kv", "limit", "512k")
    equal([reply.err for reply in zk.pipeline([create("/a"), get_data("/large"), ping()])],
          [Error.SYSTEM_ERROR, Error.OK, Error.OK])
    leaving.close()
    new = connect(other, greet=False)
    new.write(greeting())
    equal(rest(new), [])
    until(lambda: "paxosctl kv limit" in other.log())
    gateway.paxosctl("kv", "limit", "8M")
    resume(zk, other).ok(create("/a"))


def test_requests_can_be_as_large_as_the_store_allows():
    gateway, other = start(2, "MaxRequestSize = 1535K")
    zk, watcher, data = connect(gateway), connect(other), draw.randbytes((1535 << 10) - 22)
    watcher.ok(add_watch("/", recursive=True))
    zk.ok(create("/a", data[9000:], acl=[*OPEN, Acl(READ, "digest", "u" * 8000 + ":x")]))
    zk.ok(set_data("/a", data))
    equal((len(events(watcher)), watcher.ok(get_data("/a"))[0]), (2, data))
    with contextlib.suppress(Closed, ConnectionError):
        zk.send(set_data("/a", data + b"x"))
    equal(rest(zk), [])


main(globals())
