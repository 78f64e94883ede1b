# SPDX-License-Identifier: GPL-2.0
"""Counts the instructions in each turn of a gateway's event loop, for any of the gateways.

    turns = Turns(gateway)      # restarts it under callgrind
    with turns.measure("200 watchers"):
        ...

Whatever needs the loop, such as a renewal or a DNS query, may wait for its longest turn. The counts
are of user space only, and do not depend on the load of this machine.
"""
import contextlib
import re
import shlex
from collections.abc import Iterator

from launch import Gateway

PROMISED = 100_000_000


class Turns:
    def __init__(self, gateway: Gateway, most: int = PROMISED) -> None:
        self.most = most
        self.counts = gateway.config.with_suffix(".turns")
        wrapper = gateway.config.with_suffix(".sh")
        # callgrind counts a string instruction once for each byte, so have memcpy() use none.
        wrapper.write_text("#!/bin/sh\n" + shlex.join([
            "exec", "env", f"GLIBC_TUNABLES=glibc.cpu.x86_rep_movsb_threshold={1 << 40}",
            "valgrind", "--quiet", "--tool=callgrind", "--vgdb=no", "--dump-before=sd_event_run",
            "--combine-dumps=yes", "--dump-line=no", f"--callgrind-out-file={self.counts}",
            str(gateway.program)]) + ' "$@"\n')
        wrapper.chmod(0o700)
        gateway.program = wrapper
        gateway.restart()

    def read(self) -> list[int]:
        return [int(n) for n in re.findall(rb"\ntotals: (\d+)\n", self.counts.read_bytes())]

    @contextlib.contextmanager
    def measure(self, what: str) -> Iterator[None]:
        """Print the figures of the turns that end meanwhile, and fail if one is too long."""
        before = len(self.read())
        yield
        turns = self.read()[before:]
        print(f"# {what}: the longest of {len(turns)} turns took {max(turns) / 1e6:.1f} M "
              f"instructions, and all {sum(turns) / 1e6:.0f} M", flush=True)
        assert max(turns) <= self.most, f"{what}: a turn took {max(turns)} instructions"
