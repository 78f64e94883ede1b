# SPDX-License-Identifier: GPL-2.0
"""Servers on loopback, and gateways on the fake kernel. Run `make all fake` first."""
from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Generic, TypeVar

from ports import free_port

BUILD = Path(__file__).resolve().parents[3] / "build"
PATIENCE = 120


def children(pid: int) -> list[int]:
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if b"\nPPid:\t%d\n" % pid in (process / "status").read_bytes():
                found.append(int(process.name))
    return found


class Server:
    """A process that can be started again on the same port."""

    def __init__(self, work: Path) -> None:
        self.port = free_port()
        self.address = f"127.0.0.1:{self.port}"
        self.process: subprocess.Popen[bytes] | None = None
        self.output = work / f"{self.port}.log"

    @property
    def running(self) -> bool:
        return self.process is not None

    def log(self) -> str:
        """What it has printed since it last started. A gateway's log can lag its responses."""
        return self.output.read_text(errors="replace")

    def launch(self, command: Sequence[str | Path], ready: Callable[[], bool],
               env: Mapping[str, str] | None = None) -> None:
        assert not self.process
        with self.output.open("wb") as output:
            self.process = subprocess.Popen(command, env=env, stdin=subprocess.DEVNULL,
                                            stdout=output, stderr=output)
        deadline = time.monotonic() + PATIENCE
        while not ready():
            if self.process.poll() is not None or time.monotonic() > deadline:
                self.end(signal.SIGKILL)
                raise RuntimeError(f"{command[0]} did not start:\n{self.log()}")
            time.sleep(0.02)

    def end(self, how: signal.Signals) -> int | None:
        """Send the signal and return the exit status; None if it was not started."""
        process, self.process = self.process, None
        if not process:
            return None
        process.send_signal(how)
        try:
            return process.wait(PATIENCE)
        finally:
            process.kill()


class Gateway(Server):
    """A gateway on one host. stop() and kill() raise if it crashed or a sanitizer reported.

    env is the environment for any program on that host. config is the file that start() reads.
    """

    def __init__(self, work: Path, member: int, program: Path, lines: Sequence[str]) -> None:
        super().__init__(work)
        self.program = program
        self.env = dict(os.environ, LD_PRELOAD=str(BUILD / "fake/preload.so"),
                        PAXOS_FAKE=str(work / str(member)), ASAN_OPTIONS="verify_asan_link_order=0")
        self.spare_port = free_port()
        self.config = work / f"gateway-{member}.conf"
        if not any(re.match(r"Listen\b", line) for line in lines):
            lines = ("Listen = 127.0.0.1:{port}", *lines)
        self.config.write_text("".join(line.format_map(vars(self)) + "\n" for line in lines))

    def start(self) -> None:
        self.launch([self.program, self.config], lambda: "serving" in self.log(), self.env)

    def stop(self) -> None:
        self.check(self.end(signal.SIGTERM), 0)

    def kill(self) -> None:
        self.check(self.end(signal.SIGKILL), -signal.SIGKILL)

    def restart(self) -> None:
        self.stop()
        self.start()

    def broker(self) -> int:
        """The pid of its privileged process."""
        assert self.process
        pid, = children(self.process.pid)
        return pid

    def check(self, status: int | None, expected: int) -> None:
        if status is not None and (status != expected
                                   or re.search("Sanitizer|runtime error", self.log())):
            raise RuntimeError(f"the gateway at {self.address} ended with status {status}:\n"
                               + self.log())

    def paxosctl(self, *arguments: str) -> str:
        return subprocess.run([str(BUILD / "paxosctl"), *arguments], env=self.env, check=True,
                              stdout=subprocess.PIPE, text=True).stdout

    def begin_history(self) -> int:
        """What a restore does, except that no write is lost. Returns the first revision."""
        said = self.paxosctl("--json", "kv", "put", "--reserved", "dlm/history/start", "restore")
        start = int(json.loads(said)["revision"])
        self.fault("restored")
        # A gateway asks for the id when the revision moves, and at most every 10 ms.
        time.sleep(0.02)
        self.paxosctl("kv", "compact", str(start))
        return start

    def fault(self, *orders: str) -> int:
        """See ../lib/fake/README.md. Returns how many requests were hit so far."""
        with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as kernel:
            kernel.connect(self.env["PAXOS_FAKE"])
            for order in orders or ("count",):
                kernel.send(f"fault {order}".encode())
                hits = int(kernel.recv(100))
                assert hits >= 0, order
        return hits


Kind = TypeVar("Kind", bound=Gateway)


class Gateways(Generic[Kind]):
    """The fake kernel with COUNT gateways, each on a host of its own.

    LINES go into each configuration file, where {port} and {spare_port} stand for two free ports
    of that gateway. It listens on the first unless a line sets Listen.
    A subclass sets kind and the default program.
    """

    kind: type[Kind]
    program: Path

    def __init__(self, count: int = 1, *lines: str, program: str | Path | None = None) -> None:
        self.count, self.lines = count, lines
        self.program = Path(program or self.program).absolute()

    def __enter__(self) -> Gateways[Kind]:
        with contextlib.ExitStack() as cleanup:
            self.work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
            self.kernel = kernel = Server(self.work)
            cleanup.callback(kernel.end, signal.SIGKILL)
            kernel.launch([BUILD / "fake/paxos-fake", "--members", str(max(self.count, 3)),
                           self.work], lambda: "ready" in kernel.log())
            self.gateways = [self.kind(self.work, member, self.program, self.lines)
                             for member in range(1, self.count + 1)]
            for gateway in self.gateways:
                cleanup.callback(gateway.stop)
                gateway.start()
            self.hosts = ",".join(gateway.address for gateway in self.gateways)
            self.cleanup = cleanup.pop_all()
        return self

    def __exit__(self, *exception: object) -> None:
        self.cleanup.close()

    def __getitem__(self, index: int) -> Kind:
        return self.gateways[index]

    def __iter__(self) -> Iterator[Kind]:
        return iter(self.gateways)
