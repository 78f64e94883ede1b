#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Cases that need namespaces: listeners on all addresses, and a gateway with all capabilities."""
import contextlib
import http.client
import os
import socket
import ssl
import subprocess
from pathlib import Path

import dns.message
import dns.query

from cases import equal, main, start, until
from local import probes, put, reaches
from servers import PATIENCE, PROGRAM, exchange
import pki

TOKEN = "write-0123456789abcdef"


def test_a_public_listener_with_tls_and_tokens_gets_no_warning() -> None:
    pki.issue("ca", "authority")
    pki.issue("server", "server", "ca")
    Path("tokens").write_text(TOKEN)
    gateway, = start(1, "Listen = https://0.0.0.0:{port}", f"Certificate = {Path.cwd()}/server.pem",
                     f"PrivateKey = {Path.cwd()}/server.key", f"TokenFile = {Path.cwd()}/tokens")
    client = http.client.HTTPSConnection(gateway.address,
                                         context=ssl.create_default_context(cafile="ca.pem"))
    equal(exchange(client, "PUT", "/v1/kv/a", "", {"X-Consul-Token": TOKEN}).json, True)
    equal(exchange(client, "GET", "/v1/kv/a").status, 403)
    assert "no ClientCA" not in gateway.log()


def test_a_public_socket_of_systemd_needs_tokens_too() -> None:
    gateway, = start(1, "AllowPlaintext = yes")
    gateway.stop()
    with socket.create_server(("0.0.0.0", 0)) as listener:
        done = subprocess.run(["sh", "-c", 'LISTEN_PID=$$ LISTEN_FDS=1 exec "$0" "$1" 3<&0',
                               PROGRAM, gateway.config], stdin=listener, env=gateway.env,
                              capture_output=True, text=True, timeout=PATIENCE)
    assert done.returncode == 3 and "set TokenFile" in done.stderr, done


def test_dns_answers_from_the_address_that_was_asked() -> None:
    query = dns.message.make_query("node1.node.consul", "A")
    for wildcard, *addresses in ("0.0.0.0", "127.0.0.7"), ("[::]", "127.0.0.7", "::1"):
        gateway, = start(1, f"DNSListen = {wildcard}:{{dns_port}}")
        for address in addresses:
            # The client refuses a response from any other address.
            for send in dns.query.udp, dns.query.tcp:
                equal(str(send(query, address, PATIENCE, gateway.dns_port).answer[0]),
                      "node1.node.consul. 0 IN A 127.0.0.1")


def sockets(pid: int) -> set[str]:
    targets = set()
    for link in Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            targets.add(os.readlink(link))
    return {target for target in targets if target.startswith("socket:")}


def test_the_probe_is_unprivileged() -> None:
    gateway, = start()
    put(gateway, "check/register", Name="c", TCP=gateway.address, Interval="100ms", Timeout="5m")
    reaches(gateway, c="passing")
    probe, = probes(gateway)
    status = Path(f"/proc/{probe}/status").read_text()
    for name in "Inh", "Prm", "Eff", "Bnd", "Amb":
        assert f"Cap{name}:\t{0:016}" in status, status
    assert "NoNewPrivs:\t1" in status
    assert gateway.process
    parent = gateway.process.pid
    until(lambda: not sockets(probe) & sockets(parent))


main(globals(), isolated=True)
