# SPDX-License-Identifier: GPL-2.0
"""Install and build what jobs need, each step once."""

import os
import subprocess
import sys

from job import Job
from report import say

NOT_OFFERED = 4  # status of scripts/kernel and scripts/conda


class Preparation:
    def __init__(self) -> None:
        self.done: dict[tuple[str, str], int] = {}

    def step(self, command: str, job: Job) -> int:
        """Return its status. What it prints is progress, not a verdict."""
        names = [test.name for test in job.tests] if "${@" in command else []
        key = (" ".join([command, *names]), job.kernel if "KERNEL" in command else "")
        if key not in self.done:
            say(f"# {job.suite.name}: {command.replace('$KERNEL', job.kernel)}")
            self.done[key] = subprocess.run(
                ["bash", "-eo", "pipefail", "-c", command, "prepare", *names],
                env=os.environ | {"KERNEL": job.kernel}, stdin=subprocess.DEVNULL,
                stdout=sys.stderr, check=False).returncode
        return self.done[key]

    def trouble(self, job: Job) -> str:
        """Prepare the job. Return why it cannot run, if so."""
        suite = job.suite
        name = job.qualified(suite.name)
        deps = f"scripts/deps {' '.join(suite.deps)}" if suite.deps else ""
        for command in filter(None, (deps, suite.offered, *suite.prepare)):
            status = self.step(command, job)
            if status == NOT_OFFERED and command == suite.offered:
                return (f"{name}: unavailable on this system; to leave it out, give "
                        f"--without {name}, or WITHOUT={name} to make")
            if status:
                return f"{name}: not run, because this failed: {command}"
        return ""
