# SPDX-License-Identifier: GPL-2.0
"""The seconds of the manifest: add them up, fit them into a budget, and update them."""

import re
import statistics
from collections import defaultdict
from collections.abc import Callable, Iterable
from pathlib import Path

from job import Job, Result
from manifest import TIERS, Suite, Test, read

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


def rewrite(path: Path, edit: Callable[[str, str], str]) -> None:
    """Replace each line of the manifest by edit(SUITE, LINE)."""
    lines = []
    suite = ""
    for line in path.read_text(encoding="utf-8").splitlines(keepends=True):
        if header := re.match(r"\[(.*)\]", line):
            suite = header[1]
        lines.append(edit(suite, line))
    path.write_text("".join(lines), encoding="utf-8")


def update(path: Path, passes: Iterable[tuple[Suite, Test, float]]) -> None:
    """Write each test's median seconds into the manifest, and the slowdown of repeated tests."""
    measured = defaultdict(list)
    for passed in passes:
        measured[passed[0].name, passed[1].name].append(passed[2])

    def with_seconds(suite: str, line: str) -> str:
        test = re.match(rf"(tests =)?\s+(?:{'|'.join(TIERS)})\s(\s*\d+)\s+(\S+)", line)
        if not test or not (seconds := measured[suite, test[3]]):
            return line
        number = str(max(1, round(statistics.median(seconds))))
        return (line[:test.start(2)] + number.rjust(0 if test[1] else len(test[2])) +
                line[test.end(2):])

    rewrite(path, with_seconds)
    # A slowdown refers to the seconds that were just written.
    repeats = {suite.name: [(seconds, test.original) for test in suite.tests if test.original
                            for seconds in measured[suite.name, test.name]]
               for suite in read(path)}

    def with_slowdown(suite: str, line: str) -> str:
        if not re.match(r"slowdown\s*=", line) or not (pairs := repeats[suite]):
            return line
        slowdown = sum(new for new, _ in pairs) / sum(old for _, old in pairs)
        return f"slowdown = {max(0.1, slowdown):.1f}\n"

    rewrite(path, with_slowdown)
