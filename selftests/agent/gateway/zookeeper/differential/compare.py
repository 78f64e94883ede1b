# SPDX-License-Identifier: GPL-2.0
"""Whether two answers mean the same. "Theirs" is ZooKeeper's, "ours" is the gateway's."""
import itertools
import operator
import time

from call import failure
from known import in_order
from raw import Op, Stat, Step

CLOCK_SLACK = 10000     # ms, in case the clock is set


class Mismatch(Exception):
    pass


def same(what, theirs, ours):
    if theirs == ours:
        return
    if isinstance(theirs, list) and isinstance(ours, list):
        equal = sum(itertools.takewhile(bool, map(operator.eq, theirs, ours)))
        what, theirs, ours = f"{what}, from item {equal} on,", theirs[equal:], ours[equal:]
    raise Mismatch(f"{what} should be {theirs!r:.400}, but is {ours!r:.400}")


def now():
    return int(time.time() * 1000)


class Comparison:
    """Learns which of our zxids, times and session ids stand for which of theirs."""

    def __init__(self):
        self.zxids, self.sessions = {0: 0}, {0: 0}
        self.times = {0: 0}     # by our zxid
        self.windows = {}       # by our zxid: when that change was sent, and when answered
        self.changed = 0        # our zxid of the last change
        self.highest = 0        # in any of our answers

    def session(self, theirs, ours):
        if ours in self.sessions.values():
            raise Mismatch(f"session id {ours} is not new")
        self.sessions[theirs] = ours

    def reply(self, call, theirs, ours, sent):
        same("the error", theirs.err, ours.err)
        if call.op in (Op.AUTH, Op.PING):
            return
        if call.op == Op.MULTI and not theirs.err:
            same("the steps", [step[:2] for step in theirs.value], [step[:2] for step in ours.value])
        if not failure(theirs) and (call.changes() or call.op == Op.CLOSE_SESSION):
            self.change(theirs.zxid, ours.zxid, sent)
        elif ours.zxid < self.changed:
            raise Mismatch(f"zxid {ours.zxid} is older than the last change, {self.changed}")
        self.highest = max(self.highest, ours.zxid)
        if not theirs.err:
            self.value(call.op, theirs.value, ours.value)

    def change(self, theirs, ours, sent):
        if ours <= self.highest:
            raise Mismatch(f"a change has zxid {ours}, but an earlier answer had {self.highest}")
        self.zxids[theirs] = self.changed = ours
        self.windows[ours] = sent, now()

    def value(self, op, theirs, ours):
        if type(theirs) is not type(ours):
            same("the value", theirs, ours)
        elif isinstance(theirs, Stat):
            self.stat(theirs, ours)
        elif isinstance(theirs, Step):
            same("a step", theirs[:2], ours[:2])
            self.value(theirs.op, theirs.value, ours.value)
        elif op in (Op.MULTI, Op.MULTI_READ):
            same("the number of steps", len(theirs), len(ours))
            for steps in zip(theirs, ours):
                self.value(op, *steps)
        elif isinstance(theirs, tuple):
            self.value(op, theirs[0], ours[0])
            self.stat(theirs[1], ours[1])
        elif isinstance(theirs, list):
            same("the list", in_order(op, theirs), in_order(op, ours))
        else:
            same("the value", theirs, ours)

    def stat(self, theirs, ours):
        zxids = self.zxids
        same("the Stat", Stat(
            zxids[theirs.czxid], zxids[theirs.mzxid], self.time(ours.czxid, ours.ctime),
            self.time(ours.mzxid, ours.mtime), theirs.version, theirs.cversion, theirs.aversion,
            self.sessions[theirs.ephemeral_owner], theirs.data_length, theirs.num_children,
            zxids[theirs.pzxid]), ours)

    def time(self, zxid, shown):
        """A change has one time, at which it was in flight."""
        if zxid in self.windows:
            sent, answered = self.windows.pop(zxid)
            if not sent - CLOCK_SLACK <= shown <= answered + CLOCK_SLACK:
                raise Mismatch(f"time {shown} is not between {sent} and {answered}")
            self.times[zxid] = shown
        return self.times.get(zxid)
