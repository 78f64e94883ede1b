# SPDX-License-Identifier: GPL-2.0
"""paxos-consul in its client mode, and members that serve it over TLS."""
import contextlib
import json
import os
import select
import signal
import socket
import threading
from pathlib import Path

import testing
from cases import cleanup
from keys import METRICS, monitor
from servers import SANITIZED, Gateway, Gateways, free_port, settings
import pki


class Member(Gateway):
    def __init__(self, work, member, program, lines):
        self.place = f"127.0.0.1:{free_port()}"
        super().__init__(work, member, program,
                         [METRICS, "Listen = 127.0.0.1:{port}, https://{place}", *lines])


class Members(Gateways):
    kind = Member


class Client(Gateway):
    """It has no kernel to talk to, not even the fake one."""

    DEFAULTS = {"NodeName": "client{member}", "DNSListen": "127.0.0.1:{dns_port}",
                "ServiceDirectory": "{services}"}

    def __init__(self, number, lines):
        super().__init__(Path.cwd(), number, SANITIZED, [METRICS, *lines])
        self.env = os.environ.copy()
        self.node = settings(lines).get("NodeName", f"client{number}")

    def start(self, healthy=True):
        self.launch([self.program, self.config], lambda: "serving" in self.log() and (
            not healthy or monitor(self, "/health").status == 200), self.env)


def members(count, *lines, program=SANITIZED):
    Path.cwd().chmod(0o755)
    pki.issue("ca", "authority")
    pki.issue("server", "server", "ca")
    servers = list(cleanup.enter_context(Members(
        count, f"Certificate = {Path.cwd()}/server.pem", f"PrivateKey = {Path.cwd()}/server.key",
        *lines, program=program)))
    testing.started.extend(servers)
    return servers


def client(servers, *lines, healthy=True, files=None, program=SANITIZED):
    places = ", ".join(server.place for server in servers)
    new = Client(len(testing.started) + 1,
                 [f"Servers = {places}", f"ServerCA = {Path.cwd()}/ca.pem", *lines])
    new.program = program
    for name, text in (files or {}).items():
        (new.services / name).write_text(text)
    testing.started.append(new)
    cleanup.callback(new.stop)
    new.start(healthy)
    return new


def catalog(member, host):
    """The services of HOST, as the catalog has them."""
    return (member.ok("GET", f"/v1/catalog/node/{host.node}") or {}).get("Services") or {}


def saved(host: Gateway) -> list[Path]:
    """Its two files, the newer one last."""
    return sorted(host.config.parent.glob(f"{host.config.name}.services.?"),
                  key=lambda path: json.loads(path.read_text() or "{}").get("Serial", 0))


def in_use(host, servers):
    """The member that the client sends its requests to."""
    address = host.ok("GET", "/v1/agent/self")["Stats"]["consul"]["server_addr"]
    return next(server for server in servers if server.place == address)


@contextlib.contextmanager
def frozen(server):
    """Like a host without power, it closes no connection."""
    server.process.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, server.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
    try:
        yield
    finally:
        server.process.send_signal(signal.SIGCONT)


class Relay:
    """The way to a member. While it is swamped, new connections are accepted but not served.
    A connection that has carried the bytes `fatal` loses everything from then on."""

    def __init__(self, member):
        self.member, self.swamped, self.stalled = member, False, []
        self.served, self.fatal = [], None
        self.listener = cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
        cleanup.callback(self.listener.shutdown, socket.SHUT_RDWR)
        self.place = f"127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                self.stalled.append(self.listener.accept()[0])
                if not self.swamped:
                    self.recover()

    def recover(self):
        self.swamped = False
        with contextlib.suppress(IndexError):
            while True:
                threading.Thread(target=self.copy, args=(self.stalled.pop(),), daemon=True).start()

    def copy(self, near):
        self.served.append(near)
        lost = False
        with contextlib.suppress(OSError), near, \
                socket.create_connection(self.member.place.split(":")) as far:
            while data := (source := select.select([near, far], [], [])[0][0]).recv(65536):
                lost = lost or self.fatal and self.fatal in data
                if not lost:
                    (far if source is near else near).sendall(data)


class Nowhere:
    def __init__(self):
        self.place = f"127.0.0.1:{free_port()}"
