# SPDX-License-Identifier: GPL-2.0
"""The seconds of the manifest: add them up, fit them into a budget, and update them."""

import re
import statistics
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

from job import Job, Result
from manifest import TIERS, Suite, Test

CORES = 2  # that the budgets of the tiers are for


def cost(suite: Suite, test: Test, width: int) -> float:
    """The seconds that a test adds to a run of width jobs at a time."""
    return test.seconds / (1 if suite.clock == "alone" else width)


def duration(jobs: Iterable[Job], width: int) -> float:
    return sum(cost(job.suite, test, width) for job in jobs for test in job.tests)


def sums(jobs: list[Job]) -> dict[str, int]:
    return {tier: round(duration((job.only(t for t in job.tests if t.tier == tier)
                                  for job in jobs), CORES)) for tier in TIERS}


def fit(job: Job, seconds: float, planned: list[Job], width: int) -> Job:
    """Those tests of the job that should end within seconds, along with the planned ones."""
    left = seconds - duration(planned, width)
    tests = []
    for test in job.tests:
        if test.seconds < seconds and cost(job.suite, test, width) < left:
            left -= cost(job.suite, test, width)
            tests.append(test)
    return job.only(tests)


def is_understated(result: Result) -> bool:
    return not result.tally.failed and result.seconds > 2.5 * result.test.seconds + 15


def update(path: Path, results: list[Result]) -> None:
    """Write the median seconds of each test that passed into its line of the manifest."""
    measured = defaultdict(list)
    for result in results:
        if not result.tally.failed:
            measured[result.job.suite.name, result.test.name].append(result.seconds)
    lines = path.read_text(encoding="utf-8").splitlines(keepends=True)
    suite = ""
    for i, line in enumerate(lines):
        if header := re.match(r"\[(.*)\]", line):
            suite = header[1]
        test = re.match(rf"(tests =)?\s+(?:{'|'.join(TIERS)})\s(\s*\d+)\s+(\S+)", line)
        if test and (seconds := measured[suite, test[3]]):
            number = str(max(1, round(statistics.median(seconds))))
            lines[i] = (line[:test.start(2)] + number.rjust(0 if test[1] else len(test[2])) +
                        line[test.end(2):])
    path.write_text("".join(lines), encoding="utf-8")
