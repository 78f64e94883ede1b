# SPDX-License-Identifier: GPL-2.0
"""Runs the code blocks of kubernetes.md, so that the page is what gets tested."""
import pathlib
import re

import hosts
import local

TEXT = pathlib.Path("agent/docs/kubernetes.md").read_text()
PROMPTS = {"host1": (1,), "others": (2, 3), "all": hosts.ALL}


def block(heading, number=0):
    section = TEXT.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"^```\n(.*?)^```$", section, re.M | re.S)[number]


def localized(text):
    """Give it the addresses and paths that this machine has for them."""
    text = re.sub(r"10\.77\.0\.(\d):2379", r"127.0.0.1:2379\1", text)
    return re.sub(r"/etc/kubernetes|/var/backups", rf"{local.work}\g<0>", text)


def commands(heading, number=0):
    """Return pairs of prompt and command."""
    text = block(heading, number).replace("\\\n", "")
    return [line.split("# ", 1) for line in text.splitlines()]


def variables():
    return commands("Monitoring")[0][1]


def run(heading, number=0):
    """Run a block's commands on the hosts that their prompts name. ID is what restore has printed."""
    output = ""
    for prompt, command in commands(heading, number):
        command = re.sub(r"ID$", lambda _: re.search(r"rejoin -c \S+ (\w+)", output)[1], command)
        for host in PROMPTS[prompt]:
            output = hosts.on(host, f"{variables()}; {command}")


def run_here(heading):
    """Run them on this machine: the guest has no programs of etcd or Kubernetes."""
    return local.sh(localized("\n".join([variables()] + [c for _, c in commands(heading)])))


def etcdctl(arguments, host):
    return local.sh(localized(f"{variables()}; ETCDCTL_ENDPOINTS=https://10.77.0.{host}:2379 "
                              f"etcdctl --dial-timeout=30s --command-timeout=60s {arguments}"))
