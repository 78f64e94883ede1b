#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""lock, elect and queue work hold on for as long as anything of their command can run.

The "plain" tests need no cgroup; root runs them as nobody, who gets none. The "root" tests
need root and cgroup v2. Leases last so long that only a release can pass a lock on.
"""
import contextlib
import fcntl
import os
import pty
import shutil
import subprocess
import sys
from pathlib import Path
from signal import SIGHUP, SIGINT, SIGKILL, SIGSTOP, SIGTERM, SIG_DFL, signal

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "gateway"))
from launch import BUILD, PATIENCE, Server
from testing import cleanup, equal, main, until

KINDS = "lock", "elect", "queue work"
NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] * (os.getuid() == 0)
STAY = "while [ -e stay ]; do sleep 0.05; done 2>/dev/null"
# It holds a lock on "alive" until it ends, which it does when "stay" is removed.
WORKER = f"""#!/bin/sh
exec 8<alive; flock -s 8
trap 'echo $1 >>signalled' TERM HUP INT
echo $$ >$1.pid
{STAY}
"""
SCATTERED = "./worker near & (setsid ./worker far &);"


def cgroup_of(pid):
    mount = "/sys/fs/cgroup/unified" if Path("/sys/fs/cgroup/unified").exists() else "/sys/fs/cgroup"
    return Path(mount + Path(f"/proc/{pid}/cgroup").read_text().partition("0::")[2].strip())


def text(name):
    return Path(name).read_text() if Path(name).exists() else ""


def pid_of(worker):
    return int(until(lambda: text(f"{worker}.pid")))


def kill(how, *pids):
    for pid in pids:
        os.kill(pid, how)


def all_ended():
    with open("alive") as alive, contextlib.suppress(BlockingIOError):
        fcntl.flock(alive, fcntl.LOCK_EX | fcntl.LOCK_NB)
        return True


def below(cgroup):
    return [path for path in cgroup.iterdir() if path.is_dir()]


class Host:
    """A fake kernel, and a directory that every user can work in."""

    def __init__(self, user=NOBODY):
        work = Path.cwd()
        work.chmod(0o777)
        os.umask(0)
        for built in "paxosctl", "fake/preload.so":
            shutil.copy(BUILD / built, work)
        Path("worker").write_text(WORKER)
        Path("worker").chmod(0o755)
        Path("alive").touch()
        self.prefix = list(user)
        self.env = dict(os.environ, LD_PRELOAD=f"{work}/preload.so", PAXOS_FAKE=f"{work}/1")
        kernel = Server(work)
        cleanup.callback(kernel.end, SIGKILL)
        kernel.launch([BUILD / "fake/paxos-fake", work], lambda: "ready" in kernel.log())
        self.round = 0

    def enter_unit(self):
        """Run commands in a cgroup, as systemd does."""
        unit = cgroup_of("self") / f"test-{os.getpid()}"
        unit.mkdir(0o755)
        cleanup.callback(until, lambda: not subprocess.run(
            ["find", unit, "-type", "d", "-delete"], stderr=subprocess.DEVNULL).returncode)
        cleanup.callback((unit / "cgroup.kill").write_text, "1")
        self.prefix[:0] = "sh", "-c", 'echo 0 >"$0"; exec "$@"', str(unit / "cgroup.procs")
        return unit

    def ask(self, words):
        return subprocess.run(["./paxosctl", *words.split()], env=self.env, capture_output=True)

    def start(self, kind, script, ttl="600s", **options):
        """Each call uses a new name."""
        self.round += 1
        self.kind, self.name = kind, f"job{self.round}"
        for old in [*Path().glob("*.pid"), *Path().glob("signalled")]:
            old.unlink()
        Path("stay").touch()
        if kind == "queue work":
            equal(self.ask(f"queue push {self.name} item").returncode, 0)
            kind += " --wait 0 --attempts 1"
        with open("said", "w") as said:
            options = {"stdin": subprocess.DEVNULL, "stdout": said, "stderr": said, **options}
            self.holder = subprocess.Popen(
                [*self.prefix, "./paxosctl", *kind.split(), "--ttl", ttl, self.name, "--",
                 "sh", "-c", script], env=self.env, start_new_session=True,
                preexec_fn=lambda: [signal(number, SIG_DFL) for number in (SIGINT, SIGHUP)],
                **options)
        cleanup.callback(self.holder.wait)
        cleanup.callback(self.holder.kill)
        return self.holder

    def scatter(self, kind, rest="wait", **options):
        """Start workers inside and outside the process group. Returns the holder and its guard."""
        holder = self.start(kind, f"{SCATTERED} {rest}", **options)
        pid_of("far")
        return holder.pid, os.getpgid(pid_of("near"))

    def says(self, words):
        until(lambda: words in text("said") or self.holder.poll() is not None)
        assert words in text("said"), text("said")

    def held(self):
        prefix = f"queue/{self.name}/claim/" if " " in self.kind else f"{self.kind}/{self.name}/"
        return prefix.encode() in self.ask(f"kv get --prefix {prefix}").stdout

    def ends(self, status):
        """A worker's own status does not depend on its command's."""
        equal(self.holder.wait(PATIENCE), 0 if self.kind == "queue work" else status)
        assert all_ended()
        assert not self.held()

    def holds_until_the_workers_end(self, status):
        assert self.held()
        assert not all_ended()
        Path("stay").unlink()
        self.ends(status)


def test_plain_an_exit_waits_for_descendants_and_says_so():
    host = Host()
    for kind, status in ("lock", 7), ("queue work", 7):
        host.scatter(kind, f"exit {status}")
        host.says("(worker), which the command left running")
        host.holds_until_the_workers_end(status)
        equal(text("signalled"), "")
    assert "ended with status 7" in text("said")


def test_plain_an_item_is_acknowledged_only_after_its_descendants():
    host = Host()
    _, guard = host.scatter("queue work", "echo $$ >command.pid")
    command = pid_of("command")
    until(lambda: not Path(f"/proc/{command}").exists())
    assert host.held()
    kill(SIGKILL, guard)
    host.ends(0)
    assert "ended with status 137" in text("said")


def test_plain_a_signal_reaches_each_descendant_once_and_kills_none():
    host = Host()
    for kind, how in zip(KINDS, (SIGTERM, SIGHUP, SIGTERM)):
        holder, _ = host.scatter(kind)
        if kind == "queue work":
            kill(how, holder)
            host.says("a second signal")
        kill(how, holder)
        until(lambda: len(text("signalled").split()) >= 2 or host.holder.poll() is not None)
        if kind == "lock":
            host.says("left running")
        host.holds_until_the_workers_end(128 + how)
        equal(sorted(text("signalled").split()), ["far", "near"])


def test_plain_ctrl_c_reaches_a_daemon_after_the_command_has_used_the_terminal():
    host = Host()
    keyboard, terminal = pty.openpty()
    cleanup.callback(os.close, keyboard)
    cleanup.callback(os.close, terminal)
    host.prefix[:0] = "sh", "-c", 'exec "$@" <>"$0"', os.ttyname(terminal)
    host.start("lock", "read -r line; setsid -f ./worker far")
    os.write(keyboard, b"\n")
    pid_of("far")
    host.says("left running")
    os.write(keyboard, b"\x03")
    until(lambda: text("signalled"))
    host.holds_until_the_workers_end(0)


def test_plain_a_killed_guard_leaves_nothing_behind_but_strangers():
    host = Host()
    host.prefix += "sh", "-c", f'({STAY}; touch "spared$$") & exec "$@"', "sh"
    for kind in KINDS:
        holder, guard = host.scatter(kind)
        kill(SIGKILL, guard)
        host.ends(128 + SIGKILL)
        Path("stay").unlink()
        until(Path(f"spared{holder}").exists)


def test_plain_a_stopped_guard_wakes_up_when_the_holder_is_killed():
    host = Host()
    # The outer lock adopts it, so the kernel does not resume it as an orphaned job.
    host.start("lock", f"./paxosctl lock inner -- sh -c '{SCATTERED} wait' & echo $! >inner.pid")
    pid_of("far")
    kill(SIGSTOP, os.getpgid(pid_of("near")))
    kill(SIGKILL, pid_of("inner"))
    host.ends(0)


def test_plain_the_process_group_dies_with_both_processes():
    host = Host()
    for kind in KINDS:
        holder = host.start(kind, "./worker near; true")
        both = holder.pid, os.getpgid(pid_of("near"))
        kill(SIGSTOP, *both)
        kill(SIGKILL, *reversed(both))
        until(all_ended)


def test_plain_all_is_killed_while_both_processes_are_stopped():
    host = Host()
    kill(SIGSTOP, *host.scatter("lock", ttl="4s"))
    until(all_ended)
    equal(host.holder.wait(PATIENCE), 1)
    host.says("the lock is lost; the command was killed")


def test_plain_descendants_are_killed_when_the_lock_is_lost():
    host = Host()
    host.scatter("lock", "echo $$ >command.pid")
    command = pid_of("command")
    until(lambda: not Path(f"/proc/{command}").exists())
    host.ask("kv del --reserved --prefix lock/")
    host.ends(1)
    host.says("the command was killed")


def test_root_daemons_die_with_every_paxosctl_and_no_cgroup_stays():
    host = Host(user=[])
    unit = host.enter_unit()
    for kind in KINDS:
        host.start(kind, f"./paxosctl lock inner{host.round} -- sh -c '{SCATTERED} wait'; true")
        pid_of("near")
        assert cgroup_of(pid_of("far")).is_relative_to(unit)
        members = [int(pid) for file in unit.rglob("cgroup.procs") for pid in text(file).split()]
        named = []
        for pid in members:
            with contextlib.suppress(OSError):
                named += [pid] * ("paxos" in text(f"/proc/{pid}/cmdline"))
        kill(SIGSTOP, *named)
        # Each guard before its holder, whose death would wake it.
        for pid in sorted(named, reverse=True):
            with contextlib.suppress(ProcessLookupError):
                kill(SIGKILL, pid)
        until(all_ended)
        until(lambda: not below(unit))


def test_root_the_watcher_outlasts_the_stop_of_a_unit():
    host = Host(user=[])
    unit = host.enter_unit()
    both = host.scatter("lock")
    kill(SIGTERM, *map(int, text(unit / "cgroup.procs").split()))
    until(lambda: "far" in text("signalled"))
    assert host.held()
    kill(SIGSTOP, *both)
    kill(SIGKILL, *reversed(both))
    until(all_ended)


def test_root_the_next_command_removes_only_abandoned_cgroups():
    host = Host(user=[])
    unit = host.enter_unit()
    (unit / "paxosctl-dead00/paxosctl-inner0").mkdir(parents=True)
    (unit / "other").mkdir()
    host.scatter("lock")
    used = cgroup_of(pid_of("far"))
    subprocess.run([*host.prefix, "./paxosctl", "lock", "next", "--", "true"], env=host.env,
                   check=True)
    equal(set(below(unit)), {used, unit / "other"})
    host.holds_until_the_workers_end(0)
    equal(below(unit), [unit / "other"])


def test_root_items_share_a_cgroup_until_it_is_killed():
    host = Host(user=[])
    unit = host.enter_unit()
    # On some kernels this spoils clone3() for good.
    (unit / "cgroup.kill").write_text("1")
    for item in "true", "true", "echo 1 >$own/cgroup.kill", "true":
        subprocess.run(["./paxosctl", "queue", "push", "job1", item], env=host.env, check=True,
                       stdout=subprocess.DEVNULL)
    host.start("queue work", f"own={unit}/$(sed -n 's,^0::.*/,,p' /proc/self/cgroup);"
               'echo $own >>used; read -r item; [ "$item" = item ] || eval "$item"')
    host.ends(0)
    used = text("used").split()
    equal([used.index(path) for path in used], [0, 0, 0, 3, 3])
    equal(below(unit), [])


def start_as_another_user(host):
    """As with sudo, paxosctl may not signal the worker."""
    host.prefix += "--inh-caps=+setuid", "--ambient-caps=+setuid"
    host.start("lock", "echo $PPID >guard.pid; setpriv --reuid=65533 ./worker near; true")
    pid_of("near")
    kill(SIGKILL, pid_of("guard"))


def test_root_what_cannot_be_killed_keeps_the_lock():
    host = Host()
    start_as_another_user(host)
    host.says(f"cannot kill process {pid_of('near')} (worker)")
    host.holds_until_the_workers_end(128 + SIGKILL)


def test_root_a_delegated_cgroup_kills_processes_of_other_users():
    host = Host()
    unit = host.enter_unit()
    for path in unit, unit / "cgroup.procs":
        os.chown(path, 65534, 65534)
    start_as_another_user(host)
    host.ends(128 + SIGKILL)


if sys.argv[1:] == ["--offered"]:
    sys.exit(0 if os.getuid() == 0 and os.access(cgroup_of("self") / "cgroup.procs", os.W_OK) else 4)
main(globals())
