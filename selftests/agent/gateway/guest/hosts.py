# SPDX-License-Identifier: GPL-2.0
"""The three hosts in the guest."""
import json
import os
import shlex
import socket

import local

ALL = (1, 2, 3)
PORTS = {host: 23790 + host for host in ALL}
SHELL = ("127.0.0.1", 23799)
units = {}


def boot(kernel, group, gateway, port, options=""):
    """PORTS lead to the gateway's PORT. OPTIONS are for scripts/vm."""
    units.update(agent=f"paxosd@{group}", gateway=gateway)
    forwards = [f"--forward {outer}:{outer}" for outer in (*PORTS.values(), SHELL[1])]
    local.sh("ip link set lo up")
    local.start("guest", f"""scripts/vm --kernel {kernel} --as-built --cpus 1
        --timeout 1800 {options} {" ".join(forwards)}
        -- selftests/agent/gateway/guest/network {port}""".split(), cwd=None, env=os.environ)


def await_boot():
    local.until(lambda: "serves" in local.log("guest"))


def shut_down():
    """Fails if the guest's kernel has complained."""
    with socket.create_connection(SHELL) as shell:
        shell.sendall(b"echo end >/run/end; exit\n")
        status = local.daemons["guest"].wait(local.PATIENCE)
    assert status == 0, local.log("guest")


def guest(script, data=b""):
    """Return the output of a script that must succeed. It may read DATA."""
    line = f'bash -ec {shlex.quote(script)} 2>&1; echo " $?"; exit\n'
    with socket.create_connection(SHELL, local.PATIENCE) as shell:
        shell.sendall(line.encode() + data)
        output, _, status = shell.makefile(errors="replace").read().rpartition(" ")
    assert status == "0\n", f"{script}\n{output}"
    return output


def on(host, script, data=b""):
    return guest(f"N={host} ip netns exec paxos-{host} bash -ec {shlex.quote(script)}", data)


def copy(host, path):
    """Copy a file from the local counterpart of its path to a host."""
    data = (local.work / path[1:]).read_bytes()
    on(host, f"umask 077; mkdir -p {os.path.dirname(path)}; head -c {len(data)} >{path}", data)


def leader(asked=1):
    return json.loads(on(asked, "paxosctl -j status"))["groups"][0]["leader"]


def kill(host):
    """It falls silent first, so that no connection is closed."""
    guest(f"scripts/cluster kill {host}")
    on(host, f"systemctl kill {units['gateway']}")


def revive(host):
    guest(f"scripts/cluster start {host}")
    on(host, f"systemctl enable --now {units['agent']} {units['gateway']}")


def logs():
    return guest("tail -n 12 /run/paxos-cluster/*.log")
