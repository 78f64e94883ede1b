# SPDX-License-Identifier: GPL-2.0
"""A command and all that it starts. Nothing that they do keeps the runner waiting."""

import contextlib
import math
import os
import select
import signal
import subprocess
import time
import uuid
from collections.abc import Iterator
from pathlib import Path

POLL = 0.1


class Process:
    """The caller may move the deadline, which is on the monotonic clock, from any thread."""

    def __init__(self, command: list[str], environment: dict[str, str], grace: float) -> None:
        # Descendants inherit this, even if they leave the process group or lose their parent.
        self.mark = f"PAXOS_JOB_{uuid.uuid4().hex}"
        self.grace = grace
        self.deadline = math.inf
        self.overdue = False
        self.child = subprocess.Popen(command, env=environment | {self.mark: ""}, bufsize=0,
                                      stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                      stderr=subprocess.STDOUT, process_group=0)

    def family(self) -> dict[int, str]:
        """Its processes: where each waits, and its command line."""
        found = {}
        for path in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                pid = int(path.name)
                if (os.getpgid(pid) == self.child.pid or
                        self.mark.encode() in (path / "environ").read_bytes()):
                    words = (path / "cmdline").read_text(errors="replace").replace("\0", " ")
                    found[pid] = " ".join(words.split())[:200]
                    found[pid] = f"[{(path / 'wchan').read_text()}] {found[pid]}"
        return found

    def send(self, number: signal.Signals) -> None:
        for pid in self.family():
            with contextlib.suppress(OSError):
                os.kill(pid, number)

    def output(self) -> Iterator[bytes]:
        """Yield what it prints, or nothing after POLL, until it has ended and closed its pipe."""
        assert self.child.stdout
        with self.child.stdout as pipe:
            while True:
                if not select.select([pipe], [], [], POLL)[0]:
                    yield b""
                elif chunk := pipe.read(1 << 16):
                    yield chunk
                else:
                    break
        while self.child.returncode is None:
            yield b""
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.child.wait(POLL)

    def lines(self) -> Iterator[str]:
        """Yield its output. At the deadline, end it, and list what was running then."""
        rest = b""
        stuck = {}
        kill_at = math.inf
        for chunk in self.output():
            *lines, rest = (rest + chunk).split(b"\n")
            yield from (line.decode(errors="replace").rstrip("\r") for line in lines)
            if time.monotonic() >= kill_at:
                break
            if not self.overdue and time.monotonic() >= self.deadline:
                self.overdue = True
                stuck = self.family()
                self.send(signal.SIGTERM)
                kill_at = time.monotonic() + self.grace
        if self.overdue:
            self.send(signal.SIGKILL)
        if rest:
            yield rest.decode(errors="replace")
        yield from (f"# still running: {pid} {stuck[pid]}" for pid in sorted(stuck))
