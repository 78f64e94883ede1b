# SPDX-License-Identifier: GPL-2.0
"""Three gateways with the module, in a guest. All shards share them."""
import contextlib
import sysconfig

from kazoo.client import KazooClient, KazooState
from kazoo.testing import harness

import clusters
import hosts
import local
import raw

SHARDS = 4
# These stop gateways.
STOPPERS = "test_update_host_list", "test_request_queuing", "test_read_only"
DIGEST_MD5 = f"/usr/lib/{sysconfig.get_config_var('MULTIARCH')}/sasl2/libdigestmd5.so"
SETTINGS = f"""Listen = 0.0.0.0:2181
AllowPlaintext = yes
AllowAnonymous = yes
SASLUserFile = /etc/paxos/users
{clusters.SUPER}
"""

alive = list(hosts.ALL)


class Gateway:
    def __init__(self, host):
        self.host, self.address, self.running = host, f"127.0.0.1:{hosts.PORTS[host]}", True

    def start(self):
        hosts.on(self.host, "SASL_PATH=/share systemctl enable --now paxos-zookeeper")
        local.until(lambda: raw.Connection(hosts.PORTS[self.host])).close()
        self.running = True

    def stop(self):
        if self.running:
            hosts.on(self.host, "systemctl stop paxos-zookeeper")
        self.running = False


@contextlib.contextmanager
def gateways():
    # The guest is not a child of this shard.
    local.daemons.clear()
    cluster = clusters.Cluster(clusters.Member(Gateway(host)) for host in alive)
    harness.get_global_cluster = lambda: cluster
    yield
    cluster.start()


@contextlib.contextmanager
def client(*order):
    zk = KazooClient([Gateway(host).address for host in order], timeout=24, randomize_hosts=False)
    zk.start(local.PATIENCE)
    try:
        yield zk
    finally:
        zk.stop()
        zk.close()


def boot(kernel):
    hosts.boot(kernel, "one", {"paxos-zookeeper": 2181}, hosts.share(DIGEST_MD5))


def three_gateways_serve():
    hosts.begin()
    for host in hosts.ALL:
        hosts.write(host, "/etc/paxos/users", f"{clusters.USERS}\n".encode())
        hosts.write(host, "/etc/paxos/zookeeper.conf", SETTINGS.encode())
        Gateway(host).start()


def a_client_keeps_its_lock_and_its_watch_when_the_leaders_host_dies():
    leader = local.until(hosts.leader)
    alive.remove(leader)
    states, values = [], []
    with client(leader, *alive) as holder, client(*alive) as rival:
        lock, rivals_lock = holder.Lock("/lock"), rival.Lock("/lock")
        assert lock.acquire(blocking=False)
        holder.create("/watched", b"before")
        holder.DataWatch("/watched", lambda value, stat: values.append(value))
        holder.add_listener(states.append)
        hosts.kill(leader)
        local.until(lambda: hosts.leader(alive[0]) in alive)
        rival.retry(rival.set, "/watched", b"after")
        local.until(lambda: b"after" in values)
        assert states == [KazooState.SUSPENDED, KazooState.CONNECTED], states
        assert not rivals_lock.acquire(blocking=False)
        lock.release()
        assert rivals_lock.acquire(timeout=local.PATIENCE)


def the_kernel_has_not_complained():
    hosts.shut_down()
