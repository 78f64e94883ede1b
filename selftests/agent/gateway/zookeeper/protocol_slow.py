#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Tests that wait for session time-outs, or need many nodes, events or connections."""
import resource

from protocol import *
from servers import four_letters


def test_pings_and_requests_keep_a_session_alive():
    gateway, other = start(2)
    zk = connect(other)
    clients = [connect(gateway, timeout=3000) for _ in range(2)]
    for client in clients:
        client.ok(create("/", flags=EPHEMERAL_SEQUENTIAL))
    # It begins later and lasts longer.
    connect(gateway, timeout=3500).ok(create("/silent", flags=EPHEMERAL))
    while not gone(zk, "/silent"):
        clients[0].ok(ping())
        clients[1].ok(exists("/"))
        time.sleep(0.1)
    for client in clients:
        equal(len(client.ok(get_ephemerals())), 1)


def test_a_silent_session_expires_but_not_early():
    gateway, other = start(2)
    zk = connect(other, timeout=2000)
    # Too soon after the handshake to renew the lease, but the time-out starts again.
    time.sleep(0.4)
    heard = time.monotonic()
    zk.ok(ping())
    other.kill()
    until(lambda: not leases(gateway))
    assert time.monotonic() - heard >= 1.99
    refused(resume(zk, gateway))


def test_a_gateway_that_cannot_renew_a_session_falls_silent():
    gateway, = start()
    zk = connect(gateway, timeout=2000)
    began = time.monotonic()
    fault(gateway, "held keep 100")
    with contextlib.suppress(Closed):
        while True:
            asked = time.monotonic()
            zk.ok(ping())
            # The lease lasts 2.5 s, and a client waits for two thirds of its time-out.
            assert asked - began < 2.5 - 2 * 2 / 3 + 0.01
            time.sleep(0.02)


def test_a_client_that_does_not_read_its_events_is_dropped():
    gateway, = start(program=SHIPPED)
    deaf, reader, writer = (connect(gateway) for _ in range(3))
    path = "/" + "x" * 940
    writer.ok(create(path))
    for zk in deaf, reader:
        zk.ok(add_watch(path))
    changes = 0
    while "does not read its events" not in gateway.log():
        assert changes < 100000
        all_ok(writer, [multi(*[set_data(path, b"")] * 500)])
        changes += 500
        equal(len(events(reader)), 500)
    assert 0 < len(rest(deaf)) < changes
    assert peak_mib(gateway) < 100, peak_mib(gateway)


def test_events_that_wait_for_acls_have_a_limit():
    gateway, other = start(2, program=SHIPPED)
    zk, writer = connect(gateway), connect(other)
    path = "/" + "x" * 60
    burst = multi(*[set_data(path, b"")] * 2000)
    gateway.paxosctl("kv", "limit", "256M")
    gateway.paxosctl("kv", "history", "all")
    all_ok(zk, [create(path), set_acl(path, OPEN), add_watch(path)])
    stop_feed(gateway, writer)
    # Too few for the limit on unread events.
    for _ in range(90):
        writer.send(burst)
        writer.read_frame()
    fault(gateway, "none", "held get 100", "release")
    equal(rest(zk), [])
    until(lambda: "wait for ACL checks" in gateway.log())


def test_connections_have_a_limit():
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    gateway, = start(program=SHIPPED)
    clients = []
    while len(clients) < 4096:
        clients += [connect(gateway, greet=False) for _ in range(64)]
        for zk in clients[-64:]:
            zk.write(greeting(LONG_LIVED))
        for zk in clients[-64:]:
            zk.read_frame()
    surplus = connect(gateway, greet=False)
    surplus.write(greeting())
    equal(rest(surplus), [])
    equal(four_letters(gateway.port, "ruok"), "imok")
    # Another address is served, however many more connections this one opens meanwhile.
    other = connect(gateway, source="127.0.0.2", greet=False)
    leaked = [connect(gateway, greet=False) for _ in range(100)]
    equal(four_letters(gateway.port, "ruok"), "imok")
    other.greet(timeout=LONG_LIVED)
    other.ok(create("/other"))
    for zk in other, *leaked:
        zk.drop()
    clients.pop().close()
    clients[0].ok(ping())
    until(lambda: mntr(gateway)["zk_num_alive_connections"] == "4096")
    connect(gateway).ok(create("/a"))


def test_100000_children():
    gateway, other = start(2, program=SHIPPED)
    gateway.paxosctl("kv", "limit", "256M")
    owner, zk = connect(gateway), connect(other)
    owner.ok(create("/p"))
    all_ok(owner, [multi(*[create("/p/", flags=EPHEMERAL_SEQUENTIAL)] * 1000)] * 100)
    zk.ok(sync())
    children, stat = zk.ok(get_children2("/p", True))
    equal((children, stat.num_children), ([f"{n:010}" for n in range(100000)], 100000))
    equal(zk.ok(get_all_children_number("/")), 100004)
    equal(mntr(other)["zk_znode_count"], "100005")
    owner.close()
    equal(events(zk), [(Change.CHILDREN, "/p")])
    children, stat = zk.ok(get_children2("/p"))
    equal((children, stat.num_children, stat.cversion), ([], 0, 200000))
    equal(mntr(other)["zk_znode_count"], "5")


def test_a_renewal_outlives_its_connection():
    gateway, = start()
    zk = connect(gateway, timeout=20000)
    fault(gateway, "refused keep 100")
    until(lambda: zk.call(ping()) and fault(gateway))
    zk.socket.close()
    until(lambda: "Connections: 1\n" in four_letters(gateway.port, "srvr"))
    # One attempt may have been under way.
    hits = fault(gateway)
    until(lambda: fault(gateway) > hits + 1)
    lease = gateway.paxosctl("kv", "lease", "list").split()[0]
    _, latest = expiry(gateway, lease)
    fault(gateway, "none")
    until(lambda: expiry(gateway, lease)[0] > latest)


def expiry(gateway, lease):
    """The earliest and the latest time at which it may be due."""
    before = time.monotonic()
    left = json.loads(gateway.paxosctl("kv", "lease", "show", lease, "--json"))["remaining_ms"]
    return before + (left - 2) / 1000, time.monotonic() + (left + 2) / 1000


main(globals())
