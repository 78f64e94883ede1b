# SPDX-License-Identifier: GPL-2.0
"""One command of a suite: run it, keep its output, and judge each of its tests."""

import os
import tempfile
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from manifest import Suite, Test
from process import Process
from tally import Tally, count

GRACE = 20  # seconds between SIGTERM and SIGKILL
FORBIDDEN = Path(__file__).resolve().with_name("forbidden")


def usual_limit(test: Test) -> int:
    """After so many seconds it counts as hung.

    The limit in net/settings should come first. Seconds of the later tiers are only estimates.
    """
    return (1200 if test.tier in ("check", "ci") else 3600) + 5 * test.seconds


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
        self.process: Process | None = None
        self.current = self.suite.name  # the title of the test that is running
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
            self.process.deadline = 0

    def begin(self, test: Test, logs: Path, limit: float | None) -> Transcript:
        assert self.process
        self.current = self.title(test)
        self.process.deadline = time.monotonic() + (limit or usual_limit(test))
        if self.stopped:
            self.stop()
        return Transcript(self, test, logs)

    def run(self, logs: Path, limit: float | None) -> Iterator[Result]:
        """Yield a result for each test. In a batch, a line '# NAME' begins the next."""
        with tempfile.NamedTemporaryFile(prefix="paxos-crashes.") as crashes:
            os.chmod(crashes.name, 0o622)  # gateways change their user
            yield from self.results(logs, limit, Path(crashes.name))

    def results(self, logs: Path, limit: float | None, crashes: Path) -> Iterator[Result]:
        waiting = list(self.tests)
        # Jobs that do not depend on the clock give way to those that do.
        command = ["nice", "-n", "19" if self.suite.clock == "none" else "0",
                   "bash", "-eo", "pipefail", "-c", self.suite.run, self.suite.name,
                   *(test.name for test in waiting)]
        environment = self.environment() | {"PAXOS_CRASHES": str(crashes)}
        self.current = self.title(waiting[0])  # an interrupt may come before begin()
        self.process = process = Process(command, environment, min(GRACE, limit or GRACE))
        transcript = self.begin(waiting.pop(0), logs, limit)
        explained = False
        for line in process.lines():
            if waiting and line == f"# {waiting[0].name}" and not process.overdue:
                result = transcript.judge("")
                explained |= bool(result.tally.failed)
                yield result
                transcript = self.begin(waiting.pop(0), logs, limit)
            transcript.add(line)
        for line in crashes.read_text(errors="replace").splitlines():
            transcript.add(f"not ok - {line}")
        status = process.child.poll()
        trouble = f"ended with status {status}"
        if process.overdue:
            trouble = f"stopped after {time.monotonic() - transcript.began:.0f} s"
        elif status == 0 or (status == 1 and explained):
            trouble = ""
        self.ended_well = not (process.overdue or waiting) and status in (0, 1)
        result = transcript.judge(trouble)
        # An earlier failure may be the only reason for the status, so this test is due again.
        own = any(line.startswith("not ok") for line in transcript.lines)
        yield replace(result, reached=False) if trouble and explained and not own else result
        for test in waiting:
            yield replace(Transcript(self, test, logs).judge("not run: its batch ended early"),
                          reached=False)
