# SPDX-License-Identifier: GPL-2.0
"""One client, with a session on ZooKeeper and one on a gateway."""
import collections

import raw
from compare import Mismatch, same
from raw import Event, Op

TIMEOUT = 600000    # ms; no session expires, however slow the machine is


def answers(connection, requests):
    """For each of REQUESTS, its reply and the events before it. Pings may overtake."""
    replies, pings, events = [], [], []
    while len(replies) + len(pings) < len(requests):
        frame = connection.receive()
        if isinstance(frame, Event):
            events.append(frame)
        elif frame.op == Op.PING:
            pings.append((frame, []))
        else:
            replies.append((frame, events))
            events = []
    if events:
        raise Mismatch(f"events came after the last answer: {events}")
    return [(pings if request.op == Op.PING else replies).pop(0) for request in requests]


class Session:
    def __init__(self, number):
        self.number = number
        self.theirs = self.ours = self.gateway = None
        self.connected = False
        self.seen = collections.deque(maxlen=30)    # zxids of answers: theirs and ours
        self.modes = {}                             # for known.py

    def __repr__(self):
        return f"session {self.number}"

    def connect(self, ports, **options):
        """Start the session, or resume it."""
        old = self.theirs, self.ours
        self.theirs, self.ours = (
            last.resume(port, **options) if last else
            raw.Connection(port, timeout=TIMEOUT, patience=300, **options)
            for last, port in zip(old, ports))
        same("the handshake", *((c.timeout, c.read_only, len(c.password))
                                for c in (self.theirs, self.ours)))
        if old[1]:
            same("the session id", old[1].session if self.theirs.timeout else 0, self.ours.session)
            for connection in old:
                connection.drop()
        self.connected, self.modes = True, {}

    def drop(self):
        self.theirs.drop()
        self.ours.drop()
        self.connected = False

    def await_close(self):
        for connection in (self.theirs, self.ours):
            try:
                raise Mismatch(f"the connection should end, but sent {connection.receive()}")
            except raw.Closed:
                pass
        self.drop()
