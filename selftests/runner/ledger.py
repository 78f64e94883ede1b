# SPDX-License-Identifier: GPL-2.0
"""Results by tree, test and kernel, so that a long run can be resumed. One JSON object a line."""

import json
import os
import subprocess
import tempfile
import time
from dataclasses import asdict
from pathlib import Path

from job import Job, Result
from manifest import Suite, Test
from tally import Tally


class LedgerError(Exception):
    """Results cannot be read or recorded."""


def git(*arguments: str, **environment: str) -> str:
    done = subprocess.run(["git", *arguments], env=os.environ | environment,
                          capture_output=True, text=True, check=False)
    if done.returncode:
        raise LedgerError(f"a ledger needs a git checkout: {done.stderr.strip()}")
    return done.stdout.strip()


def working_tree() -> str:
    """Git's name for the files as they are now, committed or not."""
    with tempfile.TemporaryDirectory() as directory:
        index = f"{directory}/index"
        git("read-tree", "HEAD", GIT_INDEX_FILE=index)
        git("add", "--all", GIT_INDEX_FILE=index)
        return git("write-tree", GIT_INDEX_FILE=index)


def is_in_tree(path: Path) -> bool:
    return (path.is_relative_to(git("rev-parse", "--show-toplevel")) and
            subprocess.run(["git", "check-ignore", "-q", path], check=False).returncode != 0)


class Ledger:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.results: dict[tuple[str, str], Tally] = {}
        self.seconds: dict[tuple[str, str], float] = {}  # of the last pass, on any tree
        self.tree = working_tree()
        if is_in_tree(path.resolve()):
            raise LedgerError(f"{path} would be part of the tree; keep it outside, or in build")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
        self.commit = git("describe", "--always", "--dirty")
        text = path.read_text(encoding="utf-8-sig", errors="replace")
        for number, line in enumerate(text.splitlines(), 1):
            try:
                if line.strip():
                    self.load(line)
            except (ValueError, KeyError, TypeError) as error:
                raise LedgerError(f"{path}:{number}: not a result; delete that line") from error
        if text and not text.endswith("\n"):
            self.append("\n")

    def load(self, line: str) -> None:
        entry = json.loads(line)
        key = entry["test"], entry["kernel"]
        if not entry["result"]["failed"]:
            self.seconds[key] = float(entry["seconds"])
        # Ledgers may be concatenated. A pass never replaces a failure.
        if entry["tree"] == self.tree and not self.results.get(key, Tally()).failed:
            self.results[key] = tally = Tally(**entry["result"])
            tally.failed = [f"{what} (in {self.path} since {entry['date']}, "
                            f"PAXOS_SEED={entry['seed'] or ''})" for what in tally.failed]

    def append(self, text: str) -> None:
        with self.path.open("a", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())

    def find(self, job: Job, test: Test) -> Tally | None:
        return self.results.get((f"{job.suite.name}/{test.name}", job.kernel))

    def passes(self, jobs: list[Job]) -> list[tuple[Suite, Test, float]]:
        return [(job.suite, test, self.seconds[key]) for job in jobs for test in job.tests
                if (key := (f"{job.suite.name}/{test.name}", job.kernel)) in self.seconds]

    def record(self, results: list[Result]) -> None:
        """Record a job. Its passes count only if the checks at its end have passed, too."""
        results = [r for r in results if r.reached and (r.tally.failed or r.job.ended_well)]
        if working_tree() != self.tree:
            raise LedgerError("files of the tree changed while its tests ran")
        lines = [json.dumps({
            "tree": self.tree, "test": f"{result.job.suite.name}/{result.test.name}",
            "kernel": result.job.kernel, "commit": self.commit,
            "date": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
            "seed": os.environ.get("PAXOS_SEED"), "seconds": round(result.seconds),
            "result": asdict(result.tally)}) + "\n" for result in results]
        self.append("".join(lines))
        for line in lines:
            self.load(line)
