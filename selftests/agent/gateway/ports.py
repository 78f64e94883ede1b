# SPDX-License-Identifier: GPL-2.0
"""Ports for servers that a test starts."""
import socket

reserved = []


def free_port() -> int:
    """A port on 127.0.0.1 that stays reserved until this process ends.

    The kernel gives it to nobody who asks for any port, but a server with SO_REUSEADDR can
    bind to it by number.
    """
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    reserved.append(holder)
    return int(holder.getsockname()[1])
