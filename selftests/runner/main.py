# SPDX-License-Identifier: GPL-2.0
"""Run tests of selftests/manifest. The last line is the sum: "N passed, N failed"."""

import argparse
import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import replace
from pathlib import Path

import manifest
import schedule
from job import Job, Result
from manifest import Suite
from tally import Tally

NOT_OFFERED = 4  # status of scripts/kernel and scripts/deps
TAIL = 120  # lines shown of a log with failures
RECAP = 8  # those of them that are repeated at the end


def say(text: str) -> None:
    print(text, flush=True)


def shell(command: str, kernel: str, *arguments: str) -> int:
    """Run a step of the preparation. What it prints is progress, not a verdict."""
    return subprocess.run(["bash", "-eo", "pipefail", "-c", command, "prepare", *arguments],
                          env=os.environ | {"KERNEL": kernel}, stdin=subprocess.DEVNULL,
                          stdout=sys.stderr, check=False).returncode


def prepare(suites: list[Suite], total: Tally) -> list[Job]:
    """Install and build what the suites need, each step once. Return their jobs."""
    done: dict[tuple[str, str], int] = {}
    jobs: list[Job] = []

    def step(command: str, kernel: str, suite: Suite) -> int:
        names = [test.name for test in suite.tests] if "${@" in command else []
        key = (" ".join([command, *names]), kernel if "$KERNEL" in command else "")
        if key not in done:
            say(f"# {suite.name}: {command.replace('$KERNEL', kernel)}")
            done[key] = shell(command, kernel, *names)
        return done[key]

    for suite in suites:
        deps = (f"scripts/deps {' '.join(suite.deps)}",) if suite.deps else ()
        for kernel in suite.kernels:
            if suite.offered and step(suite.offered, kernel, suite) == NOT_OFFERED:
                total.skipped.append(f"{suite.name}@{kernel} (not in this system's archive)")
                continue
            broken = next((c for c in deps + suite.prepare if step(c, kernel, suite)), None)
            if broken:
                total.failed.append(f"{suite.name}: not run, because this failed: {broken}")
            else:
                jobs += schedule.divide(suite, kernel)
    return jobs


def quote(result: Result, most: int | None) -> None:
    """Print a test's log up to its first failed verdict: the lines before it explain it."""
    output = result.log.read_text(encoding="utf-8").splitlines()
    end = next((i + 1 for i, line in enumerate(output) if line.startswith("not ok")),
               len(output))
    for line in output[max(0, end - most) if most else 0:end]:
        say(f"#   {line}")


def report(result: Result, number: int, of: int) -> None:
    if result.tally.failed:
        quote(result, TAIL)
    elif os.environ.get("V", "0") not in ("", "0"):
        quote(result, None)
    verdict = "not ok" if result.tally.failed else "ok"
    where = f"; see {result.log}" if result.tally.failed else ""
    say(f"[{number}/{of}] {verdict} {result.title}: {result.tally}, "
        f"{result.seconds:.0f} s{where}")


def with_kernels(suite: Suite, own: str, only: str | None) -> Suite:
    kernels = [own if k == "own" else k for k in ([only] if only else suite.kernels)]
    return replace(suite, kernels=tuple(dict.fromkeys(kernels)))


def run(suites: list[Suite], unlisted: list[str], options: argparse.Namespace) -> Tally:
    began = time.monotonic()
    total = Tally(failed=[f"{name} is not in {options.manifest}" for name in unlisted])
    jobs = prepare(suites, total)
    tests = sum(len(job.tests) for job in jobs)
    say(f"# prepared in {time.monotonic() - began:.0f} s; logs go to {options.logs}")
    failures: list[Result] = []
    with contextlib.closing(schedule.run(jobs, options.jobs, options.logs)) as results:
        for number, result in enumerate(results, 1):
            report(result, number, tests)
            total.add(result.tally)
            if result.tally.failed:
                failures.append(result)
    # Once more at the end, where a truncated log still has them.
    for result in failures:
        say(f"# from {result.log}:")
        quote(result, RECAP)
    for word, names in (("expected failure", total.xfailed), ("skipped", total.skipped),
                        ("failed", total.failed)):
        for name in names:
            say(f"# {word}: {name}")
    seed = os.environ.get("PAXOS_SEED")
    say(f"# {time.monotonic() - began:.0f} s, {f'PAXOS_SEED={seed}' if seed else 'fixed seeds'}")
    return total


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/check", description=__doc__)
    parser.add_argument("words", nargs="*", metavar="WHAT",
                        help="a tier, a suite, a label or SUITE/TEST (check)")
    parser.add_argument("--kernel", help="own, 6.1, 6.12, new or another one of scripts/kernel")
    parser.add_argument("--list", action="store_true", help="list the tests, run none")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)),
                        help="jobs at a time (one for each processor)")
    parser.add_argument("--logs", type=Path, default=Path("build/logs"), metavar="DIR",
                        help="where the output of each test is kept (build/logs)")
    parser.add_argument("--manifest", type=Path, default=Path("selftests/manifest"),
                        metavar="FILE")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    if not options.words and not options.list:
        options.words = ["check"]
    return options


def main() -> int:
    options = parse()
    try:
        suites = manifest.read(options.manifest)
        chosen = manifest.select(suites, options.words) if options.words else suites
        unlisted = manifest.unlisted(suites)
    except manifest.ManifestError as error:
        print(f"check: {error}", file=sys.stderr)
        return 64
    if options.list:
        for suite in chosen:
            for test in suite.tests:
                say(" ".join([f"{test.tier:8}{suite.name}/{test.name}", *test.labels]))
        return 0
    chosen = [with_kernels(s, os.environ["OWN_KERNEL"], options.kernel) for s in chosen]
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="paxos-check.") as os.environ["WORK"]:
        try:
            total = run(chosen, unlisted, options)
        except KeyboardInterrupt:
            return 130
    say(str(total))
    return 1 if total.failed or not total.passed else 0


if __name__ == "__main__":
    sys.exit(main())
