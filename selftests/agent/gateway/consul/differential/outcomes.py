# SPDX-License-Identifier: GPL-2.0
"""How often each outcome occurred, so that a run cannot pass by missing the hard cases."""
import collections

from call import Call
from generate import VERBS
from servers import Response

EXPECTED = {
    *(f"txn {verb}: committed" for verb in VERBS),
    *(f"txn {verb}: failed" for verb in VERBS if verb not in ("set", "delete", "delete-tree")),
    *(f"{kind}: {result}" for kind in ("put cas", "put acquire", "put release", "delete cas")
      for result in ("true", "false")),
    *(f"{kind}: {status}" for kind in ("get raw", "get recurse", "get keys", "session renew")
      for status in (200, 404)),
    "put acquire: 500", "session create: 500", "lock delay"}

counts: collections.Counter[str] = collections.Counter()


def count(call: Call, answer: Response) -> None:
    word = answer.body.strip()
    counts["lock delay"] += b"lock delay" in word
    if not call.kind.startswith("txn"):
        result = word.decode() if word in (b"true", b"false") else answer.status
        counts[f"{call.kind}: {result}"] += 1
    elif answer.status == 200:
        counts.update(f"txn {kv['verb']}: committed" for kv in call.operations)
    else:
        counts.update(f"txn {call.operations[error['OpIndex']]['verb']}: failed"
                      for error in answer.json["Errors"])


def show() -> None:
    for name in sorted(EXPECTED | set(counts)):
        print(f"# {counts[name]:7} {name}")


def complete() -> bool:
    return all(counts[name] for name in EXPECTED)
