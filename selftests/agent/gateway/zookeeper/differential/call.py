# SPDX-License-Identifier: GPL-2.0
"""A request that remembers its arguments."""
import reprlib

import raw
from raw import Op

CREATES = (Op.CREATE, Op.CREATE2, Op.CREATE_CONTAINER, Op.CREATE_TTL)
CHANGES = (*CREATES, Op.DELETE, Op.SET_DATA, Op.SET_ACL)
SEQUENTIAL = (raw.SEQUENTIAL, raw.EPHEMERAL_SEQUENTIAL, raw.TTL_SEQUENTIAL)
EPHEMERAL = (raw.EPHEMERAL, raw.EPHEMERAL_SEQUENTIAL)
TTL = (raw.TTL, raw.TTL_SEQUENTIAL)

brief = reprlib.Repr()
brief.maxstring = brief.maxother = 200
brief.maxlist = brief.maxtuple = 12


class Call:
    """ENCODE is a function of raw.py. Its keyword arguments become attributes."""

    path = data = flags = ttl = None
    acl, version, watch = raw.OPEN, -1, False

    def __init__(self, encode, *steps, **arguments):
        self.__dict__.update(arguments)
        self.encode, self.steps, self.arguments = encode, steps, arguments
        self.op, self.body = encode(*steps, **arguments)

    def but(self, **arguments):
        return Call(self.encode, **{**self.arguments, **arguments})

    def changes(self):
        """What it does to the tree if it succeeds."""
        return [step for step in (self.steps if self.op == Op.MULTI else (self,))
                if step.op in CHANGES]

    def __repr__(self):
        words = [*map(repr, self.steps[:12]), *["..."] * (len(self.steps) > 12),
                 *(f"{name}={brief.repr(value)}" for name, value in self.arguments.items())]
        return f"{self.encode.__name__}({', '.join(words)})"


def failure(reply):
    """Its error, or OK. A multi that fails says so only in its steps."""
    if reply.op == Op.MULTI and not reply.err:
        return next((step.err for step in reply.value if step.err), reply.err)
    return reply.err
