# SPDX-License-Identifier: GPL-2.0
"""Helpers for protocol_*.py, which test paxos-zookeeper on the fake kernel with raw.py.

usage: protocol_SUBJECT.py [WORD...]     only the tests whose names contain a WORD
"""
import contextlib
import json
import os
import socket
import subprocess
import time
from pathlib import Path

from raw import *
from servers import BUILD, PATIENCE, Gateway, Gateways
from testing import SEED, cleanup, draw, equal, main, started, together, until

SANITIZED = os.environ.get("PAXOS_ZOOKEEPER") or BUILD / "gateway/paxos-zookeeper"
# For tests that measure memory, or would take too long.
SHIPPED = os.environ.get("PAXOS_ZOOKEEPER") or BUILD / "paxos-zookeeper"
MEGABYTE = 1000000
# The time-out, in ms, of sessions that must not expire however slow the machine is.
LONG_LIVED = 900000

fault = Gateway.fault


def start(count=1, *lines, program=SANITIZED):
    """Gateways that stop after the test, and must then exit with status 0."""
    gateways = cleanup.enter_context(Gateways(
        count, "MinSessionTimeout = 1s", "MaxSessionTimeout = 900s", *lines, program=program))
    started.extend(gateways)
    return gateways


def connect(gateway, **options):
    return cleanup.enter_context(Connection(
        gateway.port, **{"timeout": LONG_LIVED, "patience": PATIENCE, **options}))


def resume(zk, gateway, **options):
    return cleanup.enter_context(zk.resume(gateway.port, **options))


def all_ok(zk, requests):
    """The values of pipelined requests that must succeed."""
    replies = zk.pipeline(requests)
    for reply in replies:
        assert not error_of(reply), repr(reply)[:1000]
    return [reply.value for reply in replies]


def error_of(reply):
    """Also of a multi, whose header says OK."""
    steps = reply.value if reply.op == Op.MULTI and reply.value else ()
    return reply.err or next((step.err for step in steps if step.err), Error.OK)


def events(zk):
    """Those that all finished writes have caused, and that were not taken yet."""
    all_ok(zk, [sync(), exists("/")])
    taken, zk.events = zk.events, []
    return [(event.type, event.path) for event in taken]


def rest(zk):
    """The frames that come before the gateway closes the connection."""
    frames = []
    with contextlib.suppress(Closed):
        while True:
            frames.append(zk.receive())
    return frames


def gone(zk, path):
    return all_ok(zk, [sync()]) and zk.call(exists(path)).err == Error.NO_NODE


def accepts(gateway):
    """Does it open a session?"""
    with contextlib.suppress(Closed, ConnectionError):
        return bool(connect(gateway))
    return False


def has_key(gateway, key):
    return key in gateway.paxosctl("kv", "get", "--prefix", key.rpartition("/")[0])


def leases(gateway):
    return len(gateway.paxosctl("kv", "lease", "list", "--json").splitlines())


def refused(zk):
    """The handshake said that the session has expired, and nothing followed."""
    equal((zk.timeout, zk.session, rest(zk)), (0, 0, []))


def store(gateway):
    return json.loads(gateway.paxosctl("kv", "status", "--json"))


def compact(gateway):
    """Forget all history."""
    revision = gateway.paxosctl("kv", "put", "other", "").split()[1]
    gateway.paxosctl("kv", "compact", revision)


def stop_feed(gateway, writer):
    """GATEWAY hears of no further change until its faults are released. WRITER is elsewhere."""
    hits = fault(gateway, "held watch 100")
    writer.ok(set_data("/", b""))
    until(lambda: fault(gateway) > hits)


def feed_revision(gateway):
    return int(four_letters(gateway.port, "srvr").split("Zxid:")[1].split()[0], 16)


def peak_mib(gateway):
    status = Path(f"/proc/{gateway.process.pid}/status").read_text()
    return int(status.split("VmHWM:")[1].split()[0]) // 1024


def mntr(gateway):
    return dict(line.split("\t") for line in four_letters(gateway.port, "mntr").splitlines())
