# SPDX-License-Identifier: GPL-2.0
"""main(globals()) runs a file's test_* functions, each in an empty directory, and prints TAP.

Words on the command line select the tests whose names contain one of them.
"""
import contextlib
import os
import random
import sys
import tempfile
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, TypeVar

sys.path.append(str(Path(__file__).resolve().parents[2] / "lib"))
import selftest
from launch import PATIENCE, Server

SEED = int(os.environ.get("PAXOS_SEED") or 1)
Result = TypeVar("Result")

# Unwound after each test.
cleanup = contextlib.ExitStack()
# Their logs are shown if the test fails.
started: list[Server] = []
draw = random.Random(SEED)


def until(condition: Callable[[], Result | None]) -> Result:
    return selftest.until(condition, PATIENCE)


def together(*jobs: Callable[[], Result]) -> list[Result]:
    """Run each in a thread, and return their results."""
    with ThreadPoolExecutor(len(jobs)) as threads:
        return [job.result() for job in [threads.submit(job) for job in jobs]]


def equal(got: object, expected: object) -> None:
    assert got == expected, f"got {repr(got)[:1000]}, expected {repr(expected)[:1000]}"


def run(test: selftest.Test) -> None:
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
    print(f"# PAXOS_SEED={SEED}")
    selftest.run_tests(tests, run)
