# SPDX-License-Identifier: GPL-2.0
"""Tests that move Kubernetes's data into a new cluster."""
import json
import signal

import api
import control_plane
import hosts
import local
import objects
import page
import setup

MAPS = "/api/v1/namespaces/default/configmaps"
SNAPSHOT = "/var/backups/kubernetes.snapshot"


def contents():
    """Everything of the kinds that the tests create and a new API server does not change."""
    paths = [f"/api/v1/{kind}" for kind in
             ("namespaces", "nodes", "pods", "podtemplates", "configmaps", "secrets")]
    return {(path, item["metadata"].get("namespace"), item["metadata"]["name"]): item
            for path in paths + ["/apis/apps/v1/deployments", objects.CRDS]
            for item in api.get(path)["items"]}


def is_unchanged(before):
    after = contents()
    different = [key for key in before.keys() | after.keys() if before.get(key) != after.get(key)]
    assert not different, different[:10]
    return True


def await_voters():
    setup.await_gateways()
    local.until(lambda: [member.get("isLearner") for member in json.loads(
        page.etcdctl("member list -w json", 3))["members"]] == [None] * 3)


def a_backup_is_restored_into_a_new_cluster():
    saved = api.create(MAPS, "saved")
    before = contents()
    page.run_here("Backup")
    lost = api.create(MAPS, "lost")

    local.stop("kube-apiserver")
    hosts.copy(1, SNAPSHOT)
    hosts.on(1, f"paxosctl snapshot show {SNAPSHOT}")
    # Now the commands restart the agents themselves, as they do under systemd.
    hosts.guest("mkdir -p /run/systemd/system")
    page.run("Restore")
    await_voters()
    # These flags are for the other tests of this stage.
    control_plane.start_apiserver("--event-ttl=10s", "--etcd-compaction-interval=10s")
    is_unchanged(before)
    assert api.revision(api.update(MAPS, {**saved, "data": {"a": "b"}})) > api.revision(lost)


def start_etcd():
    """On host 1, at the address that the gateway will take over."""
    pki, url = "/etc/kubernetes/pki/etcd", "https://10.77.0.1:2379"
    hosts.on(1, f"""setsid etcd --data-dir /tmp/etcd --log-level warn --client-cert-auth \\
        --listen-client-urls {url} --advertise-client-urls {url} --trusted-ca-file {pki}/ca.crt \\
        --cert-file {pki}/server.crt --key-file {pki}/server.key \\
        >/run/paxos-cluster/real.log 2>&1 </dev/null & echo $! >/run/real.pid""")
    local.until(lambda: page.etcdctl("get none -w json", 1))


def a_cluster_is_migrated_from_etcd():
    local.stop("kube-apiserver")
    for host in hosts.ALL:
        hosts.on(host, """systemctl stop paxos-etcd paxosd@kubernetes; paxosctl group del 1
            rm -r /etc/paxos/kubernetes.conf /var/lib/paxos/1""")
    start_etcd()
    control_plane.start_apiserver()
    for name in "crt", "key":
        hosts.copy(1, f"/etc/kubernetes/pki/apiserver-etcd-client.{name}")
    api.create("/api/v1/namespaces/default/secrets", "large", data={"a": objects.noise(1 << 20)})
    api.create("/api/v1/namespaces/default/events", "e", involvedObject={"namespace": "default"})
    old = api.each(lambda i: api.create(MAPS, f"m{i}"), range(100))[0]
    before = contents()

    # Suspended rather than stopped, it keeps the caches that it filled from etcd.
    apiserver = local.daemons["kube-apiserver"]
    apiserver.send_signal(signal.SIGSTOP)
    page.etcdctl("put after-its-last-write x", 1)
    page.run("Migration from etcd")
    hosts.on(1, "kill -9 $(</run/real.pid)")
    page.run("Migration from etcd", 1)
    await_voters()
    apiserver.send_signal(signal.SIGCONT)

    # The version from etcd is still valid for one update, and the cache follows.
    local.until(lambda: api.get(f"{MAPS}/m0") == old and is_unchanged(before))
    new = api.update(MAPS, {**old, "data": {"a": "b"}})
    assert api.status(api.update, MAPS, {**old, "data": {"a": "c"}}) == 409
    local.until(lambda: api.get(f"{MAPS}/m0?resourceVersion=0") == new)
    event = json.loads(page.etcdctl("get /registry/events/default/e -w json", 2))["kvs"][0]
    lease = json.loads(page.etcdctl(f"lease timetolive {event['lease']:x} -w json", 2))
    assert 0 < lease["ttl"] <= 3660, lease
