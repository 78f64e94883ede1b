# SPDX-License-Identifier: GPL-2.0
"""Tests that set up a new cluster, and look at it."""
import control_plane
import hosts
import local
import page


def await_gateways():
    for host in hosts.ALL:
        local.until(lambda: page.etcdctl("get none -w json", host))


def the_api_server_starts_on_a_new_cluster():
    control_plane.configure()
    (local.work / "etc/paxos").mkdir()
    (local.work / "etc/paxos/etcd.conf").write_text(page.block("Certificates", 1))
    hosts.await_boot()
    page.run("The group")
    for host in hosts.ALL:
        hosts.copy(host, "/etc/paxos/etcd.conf")
        for name in "ca.crt", "server.crt", "server.key":
            hosts.copy(host, f"/etc/kubernetes/pki/etcd/{name}")
    page.run("Certificates", 2)
    await_gateways()
    control_plane.start_apiserver()


def the_probes_answer_only_with_a_certificate():
    said = page.run_here("Monitoring")
    assert "\netcd_server_has_leader 1\n" in said, said
    metrics = dict(line.rsplit(" ", 1) for line in said.splitlines() if line.startswith("etcd_"))
    used = float(metrics["etcd_mvcc_db_total_size_in_use_in_bytes"])
    assert 0 < used < float(metrics["etcd_server_quota_backend_bytes"]) == 1 << 30, metrics
    assert local.sh(page.localized(
        "curl -s -w '%{http_code}' --cacert /etc/kubernetes/pki/etcd/ca.crt "
        "https://10.77.0.1:2379/livez || true")) == "000"
    # One emulated processor was busy with the API server's handshakes: heartbeats were late.
    local.until(lambda: hosts.on(1, "paxosctl status --check") is not None)
