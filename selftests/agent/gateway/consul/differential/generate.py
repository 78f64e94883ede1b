# SPDX-License-Identifier: GPL-2.0
"""Random requests, aimed at a few keys, sessions and checks so that they meet."""
import base64
import random
from collections.abc import Iterator
from typing import Any

import malformed
from call import Call, Index
from servers import Response

NAMES = ("a", "a/", "a/b", "a/b/c", "a/c", "ab", "A", "b", "b-c/d", "a b", "é/ü", 'q"\\<&',
         "%2F?#+", "\U0001f511")
VERBS = ("set", "cas", "lock", "unlock", "get", "get-tree", "check-index", "check-session",
         "check-not-exists", "delete", "delete-tree", "delete-cas")
CHECKS = ("disk", "net", "web")
# No agent owns this node, so its checks change only on request.
NODE = "outside"


class Round:
    """Its keys are new, so a lock-delay that begins in it lasts for the rest of their use."""

    def __init__(self, seed: int, number: int) -> None:
        self.draw = random.Random(f"{seed} {number}")
        self.root = f"r{number}/"
        self.keys = [self.root + name for name in self.draw.sample(NAMES, self.pick(1, 2, 4, 8))]
        self.sessions = [malformed.NOBODY]
        self.entries: dict[str, Any] = {}
        self.seen: list[int] = [0]

    def learn(self, call: Call, answer: Response) -> None:
        """From Consul's answers."""
        if answer.status != 200:
            return
        if call.path == "session/create":
            self.sessions.append(answer.json["ID"])
        elif call.kind == "all keys":
            self.entries = {entry["Key"]: entry for entry in answer.json}
            self.seen += (Index(entry["ModifyIndex"]) for entry in answer.json)

    def pick(self, *choices: Any) -> Any:
        return self.draw.choice(choices)

    def chance(self, percent: int) -> bool:
        return self.draw.randrange(100) < percent

    def some(self, percent: int, **fields: Any) -> dict[str, Any]:
        return {name: value for name, value in fields.items() if self.chance(percent)}

    def spelled(self, fields: dict[str, Any]) -> dict[str, Any]:
        spell = self.pick(str, str, str, str.lower)
        return {spell(name): value for name, value in fields.items()}

    def prefix(self) -> str:
        key = self.draw.choice(self.keys)
        return key[:self.pick(0, *range(len(self.root) - 1, len(key) + 1))]

    def value(self) -> bytes:
        return self.draw.choice((b"", b"x", b"x", self.draw.randbytes(self.draw.randrange(20))))

    def flags(self) -> int:
        return self.draw.choice((0, 1, 2**53 + 1, 2**63, 2**64 - 1))

    def index(self, key: str) -> int:
        if key in self.entries and self.chance(65):
            return Index(self.entries[key]["ModifyIndex"])
        return self.draw.choice((0, 0, 2**40, 2**64 - 1, self.draw.choice(self.seen)))

    def session(self, key: str = "") -> str:
        holder: str = self.entries.get(key, {}).get("Session", "")
        if holder and self.chance(60):
            return holder
        return self.draw.choice(self.sessions[-3:] if self.chance(90) else self.sessions)

    def get(self) -> Call:
        option = self.pick("pretty", "consistent", "raw", "recurse", "keys", "keys")
        key = self.prefix() if option in ("recurse", "keys") else self.pick(*self.keys)
        return Call(f"get {option}", "GET", f"kv/{key}", {
            option: self.pick("", "1", "false"), **self.some(4, recurse="", keys="", raw=""),
            **self.some(50, separator=self.pick("/", "/", "", "b", "/b", "é"))})

    def put(self) -> Call:
        key = self.pick(*self.keys)
        query = self.pick({}, {"cas": self.index(key)}, {"release": self.session(key)},
                          {"acquire": self.session(key)}, {"acquire": self.session()})
        return Call(" ".join(("put", *query)), "PUT", f"kv/{key}",
                    {**query, **self.some(25, flags=self.flags())}, self.value())

    def delete(self) -> Call:
        key = self.pick(*self.keys)
        query = self.pick({}, {"cas": self.index(key)}, {"recurse": ""})
        return Call(" ".join(("delete", *query)), "DELETE",
                    f"kv/{self.prefix() if 'recurse' in query else key}", query)

    def operation(self, verb: str) -> dict[str, Any]:
        key = self.prefix() if verb.endswith("-tree") else self.pick(*self.keys)
        fields = {"Verb": verb, "Key": key}
        if verb in ("set", "cas", "lock", "unlock"):
            fields |= self.some(90, Value=base64.b64encode(self.value()).decode())
            fields |= self.some(25, Flags=self.flags())
        if verb.endswith(("cas", "index")) or self.chance(3):
            fields |= self.some(95, Index=self.index(key))
        if verb.endswith(("lock", "session")) or self.chance(3):
            fields |= self.some(95, Session=self.session(key))
        return self.spelled({"KV": self.spelled(fields)})

    def handover(self) -> Iterator[Call]:
        """Chance alone seldom ends a holder and then tries to lock its key."""
        key = self.pick(*self.keys)
        for verb in "lock", "check-session", "unlock", "lock":
            yield self.locking(verb, key)
        yield Call("delete cas", "DELETE", f"kv/{key}", {"cas": 0})
        yield Call("session destroy", "PUT", f"session/destroy/{self.sessions[-1]}")
        yield self.create()
        yield self.locking("lock", key)

    def locking(self, verb: str, key: str) -> Call:
        return Call(f"txn {verb}", "PUT", "txn",
                    body=[{"KV": {"Verb": verb, "Key": key, "Session": self.sessions[-1]}}])

    def txn(self) -> Call:
        verbs = self.draw.choices(VERBS + ("set", "get-tree") * 2, k=self.pick(1, 1, 2, 2, 3, 6))
        # Consul 1.7.3 can crash after a transaction in which delete-tree follows a write.
        verbs[1:] = ("delete" if verb == "delete-tree" else verb for verb in verbs[1:])
        return Call(f"txn {verbs[0] if len(verbs) == 1 else 'of several'}", "PUT", "txn",
                    body=[self.operation(verb) for verb in verbs])

    def create(self) -> Call:
        fields = self.some(50, Name=self.pick("", "leader", 'é "\n'),
                           TTL=self.pick("", "0s", "600s", "1h30m", "1.5h", "24h"))
        fields |= self.some(80, Behavior=self.pick("release", "delete", "delete", ""))
        fields |= self.some(90, LockDelay=self.pick(*["0s"] * 6, 0, "60s", "2m", 59, 59 * 10**9))
        checks = self.draw.sample(CHECKS, self.pick(0, 1, 1, 2))
        # The default node is that of the gateway that is asked.
        fields |= self.pick(
            {"Node": "node1"}, {"Node": "node1", "Checks": self.pick([], ["serfHealth"])},
            {"Node": NODE, "NodeChecks": checks},
            {"Node": NODE, "Checks": self.pick(checks, checks, ["serfHealth"]),
             **self.some(80, NodeChecks=self.pick([], None, ["disk"], ["net"]))},
            {"Node": NODE, "NodeChecks": [], "ServiceChecks": [{"ID": "web"}]})
        return Call("session create", "PUT", "session/create", body=self.spelled(fields))

    def use(self) -> Call:
        method, verb, subject = self.pick(
            ("PUT", "destroy", self.session(self.pick(*self.keys))),
            ("PUT", "renew", self.session()), ("GET", "info", self.session()),
            ("GET", "node", self.pick("node1", "NODE1", NODE, "missing")))
        return Call(f"session {verb}", method, f"session/{verb}/{subject}")

    def register(self, check: str, status: str) -> Call:
        return Call("register", "PUT", "catalog/register", body={
            "Node": NODE, "Address": "127.0.0.9", "Service": {"Service": "web"},
            "Check": {"CheckID": check, "Name": check, "Status": status,
                      "ServiceID": "web" if check == "web" else ""}})

    def health(self) -> Call:
        if self.chance(80):
            return self.register(self.pick(*CHECKS), self.pick("passing", "warning", "critical"))
        return Call("deregister", "PUT", "catalog/deregister", body={
            "Node": NODE, **self.pick({}, {"ServiceID": "web"}, {"CheckID": self.pick(*CHECKS)})})

    def calls(self, count: int) -> Iterator[Call]:
        yield from (self.register(check, "passing") for check in CHECKS)
        yield self.create()
        weights = {self.get: 15, self.put: 28, self.delete: 6, self.txn: 27, self.create: 7,
                   self.use: 12, self.health: 5}
        for make in self.draw.choices(list(weights), list(weights.values()), k=count):
            yield make()
            if self.chance(2):
                yield from self.handover()
