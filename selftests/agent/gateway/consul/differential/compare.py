# SPDX-License-Identifier: GPL-2.0
"""Whether Consul's answer and a gateway's mean the same."""
import re
from typing import Any

import known
from call import Call, Index
from servers import Response

UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
HEADERS = ("X-Consul-Index", "X-Consul-KnownLeader", "X-Consul-LastContact")


class Mismatch(Exception):
    pass


def require(condition: bool, what: str) -> None:
    if not condition:
        raise Mismatch(what)


def is_json(answer: Response) -> bool:
    return bool(answer.body) and answer.headers.get_content_type() == "application/json"


class Comparison:
    """Pairs Consul's session IDs and indexes with the gateways' as they appear."""

    def __init__(self) -> None:
        self.sessions: dict[str, str] = {}
        self.indexes = {0: 0}
        self.stored: dict[str, Any] = {}
        self.reads: dict[str, Response] = {}

    def translate(self, value: Any) -> Any:
        if isinstance(value, Index):
            return self.indexes[value]
        if isinstance(value, str):
            return UUID.sub(lambda match: self.sessions.get(match[0], match[0]), value)
        return value

    def index(self, real: int, ours: int, where: str) -> None:
        if real not in self.indexes:
            require(all(b < ours if a < real else b > ours for a, b in self.indexes.items()),
                    f"the order of {where}")
        require(self.indexes.setdefault(real, ours) == ours, where)

    def values(self, real: Any, ours: Any, where: str) -> None:
        require(type(real) is type(ours), f"the type of {where}")
        if isinstance(real, dict):
            require(real.keys() == ours.keys(), f"the fields of {where}")
            for name in real:
                self.values(real[name], ours[name], f"{where}.{name}")
        elif isinstance(real, list):
            require(len(real) == len(ours), f"the length of {where}")
            for left, right in zip(real, ours):
                self.values(left, right, where)
        elif where.endswith(("CreateIndex", "ModifyIndex")):
            self.index(real, ours, where)
        elif where.endswith(("What", "error")):
            require(known.gist(self.translate(real)) == known.gist(ours), where)
        else:
            require(self.translate(real) == ours, where)

    def query_index(self, call: Call, ours: Response) -> None:
        """What a blocking query relies on. Consul's own index rises more often than it must."""
        shown = map(int, re.findall(rb'"ModifyIndex": ?(\d+)', ours.body))
        require(ours.index >= max(shown, default=1), "X-Consul-Index is too low")
        last = self.reads.get(call.target, ours)
        require(ours.index > last.index or (ours.status, ours.body) == (last.status, last.body),
                "X-Consul-Index did not rise with the result")
        self.reads[call.target] = ours

    def bodies(self, call: Call, real: Any, ours: Any) -> None:
        if call.path == "session/create":
            require(bool(UUID.fullmatch(ours["ID"])), "the form of the ID")
            self.sessions[real["ID"]] = ours["ID"]
        elif call.path.startswith("session/") and isinstance(real, list):
            real.sort(key=lambda session: self.sessions[session["ID"]])
        elif call.kind == "all keys":
            self.stored = {entry["Key"]: entry for entry in real}
        elif call.path == "txn":
            for left, right in zip(real["Results"] or (), ours["Results"] or ()):
                was = self.stored.get(left["KV"]["Key"])
                if (was and known.rewrites(call, was)
                        and right["KV"]["ModifyIndex"] == self.indexes[was["ModifyIndex"]]):
                    left["KV"]["ModifyIndex"] = was["ModifyIndex"]
        self.values(real, ours, "body")

    def answers(self, call: Call, real: Response, ours: Response) -> None:
        require(real.status == ours.status, "the status")
        require(is_json(real) == is_json(ours), "Content-Type")
        if is_json(real):
            self.bodies(call, real.json, ours.json)
        elif real.status == 200:
            require(real.body == ours.body, "the raw value")
        elif not known.reworded(real.status, real.body.decode()):
            self.values(real.body.decode(), ours.body.decode(), "the error")
        if real.status in (200, 404):
            for name in HEADERS:
                require(name in ours.headers or name not in real.headers, f"{name} is missing")
            if call.method == "GET":
                self.query_index(call, ours)
