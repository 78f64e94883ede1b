# SPDX-License-Identifier: GPL-2.0
"""One command of a suite: run it, keep its output, and judge each of its tests."""

import contextlib
import os
import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from manifest import Suite, Test
from tally import Tally, count

# Only a job that hangs gets there: an hour, or ten times its estimate.
LEAST_LIMIT = 3600


@dataclass(frozen=True)
class Result:
    title: str
    tally: Tally
    seconds: float
    log: Path


class Job:
    def __init__(self, suite: Suite, kernel: str, tests: list[Test]) -> None:
        self.suite = suite
        self.kernel = kernel
        self.tests = tests
        self.seconds = sum(test.seconds for test in tests)
        self.process: subprocess.Popen[str] | None = None
        self.stopped = False

    def title(self, test: Test) -> str:
        title = self.suite.name
        if test.name != title:
            title += f"/{test.name}"
        return f"{title}@{self.kernel}" if len(self.suite.kernels) > 1 else title

    def stop(self) -> None:
        self.stopped = True
        if self.process:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGTERM)

    def judge(self, test: Test, output: list[str], trouble: str, began: float,
              logs: Path) -> Result:
        title = self.title(test)
        log = logs / f"{title}.log"
        log.parent.mkdir(parents=True, exist_ok=True)
        log.write_text("".join(f"{line}\n" for line in output), encoding="utf-8")
        return Result(title, count(self.suite, title, output, trouble),
                      time.monotonic() - began, log)

    def run(self, logs: Path) -> Iterator[Result]:
        """Yield a result for each test. In a batch, a line '# NAME' begins the next."""
        waiting = list(self.tests)
        # Jobs that do not depend on the clock give way to those that do.
        command = ["nice", "-n", "19" if self.suite.clock == "none" else "0",
                   "bash", "-eo", "pipefail", "-c", self.suite.run, self.suite.name,
                   *(test.name for test in waiting)]
        limit = max(LEAST_LIMIT, 10 * self.seconds)
        timer = threading.Timer(limit, self.stop)
        timer.daemon = True
        timer.start()
        test = waiting.pop(0)
        output: list[str] = []
        began = time.monotonic()
        explained = False
        with subprocess.Popen(command, env=os.environ | {"KERNEL": self.kernel},
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, encoding="utf-8",
                              errors="replace", process_group=0) as process:
            self.process = process
            if self.stopped:
                self.stop()
            for line in process.stdout or ():
                line = line.rstrip("\n")
                if waiting and line == f"# {waiting[0].name}":
                    result = self.judge(test, output, "", began, logs)
                    explained |= bool(result.tally.failed)
                    yield result
                    test, output, began = waiting.pop(0), [], time.monotonic()
                output.append(line)
        self.process = None
        timer.cancel()
        trouble = f"ended with status {process.returncode}"
        if self.stopped:
            trouble = f"stopped after {limit} s"
        elif process.returncode == 0 or (process.returncode == 1 and explained):
            trouble = ""
        yield self.judge(test, output, trouble, began, logs)
        for test in waiting:
            yield self.judge(test, [], "not run: its batch ended early",
                             time.monotonic(), logs)
