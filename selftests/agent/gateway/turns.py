# SPDX-License-Identifier: GPL-2.0
"""Counts the instructions in each turn of a gateway's event loop, for any of the gateways.

    with Turns(gateway) as turns:       # restarts it under callgrind
        with turns.measure("200 watchers"):
            ...

Whatever needs the loop, such as a renewal or a DNS query, may wait for its longest turn. The counts
are of the loop's thread in user space only, and do not depend on the load of this machine.
"""
from __future__ import annotations

import contextlib
import re
import shlex
from collections.abc import Iterator

from launch import Gateway

PROMISED = 100_000_000
# callgrind counts a string instruction once for each byte, so have memcpy() and memset() use none.
TUNABLES = ":".join(f"glibc.cpu.x86_rep_{name}_threshold={1 << 40}" for name in ("movsb", "stosb"))


class Turns:
    """Fails at its end if a turn took more than MOST instructions."""

    def __init__(self, gateway: Gateway, most: int = PROMISED) -> None:
        self.gateway, self.most = gateway, most
        self.too_long: list[str] = []
        self.counts = gateway.config.with_suffix(".turns")
        self.offset = 0
        # The gateway opens it for each turn, as its own user.
        self.counts.parent.chmod(0o711)
        self.counts.touch()
        self.counts.chmod(0o666)
        wrapper = gateway.config.with_suffix(".sh")
        wrapper.write_text("#!/bin/sh\n" + shlex.join([
            "exec", "env", f"GLIBC_TUNABLES={TUNABLES}", "valgrind", "--quiet", "--tool=callgrind",
            "--vgdb=no", "--dump-before=sd_event_run", "--separate-threads=yes",
            "--combine-dumps=yes", "--dump-line=no", f"--callgrind-out-file={self.counts}",
            str(gateway.program)]) + ' "$@"\n')
        wrapper.chmod(0o700)
        gateway.program = wrapper

    def __enter__(self) -> Turns:
        self.gateway.restart()
        return self

    def __exit__(self, kind: object, *rest: object) -> None:
        assert kind or not self.too_long, f"over {self.most} instructions: {self.too_long}"

    def read(self) -> list[int]:
        """The turns that have ended since the last call. The first of all is the start."""
        with self.counts.open("rb") as counts:
            counts.seek(self.offset)
            found = list(re.finditer(rb"\ntotals: (\d+)\n", counts.read()))
        self.offset += found[-1].end() if found else 0
        return [int(match[1]) for match in found]

    def report(self, what: str, turns: list[int]) -> None:
        print(f"# {what}: the longest of {len(turns)} turns took {max(turns) / 1e6:.1f} M "
              f"instructions, and all {sum(turns) / 1e6:.0f} M", flush=True)
        if max(turns) > self.most:
            self.too_long.append(what)

    @contextlib.contextmanager
    def measure(self, what: str) -> Iterator[None]:
        """Print the figures of the turns that end meanwhile."""
        self.read()
        yield
        self.report(what, self.read())
