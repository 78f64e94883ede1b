# SPDX-License-Identifier: GPL-2.0
"""Waiting and TAP, for the tests in Python."""
import sys
import time
import traceback
from collections.abc import Callable, Sequence
from typing import NoReturn, TypeVar

Result = TypeVar("Result")
Test = Callable[[], object]

verdicts: list[bool] = []
planned = False


def until(condition: Callable[[], Result | None], seconds: float) -> Result:
    """Return the first result that is true."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() >= deadline:
            raise AssertionError(f"timed out after {seconds} s")
        time.sleep(0.02)
    return result


def comment(text: str) -> None:
    """Explain a failure before its verdict, where the runner looks."""
    print("".join(f"# {line[:4000]}\n" for line in text.splitlines()), end="", flush=True)


def plan(count: int) -> None:
    global planned
    planned = True
    print(f"1..{count}", flush=True)


def report(good: bool, name: str) -> bool:
    verdicts.append(good)
    print("ok" if good else "not ok", len(verdicts), name, flush=True)
    return good


def finish() -> NoReturn:
    """Print the plan unless that was done. Exit with 0 if tests ran, and none has failed."""
    if not planned:
        plan(len(verdicts))
    sys.exit(not (verdicts and all(verdicts)))


def run_tests(tests: Sequence[Test],
              run: Callable[[Test], object] = lambda test: test()) -> NoReturn:
    """Call run with each test, and exit. A test fails by raising an exception."""
    plan(len(tests))
    for test in tests:
        good = True
        try:
            run(test)
        except Exception:
            comment(traceback.format_exc())
            good = False
        report(good, test.__name__.removeprefix("test_").replace("_", " "))
    finish()
