# SPDX-License-Identifier: GPL-2.0
"""One command of a suite: run it, keep its output, and judge each of its tests."""

import contextlib
import os
import signal
import subprocess
import threading
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from manifest import Suite, Test
from tally import Tally, count

# Only a job that hangs gets there: an hour, or ten times its estimate.
LEAST_LIMIT = 3600
FORBIDDEN = Path(__file__).resolve().with_name("forbidden")


@dataclass(frozen=True)
class Result:
    job: "Job"
    test: Test
    title: str
    tally: Tally
    seconds: float
    log: Path
    reached: bool = True


class Transcript:
    """The output of one test. Its log can be followed while it runs."""

    def __init__(self, job: "Job", test: Test, logs: Path) -> None:
        self.job = job
        self.test = test
        self.title = job.title(test)
        self.began = time.monotonic()
        self.lines: list[str] = []
        self.log = logs / f"{self.title}.log"
        self.log.parent.mkdir(parents=True, exist_ok=True)
        self.file = self.log.open("w", buffering=1, encoding="utf-8")

    def add(self, line: str) -> None:
        self.lines.append(line)
        print(line, file=self.file)

    def judge(self, trouble: str) -> Result:
        self.file.close()
        return Result(self.job, self.test, self.title,
                      count(self.job.suite, self.title, self.lines, trouble),
                      time.monotonic() - self.began, self.log)


class Job:
    def __init__(self, suite: Suite, kernel: str, tests: list[Test], lap: int = 0) -> None:
        self.suite = suite
        self.kernel = kernel
        self.tests = tests
        self.lap = lap  # from 1, if the tests are repeated
        self.seconds = sum(test.seconds for test in tests)
        self.process: subprocess.Popen[str] | None = None
        self.stopped = False
        self.ended_well = False

    def only(self, tests: Iterable[Test]) -> "Job":
        return Job(self.suite, self.kernel, list(tests))

    def qualified(self, name: str) -> str:
        return f"{name}@{self.kernel}" if len(self.suite.kernels) > 1 else name

    def title(self, test: Test) -> str:
        title = self.suite.name
        if test.name != title:
            title += f"/{test.name}"
        return self.qualified(title) + (f".{self.lap}" if self.lap else "")

    def environment(self) -> dict[str, str]:
        variables = os.environ | {"KERNEL": self.kernel}
        if all(test.tier == "check" for test in self.tests):
            variables["PATH"] = f"{FORBIDDEN}:{variables['PATH']}"
        return variables

    def stop(self) -> None:
        self.stopped = True
        if self.process:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGTERM)

    def begin(self, test: Test, logs: Path) -> Transcript:
        return Transcript(self, test, logs)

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
        transcript = self.begin(waiting.pop(0), logs)
        explained = False
        with subprocess.Popen(command, env=self.environment(),
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, encoding="utf-8",
                              errors="replace", process_group=0) as process:
            self.process = process
            if self.stopped:
                self.stop()
            for line in process.stdout or ():
                line = line.rstrip("\n")
                if waiting and line == f"# {waiting[0].name}":
                    result = transcript.judge("")
                    explained |= bool(result.tally.failed)
                    yield result
                    transcript = self.begin(waiting.pop(0), logs)
                transcript.add(line)
        self.process = None
        timer.cancel()
        trouble = f"ended with status {process.returncode}"
        if self.stopped:
            trouble = f"stopped after {limit} s"
        elif process.returncode == 0 or (process.returncode == 1 and explained):
            trouble = ""
        self.ended_well = not (self.stopped or waiting) and process.returncode in (0, 1)
        result = transcript.judge(trouble)
        # An earlier failure may be the only reason for the status, so this test is due again.
        own = any(line.startswith("not ok") for line in transcript.lines)
        yield replace(result, reached=False) if trouble and explained and not own else result
        for test in waiting:
            yield replace(self.begin(test, logs).judge("not run: its batch ended early"),
                          reached=False)
