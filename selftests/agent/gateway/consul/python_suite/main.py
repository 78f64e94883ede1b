#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Run those of python-consul's own tests that use a server against a gateway, and print TAP.

A test must pass if it is recorded as passing on Consul, unless the file `refused` lists it.
"""
import argparse
import contextlib
import io
import os
import re
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parents[1] / "guest"), str(HERE.parent), str(HERE.parents[3] / "lib")]
import fixtures
import guest
import tap
from selftest import comment, finish, report
from servers import isolate

RECORD = HERE / "recorded"


class Run:
    """A pytest plugin that selects tests and keeps their results."""

    def __init__(self, wanted: Callable[[str], bool]) -> None:
        self.wanted = wanted
        self.outcomes: dict[str, str] = {}
        self.details: dict[str, str] = {}

    def pytest_collection_modifyitems(self, items: list[pytest.Function]) -> None:
        items[:] = [item for item in items
                    if fixtures.NAMES & set(item.fixturenames) and self.wanted(item.nodeid)]

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.when == "call" or not report.passed:
            self.outcomes[report.nodeid] = report.outcome if report.when == "call" else "broken"
            self.details[report.nodeid] = report.longreprtext


def run(tests: Path, servers: object, wanted: Callable[[str], bool]) -> Run:
    results = Run(wanted)
    os.environ["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    with contextlib.redirect_stdout(io.StringIO()) as output:
        status = pytest.main(
            [str(tests), f"--rootdir={tests}", f"--confcutdir={tests}", "--tb=short",
             "-o", "addopts=", "-p", "no:cacheprovider", "-p", "pytest_asyncio.plugin"],
            [results, servers])
    if status not in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED):
        sys.exit(f"{output.getvalue()}Bail out! pytest ended with {status!r}")
    return results


def rows(path: Path, separator: str) -> list[list[str]]:
    return [line.split(separator) for line in path.read_text().splitlines()
            if line and not line.startswith("#")]


def record(tests: Path) -> None:
    results = run(tests, fixtures.OnConsul(), lambda name: True)
    comment("\n".join(filter(None, results.details.values())))
    RECORD.write_text(
        "# How each test ends on real Consul. Written by `main.py --record`.\n"
        + "".join(f"{outcome} {name}\n" for name, outcome in sorted(results.outcomes.items())))


def check(tests: Path, servers: object, words: list[str], label: str = "") -> None:
    real = isinstance(servers, fixtures.OnConsul)
    recorded = {name: outcome for outcome, name in rows(RECORD, " ")}
    refused = [] if real else rows(HERE / "refused", " | ")

    def wanted(name: str) -> bool:
        # A test that the record lacks runs, too.
        return ((real or recorded.get(name, "passed") == "passed")
                and all(word in name for word in words))

    results = run(tests, servers, wanted)
    names = sorted({*filter(wanted, recorded), *results.outcomes})
    for name in names:
        outcome, details = results.outcomes.get(name, "did not run"), results.details.get(name, "")
        expected = recorded.get(name, "passed")
        good, claim = outcome == expected, "" if expected == "passed" else " fails as recorded"
        for pattern, error, reason in refused:
            if re.match(pattern, name):
                claim = f" is refused: {reason}"
                good = outcome == "failed" and any(
                    line.startswith("E ") and error in line for line in details.splitlines())
        if not good:
            comment(f"{outcome}\n{details}")
        report(good, label + name + claim)


def check_in_guest(tests: Path, kernel: str, words: list[str]) -> None:
    with tap.run():
        guest.boot(kernel)
        if tap.check(guest.three_hosts_form_a_group):
            check(tests, guest.OnModule(), words)
            if tap.check(guest.a_lock_passes_on_when_its_holder_dies_with_the_leaders_host):
                check(tests, guest.OnModule(), words, "with a host dead: ")
            tap.check(guest.the_kernel_has_not_complained)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--kernel", help="with the module, in a guest: before and after a host dies")
    mode.add_argument("--consul", action="store_true", help="check the record against Consul")
    mode.add_argument("--record", action="store_true", help="run on Consul, and write the record")
    parser.add_argument("word", nargs="*", help="only tests with all of these in their names")
    options = parser.parse_args()
    tests = Path(subprocess.check_output([HERE / "source"], text=True).strip()) / "tests"
    isolate()
    sys.path.insert(0, str(tests.parent))
    if options.record:
        record(tests)
    elif options.kernel:
        check_in_guest(tests, options.kernel, options.word)
    else:
        check(tests, fixtures.OnConsul() if options.consul else fixtures.OnGateway(), options.word)
        finish()


main()
