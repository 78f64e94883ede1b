# SPDX-License-Identifier: GPL-2.0
"""Count the verdicts in TAP output."""

import re
from dataclasses import dataclass, field

from manifest import Suite

VERDICT = re.compile(r"(not )?ok(?: \d+)?(?: -)?(?: (.*?))??"
                     r"(?: *# *(SKIP|XFAIL|TODO)\S* *(.*))?", re.IGNORECASE)
PLAN = re.compile(r"1\.\.(\d+)(?: .*)?")
AGAIN = "vm: QEMU ran half of a patched instruction; all of it once more"


@dataclass
class Tally:
    passed: int = 0
    failed: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)
    xfailed: list[str] = field(default_factory=list)
    to_run: int = 0

    def add(self, other: "Tally") -> None:
        self.passed += other.passed
        self.failed += other.failed
        self.skipped += other.skipped
        self.xfailed += other.xfailed

    def __str__(self) -> str:
        skipped = f", {len(self.skipped)} skipped" if self.skipped else ""
        to_run = f", {self.to_run} still to run" if self.to_run else ""
        return f"{self.passed} passed, {len(self.failed)} failed{skipped}{to_run}"


def count(suite: Suite, title: str, output: list[str], trouble: str) -> Tally:
    """Judge one test's output. trouble says how its command failed, if it did."""
    tally = Tally()
    missing = 0
    for line in output:
        # What has failed stays failed, but the rest of its plan follows in the next attempt.
        if line == AGAIN:
            missing, tally = 0, Tally(failed=tally.failed)
        plan = PLAN.fullmatch(line)
        if plan:
            missing += int(plan[1])
        if line.startswith("Bail out!") or (plan and int(plan[1]) == 0):
            tally.failed.append(f"{title}: {line}")
        verdict = VERDICT.fullmatch(line)
        if not verdict:
            continue
        missing -= 1
        negative, name, directive, reason = verdict.groups("")
        what = f"{title}: {name}"
        directive = directive.upper()
        if directive == "SKIP" and f"{name}: {reason}" in suite.skips and not negative:
            tally.skipped.append(f"{what} ({reason})")
        elif directive == "XFAIL" and name in suite.xfails and not negative:
            tally.xfailed.append(f"{what} ({reason})")
        elif directive:
            tally.failed.append(f"{what}: undeclared {directive} ({reason})")
        elif negative:
            tally.failed.append(what)
        else:
            tally.passed += 1
    if missing > 0 and not trouble:
        trouble = f"{missing} planned tests did not run"
    if not tally.failed and (trouble or tally == Tally()):
        tally.failed.append(f"{title}: {trouble or 'no verdict'}")
    return tally
