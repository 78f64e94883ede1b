# SPDX-License-Identifier: GPL-2.0
"""The known differences, each of which paxos-zookeeper.8 names.

A call goes through adapt(), for both servers, and then refusal(). For ZooKeeper alone it goes on
through translate(), parts() and ask(), and the answer comes back through correct().

generate.py makes no ACL with an IPv6 address, and no x509 id that only Java finds invalid.
"""
import itertools
import re

import raw
from call import CREATES, EPHEMERAL, SEQUENTIAL, TTL, Call
from raw import Error, Op, Stat, Step

PATH_MOST = 4280
READS = (Op.EXISTS, Op.GET_DATA, Op.GET_CHILDREN, Op.GET_CHILDREN2, Op.GET_ACL,
         Op.GET_ALL_CHILDREN_NUMBER, Op.ADD_WATCH)
OWN_KINDS = {"persistent": raw.PERSISTENT_WATCHES, "recursive": raw.RECURSIVE_WATCHES}


def in_order(op, items):
    """ITEMS of an answer, sorted where ZooKeeper's order is that of a hash table."""
    if op == Op.GET_ACL:
        # Each such run may stand for one entry of the scheme auth.
        return [sorted(run) for _, run in itertools.groupby(items, lambda entry: entry[:2])]
    return sorted(items)


def prepare(superuser):
    """The aversion of ZooKeeper's /zookeeper/config begins at -1."""
    superuser.theirs.ok(raw.set_acl("/zookeeper/config", [(raw.READ, "world", "anyone")]))


def may_watch(session, path, mode):
    """In ZooKeeper 3.8, a watch replaces one of another mode. So a path keeps to one mode."""
    return session.modes.setdefault(path or "/", mode) == mode


def adapt(session, calls):
    for call in calls:
        if call.op == Op.ADD_WATCH and call.recursive in (0, 1):
            if not may_watch(session, call.path, "recursive" if call.recursive else "persistent"):
                continue
        elif call.watch and not may_watch(session, call.path, "one-shot"):
            call = call.but(watch=False)
        elif call.op == Op.GET_EPHEMERALS and call.prefix and call.prefix.strip() == "/":
            call = call.but(prefix="/")     # ZooKeeper ignores the blanks in "/ "
        elif call.op == Op.MULTI:
            call = without_guessed_acls(call)
        elif call.op in (Op.CHECK_WATCHES, Op.REMOVE_WATCHES):
            mode = session.modes.get(call.path)
            if mode in OWN_KINDS and call.kind in (raw.CHILD_WATCHES, raw.DATA_WATCHES):
                call = call.but(kind=OWN_KINDS[mode])
            if call.op == Op.CHECK_WATCHES:
                yield call      # see correct()
                call = Call(raw.remove_watches, **call.arguments)
            if call.kind in (raw.ANY_WATCHES, *OWN_KINDS.values()):
                session.modes.pop(call.path, None)
        yield call


def without_guessed_acls(multi):
    """The ACL of a sequential node does not bind later steps that have guessed its name."""
    steps = list(multi.steps)
    for i, step in enumerate(steps):
        if step.flags in SEQUENTIAL and step.path and any(
                (later.path or "").startswith(step.path + "0") for later in steps[i + 1:]):
            steps[i] = step.but(acl=raw.OPEN)
    return multi if tuple(steps) == multi.steps else Call(raw.multi, *steps)


def adapt_watches(session, watches):
    """The same for the arguments of setWatches."""
    return {kind: [path for path in paths
                   if may_watch(session, path, kind if kind in OWN_KINDS else "one-shot")]
            for kind, paths in watches.items()}


def refusal(call):
    """The name of the reason why the gateway must fail CALL, and ZooKeeper does not get it."""
    for step in call.changes():
        if step.op not in CREATES:
            continue
        if (step.path or "").startswith("/zookeeper/quota/"):
            return "quota"
        # ZooKeeper ignores the TTL, fails with an exception, or stops.
        if (step.op == Op.CREATE_TTL) != (step.flags in TTL):
            return "TTL and mode disagree"
    return None


def translate(call):
    """A call that means to ZooKeeper what CALL means to the gateway."""
    if call.op == Op.CHECK:
        # ZooKeeper 3.8.0 cannot answer it outside a multi.
        return Call(raw.multi, translate_step(call))
    if call.steps:
        steps = tuple(map(translate_step, call.steps))
        return call if steps == call.steps else Call(call.encode, *steps)
    return translate_step(call)


def translate_step(call):
    if "path" not in call.arguments:
        return call
    # A null path is an empty one, which in a read is the root.
    if not call.path:
        call = call.but(path="/" if call.op in READS else "")
    if call.acl and call.acl is not raw.OPEN:
        call = call.but(acl=[translate_entry(*entry) for entry in call.acl])
    # A path that is too long is an invalid one.
    if len(call.path.encode(errors="surrogateescape")) > PATH_MOST:
        call = call.but(path=call.path + "\1")
    # ZooKeeper 3.8 has no types for persistent watches.
    if call.arguments.get("kind") in OWN_KINDS.values():
        call = call.but(kind=raw.ANY_WATCHES)
    return call


def translate_entry(perms, scheme, name):
    """A null string is an empty one. An address with leading zeros is invalid."""
    if scheme == "ip" and re.search(r"\.0\d", name or ""):
        name = "invalid"
    return perms, scheme or "", name or ""


def parts(calls):
    """CALLS in runs, so that ZooKeeper's answers do not depend on what is still in flight.

    It checks writes against the old ACL until a new one is committed. It takes a container for
    what its flags say until then, too. The gateway gets all calls at once.
    """
    runs = [[]]
    for call in calls:
        if call.op == Op.EXISTS:    # see ask()
            runs.append([])
        runs[-1].append(call)
        if call.op == Op.SET_ACL or call.op == Op.CREATE_CONTAINER and call.flags != raw.CONTAINER:
            runs.append([])
    return runs


def ask(exchange, part):
    """ZooKeeper's answers to PART. Before 3.8.4, exists lacks the check that getData has."""
    if not part or part[0].op != Op.EXISTS:
        return exchange(part)
    (probe, events), = exchange([Call(raw.get_data, path=part[0].path)])
    if probe.err == Error.NO_AUTH:
        return [(probe._replace(op=Op.EXISTS), events), *exchange(part[1:])]
    (reply, later), *rest = exchange(part)
    return [(reply, events + later), *rest]


def correct(session, calls, answers):
    """Turn ZooKeeper's ANSWERS into those that the gateway must give."""
    for i, (call, (reply, events)) in enumerate(zip(calls, answers)):
        if call.op == Op.CHECK:
            reply = reply._replace(op=Op.CHECK, err=reply.value[0].err, value=None)
        elif call.op == Op.CHECK_WATCHES:
            # ZooKeeper 3.8 also finds the watches of other clients, but removeWatches does not.
            reply = reply._replace(err=answers[i + 1][0].err)
        elif call.op == Op.MULTI:
            reply = reply._replace(value=[with_stat(session, reply.zxid, *pair)
                                          for pair in zip(call.steps, reply.value, strict=True)])
        yield reply, events


def with_stat(session, zxid, step, result):
    """In a multi, ZooKeeper 3.8 answers create2 like create."""
    if step.op != Op.CREATE2 or result.op != Op.CREATE:
        return result
    owner = session.theirs.session if step.flags in EPHEMERAL else 0
    stat = Stat(zxid, zxid, None, None, 0, 0, 0, owner, len(step.data or b""), 0, zxid)
    return Step(Op.CREATE2, Error.OK, (result.value, stat))
