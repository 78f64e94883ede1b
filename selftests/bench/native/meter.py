#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Watches clients that are running, and prints one line of JSON for tables.py.

Client N, from 0, has its tally in /run/tallyN, and the agents log to /run/agents. Times are in
microseconds. Those of processes and accounts are per request of all clients, in lists by host.
"""

import argparse
import json
import mmap
import os
import sys
import time
from array import array
from bisect import bisect_right
from collections import Counter
from itertools import accumulate
from pathlib import Path

# enum account of system/native/native.h
ACCOUNTS = ("machine", "commands", "datagrams", "applying", "store", "other")
ROLES = ("client", "kernel", "agent", "server")
PATIENCE = 60
POLL = 0.05


class Tally:
    """The struct of client/tally.h."""

    def __init__(self, path: Path) -> None:
        end = time.monotonic() + PATIENCE
        while not (path.exists() and path.stat().st_size):
            if time.monotonic() > end:
                sys.exit(f"meter: the client of {path} has not begun")
            time.sleep(POLL)
        with path.open("rb") as file:
            self.words = memoryview(mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ)).cast("Q")
        self.taken = 0

    def skip(self) -> None:
        self.taken = self.words[0]

    def take(self, samples: "array[int]") -> None:
        ring, first = self.words[1:], self.taken
        self.skip()
        start, n = first % len(ring), self.taken - first
        samples.frombytes(ring[start:start + n].tobytes())
        samples.frombytes(ring[:max(0, start + n - len(ring))].tobytes())
        if self.words[0] - first > len(ring):
            sys.exit("meter: it has fallen behind a client, so latencies are lost")


def process_time(pid: int) -> tuple[float, float]:
    """In user space and in system calls, with its living descendants."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    tick = 1e6 / os.sysconf("SC_CLK_TCK")
    children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    times = [(int(fields[11]) * tick, int(fields[12]) * tick)]
    times += [process_time(int(child)) for child in children]
    return sum(user for user, _ in times), sum(system for _, system in times)


def spent(options: argparse.Namespace) -> dict[str, list[float]]:
    times: dict[str, list[float]] = {}
    for role in ROLES:
        pairs = [process_time(pid) for pid in getattr(options, role)]
        times[f"{role} user"] = [user for user, _ in pairs]
        times[f"{role} system"] = [system for _, system in pairs]
    accounts = [array("Q", path.read_bytes()) for path in options.accounts]
    for i, name in enumerate(ACCOUNTS):
        times[name] = [host[i] / 1e3 for host in accounts]
    # Of all processors, whoever has used them.
    ticks = [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]
    times["busy"] = [(sum(ticks) - ticks[3] - ticks[4]) * 1e6 / os.sysconf("SC_CLK_TCK")]
    return times


def snapshots() -> int:
    return Path("/run/agents").read_bytes().count(b"paxosd: snapshot at slot")


def percentiles(samples: "array[int]") -> dict[str, int]:
    values, counts = zip(*sorted(Counter(ns // 1000 for ns in samples).items()))
    ranks = list(accumulate(counts))
    shares = {"p50": 0.5, "p99": 0.99, "p99.9": 0.999, "slowest": 1}
    return {name: values[bisect_right(ranks, share * (len(samples) - 1))]
            for name, share in shares.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part")
    parser.add_argument("who")
    parser.add_argument("seconds", type=float, help="after a warm-up of a fifth of that, up to 2")
    for role in ROLES:
        parser.add_argument(f"--{role}", type=int, nargs="*", default=[], metavar="PID")
    parser.add_argument("--accounts", type=Path, nargs="*", default=[])
    options = parser.parse_args()

    tallies = [Tally(Path(f"/run/tally{i}")) for i in range(len(options.client))]
    time.sleep(min(options.seconds / 5, 2))
    samples = array("Q")
    earlier = snapshots()
    before, began = spent(options), time.monotonic()
    for tally in tallies:
        tally.skip()
    seconds = 0.0
    while seconds < options.seconds or not samples:
        if seconds > options.seconds + PATIENCE:
            sys.exit("meter: no request was answered")
        time.sleep(POLL)
        for tally in tallies:
            tally.take(samples)
        seconds = time.monotonic() - began
    times = {name: [(end - start) / len(samples) for start, end in zip(before[name], ends)]
             for name, ends in spent(options).items()}
    figures = {"seconds": seconds, "rate": len(samples) / seconds,
               "snapshots": snapshots() - earlier, **percentiles(samples)}
    print(json.dumps({"part": options.part, "who": options.who, "figures": figures, "times": times}))


if __name__ == "__main__":
    main()
