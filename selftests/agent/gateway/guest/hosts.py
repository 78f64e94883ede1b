# SPDX-License-Identifier: GPL-2.0
"""The three hosts in the guest."""
import json
import os
import shlex
import shutil
import socket
from pathlib import Path

import local

TOP = Path(__file__).resolve().parents[4]
ALL = (1, 2, 3)
PORTS = {host: 23790 + host for host in ALL}
SHELL = ("127.0.0.1", 23799)
units = {}


def ports(number):
    """PORTS lead to the first gateway of boot(), which has the number 0, and these to any."""
    return {host: port + 10 * number for host, port in PORTS.items()}


def share(*files):
    """Options for boot() that put FILES into /share, and their libraries into the guest."""
    directory = local.work / "share"
    directory.mkdir()
    for file in files:
        os.chmod(shutil.copy(file, directory), 0o755)
    return f"--share {directory} --libraries {directory}"


def boot(kernel, group, gateways, options=""):
    """GATEWAYS maps their names to their ports. OPTIONS are for scripts/vm."""
    units.update(agent=f"paxosd@{group}", gateway=" ".join(gateways))
    outside = [port for number in range(len(gateways)) for port in ports(number).values()]
    forwards = [f"--forward {outer}:{outer}" for outer in (*outside, SHELL[1])]
    local.sh("PATH=$PATH:/usr/sbin ip link set lo up")
    local.start("guest", f"""scripts/vm --kernel {kernel} --as-built --cpus 1
        --timeout 1800 {options} {" ".join(forwards)}
        -- selftests/agent/gateway/guest/network
        {" ".join(map(str, gateways.values()))}""".split(), cwd=TOP, env=os.environ)


def await_boot():
    local.until(lambda: "serves" in local.log("guest"))


def begin(prelude=""):
    """Start the agents of a new group "one". PRELUDE precedes each host's two steps."""
    await_boot()
    on(1, f"{prelude}\npaxosd config 10.77.0.1 10.77.0.2 10.77.0.3 >/etc/paxos/one.conf")
    for host in 2, 3:
        on(host, f"{prelude}\nscp -p host1:/etc/paxos/one.conf /etc/paxos/")
    for host in ALL:
        on(host, f"{prelude}\npaxosd setup /etc/paxos/one.conf\nsystemctl enable --now paxosd@one")
    for host in ALL:
        on(host, "until paxosctl health; do sleep 0.5; done")
    local.until(lambda: all(status(host)["level"] >= 4 for host in ALL))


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


def write(host, path, data):
    on(host, f"umask 077; mkdir -p {os.path.dirname(path)}; head -c {len(data)} >{path}", data)


def copy(host, path):
    """Copy a file from the local counterpart of its path to a host."""
    write(host, path, (local.work / path[1:]).read_bytes())


def status(host):
    return json.loads(on(host, "paxosctl -j status"))["groups"][0]


def leader(asked=1):
    return status(asked)["leader"]


def others(host):
    return [other for other in ALL if other != host]


def kill(host):
    """It falls silent first, so that no connection is closed."""
    guest(f"scripts/cluster kill {host}")
    on(host, f"systemctl kill {units['gateway']}")


def revive(host):
    guest(f"scripts/cluster start {host}")
    on(host, f"systemctl enable --now {units['agent']} {units['gateway']}")


def logs():
    return guest("tail -n 12 /run/paxos-cluster/*.log")
