# SPDX-License-Identifier: GPL-2.0
"""Runs the steps in order, and prints TAP. usage: main.py KERNEL RELEASED-FILE..."""
import contextlib
import itertools
import json
import sys

import hosts
import local
import tap
from consul import Consul
from etcd import Etcd
from load import Load
from zookeeper import ZooKeeper

KINDS = {"etcd": Etcd, "zookeeper": ZooKeeper, "consul": Consul}
UNITS = " ".join(f"paxos-{name}" for name in KINDS)
RELEASED = "export PATH=/share:$PATH"

gateways = {name: kind(hosts.ports(number)) for number, (name, kind) in enumerate(KINDS.items())}
loads = {name: Load(gateway) for name, gateway in gateways.items()}
old = list(hosts.ALL)
served = {}
rounds = itertools.count()


def await_gateways(*which):
    for host, gateway in itertools.product(which, gateways.values()):
        local.until(lambda: gateway.is_serving(host))


def check_builds():
    for host in hosts.ALL:
        programs = hosts.guest(f"""cd /run/paxos-cluster
            for file in {host}.pid paxos-*-{host}.pid; do readlink /proc/$(<$file)/exe; done""")
        assert [it.startswith("/share/") for it in programs.split()] == [host in old] * 4, programs


def all_serve(name, expected):
    for host in hosts.ALL:
        got = gateways[name].served(host)
        for part in {*got, *expected}:
            pair = got.get(part), expected.get(part)
            assert pair[0] == pair[1], f"{name} on host {host}: {part[:100]}\n{difference(*pair)}"


def difference(got, expected):
    texts = repr(got), repr(expected)
    at = next(at for at, pair in enumerate(itertools.zip_longest(*texts)) if len(set(pair)) > 1)
    return "got      {}\nexpected {}".format(*(text[max(0, at - 150):at + 150] for text in texts))


def go_on():
    check_builds()
    for name, gateway in gateways.items():
        all_serve(name, served[name])
        gateway.carry_on()
        for host in hosts.ALL:
            gateway.cross(host, host % 3 + 1, f"round{next(rounds)}")
            if loads[name].acknowledged:
                loads[name].check(host)
        served[name] = gateway.served(1)
        all_serve(name, served[name])


@contextlib.contextmanager
def under_load(one, other):
    with contextlib.ExitStack() as stack:
        for load in loads.values():
            stack.enter_context(load.through(one, other))
        await_progress()
        yield
        await_progress()
    print("# writes so far:", {name: dict(load.outcomes) for name, load in loads.items()})


def await_progress():
    for load in loads.values():
        load.await_progress()


def upgrade(host):
    with under_load(*hosts.others(host)):
        hosts.on(host, f"systemctl stop {UNITS} paxosd@one")
        await_progress()
        # The changelog's step. paxos-etcd needs none, because its authentication is on.
        hosts.on(host, "echo 'AllowAnonymous = yes' >>/etc/paxos/zookeeper.conf")
        hosts.on(host, f"systemctl enable --now paxosd@one {UNITS}")
        await_gateways(host)
    old.remove(host)
    go_on()


def old_follower():
    leader = local.until(hosts.leader)
    return next(host for host in old if host != leader)


def the_released_gateways_write_data():
    hosts.await_boot()
    hosts.guest("rmmod paxos_kv paxos; insmod /share/paxos.ko; insmod /share/paxos_kv.ko")
    hosts.begin(RELEASED)
    for host in hosts.ALL:
        for name, kind in KINDS.items():
            hosts.write(host, f"/etc/paxos/{name}.conf", kind.SETTINGS.format(host=host).encode())
        hosts.on(host, f"{RELEASED}; systemctl enable --now {UNITS}")
    await_gateways(*hosts.ALL)
    for name, gateway in gateways.items():
        gateway.fill()
        served[name] = gateway.served(1)
    go_on()


def one_new_and_two_old_hosts_serve_the_same():
    upgrade(old_follower())


def two_new_hosts_and_an_old_one_serve_the_same():
    upgrade(old_follower())


def check_privileges():
    """The gateways are not root, and have no capabilities."""
    found = hosts.guest("""cd /run/paxos-cluster
        for file in paxos-*-?.pid; do
            awk '/^(Uid|CapPrm):/ { print $2 }' /proc/$(<$file)/status
        done""").split()
    assert "0" not in found[::2] and found[1::2] == ["0" * 16] * 9, found


def three_new_hosts_serve_the_same():
    upgrade(*old)
    check_privileges()


def they_serve_the_same_with_the_new_modules():
    for host in hosts.ALL:
        hosts.kill(host)
    hosts.guest("rmmod paxos_kv paxos; modprobe paxos_kv")
    for host in hosts.ALL:
        hosts.revive(host)
    await_gateways(*hosts.ALL)
    check_privileges()
    go_on()


def highest_level():
    return json.loads(hosts.on(1, "paxosctl -j level"))["all_know"]


def they_serve_the_same_at_the_highest_feature_level():
    level = local.until(highest_level)
    local.until(lambda: all(hosts.status(host)["level"] == level for host in hosts.ALL))
    print(f"# level {level}")
    go_on()


def the_kernel_has_not_complained():
    hosts.shut_down()


with tap.run():
    hosts.boot(sys.argv[1], "one", {f"paxos-{name}": kind.PORT for name, kind in KINDS.items()},
               hosts.share(*sys.argv[2:]))
    # Each test relies on the state that the one before has left.
    for test in (the_released_gateways_write_data, one_new_and_two_old_hosts_serve_the_same,
                 two_new_hosts_and_an_old_one_serve_the_same, three_new_hosts_serve_the_same,
                 they_serve_the_same_with_the_new_modules,
                 they_serve_the_same_at_the_highest_feature_level, the_kernel_has_not_complained):
        if not tap.check(test):
            break
