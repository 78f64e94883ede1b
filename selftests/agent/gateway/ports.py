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


def free_dns_port() -> int:
    """The same for a server that takes the port for both TCP and UDP.

    A UDP port cannot be reserved in this way, so it comes from above the range that Linux gives
    to clients by default.
    """
    for port in range(61000, 65536):
        holder = socket.socket()
        try:
            holder.bind(("127.0.0.1", port))
            with socket.socket(type=socket.SOCK_DGRAM) as udp:
                udp.bind(("127.0.0.1", port))
        except OSError:
            holder.close()
            continue
        # Only now, so that bind() has failed if another test holds the port.
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.append(holder)
        return port
    raise RuntimeError("no port above 60999 is free")
