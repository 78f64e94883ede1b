# SPDX-License-Identifier: GPL-2.0
"""main(globals()) runs a file's test_* functions, each in an empty directory, and prints TAP.

Words on the command line select the tests whose names contain one of them.
"""
import contextlib
import os
import random
import sys
import tempfile
import time
import traceback
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any, TypeVar

from launch import PATIENCE, Server

SEED = int(os.environ.get("PAXOS_SEED") or 1)
Result = TypeVar("Result")

# Unwound after each test.
cleanup = contextlib.ExitStack()
# Their logs are shown if the test fails.
started: list[Server] = []
draw = random.Random(SEED)


def until(condition: Callable[[], Result | None]) -> Result:
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.02)
    return result


def together(*jobs: Callable[[], Result]) -> list[Result]:
    """Run each in a thread, and return their results."""
    with ThreadPoolExecutor(len(jobs)) as threads:
        return [job.result() for job in [threads.submit(job) for job in jobs]]


def equal(got: object, expected: object) -> None:
    assert got == expected, f"got {repr(got)[:1000]}, expected {repr(expected)[:1000]}"


def run(test: Callable[[], None]) -> None:
    draw.seed(SEED)
    started.clear()
    with cleanup:
        os.chdir(cleanup.enter_context(tempfile.TemporaryDirectory()))
        try:
            test()
        except Exception:
            for gateway in started:
                for line in gateway.log().splitlines()[-40:]:
                    print(f"# {gateway.address}: {line}")
            raise


def main(names: Mapping[str, Any]) -> None:
    tests = [test for name, test in names.items() if name.startswith("test_") and
             any(word in name for word in sys.argv[1:] or [""])]
    failed = False
    print(f"1..{len(tests)}\n# PAXOS_SEED={SEED}")
    for number, test in enumerate(tests, 1):
        verdict = "ok"
        try:
            run(test)
        except Exception:
            print("# " + traceback.format_exc().strip().replace("\n", "\n# "))
            verdict, failed = "not ok", True
        print(verdict, number, test.__name__[5:].replace("_", " "), flush=True)
    sys.exit(failed)
