#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Workers, the commands that look at and delete items, and the Python example, on the fake kernel."""
import json
import os
import subprocess
import sys
from pathlib import Path
from signal import SIGKILL, SIGTERM
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "gateway"))
from launch import BUILD, PATIENCE, Server
from testing import cleanup, equal, main, until

TOP = Path(__file__).resolve().parents[3]
WAITS = "echo $$ >pid; while [ ! -e go ]; do sleep 0.05; done; cat >>done"


class Host:
    def __init__(self) -> None:
        work = Path.cwd()
        self.env = dict(os.environ, LD_PRELOAD=f"{BUILD}/fake/preload.so", PAXOS_FAKE=f"{work}/1",
                        LD_LIBRARY_PATH=str(BUILD))
        kernel = Server(work)
        cleanup.callback(kernel.end, SIGKILL)
        kernel.launch([BUILD / "fake/paxos-fake", work], lambda: "ready" in kernel.log())

    def run(self, words: str, *more: str, status: int = 0, says: str = "") -> str:
        done = subprocess.run([BUILD / "paxosctl", *words.split(), *more], env=self.env, text=True,
                              capture_output=True, timeout=PATIENCE, check=False)
        assert done.returncode == status and says in done.stderr, done
        assert all(line.isprintable() for line in (done.stdout + done.stderr).split("\n")), done
        return done.stdout

    def push(self, names: str, options: str = "") -> None:
        for name in names:
            self.run(f"queue push {options} --id {name} q {name.upper()}")

    def pop(self) -> str:
        return " ".join(self.run("queue pop --ttl 600s q").split()[:2])

    def shown(self, *fields: str, words: str = "q") -> list[tuple[Any, ...]]:
        rows = map(json.loads, self.run(f"-j queue show {words}").splitlines())
        return [tuple(row[field] for field in fields) for row in rows]

    def work(self, script: str, options: str = "--attempts 1") -> subprocess.Popen[bytes]:
        with open("said", "wb") as said:
            worker = subprocess.Popen([BUILD / "paxosctl", "queue", "work", "--ttl", "600s",
                                       *options.split(), "q", "--", "sh", "-c", script],
                                      env=self.env, stderr=said)
        cleanup.callback(worker.wait)
        cleanup.callback(worker.kill)
        return worker


def stopping(host: Host, script: str = WAITS) -> subprocess.Popen[bytes]:
    """A worker that has got one signal, amid the first of two items."""
    host.push("ab")
    worker = host.work(script)
    until(lambda: Path("pid").exists() and Path("pid").read_text())
    worker.terminate()
    until(lambda: "stopping after item a" in Path("said").read_text() or worker.poll() is not None)
    return worker


def test_a_stopped_worker_finishes_its_job_and_takes_no_other() -> None:
    host = Host()
    worker = stopping(host)
    Path("go").touch()
    equal(worker.wait(PATIENCE), 0)
    equal(Path("done").read_text(), "A")
    equal(host.shown("id", "deliveries"), [("b", 0)])


def test_a_job_that_then_fails_by_itself_has_had_its_attempt() -> None:
    host = Host()
    worker = stopping(host, f"{WAITS}; exit 3")
    Path("go").touch()
    equal(worker.wait(PATIENCE), 0)
    equal(host.shown("id", "reason", words="--dead q"), [("a", "attempt 1 ended with status 3")])


def test_a_second_signal_costs_the_item_neither_an_attempt_nor_its_position() -> None:
    host = Host()
    worker = stopping(host, f"trap 'exit 1' TERM; {WAITS}")
    worker.terminate()
    equal(worker.wait(PATIENCE), 0)
    equal(host.shown("id", "state", "deliveries"), [("a", "ready", 0), ("b", "ready", 0)])


def test_nor_does_a_signal_that_the_job_gets_too() -> None:
    host = Host()
    worker = stopping(host)
    os.kill(int(Path("pid").read_text()), SIGTERM)
    equal(worker.wait(PATIENCE), 0)
    equal(host.shown("id", "state", "deliveries"), [("a", "ready", 0), ("b", "ready", 0)])


