#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Cases that need a network namespace, because the gateway listens on all addresses."""
import socket
import subprocess
from pathlib import Path

from protocol import PATIENCE, accepts, cleanup, connect, equal, has_key, main, rest, start, until
from raw import ALL, Acl, Connection, Error, create, get_data
from loopback import isolate
from pki import issue

OPEN = "AllowPlaintext = yes", "AllowAnonymous = yes"


def test_a_public_listener_needs_logins_certificates_or_an_opt_out() -> None:
    gateway, = start(1)
    gateway.stop()
    listener = cleanup.enter_context(socket.create_server(("0.0.0.0", 0)))
    activated = "sh", "-c", 'LISTEN_PID=$$ LISTEN_FDS=1 exec "$0" "$1" 3<&0'
    tls = "Certificate = /a\nListen = https://0.0.0.0\n"
    for text, before in (("AllowPlaintext = yes\n", activated), (tls, ()),
                         (tls + "ClientCA = /b\nAllowPlaintext = yes\nListen = 2182\n", ())):
        gateway.config.write_text(text)
        done = subprocess.run([*before, gateway.program, gateway.config], stdin=listener,
                              env=gateway.env, capture_output=True, text=True, timeout=PATIENCE)
        assert done.returncode == 3 and "set RequireSASL, or ClientCA" in done.stderr, done
    Path("users").touch(0o600)
    Path("users").write_text("ann:a\n")
    start(1, "Listen = 0.0.0.0:2181", OPEN[0], "RequireSASL = yes",
          f"SASLUserFile = {Path.cwd()}/users")


def test_the_default_listener_does_not_bypass_the_certificates_of_other_hosts() -> None:
    strict, bare, chosen = start(3)
    issue("ca", "authority")
    issue("server", "server", "ca")
    tls = "".join(f"{key} = {Path.cwd()}/{name}\n" for key, name in (
        ("Certificate", "server.pem"), ("PrivateKey", "server.key"), ("ClientCA", "ca.pem")))
    bare.config.write_text("")
    bare.port = 2181
    bare.restart()
    strict.config.write_text(f"{tls}Listen = https://0.0.0.0:2281, 127.0.0.1:2182\n")
    strict.restart()
    cleanup.enter_context(Connection(2182)).ok(create("/a"))
    stranger, friend = connect(bare), connect(chosen)
    strict.config.write_text(f"{tls}Listen = https://0.0.0.0:2281\n")
    strict.restart()
    until(lambda: has_key(strict, "zookeeper/rule/Listen"))
    equal((rest(stranger), accepts(bare), accepts(chosen)), ([], False, True))
    friend.ok(get_data("/a"))


def test_a_public_listener_without_tls_gets_a_warning() -> None:
    gateway, = start(1, "Listen = 0.0.0.0:2181", *OPEN)
    warning = ("has no TLS: anyone who can reach it can read and change all nodes "
               "that no ACL protects")
    until(lambda: warning in gateway.log())


def test_an_ipv4_client_of_an_ipv6_listener_keeps_its_address() -> None:
    start(1, "Listen = [::]:2181", *OPEN)
    zk = cleanup.enter_context(Connection(2181))
    for number, (network, error) in enumerate((("127.0.0.1", Error.OK), ("::/0", Error.NO_AUTH))):
        zk.ok(create(f"/{number}", acl=[Acl(ALL, "ip", network)]))
        equal(zk.call(get_data(f"/{number}")).err, error)


isolate()
main(globals())
