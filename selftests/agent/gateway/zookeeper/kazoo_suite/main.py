# SPDX-License-Identifier: GPL-2.0
"""Run kazoo's own tests against three gateways, and print TAP.

A test must pass if it is recorded as passing on ZooKeeper, unless the file `refused` lists it.
"""
from __future__ import annotations

import argparse
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

from kazoo.version import __version__ as VERSION

sys.path.append(str(Path(__file__).resolve().parents[4] / "lib"))
import clusters
import guest
import tap
from selftest import comment, finish, report
from shards import TIGHT, Result, Shards

HERE = Path(__file__).parent
RECORD = HERE / f"recorded-{VERSION}"
SHARDS = 12


def rows(path: Path, separator: str) -> list[list[str]]:
    return [line.split(separator) for line in path.read_text().splitlines()
            if line and not line.startswith("#")]


def record() -> None:
    results = []

    def note(result: Result) -> None:
        results.append(result)
        comment(f"{result.outcome} {result.name}\n{result.details}")

    Shards(1, lambda name: True, clusters.zookeepers, note).run()
    RECORD.write_text(
        f"# kazoo {VERSION} against three servers of ZooKeeper {clusters.zookeeper_version()}."
        " Written by `run --record`.\n"
        + "".join(f"{result.outcome} {result.name}\n" for result in sorted(results)))


def check(shards: Callable[..., Shards], refused: dict[str, list[str]],
          chosen: Callable[[str], bool], label: str = "") -> None:
    if not RECORD.exists():
        sys.exit(f"Bail out! There is no record for kazoo {VERSION}: make one with --record")
    recorded = {name: outcome for outcome, name in rows(RECORD, " ")}

    def wanted(name: str) -> bool:
        # A test that the record lacks runs, too.
        return recorded.get(name, "passed") == "passed" and chosen(name)

    def judge(result: Result) -> None:
        missing.discard(result.name)
        good, details, directive = result.outcome == "passed", result.details, ""
        if result.name in refused:
            error, reason = refused[result.name]
            good = result.outcome == "failed" and any(
                line.startswith(("E ", "WARNING ")) and error in line
                for line in details.splitlines())
            directive = f" # XFAIL {reason}" if good else ""
            details += f"\nIt is listed as refused, and should fail with {error}."
        if not good:
            comment(f"{result.outcome}\n{details}")
        report(good, label + result.name + directive)

    missing = set(filter(wanted, recorded))
    shards(wanted=wanted, report=judge).run()
    for name in sorted(missing):
        judge(Result(name, "did not run", ""))


def check_in_guest(kernel: str, refused: dict[str, list[str]],
                   chosen: Callable[[str], bool]) -> None:
    shards = partial(Shards, guest.SHARDS, servers=guest.gateways, alone=TIGHT + guest.STOPPERS)
    with tap.run():
        guest.boot(kernel)
        if tap.check(guest.three_gateways_serve):
            check(shards, refused, chosen)
            if tap.check(guest.a_client_keeps_its_lock_and_its_watch_when_the_leaders_host_dies):
                check(shards, {}, lambda name: chosen(name) and name not in refused,
                      "with a host dead: ")
            tap.check(guest.the_kernel_has_not_complained)


def main(options: argparse.Namespace) -> None:
    refused = {name: rest for name, *rest in rows(HERE / "refused", " | ")}

    def chosen(name: str) -> bool:
        return all(word in name for word in options.word)

    if options.kernel:
        check_in_guest(options.kernel, refused, chosen)
    elif options.zookeeper:
        check(partial(Shards, 1, servers=clusters.zookeepers), {}, chosen)
    else:
        check(partial(Shards, SHARDS, servers=clusters.gateways), refused, chosen)
    finish()


parser = argparse.ArgumentParser(prog="run", description=__doc__)
mode = parser.add_mutually_exclusive_group()
mode.add_argument("--kernel", help="with the module, in a guest: before and after a host dies")
mode.add_argument("--zookeeper", action="store_true", help="check the record against ZooKeeper")
mode.add_argument("--record", action="store_true", help="run all on ZooKeeper, and write the record")
parser.add_argument("word", nargs="*", help="only tests with all of these in their names")
options = parser.parse_args()
if options.record:
    record()
else:
    main(options)
