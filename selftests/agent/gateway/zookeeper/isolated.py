#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Cases that need a network namespace, because the gateway listens on all addresses."""
from protocol import main, start, until
from loopback import isolate


def test_a_public_listener_without_tls_gets_a_warning() -> None:
    gateway, = start(1, "Listen = 0.0.0.0:2181", "AllowPlaintext = yes")
    warning = ("has no TLS: anyone who can reach it can read and change all nodes "
               "that no ACL protects")
    until(lambda: warning in gateway.log())


isolate()
main(globals())
