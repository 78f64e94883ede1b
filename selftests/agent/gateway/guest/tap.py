# SPDX-License-Identifier: GPL-2.0
"""Runs tests, and prints TAP."""
import contextlib
import signal
import sys
import time
import traceback
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "lib"))
import hosts
import local
from selftest import report, verdicts


def explain(daemons):
    """The cause comes last, because the runner repeats only the last lines."""
    said, cause = "", traceback.format_exc()[-6000:]
    for name in daemons:
        if name in local.daemons:
            said += "\n".join(local.log(name).splitlines()[-10:]) + "\n"
    try:
        said += hosts.logs()
    except (AssertionError, OSError):
        said += local.log("guest")
    for line in said.splitlines() + cause.splitlines():
        print("#", line[:400])


def check(test, *daemons):
    """A failure shows the logs of the hosts, and of these local daemons."""
    begun, good = time.monotonic(), True
    try:
        test()
    except Exception:
        explain(daemons)
        good = False
    report(good, test.__name__.replace("_", " "))
    print(f"# {time.monotonic() - begun:.0f} s")
    return good


@contextlib.contextmanager
def run():
    """Afterwards, stop all processes, print the sum, and exit."""
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    try:
        yield
    finally:
        local.stop(*local.daemons)
        local.directory.cleanup()
    print(f"{verdicts.count(True)} passed, {verdicts.count(False)} failed")
    sys.exit(not all(verdicts))
