# SPDX-License-Identifier: GPL-2.0
"""What the runner prints."""

import math
import os
import textwrap

import timing
from job import Job, Result
from tally import Tally

TAIL = 120  # lines shown of a log with failures
RECAP = 8  # those of them that are repeated at the end


def say(text: str) -> None:
    print(text, flush=True)


def quote(result: Result, most: int | None) -> None:
    """Print a test's log up to its first failed verdict: the lines before it explain it."""
    output = result.log.read_text(encoding="utf-8").splitlines()
    end = next((i + 1 for i, line in enumerate(output) if line.startswith("not ok")),
               len(output))
    for line in output[max(0, end - most) if most else 0:end]:
        say(f"#   {line}")


def progress(result: Result, number: int, of: int) -> None:
    if result.tally.failed:
        quote(result, TAIL)
    elif os.environ.get("V", "0") not in ("", "0"):
        quote(result, None)
    verdict = "not ok" if result.tally.failed else "ok"
    where = f"; see {result.log}" if result.tally.failed else ""
    say(f"[{number}/{of}] {verdict} {result.title}: {result.tally}, "
        f"{result.seconds:.0f} s{where}")


def recap(results: list[Result], total: Tally) -> None:
    """Repeat the failures at the end, where a truncated log still has them."""
    for result in filter(timing.is_understated, results):
        say(f"# slow: {result.title} took {result.seconds:.0f} s; "
            f"the manifest says {result.test.seconds}")
    for result in results:
        if result.tally.failed:
            say(f"# from {result.log}:")
            quote(result, RECAP)
    for word, names in (("expected failure", total.xfailed), ("skipped", total.skipped),
                        ("failed", total.failed)):
        for name in names:
            say(f"# {word}: {name}")


def still_to_run(jobs: list[Job], width: int) -> None:
    for job in jobs:
        say(textwrap.fill(f"# still to run: {job.qualified(job.suite.name)}: " +
                          " ".join(test.name for test in job.tests), 100,
                          subsequent_indent="#     ", break_on_hyphens=False))
    longest = max(test.seconds for job in jobs for test in job.tests)
    say(f"# they take about {math.ceil(timing.duration(jobs, width) / 60)} min; "
        f"the longest needs a budget of {longest // 60 + 1} min, plus its preparation")


def sums(jobs: list[Job], budgets: dict[str, int]) -> bool:
    """Print the sum of each tier. Return whether all are within their budgets."""
    within = True
    for tier, seconds in timing.sums(jobs).items():
        line = f"{tier:8}{seconds:6} s"
        if tier in budgets:
            line += f" of {budgets[tier]}"
            if seconds > budgets[tier]:
                line += ": over budget; shorten a test, or move a long form to the next tier"
                within = False
        say(line)
    return within
