#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""paxosctl bench on the fake kernel."""
import json
import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "gateway"))
from launch import BUILD, PATIENCE, Gateway, Server
from testing import cleanup, equal, main, until


class Host(Gateway):
    """A host whose gateway is never started."""

    def ask(self, words: str) -> list[Any]:
        return [json.loads(line) for line in self.paxosctl("-j", *words.split()).splitlines()]

    def keys(self) -> list[Any]:
        return self.ask("kv get --prefix")

    def status(self) -> Any:
        return self.ask("kv status")[0]

    def bench(self, words: str, stderr: int = subprocess.PIPE) -> "subprocess.Popen[str]":
        process = cleanup.enter_context(subprocess.Popen(
            [str(self.program), "bench", *words.split()], env=self.env, text=True,
            stdout=subprocess.PIPE, stderr=stderr,
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)))
        cleanup.callback(process.kill)
        return process

    def running_bench(self, words: str = "") -> "subprocess.Popen[str]":
        self.fault("delayed txn 100", "delayed get 100")
        process = self.bench(f"-d 60s {words}")
        until(self.keys)
        return process


def start() -> list[Host]:
    work = Path.cwd()
    kernel = Server(work)
    cleanup.callback(kernel.end, signal.SIGKILL)
    kernel.launch([BUILD / "fake/paxos-fake", work], lambda: "ready" in kernel.log())
    return [Host(work, member, BUILD / "paxosctl", []) for member in (1, 2)]


def ends(process: "subprocess.Popen[str]", status: int, complaint: str = "") -> str:
    output, errors = process.communicate(timeout=PATIENCE)
    assert complaint in errors if complaint else not errors, errors
    equal(process.returncode, status)
    return output


def test_quick_it_measures_and_leaves_only_the_keys_of_users() -> None:
    host, _ = start()
    for key in "bench", "bench/", "bench/0":
        host.ask(f"kv put {key} mine")
    before = host.keys()
    rows = host.ask("bench -n 100 -p 8 -s 1K -d 60s")
    equal([(row["operation"], row["parallel"]) for row in rows],
          [("put", 1), ("put", 8), ("get", 1), ("get", 8)])
    for row in rows:
        equal([row[key] for key in ("requests", "size", "limit", "leads", "p999_ns")],
              [100, 1024, "count", True, None])
        times = [row[f"{name}_ns"] for name in ("p50", "p90", "p99", "max", "elapsed")]
        equal(times, sorted(times))
        assert abs(row["per_second"] - 100e9 / row["elapsed_ns"]) < 0.01
    assert host.status()["used"] > 200 * 1024
    equal(host.keys(), before)
    equal(host.ask("kv lease list"), [])


def test_quick_it_names_the_leader_and_shows_progress_only_on_a_terminal() -> None:
    leader, follower = start()
    assert "this host leads" in ends(leader.bench("-n 2 -s 0"), 0)
    screen, terminal = os.openpty()
    cleanup.callback(os.close, screen)
    assert "follows member 1" in ends(follower.bench("-n 2", terminal), 0)
    os.close(terminal)
    assert b"put, 1 in flight" in os.read(screen, 4096)


def test_quick_time_and_bytes_in_flight_are_bounded() -> None:
    host, _ = start()
    rows = host.ask("bench get -n 1000000 -d 1ms -s 1M")
    equal([(row["limit"], row["parallel"]) for row in rows], [("time", 1), ("time", 3)])


def test_quick_no_number_of_runs_fills_the_store() -> None:
    host, _ = start()
    host.ask("kv limit 1M")
    host.ask("kv history all")
    equal({row["limit"] for row in host.ask("bench put -d 60s")}, {"space"})
    assert host.status()["used"] <= 2**20 / 8
    until(lambda: host.bench("put -s 4K").wait())
    before = host.status()
    assert before["used"] <= 2**20 * 2 / 3
    ends(host.bench("put -s 4K"), 1, "the store can spare")
    equal(host.status(), before)


def test_quick_the_log_is_bounded_in_whole_blocks() -> None:
    host, _ = start()
    host.ask("kv limit 2G")
    rows = host.ask("bench put -n 1000000 -d 60s -s 4K")
    equal([(row["limit"], row["requests"]) for row in rows], [("space", 2**27 // 8192)] * 2)


def test_quick_it_stops_if_others_fill_the_store() -> None:
    host, other = start()
    process = host.running_bench("-s 0")
    other.ask("kv limit 1M")
    Path("value").write_bytes(b"x" * 700 * 1024)
    other.ask("kv put mine -f value")
    ends(process, 1, "two thirds full")
    equal([pair["key"] for pair in other.keys()], ["mine"])


def test_quick_a_signal_removes_the_keys() -> None:
    host, _ = start()
    for number in signal.SIGINT, signal.SIGTERM:
        process = host.running_bench()
        process.send_signal(number)
        ends(process, -number)
        equal(host.keys(), [])


def test_quick_failures_are_not_measured() -> None:
    host, _ = start()
    process = host.running_bench()
    host.fault("none", "late txn 100")
    equal(ends(process, 1, "unknown"), "")
    host.fault("release", "none")
    equal(host.keys(), [])
    process = host.running_bench("get")
    host.ask("kv del --prefix bench/")
    equal(ends(process, 1, "its key was deleted"), "")
    host.fault("none", "cut")
    equal(ends(host.bench("-t 100ms"), 2, "2 needed"), "")


def test_quick_bad_input_is_quoted_and_good_input_completed() -> None:
    host, _ = start()
    for words in "del", "-s 2M", "-s x", "-p 0", "-p 257", "-n 0", "-n 1000001", "-d 61s":
        ends(host.bench(words), 1, f"'{words.split()[-1]}'")
    equal(host.paxosctl("--complete", "bench", "p"), "put\n")
    equal(host.paxosctl("--complete", "bench", "--d"), "--duration\n")


def test_slow_the_keys_expire_after_sigkill() -> None:
    host, _ = start()
    host.running_bench().kill()
    until(lambda: not host.keys())


def test_slow_a_row_may_outlast_the_lease() -> None:
    host, _ = start()
    host.fault("delayed txn 100")
    equal(host.ask("bench put -p 1 -d 12s")[0]["limit"], "time")


main(globals())
