# SPDX-License-Identifier: GPL-2.0
"""A network of the test's own, so that no server, client or health check can reach another.

Containers and chroots often forbid namespaces, so tests of tier check must not use this.
"""
import fcntl
import os
import socket
import struct
import sys

SIOCSIFFLAGS = 0x8914
IFF_UP = 1
MARK = "PAXOS_PRIVATE_LOOPBACK"


def isolated() -> bool:
    return MARK in os.environ


def isolate() -> None:
    """Restart this program in a network namespace that has only loopback. Call it first."""
    if not isolated():
        env = {name: value for name, value in os.environ.items()
               if not name.lower().endswith("_proxy") and not name.startswith("CONSUL_")}
        os.execvpe("unshare", ["unshare", "-rn", sys.executable, *sys.orig_argv[1:]],
                   {**env, MARK: "1"})
    with socket.socket() as handle:
        fcntl.ioctl(handle, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
