# SPDX-License-Identifier: GPL-2.0
"""How often each request had each result, and which results a run must have seen."""
import collections

from raw import Op

CREATE = "OK NO_NODE NODE_EXISTS NO_AUTH NO_CHILDREN_FOR_EPHEMERALS INVALID_ACL BAD_ARGUMENTS"
DELETE = "OK NO_NODE NO_AUTH BAD_VERSION NOT_EMPTY BAD_ARGUMENTS"
UPDATE = "OK NO_NODE NO_AUTH BAD_VERSION BAD_ARGUMENTS"
READ = "OK NO_NODE NO_AUTH"
EXPECTED = {
    "CREATE": CREATE, "CREATE2": CREATE, "CREATE_CONTAINER": CREATE, "CREATE_TTL": CREATE,
    "created with flags": "0 1 2 3 4 5 6",
    "DELETE": DELETE, "SET_DATA": UPDATE, "SET_ACL": UPDATE + " INVALID_ACL",
    "EXISTS": READ, "GET_DATA": READ, "GET_ACL": READ, "GET_CHILDREN": READ,
    "GET_CHILDREN2": READ, "GET_ALL_CHILDREN_NUMBER": READ, "GET_EPHEMERALS": "OK",
    "MULTI": "OK", "MULTI CREATE": CREATE, "MULTI CREATE2": "OK", "MULTI CREATE_CONTAINER": "OK",
    "MULTI CREATE_TTL": "OK", "MULTI DELETE": DELETE, "MULTI SET_DATA": UPDATE,
    "MULTI CHECK": UPDATE, "CHECK": "OK NO_NODE", "large MULTI": "OK",
    "MULTI_READ": "OK", "MULTI_READ GET_DATA": READ, "MULTI_READ GET_CHILDREN": READ,
    "ADD_WATCH": "OK", "CHECK_WATCHES": "OK NO_WATCHER", "REMOVE_WATCHES": "OK NO_WATCHER",
    "SET_WATCHES": "OK", "SET_WATCHES2": "OK",
    "event": "CREATED DELETED DATA CHILDREN", "event of setWatches": "CREATED DELETED DATA CHILDREN",
    "event of closeSession": "DELETED CHILDREN",
    "data read": "null empty small large",
    "ACL read": "world digest ip x509 masked",
    "AUTH": "OK AUTH_FAILED", "WHO_AM_I": "OK", "SYNC": "OK", "PING": "OK", "CLOSE_SESSION": "OK",
    "connect": "new same-gateway other-gateway expired",
    "refused: quota": "UNIMPLEMENTED", "refused: TTL and mode disagree": "BAD_ARGUMENTS",
}


class Outcomes:
    def __init__(self):
        self.counts = collections.defaultdict(collections.Counter)

    def add(self, what, result):
        self.counts[what][result] += 1

    def reply(self, call, reply):
        self.add(reply.op.name, reply.err.name)
        if reply.err:
            return
        if call.steps:
            self.steps(call, reply)
        elif call.flags is not None:
            self.add("created with flags", str(call.flags))
        elif call.op == Op.GET_DATA:
            data = reply.value[0]
            self.add("data read", "null" if data is None else "empty" if not data else
                     "small" if len(data) < 32000 else "large")
        elif call.op == Op.GET_ACL:
            for entry in reply.value[0]:
                masked = entry.scheme == "digest" and entry.id == "bob:x"
                self.add("ACL read", "masked" if masked else entry.scheme)

    def steps(self, call, reply):
        """Of a multi that failed, only the step that failed counts."""
        results = list(zip(call.steps, reply.value))
        if call.op == Op.MULTI:
            results = [pair for pair in results if pair[1].err][:1] or results
        if len(call.steps) > 200:
            results = results[-1:]
            self.add("large MULTI", results[0][1].err.name)
        for step, result in results:
            self.add(f"{call.op.name} {step.op.name}", result.err.name)

    def missing(self):
        return [f"{what}: {result}" for what, results in EXPECTED.items()
                for result in results.split() if not self.counts[what][result]]

    def lines(self):
        return [f"{what:24} " + ", ".join(f"{result} {n}" for result, n in counts.most_common())
                for what, counts in sorted(self.counts.items())]
