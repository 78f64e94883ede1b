# SPDX-License-Identifier: GPL-2.0
"""The three hosts in the guest."""
import json
import os
import shlex
import shutil
import socket

import local

ALL = (1, 2, 3)
SHELL = ("127.0.0.1", 23799)


def boot(kernel):
    forwards = [f"--forward {port}:{port}" for port in (23791, 23792, 23793, SHELL[1])]
    local.start("guest", f"""scripts/vm --kernel {kernel} --as-built --cpus 1 --mem 2560
        --timeout 1800 --with {shutil.which("etcd")} {" ".join(forwards)}
        -- selftests/agent/gateway/kubernetes/guest""".split(), cwd=None, env=os.environ)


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
    on(host, "systemctl kill paxos-etcd")


def revive(host):
    guest(f"scripts/cluster start {host}")
    on(host, "systemctl enable --now paxosd@kubernetes paxos-etcd")


def logs():
    return guest("tail -n 12 /run/paxos-cluster/*.log")