def test_a_job_that_exceeds_its_time_limit_fails_whatever_its_status() -> None:
    host = Host()
    host.push("a")
    worker = host.work(f"trap 'exit 0' TERM; {WAITS}", "--attempts 1 -w 0 --time-limit 300ms")
    equal(worker.wait(PATIENCE), 0)
    [(reason,)] = host.shown("reason", words="--dead q")
    assert reason.startswith("attempt 1 exceeded the time limit"), reason


def test_without_a_limit_on_attempts_a_delay_makes_up_for_nothing() -> None:
    host = Host()
    host.push("a")
    for _ in range(3):
        host.run(f"queue release q {host.pop()}")
    host.run("queue work -w 0 --attempts 0 --delay 100s q -- false", says="the next is in 800.0 s")


def fill(host: Host) -> None:
    host.push("zyxw")
    host.run(f"queue release --dead q {host.pop()} --reason", "no \033[2J route")
    host.run(f"queue release --delay 1h q {host.pop()}")
    host.pop()
    host.push("v", "--delay 7d")
    host.push("a")


def test_items_are_shown_in_order_without_a_change() -> None:
    host = Host()
    fill(host)
    before = host.run("kv get --prefix")
    equal(host.shown("id", "state", "deliveries"), [
        ("x", "claimed", 1), ("w", "ready", 0), ("a", "ready", 0), ("y", "delayed", 1),
        ("v", "delayed", 0), ("z", "dead", 1)])
    [(left,)] = host.shown("due_in_s", words="q v")
    assert 6 * 86400 < left <= 7 * 86400 + 1, left
    equal(host.shown("reason", "value", words="q z"), [("no \033[2J route", "Z")])
    assert r"no \x1b[2J route" in host.run("queue show q")
    equal(host.run("queue show --raw q y"), "Y")
    host.run("queue show q nothing", status=1, says="has no item 'nothing'")
    host.run("queue show --raw q", status=1, says="needs an ID")
    host.run("queue release --reason why q x 1", status=1, says="add --dead")
    equal(host.run("kv get --prefix"), before)


def test_any_item_can_be_deleted_unless_it_is_claimed() -> None:
    host = Host()
    fill(host)
    for odd, given in ("a\nb", r"a\nb"), (r"c\nd", r"c\nd"):
        host.run("queue push q odd --id", odd)
        host.run("queue delete q", given)
    host.run("queue delete q x", status=1, says="being worked on")
    for name in "zywva":
        host.run("queue delete q", name)
    host.run("queue delete q a", status=1, says="has no item")
    equal({line.split()[0][-2:] for line in host.run("kv get --prefix").splitlines()}, {"/x"})


def test_an_id_is_unescaped_only_if_it_would_be_printed_that_way() -> None:
    host = Host()
    host.push("A")
    host.run("queue push q odd --id", r"\x41")
    host.run("queue delete q", r"A\x00z", status=1, says="has no item")
    host.run("queue delete q", r"\x41")
    equal(host.shown("id"), [("A",)])


def test_items_and_dead_letters_are_purged_separately() -> None:
    host = Host()
    fill(host)
    host.run("kv txn --reserved then", *(word for n in range(100) for part in ("item", "order")
                                         for word in ("put", f"queue/q/{part}/{n}", "")))
    host.run("kv put queue/q/order/not/ours 1")
    equal(host.run("queue purge q"), "items deleted: 104\n")
    equal(host.shown("id"), [("x",), ("z",)])
    equal(json.loads(host.run("-j queue purge --dead q")), {"deleted": 1})
    equal([line.split()[0] for line in host.run("kv get --prefix").splitlines()],
          [f"queue/q/{key}" for key in ("claim/x", "item/x", "order/not/ours", "order/x")])


def test_delays_can_be_ended() -> None:
    host = Host()
    fill(host)
    equal(host.run("queue retry --delayed q"), "delayed items returned to the queue: 2\n")
    equal(host.shown("id", "state")[1:], [*((name, "ready") for name in "wavy"), ("z", "dead")])


def test_the_python_example_works_a_queue() -> None:
    host = Host()
    host.push("a")
    equal(subprocess.check_output([sys.executable, TOP / "agent/lib/examples/jobs.py", "q", "b", "é"],
                                  env=host.env, text=True), "b'a' b'A'\nb'b' b'\\xc3\\xa9'\n")
    equal(host.run("kv get --prefix"), "")


main(globals())
