# SPDX-License-Identifier: GPL-2.0
"""Processes and files on this machine."""
import os
import pathlib
import subprocess
import tempfile
import time

PATIENCE = 240  # seconds that anything may take; only failures take so long

directory = tempfile.TemporaryDirectory(prefix="paxos-hosts.")
work = pathlib.Path(directory.name)
# Nothing of the user's: no kubeconfig, no proxy, no ETCDCTL_*.
environment = {"PATH": os.environ["PATH"], "HOME": str(work), "TMPDIR": str(work),
               "KUBECONFIG": f"{work}/etc/kubernetes/super-admin.conf"}
daemons = {}


def sh(script):
    """Return the output of a script that must succeed."""
    done = subprocess.run(["bash", "-euo", "pipefail", "-c", script], cwd=work,
                          env=environment, stdin=subprocess.DEVNULL, timeout=PATIENCE,
                          capture_output=True, text=True, errors="replace")
    assert done.returncode == 0, f"{script}\n{done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done.stdout


def start(name, command, **options):
    stop(name)
    with open(work / f"{name}.log", "w") as log:
        daemons[name] = subprocess.Popen(
            command, stdout=log, stderr=log,
            **{"stdin": subprocess.DEVNULL, "cwd": work, "env": environment, **options})


def stop(*names):
    for name in names:
        if daemon := daemons.pop(name, None):
            # scripts/vm has to end its guest.
            daemon.terminate() if name == "guest" else daemon.kill()
            daemon.wait()


def log(name):
    return (work / f"{name}.log").read_text(errors="replace")


def until(condition):
    """Return the first result that is true. A failed assertion counts as false."""
    end = time.monotonic() + PATIENCE
    while True:
        reason = None
        try:
            if result := condition():
                return result
        except (AssertionError, OSError) as error:
            reason = error
        for name, daemon in daemons.items():
            assert daemon.poll() is None, f"{name} has ended:\n{log(name)[-2000:]}"
        if time.monotonic() > end:
            raise AssertionError(f"not within {PATIENCE} s") from reason
        time.sleep(0.3)
