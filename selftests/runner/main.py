# SPDX-License-Identifier: GPL-2.0
"""Run tests of selftests/manifest. The last line is the sum: "N passed, N failed"."""

import argparse
import contextlib
import math
import os
import signal
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import manifest
import report
import schedule
import timing
from job import Job, Result
from ledger import Ledger, LedgerError
from manifest import Suite, Test
from prepare import Preparation
from report import say
from tally import Tally


def on_kernels(suites: list[Suite], only: str | None) -> list[Job]:
    """One job for each suite and kernel, still undivided."""
    jobs: list[Job] = []
    for suite in suites:
        kernels = tuple(dict.fromkeys(os.environ["OWN_KERNEL"] if k == "own" else k
                                      for k in ([only] if only else suite.kernels)))
        jobs += (Job(replace(suite, kernels=kernels), k, list(suite.tests)) for k in kernels)
    return jobs


def unsettled(jobs: list[Job], settle: Callable[[Job, Test], Tally | None],
              total: Tally) -> list[Job]:
    """Add the results that settle() knows to total. Return the other tests."""
    rest = []
    for job in jobs:
        known = {test: settle(job, test) for test in job.tests}
        for tally in filter(None, known.values()):
            total.add(tally)
        rest.append(job.only(test for test in job.tests if not known[test]))
    return [job for job in rest if job.tests]


def excluded(job: Job, test: Test, words: list[str]) -> Tally | None:
    for word in words:
        what, _, kernel = word.replace("@own", f"@{os.environ['OWN_KERNEL']}").partition("@")
        if manifest.matches(job.suite, test, what) and kernel in ("", job.kernel):
            return Tally(skipped=[f"{job.title(test)} (excluded)"])
    return None


def execute(wanted: list[Job], total: Tally, ledger: Ledger | None,
            options: argparse.Namespace) -> list[Result]:
    began = time.monotonic()
    budget = 60 * options.budget
    preparation = Preparation()
    jobs: list[Job] = []

    def fitting(job: Job) -> Job:
        return timing.fit(job, began + budget - time.monotonic(), jobs, options.jobs)

    for job in map(fitting, wanted):
        if not job.tests:
            continue
        if trouble := preparation.trouble(job):
            total.failed.append(trouble)
        else:
            jobs += schedule.divide(fitting(job), budget, options.repeat)
    tests = sum(len(job.tests) for job in jobs)
    say(f"# prepared in {time.monotonic() - began:.0f} s; logs go to {options.logs}")
    results: list[Result] = []
    with contextlib.closing(schedule.run(jobs, options.jobs, options.logs,
                                         began + budget, options.limit)) as running:
        for result in running:
            results.append(result)
            report.progress(result, len(results), tests)
            total.add(result.tally)
            # A guest is checked for leaks when its batch ends, so record none of it earlier.
            if ledger and result.test == result.job.tests[-1]:
                ledger.record([r for r in results if r.job is result.job])
    return results


