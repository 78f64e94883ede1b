#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Many clients restore their watches at once. $PAXOS_HERD is the size of the first test's herd."""
import signal

from protocol import *

PLACES = 32
PATHS = [f"/services/instance-{number:010}" for number in range(4000)]
HERD = int(os.environ.get("PAXOS_HERD") or 0)


def watch_count(gateway):
    return int(mntr(gateway)["zk_watch_count"])


@contextlib.contextmanager
def in_one_turn(gateway):
    """The gateway finds all that is sent meanwhile in the same turn of its loop, in that order."""
    stat = Path(f"/proc/{gateway.process.pid}/stat")
    gateway.process.send_signal(signal.SIGSTOP)
    try:
        until(lambda: stat.read_text().rpartition(")")[2].split()[0] == "T")
        yield
    finally:
        gateway.process.send_signal(signal.SIGCONT)


def test_a_herd_fails_over():
    count, paths = (HERD, PATHS) if HERD else (PLACES + 8, PATHS[:300])
    gateway, other = start(2, program=SHIPPED if HERD else SANITIZED)
    writer = connect(other)
    clients = [connect(gateway) for _ in range(count)]
    gateway.kill()
    all_ok(writer, map(create, ("/services", paths[0], paths[-1])))
    clients = [resume(zk, other) for zk in clients]
    restore = set_watches(0, exist=paths)
    for zk in clients:
        zk.send(restore)
    for zk in clients:
        equal(zk.reply().err, Error.OK)
    equal(watch_count(other), count * (len(paths) - 2))
    writer.ok(create(paths[200]))
    for zk in clients:
        equal(events(zk), [(Change.CREATED, paths[n]) for n in (0, -1, 200)])
    print(f"# {count} clients with {len(paths)} watches each: {peak_mib(other)} MiB")


def test_clients_that_wait_take_little_memory_and_hear_their_pings():
    gateway, = start(1, "ReapInterval = 3600s", program=SHIPPED)
    small, *clients = (connect(gateway) for _ in range(101))
    four_letters(gateway.port, "srvr")
    restore = set_watches(0, exist=PATHS)
    before = fault(gateway, "held get 100")
    for zk in clients:
        zk.send(restore, exists("/"), ping())
        equal(zk.reply().op, Op.PING)
    until(lambda: fault(gateway) >= before + PLACES)
    equal(fault(gateway, "none"), before + PLACES)
    small.ok(set_watches(0, exist=PATHS[:200]))
    # The frames have 13 MB, and their watches would have 40.
    assert peak_mib(gateway) < 35, peak_mib(gateway)
    for zk in clients[:-1]:
        zk.drop()
    equal([clients[-1].reply().op for _ in range(2)], [Op.SET_WATCHES, Op.EXISTS])


def work_before_a_ping(gateway, clients, requests, counter):
    """By how much COUNTER of mntr changes before a ping that follows all REQUESTS is answered."""
    probe, bystander = connect(gateway, greet=False), connect(gateway)
    before = int(mntr(gateway)[counter])
    with in_one_turn(gateway):
        for zk in clients:
            if requests:
                zk.send(*requests)
            else:
                zk.drop()
        bystander.send(ping())
        probe.write(b"mntr")
    equal(bystander.reply().op, Op.PING)
    with contextlib.suppress(Closed):
        while True:
            probe.fill()
    return abs(int(probe.input.split(counter.encode())[1].split()[0]) - before)


def test_a_ping_waits_for_little_of_the_work_of_others():
    gateway, = start(program=SHIPPED)
    clients = [connect(gateway) for _ in range(20)]
    restore = set_watches2(0, persistent=[f"/{number}" for number in range(4000)])
    assert 0 < work_before_a_ping(gateway, clients, [restore], "zk_watch_count") < 2000
    for zk in clients:
        equal(zk.reply().err, Error.OK)
    equal(watch_count(gateway), 80000)
    flood = [add_watch("/0")] * 1000
    assert 0 < work_before_a_ping(gateway, clients, flood, "zk_packets_sent") < 2000
    for zk in clients:
        equal({zk.reply().err for _ in flood}, {Error.OK})
    assert 0 < work_before_a_ping(gateway, clients, None, "zk_watch_count") < 16000
    until(lambda: not watch_count(gateway))


def test_the_watches_of_clients_that_have_left_hear_nothing():
    gateway, = start()
    writer, *clients = (connect(gateway) for _ in range(5))
    writer.ok(create("/0"))
    for zk in clients:
        zk.ok(set_watches2(0, persistent=[f"/{number}" for number in range(5000)]))
    hits = fault(gateway, "held txn 100")
    writer.send(set_data("/0", b""))
    until(lambda: fault(gateway) > hits)
    with in_one_turn(gateway):
        for zk in clients:
            zk.drop()
        fault(gateway, "none", "release")
    equal(writer.reply().err, Error.OK)
    until(lambda: not watch_count(gateway))


main(globals())
