#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""A client that is 20 ms from its member serves 5,000 DNS queries a second, none from its cache."""
import collections
import select
import socket
import subprocess
import sys
import time
from types import SimpleNamespace

import dns.message

from cases import cleanup, main
from clients import client, members
from local import put
from servers import HERE, free_port

RATE, SECONDS, NAMES = 5000, 5, 1000


def test_5000_queries_a_second() -> None:
    member, = members(1)
    port = free_port()
    relay = cleanup.enter_context(subprocess.Popen(
        [sys.executable, HERE / "delay.py", str(port), member.place.partition(":")[2], "0.010"]))
    cleanup.callback(relay.kill)
    host = client([SimpleNamespace(place=f"127.0.0.1:{port}")])
    tags = [f"t{i}" for i in range(NAMES)]
    put(host, "service/register", Name="db", Tags=tags)
    queries = [dns.message.make_query(f"{tag}.db.service.consul", "A", use_edns=0).to_wire()
               for tag in tags]
    link = cleanup.enter_context(socket.socket(type=socket.SOCK_DGRAM))
    link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)
    link.connect(("127.0.0.1", host.dns_port))
    codes: collections.Counter[int] = collections.Counter()
    sent, start = 0, time.monotonic()
    while codes.total() < RATE * SECONDS and time.monotonic() < start + SECONDS + 3:
        while sent < min(RATE * (time.monotonic() - start), RATE * SECONDS):
            link.send(queries[sent % NAMES])
            sent += 1
        if select.select([link], [], [], 0.002)[0]:
            while select.select([link], [], [], 0)[0]:
                codes[link.recv(4096)[3] & 15] += 1
    print(f"# of {sent} queries, {codes[0]} were answered, and {codes[2]} got SERVFAIL")
    assert codes[0] >= 0.98 * sent


main(globals())
