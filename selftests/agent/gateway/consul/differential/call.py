# SPDX-License-Identifier: GPL-2.0
"""One request. It names sessions and indexes as Consul does, and is translated for the gateway."""
import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote, urlencode


class Index(int):
    """An index that Consul has shown."""


def mapped(value: Any, change: Callable[[Any], Any]) -> Any:
    if isinstance(value, dict):
        return {name: mapped(inner, change) for name, inner in value.items()}
    if isinstance(value, list):
        return [mapped(inner, change) for inner in value]
    return change(value)


def lowered(fields: dict[str, Any]) -> dict[str, Any]:
    return {name.lower(): value for name, value in fields.items()}


@dataclass
class Call:
    kind: str
    method: str
    path: str
    query: dict[str, Any] = field(default_factory=dict)
    body: Any = None

    @property
    def target(self) -> str:
        return "/v1/" + quote(self.path) + ("?" + urlencode(self.query) if self.query else "")

    @property
    def operations(self) -> list[dict[str, Any]]:
        """Of a transaction, with names in lower case."""
        return [lowered(lowered(operation)["kv"]) for operation in self.body]

    def translated(self, change: Callable[[Any], Any]) -> "Call":
        return Call(self.kind, self.method, *mapped([self.path, self.query, self.body], change))

    def __str__(self) -> str:
        body = repr(self.body[:80]) if isinstance(self.body, bytes) else json.dumps(self.body)
        return f"{self.method} {self.target} {'' if self.body is None else body[:900]}"
