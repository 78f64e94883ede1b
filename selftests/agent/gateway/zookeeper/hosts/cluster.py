# SPDX-License-Identifier: GPL-2.0
"""The gateways in the guest, and sessions that do only what a test says."""
import threading
import time

import hosts
import local
import raw

ADDRESSES = ",".join(f"127.0.0.1:{port}" for port in hosts.PORTS.values())


def three_hosts_found_a_cluster():
    hosts.begin()
    for host in hosts.ALL:
        hosts.on(host, """printf '%s\\n' 'Listen = 0.0.0.0:2181' 'AllowPlaintext = yes' \\
                'AllowAnonymous = yes' 'MaxSessionTimeout = 600s' >/etc/paxos/zookeeper.conf""")
    start_gateways(*hosts.ALL)
    local.until(lambda: any("zk_synced_followers\t2\n" in raw.four_letters(port, "mntr")
                            for port in hosts.PORTS.values()))


def follower():
    return hosts.others(local.until(hosts.leader))[0]


def sessions_on(host):
    return len(hosts.on(host, "ss -Htn state established sport 2181").splitlines())


def connect(host, timeout=600000):
    """By default the session needs no pings. A gateway hangs up while it cannot serve."""
    return local.until(lambda: raw.Connection(hosts.PORTS[host], patience=local.PATIENCE,
                                              timeout=timeout))


def resume(host, zk):
    return local.until(lambda: zk.resume(hosts.PORTS[host]))


def ask(host, *requests):
    """The values of REQUESTS, in a session of their own that sees all earlier writes."""
    with connect(host) as zk:
        replies = zk.pipeline([raw.sync(), *requests, raw.close_session()])
    assert not any(reply.err for reply in replies), replies
    return [reply.value for reply in replies[1:-1]]


def await_gateways(*which):
    for host in which:
        local.until(lambda: ask(host) == [])


def start_gateways(*which):
    for host in which:
        hosts.on(host, "systemctl enable --now paxos-zookeeper")
    await_gateways(*which)


def kill_gateways(*which):
    for host in which:
        hosts.on(host, "systemctl kill paxos-zookeeper")


def revive(*which):
    for host in which:
        hosts.revive(host)
    await_gateways(*which)


class Idler(threading.Thread):
    """A session with an ephemeral node. It pings, and neither hangs up nor reconnects."""

    def __init__(self, host, path, timeout):
        super().__init__(daemon=True)
        self.zk = connect(host, timeout=timeout)
        self.zk.ok(raw.create(path, flags=raw.EPHEMERAL))
        self.start()

    def run(self):
        try:
            while True:
                self.zk.call(raw.ping())
                time.sleep(0.2)
        except OSError:
            self.zk.drop()

    def is_connected(self):
        return self.is_alive()
