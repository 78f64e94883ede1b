#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Cases that need a network namespace, because the gateway listens on all addresses."""
from protocol import cleanup, equal, main, start, until
from raw import ALL, Acl, Connection, Error, create, get_data
from loopback import isolate


def test_a_public_listener_without_tls_gets_a_warning() -> None:
    gateway, = start(1, "Listen = 0.0.0.0:2181", "AllowPlaintext = yes")
    warning = ("has no TLS: anyone who can reach it can read and change all nodes "
               "that no ACL protects")
    until(lambda: warning in gateway.log())


def test_an_ipv4_client_of_an_ipv6_listener_keeps_its_address() -> None:
    start(1, "Listen = [::]:2181", "AllowPlaintext = yes")
    zk = cleanup.enter_context(Connection(2181))
    for number, (network, error) in enumerate((("127.0.0.1", Error.OK), ("::/0", Error.NO_AUTH))):
        zk.ok(create(f"/{number}", acl=[Acl(ALL, "ip", network)]))
        equal(zk.call(get_data(f"/{number}")).err, error)


isolate()
main(globals())
