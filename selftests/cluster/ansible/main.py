# SPDX-License-Identifier: GPL-2.0
import os
import re
import shutil
import sys
from pathlib import Path

import hosts
import local
import tap

HERE = Path(__file__).resolve().parent
local.PATIENCE = 900  # Python is slow under emulation


def share_python():
    library = Path(os.__file__).parent
    extensions = [*library.glob("lib-dynload/_ctypes.*"), *library.glob("lib-dynload/_hashlib.*")]
    options = hosts.share(sys.executable, *extensions)
    shutil.copytree(library, local.work / "share/lib" / library.name,
                    ignore=shutil.ignore_patterns("test", "config-*"))
    return options


def play():
    """Return how many tasks have changed each host."""
    said = local.sh(f"""LC_ALL=C.UTF-8 PYTHONPATH={os.environ["PYTHONPATH"]} \
        PYTHONDONTWRITEBYTECODE=1 ANSIBLE_CONNECTION_PLUGINS={HERE}/connection \
        ANSIBLE_REMOTE_TMP=/tmp/ansible ansible-playbook -i inventory -c guest \
        -e ansible_python_interpreter=/share/python3 playbook.yml""")
    return [int(count) for count in re.findall(r"^host\d +: ok=\d+ +changed=(\d+)", said, re.M)]


def the_playbook_founds_a_cluster():
    page = (hosts.TOP / "agent/docs/install.md").read_text()
    (local.work / "playbook.yml").write_text(page.split("```yaml\n")[1].split("```")[0])
    (local.work / "inventory").write_text("[paxos]\nhost[1:3]\n")
    local.sh(f"{hosts.TOP}/build/paxosd config 10.77.0.1 10.77.0.2 10.77.0.3 >one.conf")
    hosts.await_boot()
    assert play() == [4, 4, 4]
    local.until(lambda: hosts.on(2, "paxosctl kv put key kept"))


def a_second_run_changes_nothing():
    assert play() == [0, 0, 0]


def a_third_restores_a_wiped_host():
    hosts.on(1, """systemctl kill paxosd@one; paxosctl group del 1
        rm -r /etc/paxos/one.conf /etc/paxos/*.enabled /var/lib/paxos/1""")
    assert play() == [4, 0, 0]
    local.until(lambda: hosts.status(1)["voters"] == 3)
    hosts.guest("scripts/cluster kill 2")
    assert "kept" in local.until(lambda: hosts.on(1, "paxosctl kv get key"))


def the_kernel_has_not_complained():
    hosts.shut_down()


with tap.run():
    hosts.boot(sys.argv[1], "one", {}, share_python())
    for test in (the_playbook_founds_a_cluster, a_second_run_changes_nothing,
                 a_third_restores_a_wiped_host, the_kernel_has_not_complained):
        if not tap.check(test):
            break
