# SPDX-License-Identifier: GPL-2.0
"""A DNS server on loopback for the gateway to forward to."""
import contextlib
import ctypes
import socket
import socketserver
import subprocess
import threading
from collections.abc import Callable
from pathlib import Path
from typing import cast

import dns.flags
import dns.message
import dns.rcode
import dns.rdatatype
import dns.rrset
from dns.message import Message

from cases import REAL, cleanup, start
from servers import Consul, Gateway
from loopback import isolated
from ports import free_dns_port

CLONE_NEWNS = 0x20000
RECORDS = {
    "db.test.": [("A", "127.3.0.1"), ("AAAA", "fd00::3"), ("TXT", "text")],
    "alias.test.": [("CNAME", "db.test.")],
    "many.test.": [("A", f"127.3.1.{i}") for i in range(100)],
    "9.9.9.127.in-addr.arpa.": [("PTR", "db.test.")],
}


def resolve(query: Message, rcode: int = 0) -> Message:
    response = dns.message.make_response(query, recursion_available=True)
    name, kind = query.question[0].name.to_text().lower(), query.question[0].rdtype
    while name and not rcode:
        owner, name = name, ""
        rcode = 0 if owner in RECORDS else dns.rcode.NXDOMAIN
        for has, data in RECORDS.get(owner, []):
            if has in ("CNAME", dns.rdatatype.to_text(kind)):
                response.answer.append(dns.rrset.from_text(owner, 60, "IN", has, data))
                name = data if has == "CNAME" else ""
    response.set_rcode(dns.rcode.Rcode(rcode))
    return response


class Recursor:
    """It sends all that respond() returns. seen has each query, its port, and whether by TCP."""

    def __init__(self) -> None:
        self.port = free_dns_port()
        self.address = f"127.0.0.1:{self.port}"
        self.seen: list[tuple[Message, int, bool]] = []
        self.respond: Callable[[Message], list[Message]] = lambda query: [resolve(query)]
        socketserver.ThreadingTCPServer.allow_reuse_address = True
        for kind in socketserver.ThreadingUDPServer, socketserver.ThreadingTCPServer:
            server = cleanup.enter_context(kind(("127.0.0.1", self.port), self.handle))
            server.daemon_threads = True
            threading.Thread(target=server.serve_forever, args=[0.01]).start()
            cleanup.callback(server.shutdown)

    def handle(self, request: socket.socket | tuple[bytes, socket.socket], peer: tuple[str, int],
               server: object) -> None:
        tcp = isinstance(request, socket.socket)
        packet, link = (request.recv(4096)[2:], request) if tcp else request
        query = dns.message.from_wire(packet)
        self.seen.append((query, peer[1], tcp))
        for response in self.respond(query):
            packet = response.to_wire(max_size=65535)
            if tcp:
                with contextlib.suppress(ConnectionError):
                    link.sendall(len(packet).to_bytes(2, "big") + packet[:5])
                    link.sendall(packet[5:])
                continue
            if len(packet) > max(query.payload, 512):
                response.answer, response.flags = [], response.flags | dns.flags.TC
            link.sendto(response.to_wire(max_size=65535), peer)


def resolve_through(address: str) -> None:
    """Make it the only resolver of the programs that this test starts. Needs isolate()."""
    assert isolated()
    # A program that waits for itself outlasts the test.
    Path("resolv.conf").write_text(f"nameserver {address}\noptions timeout:30 attempts:5\n")
    Path("nsswitch.conf").write_text("hosts: dns\n")
    assert not ctypes.CDLL(None).unshare(CLONE_NEWNS)
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    for name in "resolv.conf", "nsswitch.conf":
        subprocess.run(["mount", "--bind", name, f"/etc/{name}"], check=True)
        cleanup.callback(subprocess.run, ["umount", f"/etc/{name}"], check=True)


def start_with(recursors: list[str], *lines: str) -> Gateway:
    if REAL:
        return cast(Gateway, cleanup.enter_context(Consul(recursors=recursors)))
    return start(1, *(f"DNSRecursor = {address}" for address in recursors), *lines)[0]
