# SPDX-License-Identifier: GPL-2.0
"""Divide tests into jobs, and keep the processors busy with them."""

import math
import queue
import threading
import time
from collections.abc import Collection, Generator
from pathlib import Path

from job import Job, Result
from manifest import CLOCKS, Test
from report import say


def batches(tests: list[Test], seconds: float) -> list[list[Test]]:
    if not seconds:
        return [[test] for test in tests]
    total = sum(test.seconds for test in tests)
    parts: list[list[Test]] = [[] for _ in range(max(1, math.ceil(total / seconds)))]
    for test in sorted(tests, key=lambda test: -test.seconds):
        min(parts, key=lambda part: sum(t.seconds for t in part)).append(test)
    return [part for part in parts if part]


def divide(job: Job, budget: float, repeat: int) -> list[Job]:
    """The same manifest and options always give the same jobs."""
    return [Job(job.suite, job.kernel, tests, lap if repeat > 1 else 0)
            for lap in range(1, repeat + 1)
            for tests in batches(job.tests, min(job.suite.batch, budget / 4))]


def collide(one: Job, other: Job) -> bool:
    """Two runs of one test may use the same files in build."""
    return ("alone" in (one.suite.clock, other.suite.clock) or
            (one.suite, one.kernel, one.tests) == (other.suite, other.kernel, other.tests))


def has_room(job: Job, running: Collection[Job], width: int) -> bool:
    """Each job that mostly waits makes room for one that gives way to it, unless width is 1."""
    suites = [other.suite for other in (job, *running)]
    spare = min(sum(suite.waits for suite in suites),
                sum(suite.clock == "none" for suite in suites))
    return len(running) < width + (spare if width > 1 else 0)


def run(jobs: list[Job], width: int, logs: Path,
        deadline: float, limit: float | None) -> Generator[Result, None, None]:
    """Run width jobs at a time, first those that need the clock, and the longest.

    A job that should end after the deadline is not started. Only a test that exceeds its
    limit is cut short.
    """
    waiting = sorted(jobs, key=lambda job: (CLOCKS.index(job.suite.clock), -job.seconds))
    running: dict[Job, threading.Thread] = {}
    news: queue.Queue[Result | Job | Exception] = queue.Queue()

    def work(job: Job) -> None:
        try:
            for result in job.run(logs, limit):
                news.put(result)
        except Exception as error:  # raised again in the caller's thread
            news.put(error)
        news.put(job)

    try:
        while True:
            waiting = [job for job in waiting if time.monotonic() + job.seconds <= deadline]
            if not waiting and not running:
                break
            ready = [job for job in waiting if has_room(job, running, width) and
                     not any(collide(job, other) for other in running)]
            if ready:
                waiting.remove(ready[0])
                running[ready[0]] = threading.Thread(target=work, args=(ready[0],))
                running[ready[0]].start()
                continue
            item = news.get()
            if isinstance(item, Exception):
                raise item
            if isinstance(item, Job):
                running.pop(item).join()
            else:
                yield item
    finally:
        for job in running:
            job.stop()
        for job in running:
            say(f"# interrupted: {job.current}")
        for thread in running.values():
            thread.join()
