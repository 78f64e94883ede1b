#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Send the same requests to Consul and to three gateways, and compare the answers."""
import argparse
import itertools
import sys
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
sys.path.append(str(Path(__file__).resolve().parents[4] / "lib"))
import known
import malformed
import outcomes
import selftest
from call import Call
from compare import Comparison, Mismatch
from generate import NODE, Round
from servers import SANITIZED, Agent, Consul, Gateways, Response, exchange, isolate
from testing import SEED, cleanup

ROUND = 80
ALL_KEYS = Call("all keys", "GET", "kv/", {"recurse": ""})
ALL_SESSIONS = Call("all sessions", "GET", "session/list")


class Pair:
    """Consul, and gateways that take turns."""

    def __init__(self, consul: Agent, gateways: Sequence[Agent]) -> None:
        self.consul = consul.connect()
        self.gateways = [gateway.connect() for gateway in gateways]
        self.reported: set[str] = set()

    def reset(self) -> None:
        self.turns = itertools.cycle(self.gateways)
        self.comparison = Comparison()
        self.history: list[str] = []
        for side in self.consul, self.gateways[0]:
            exchange(side, "DELETE", ALL_KEYS.target)
            exchange(side, "PUT", "/v1/catalog/deregister", {"Node": NODE})
            for session in exchange(side, "GET", ALL_SESSIONS.target).json:
                exchange(side, "PUT", f"/v1/session/destroy/{session['ID']}")

    def ask(self, call: Call) -> Response:
        real = exchange(self.consul, call.method, call.target, call.body)
        own = call.translated(self.comparison.translate)
        ours = exchange(next(self.turns), own.method, own.target, own.body)
        self.history.append(str(call)[:1000])
        for name, answer in ("consul", real), ("ours  ", ours):
            text = " ".join(answer.body[:3000].decode(errors="replace").split())
            self.history.append(f"  {name} {answer.status} "
                                f"@{answer.headers.get('X-Consul-Index', '-')} {ascii(text)[1:-1]}")
        self.comparison.answers(call, real, ours)
        outcomes.count(call, real)
        return real

    def play(self, name: str, calls: Iterable[Call],
             learn: Callable[[Call, Response], None] = lambda call, answer: None) -> bool:
        """From an empty store to the first mismatch. What a write left is compared, too."""
        self.reset()
        for call in calls:
            steps = [call] if call.method == "GET" else [call, ALL_KEYS]
            if call.method != "GET" and call.path.startswith(("session", "catalog")):
                steps.append(ALL_SESSIONS)
            try:
                for step in steps:
                    learn(step, self.ask(step))
            except Mismatch as mismatch:
                self.report(name, call, mismatch)
                return False
        return True

    def report(self, name: str, call: Call, mismatch: Mismatch) -> None:
        """Only the first of a kind."""
        kind = f"{str(call)[:200] if call.kind == 'malformed' else call.kind}: {mismatch}"
        if kind not in self.reported:
            self.reported.add(kind)
            print("", *self.history[-30:], f"MISMATCH in {name}, {kind}", sep="\n# ", flush=True)


def refused(consul: Agent, gateway: Agent, call: Call) -> bool:
    """The gateway's store must be empty."""
    statuses = [side.request(call.method, call.target, call.body).status
                for side in (consul, gateway)]
    return statuses == [200, 400] and not (gateway.ok("GET", "/v1/kv/?keys")
                                           or gateway.ok("GET", ALL_SESSIONS.target))


def run(consul: Agent, gateways: Sequence[Agent], rounds: int) -> dict[str, bool]:
    pair = Pair(consul, gateways[:1])
    odd = [pair.play("odd requests", (Call("put", "PUT", "kv/k", body=b"old"), call))
           for call in malformed.calls()]
    pair = Pair(consul, gateways)
    drawn = []
    for number in range(rounds):
        current = Round(SEED, number)
        drawn.append(pair.play(f"round {number}", current.calls(ROUND), current.learn))
    outcomes.show()
    return {"malformed requests get the same answers": all(odd),
            "random requests get the same answers": all(drawn),
            "every expected outcome occurred": outcomes.complete()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("requests", type=int, nargs="?", default=2400)
    parser.add_argument("--consul", action="store_true", help="compare two real servers instead")
    options = parser.parse_args()
    isolate()
    print(f"# PAXOS_SEED={SEED}")
    with cleanup, Consul() as consul:
        if options.consul:
            verdicts = run(consul, [cleanup.enter_context(Consul())], options.requests // ROUND)
        else:
            # The limit of this version of Consul.
            gateways = list(cleanup.enter_context(Gateways(3, "MaxTxnOps = 64", program=SANITIZED)))
            verdicts = {f"only Consul accepts {call.kind}": refused(consul, gateways[0], call)
                        for call in known.REFUSED}
            verdicts |= run(consul, gateways, options.requests // ROUND)
    for name, good in verdicts.items():
        selftest.report(good, name)
    selftest.finish()


main()
