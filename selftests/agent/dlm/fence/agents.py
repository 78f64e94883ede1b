#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""Debian's fence agents, called as paxos-dlm calls them, against rack.py. Prints TAP.

usage: agents.py SWITCH_OFF
"""

import os
import pathlib
import socket
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "lib"))
import rack  # noqa: E402
import selftest  # noqa: E402

HERE = pathlib.Path(__file__).resolve().parent
# Host 2 is called beta, but the second machine is another one.
MACHINES = ("gamma", "alpha", "beta")
TESTS = []


def test(function):
    TESTS.append(function)
    return function


def fence(agent, port, *options, name="beta"):
    """Fence host 2. Returns whether that was confirmed, and what the agent said."""
    done = subprocess.run(
        [sys.argv[1], "2", name, f"{agents}/usr/sbin/{agent}", f"ipport={port}",
         "username=admin", f"password={rack.PASSWORD}", "power_wait=0",
         "login_timeout=50", "shell_timeout=50", "power_timeout=50", *options],
        env={**os.environ, "PYTHONPATH": f"{agents}/usr/share/fence"},
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    assert done.returncode in (0, 1), done.stdout
    assert "Traceback" not in done.stdout, done.stdout
    return done.returncode == 0, done.stdout


def virsh(port, *options, **host):
    return fence("fence_virsh", port, "ip=127.0.0.1", f"ssh_path={work}/ssh",
                 *options, **host)


def ipmilan(port, *options, **host):
    return fence("fence_ipmilan", port, "ip={name}-ipmi",
                 f"ipmitool_path={work}/ipmitool", *options, **host)


def virt(port, *options, **host):
    """fence_xvm is a link to this program, and differs only in its use of multicast."""
    return fence("fence_virt", port, "ipaddr=127.0.0.1", "auth=none", "hash=none",
                 *options, **host)


def expect(result, confirmed, words):
    assert result[0] == confirmed and words in result[1], result


@test
def the_machine_with_the_name_of_the_host_is_switched_off():
    for agent in virsh, ipmilan:
        with rack.Rack(*MACHINES) as machines:
            expect(agent(machines.port), True, "Powered OFF")
            assert machines.off == {"beta"}, machines.off


@test
def an_option_replaces_the_plug_under_either_name():
    for option, victim in ("plug={id}", "alpha"), ("port=vm-{name}", "vm-beta"):
        with rack.Rack(*MACHINES, "vm-beta") as machines:
            expect(virsh(machines.port, option), True, "Powered OFF")
            assert machines.off == {victim}, machines.off


@test
def fence_virt_gets_one_plug_under_any_name():
    for options, victim in (([], "beta"), (["plug=vm-{name}"], "vm-beta"),
                            (["plug=alpha", "Port=vm-{name}"], "vm-beta"),
                            (["domain=vm-{name}"], "vm-beta")):
        with rack.Rack(*MACHINES, "vm-beta", session=rack.VirtSession) as machines:
            expect(virt(machines.port, *options), True, "")
            assert machines.off == {victim}, machines.off
            expect(virt(machines.port, *options, name="delta"), False, "Operation failed")


@test
def no_option_confirms_a_machine_that_still_runs():
    for agent, session, options in (
            (ipmilan, rack.Session, ["action=status", "action=metadata", "help=0", "version=1"]),
            (virsh, rack.Session, ["missing_as_off=0 plug=delta"]),
            (virt, rack.VirtSession, ["ACTION=on", "option=status", "action=validate-all"])):
        with rack.Rack(*MACHINES, session=session) as machines:
            for option in options:
                expect(agent(machines.port, *option.split()), False, "FenceOption must be")


@test
def a_reboot_is_confirmed_only_after_the_machine_was_off():
    with rack.Rack(*MACHINES) as machines:
        expect(ipmilan(machines.port, "action=reboot", "method=cycle"), True, "Rebooted")
        assert machines.was_off == {"beta"}, machines.was_off


@test
def a_machine_that_is_already_off_is_confirmed():
    for agent in virsh, ipmilan:
        with rack.Rack(*MACHINES) as machines:
            machines.off.add("beta")
            expect(agent(machines.port), True, "Already OFF")
            assert machines.off == {"beta"}, machines.off


@test
def an_unknown_machine_is_not_confirmed():
    with rack.Rack(*MACHINES) as machines:
        expect(virsh(machines.port, name="delta"), False, "existing name")
        assert not machines.off, machines.off


@test
def a_wrong_password_is_not_confirmed():
    for agent, words in (virsh, "Unable to connect/login"), (ipmilan, "Failed"):
        with rack.Rack(*MACHINES) as machines:
            expect(agent(machines.port, "password=wrong"), False, words)
            assert not machines.off, machines.off


@test
def an_unreachable_device_is_not_confirmed():
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        expect(virsh(deaf.getsockname()[1]), False, "Unable to connect/login")
        expect(ipmilan(deaf.getsockname()[1]), False, "Failed")


if not __debug__:
    sys.exit("these tests need assertions: unset PYTHONOPTIMIZE")
agents = subprocess.check_output([HERE / "unpack-agents"], text=True).strip()
with tempfile.TemporaryDirectory() as work:
    for program in "ssh", "ipmitool":
        script = pathlib.Path(work, program)
        script.write_text(f'#!/bin/sh\nexec "{HERE}/rack.py" {program} "$@"\n')
        script.chmod(0o700)
    selftest.run_tests(TESTS)