def run(jobs: list[Job], total: Tally, options: argparse.Namespace) -> None:
    began = time.monotonic()
    ledger = Ledger(options.ledger) if options.ledger else None
    if ledger:
        say(f"# {ledger.path} has {len(ledger.results)} results for tree {ledger.tree[:12]}")
        jobs = unsettled(jobs, ledger.find, total)
    jobs = unsettled(jobs, lambda job, test: excluded(job, test, options.without), total)
    results = execute(jobs, total, ledger, options)
    if options.update:
        timing.update(options.manifest,
                      ((r.job.suite, r.test, r.seconds) for r in results if not r.tally.failed))
    report.recap(results, total)
    if ledger:
        if rest := unsettled(jobs, ledger.find, Tally()):
            report.still_to_run(rest, options.jobs)
            total.to_run = sum(len(job.tests) for job in rest)
    seed = os.environ.get("PAXOS_SEED")
    say(f"# {time.monotonic() - began:.0f} s, {f'PAXOS_SEED={seed}' if seed else 'fixed seeds'}")


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/check", description=__doc__)
    parser.add_argument("words", nargs="*", metavar="WHAT",
                        help="a tier, a suite, a label or SUITE/TEST (check)")
    parser.add_argument("--without", action="append", default=[], metavar="WHAT[@KERNEL]",
                        help="leave these tests out, and count them as skipped")
    parser.add_argument("--kernel", help="own, 6.1, 6.12, new or another one of scripts/kernel")
    parser.add_argument("--list", action="store_true", help="list the tests, run none")
    parser.add_argument("--sums", action="store_true",
                        help="compare the seconds of each tier with its budget, run nothing")
    parser.add_argument("--repeat", type=int, default=1, metavar="N",
                        help="run each test N times; every run must pass")
    parser.add_argument("--update", action="store_true",
                        help="write the measured seconds into the manifest; with --ledger, "
                        "write those that it has recorded, and run nothing")
    parser.add_argument("--ledger", type=Path, metavar="FILE",
                        help="record results in FILE, and run only the tests that have none "
                        "for this tree")
    parser.add_argument("--budget", type=float, default=math.inf, metavar="MINUTES",
                        help="with --ledger: start only tests that should end within this time")
    parser.add_argument("--limit", type=float, metavar="SECONDS",
                        help="stop and fail a test after this time (five times its seconds, "
                        "plus 20 minutes; in tiers release and extra, plus an hour)")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)),
                        help="jobs at a time (one for each processor)")
    parser.add_argument("--logs", type=Path, default=Path("build/logs"), metavar="DIR",
                        help="where the output of each test is kept (build/logs)")
    parser.add_argument("--manifest", type=Path, default=Path("selftests/manifest"),
                        metavar="FILE")
    options = parser.parse_intermixed_args()
    if options.jobs < 1 or options.repeat < 1:
        parser.error("--jobs and --repeat must be at least 1")
    if not options.budget >= 0:
        parser.error("--budget must be at least 0")
    if options.limit is not None and not options.limit > 0:
        parser.error("--limit must be more than 0")
    if options.budget < math.inf and not options.ledger:
        parser.error("--budget needs --ledger")
    if options.ledger and options.repeat > 1:
        parser.error("--ledger cannot be combined with --repeat")
    if not (options.words or options.list or options.sums):
        options.words = ["check"]
    return options


def main(options: argparse.Namespace) -> int:
    suites = manifest.read(options.manifest)
    chosen = manifest.select(suites, options.words) if options.words else suites
    for word in options.without:
        if not any(excluded(job, test, [word])
                   for job in on_kernels(suites, options.kernel) for test in job.tests):
            raise manifest.ManifestError(f"--without {word} matches no test")
    total = Tally(failed=[f"{name} is not in {options.manifest}"
                          for name in manifest.unlisted(suites)])
    if options.list:
        for suite in chosen:
            for test in suite.tests:
                say(" ".join([f"{test.tier:8}{suite.name}/{test.name}", *test.labels]))
        return 0
    jobs = on_kernels(chosen, options.kernel)
    if options.sums:
        return 0 if report.sums(jobs, manifest.budgets(options.manifest)) else 1
    if options.ledger and options.update:
        passes = Ledger(options.ledger).passes(jobs)
        timing.update(options.manifest, passes)
        say(f"# {options.ledger} has the seconds of {len(passes)} of "
            f"{sum(len(job.tests) for job in jobs)} tests")
        return 0 if passes else 1
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="paxos-check.") as os.environ["WORK"]:
        run(jobs, total, options)
    say(str(total))
    return 1 if total.failed or total.to_run or not total.passed else 0


if __name__ == "__main__":
    try:
        sys.exit(main(parse()))
    except (manifest.ManifestError, LedgerError, OSError) as error:
        print(f"check: {error}", file=sys.stderr)
        sys.exit(64)
    except KeyboardInterrupt:
        sys.exit(130)
