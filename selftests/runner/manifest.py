# SPDX-License-Identifier: GPL-2.0
"""Read selftests/manifest, whose first lines describe the format."""

import configparser
import contextlib
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

TIERS = ("check", "ci", "release", "extra")
CLOCKS = ("alone", "shared", "none")
KEYS = {"deps", "offered", "prepare", "run", "kernels", "batch", "clock", "skips",
        "xfails", "exists", "tests", "repeats", "slowdown", "waits"}
BUDGETS = "budgets"  # the one section that is no suite


class ManifestError(Exception):
    """The manifest is malformed, or lacks what was asked for."""


@dataclass(frozen=True)
class Test:
    name: str
    tier: str
    seconds: int
    labels: tuple[str, ...]
    original: int = 0  # the seconds of the test that this one repeats


@dataclass(frozen=True)
class Suite:
    name: str
    deps: tuple[str, ...]
    offered: str
    prepare: tuple[str, ...]
    run: str
    kernels: tuple[str, ...]
    batch: int
    clock: str
    waits: bool
    skips: tuple[str, ...]
    xfails: tuple[str, ...]
    exists: str
    tests: tuple[Test, ...]


def lines(section: configparser.SectionProxy, key: str) -> tuple[str, ...]:
    return tuple(line for line in section.get(key, "").splitlines() if line)


def parse_test(suite: str, line: str) -> Test:
    words = line.split()
    if len(words) < 3 or words[0] not in TIERS or not words[1].isdecimal():
        raise ManifestError(f"[{suite}]: '{line}' is not 'TIER SECONDS NAME [LABEL...]'; "
                            f"tiers are {', '.join(TIERS)}")
    return Test(words[2], words[0], int(words[1]), tuple(words[3:]))


def matches(suite: Suite, test: Test, word: str) -> bool:
    return word in (test.tier, suite.name, f"{suite.name}/{test.name}", *test.labels)


def select(suites: list[Suite], words: list[str]) -> list[Suite]:
    """The suites, with only those tests that one of the words names."""
    for word in words:
        if not any(matches(s, t, word) for s in suites for t in s.tests):
            raise ManifestError(f"'{word}' is no tier, suite, label or SUITE/TEST; "
                                "scripts/check --list shows them")
    narrowed = (replace(s, tests=tuple(t for t in s.tests
                                       if any(matches(s, t, word) for word in words)))
                for s in suites)
    return [suite for suite in narrowed if suite.tests]


def parse_suite(section: configparser.SectionProxy, earlier: list[Suite]) -> Suite:
    for key in section:
        if key not in KEYS:
            raise ManifestError(f"[{section.name}]: unknown key '{key}'")
    tests = [parse_test(section.name, line) for line in lines(section, "tests")]
    not_repeated = {test.name for test in tests}
    skips = lines(section, "skips")
    slowdown = section.getfloat("slowdown", 1)
    words, _, omitted = section.get("repeats", "").partition(" except ")
    not_repeated |= {t.name for s in select(earlier, omitted.split()) for t in s.tests}
    for suite in select(earlier, words.split()):
        skips += suite.skips
        tests += (Test(test.name, "release", round(test.seconds * slowdown), (), test.seconds)
                  for test in suite.tests if test.name not in not_repeated)
    if not tests or "run" not in section:
        raise ManifestError(f"[{section.name}] needs tests and a run command")
    clock = section.get("clock", "none")
    if clock not in CLOCKS:
        raise ManifestError(f"[{section.name}]: clock is one of {', '.join(CLOCKS)}")
    if clock == "alone" and "waits" in section:
        raise ManifestError(f"[{section.name}]: 'waits' contradicts 'clock = alone'")
    return Suite(
        name=section.name,
        deps=tuple(section.get("deps", "").split()),
        offered=section.get("offered", ""),
        prepare=lines(section, "prepare"),
        run=" ".join(lines(section, "run")),
        kernels=tuple(section.get("kernels", "own").split()),
        batch=section.getint("batch", 0),
        clock=clock,
        waits=section.getboolean("waits", False),
        skips=skips,
        xfails=lines(section, "xfails"),
        exists=" ".join(lines(section, "exists")),
        tests=tuple(tests))


@contextlib.contextmanager
def parsing(path: Path) -> Iterator[configparser.ConfigParser]:
    parser = configparser.ConfigParser(interpolation=None, delimiters=("=",))
    try:
        parser.read_string(path.read_text(encoding="utf-8"), str(path))
        yield parser
    except (OSError, ValueError, configparser.Error) as error:
        raise ManifestError(str(error)) from error


def read(path: Path) -> list[Suite]:
    suites: list[Suite] = []
    with parsing(path) as parser:
        for name in parser.sections():
            if name != BUDGETS:
                suites.append(parse_suite(parser[name], suites))
    return suites


def budgets(path: Path) -> dict[str, int]:
    """The seconds that each tier may take. Tier extra has no limit."""
    with parsing(path) as parser:
        return {tier: parser.getint(BUDGETS, tier) for tier in TIERS if tier != "extra"}


def unlisted(suites: list[Suite]) -> list[str]:
    """Tests that exist in the tree and not in the manifest."""
    missing: list[str] = []
    for suite in suites:
        if not suite.exists:
            continue
        listed = {test.name for other in suites for test in other.tests
                  if f"{other.name}-".startswith(f"{suite.name}-")}
        found = subprocess.run(["bash", "-eo", "pipefail", "-c", suite.exists],
                               stdout=subprocess.PIPE, text=True, check=False)
        if found.returncode or not found.stdout.split():
            raise ManifestError(f"[{suite.name}]: '{suite.exists}' finds no tests")
        missing += (f"{suite.name}/{name}" for name in found.stdout.split()
                    if name not in listed)
    return missing
