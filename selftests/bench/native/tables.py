#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Prints the tables of bench-native. usage: tables.py FILE, which has the output of part.sh."""

import json
import sys
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path
from statistics import mean, median

from meter import ACCOUNTS, ROLES

MODULES = ACCOUNTS[1:]
PEERS = {"etcd": ("etcd", 5), "zookeeper": ("ZooKeeper", 2), "consul": ("Consul", 5)}
# Disk threads, interrupts and the meter take less of the processors' busy time, in percent.
QUIET = 15


@dataclass
class Run:
    part: str
    who: str
    figures: dict[str, float]
    times: dict[str, list[float]]

    def on(self, host: int, *names: str) -> float:
        return sum(self.times[name][host] for name in names)

    def of(self, *roles: str) -> float:
        return sum(sum(self.times[f"{role} {mode}"]) for role in roles for mode in ("user", "system"))

    def foreign(self) -> float:
        return max(0, 100 - 100 * self.of(*ROLES) / (self.times["busy"][0] or 1))


def middle(runs: list[Run], figure: Callable[[Run], float]) -> float:
    return median(figure(run) for run in runs)


def table(heading: list[str], rows: Iterable[list[str]]) -> None:
    lines = [f"| {' | '.join(row)} |" for row in (heading, *rows)]
    if len(lines) > 1:
        print(lines[0], "|---" * len(heading) + "|", *lines[1:], "", sep="\n")


def leader(run: Run) -> float:
    return run.on(0, *MODULES, "agent user", "client user")


def leader_in_all(run: Run) -> float:
    return leader(run) + run.on(0, "machine", "agent system", "client system")


def targets(runs: dict[tuple[str, str], list[Run]]) -> Iterable[list[str]]:
    rows: list[tuple[str, str, Callable[[Run], float], float | None]] = [
        ("library", "the leader's time per put, µs", leader, 2.5),
        ("library", "the same with system calls and the bridge", leader_in_all, None),
        ("million", "applying a put among many random keys, µs",
         lambda run: mean(run.times["store"]), 1.3),
        ("million", "the same with the rest of its worker",
         lambda run: mean(run.times["store"]) + mean(run.times["applying"]), None),
        ("etcd", "`paxos-etcd`'s thread per put, µs", lambda run: run.of("server"), 8),
        ("library", "p99.9 of a sustained run, ms", lambda run: run.figures["p99.9"] / 1e3, 40),
    ]
    for part, title, figure, most in rows:
        if (part, "paxos") in runs:
            value = middle(runs[part, "paxos"], figure)
            yield [title, marked(value, most is not None and value > most),
                   f"at most {most}" if most else ""]
    for part, (name, least) in PEERS.items():
        if (part, "peer") in runs:
            ratios = [ours.figures["rate"] / theirs.figures["rate"]
                      for ours, theirs in zip(runs[part, "paxos"], runs[part, "peer"])]
            yield [f"our writes a second / {name}'s",
                   f"{marked(median(ratios), median(ratios) < least)} "
                   f"({min(ratios):.2f} to {max(ratios):.2f})", f"at least {least}"]


def marked(value: float, missed: bool) -> str:
    return f"**{value:.2f}**" if missed else f"{value:.2f}"


def name_of(part: str, who: str) -> str:
    return PEERS[part][0] if who == "peer" else f"`paxos-{part}`" if part in PEERS else part


def rates(runs: list[Run]) -> list[str]:
    def figure(name: str) -> float:
        return middle(runs, lambda run: run.figures[name])

    return [f"{figure('rate'):,.0f}",
            *(f"{figure(name) / 1e3:.1f}" for name in ("p50", "p99", "p99.9", "slowest")),
            *(f"{median(run.of(role) for run in runs):.1f}" for role in ROLES),
            f"{max(run.foreign() for run in runs):.0f}"]


def accounts(runs: list[Run], host: int) -> list[str]:
    return [f"{median(run.on(host, name) for run in runs):.2f}"
            for name in (*ACCOUNTS, "agent user", "agent system")]


def main() -> None:
    runs: dict[tuple[str, str], list[Run]] = {}
    doubts = []
    for line in Path(sys.argv[1]).read_text().splitlines():
        if line.startswith("{"):
            run = Run(**json.loads(line))
            runs.setdefault((run.part, run.who), []).append(run)
        elif line.startswith("doubt "):
            doubts.append(line.removeprefix("doubt "))
        elif line.split()[2] == "0":
            doubts.append("ZooKeeper was not warm yet: raise WARM_UP.")
    if any(run.figures["snapshots"] < 3 for run in runs.get(("library", "paxos"), [])):
        doubts.append("The sustained run lacks a snapshot of each host: raise SUSTAINED.")
    if any(run.foreign() > QUIET for some in runs.values() for run in some):
        doubts.append("The machine was busy with other work.")
    table(["", "result", "target"], targets(runs))
    table(["", "writes a second", "p50, ms", "p99", "p99.9", "slowest", "µs per write: clients",
           "kernel processes", "agents", "gateways or servers", "other work, %"],
          ([name_of(*key), *rates(some)] for key, some in runs.items()))
    table(["µs per write", *ACCOUNTS, "agent", "its system calls"],
          ([f"{name_of(*key)}, {role}", *accounts(some, host)]
           for key, some in runs.items() if key[1] == "paxos"
           for host, role in enumerate(("leader", "follower"))))
    for doubt in dict.fromkeys(doubts):
        print("Do not publish these figures.", doubt)


if __name__ == "__main__":
    main()
