#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""From etcd 3.5 to the module in a guest, and back, as paxos-etcd-migrate(8) describes.

The guest must have been built (scripts/vm --build-only); $KERNEL chooses it. Prints TAP.
"""
import os
import re
import shutil
import socket
import subprocess
import threading

from lib import MIB, PATIENCE, Etcd, Member, Server, free_port, main, migrate, rpc, start

BRIEF, LASTING, KEYLESS = 1, 2, 2**63 - 1


def fill(etcd):
    etcd.put(b"\0\xff", bytes(range(256)))
    etcd.put_many((b"key%03d" % i, b"%d" % i) for i in range(128))
    etcd.put(b"key007", b"again")
    etcd.put(b"large", bytes(range(256)) * (MIB // 256))
    etcd.put(b"lasting", lease=etcd.grant(LASTING))
    etcd.grant(KEYLESS, 7200)


def import_with_a_brief_lease(etcd, member):
    """Returns the new cluster's first revision."""
    imported = threading.Event()

    def renewals():
        while not imported.wait(0.1):
            yield rpc.LeaseKeepAliveRequest(ID=BRIEF)
    etcd.put(b"brief", lease=etcd.grant(BRIEF, 3))
    call = etcd.lease.LeaseKeepAlive(renewals())
    said = member.imports(etcd.url, "--limit", "100M", says="132 keys and 3 leases").stderr
    imported.set()
    list(call)
    return int(re.search(r"continues at slot (\d+)", said)[1])


def boot(member):
    port, end = free_port(), free_port()
    shutil.copy(member.gateway, member.home + "/etcd.conf")
    kernel = ("--kernel", os.environ["KERNEL"]) if "KERNEL" in os.environ else ()
    guest = start("scripts/vm", *kernel, "--as-built", "--cpus", "1", "--share", member.home,
                  "--forward", f"{port}:2379", "--forward", f"{end}:2380", "--",
                  "selftests/agent/gateway/migrate/guest", stdin=subprocess.DEVNULL,
                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    said = ""
    while "serving etcd" not in said:
        line = guest.stdout.readline()
        assert line, said
        said += line
    assert f" of {100 * MIB} bytes" in said, said

    def stop():
        with socket.create_connection(("127.0.0.1", end)):
            output = guest.communicate(timeout=PATIENCE)[0]
        assert guest.returncode == 0, output
    return Server(port), stop


def values(pairs):
    return {key: (pair.value, pair.lease) for key, pair in pairs.items()}


def etcd_moves_to_paxos_and_back():
    old = Etcd()
    member = Member("Listen = 10.0.2.15:2379\nAllowPlaintext = yes\nAllowAnonymous = yes\n"
                    "Prefix = moved/\n")
    fill(old)
    before = old.pairs()
    first = import_with_a_brief_lease(old, member)
    last = old.pairs()[b"brief"].mod_revision
    paxos, stop = boot(member)

    assert last < paxos.revision() < 2**53
    for server, revision in (paxos, first), (old, last + 1):
        event, = server.watch(b"brief", revision).events
        assert event.type == event.DELETE
    assert paxos.pairs() == before and paxos.ttl(KEYLESS) == 7200
    verify = "verify", "--endpoints", old.url, paxos.url
    migrate(*verify, says="verified 131 keys and 2 leases")
    assert paxos.watch(b"key007", last + 1).compact_revision
    assert not paxos.swap(b"key007", before[b"key007"].create_revision, b"stale")
    assert paxos.swap(b"key007", before[b"key007"].mod_revision, b"x" * 100000)
    migrate(*verify, status=2, says="'key007': the value differs")
    between, seen = paxos.pairs(), paxos.revision()
    assert between[b"key007"].version == 3

    new = Etcd()
    export = "export", "--endpoints", paxos.url, new.url
    new.bump(re.search(r"--bump-revision (\d+)", migrate(*export, status=1).stderr)[1])
    migrate(*export, says="verified 131 keys and 2 leases")
    stop()
    after = new.pairs()
    assert values(after) == values(between) and new.ttl(KEYLESS) == 7200
    assert all(seen < pair.create_revision < 2**53 for pair in after.values())
    assert new.watch(b"key007", seen + 1).compact_revision
    assert not new.swap(b"key007", between[b"key007"].mod_revision, b"stale")
    assert new.swap(b"key007", after[b"key007"].mod_revision, b"fresh")


main((etcd_moves_to_paxos_and_back,))
