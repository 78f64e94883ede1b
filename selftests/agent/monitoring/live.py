#!/usr/bin/python3 -Bu
# SPDX-License-Identifier: GPL-2.0
"""Debian's Prometheus scrapes three hosts in a guest, with the shipped rules and dashboard.

usage: live.py KERNEL PROMETHEUS [VM-OPTION...]     after scripts/vm --build-only
"""
import json
import re
import sys
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / "gateway" / name)
             for name in (".", "guest", "zookeeper")]
import hosts
import local
import loopback
import raw
import tap

SHIPPED = hosts.TOP / "agent/monitoring"
DASHBOARD = json.loads((SHIPPED / "dashboard.json").read_text())
PROMETHEUS = 9090
PORTS = {"node": 9100, "clients": 2000, "metrics": 2001}
NODE, CLIENTS, METRICS = map(hosts.ports, range(3))
GATEWAYS = {1: "etcd", 2: "zookeeper", 3: "consul"}
SETTINGS = ("Listen = 0.0.0.0:2000\nMetricsListen = 0.0.0.0:2001\nAllowPlaintext = yes\n"
            "AllowAnonymous = yes\nQuota = 8M\n")
CONSUL = "NodeName = three\nNodeTimeout = 600s\nDNSListen = none\n"
# What etcd's mixin uses, without those that the manual lists as missing.
MIXIN = """etcd_disk_wal_fsync_duration_seconds_bucket etcd_mvcc_db_total_size_in_bytes
    etcd_mvcc_db_total_size_in_use_in_bytes etcd_network_client_grpc_received_bytes_total
    etcd_network_client_grpc_sent_bytes_total etcd_network_peer_received_bytes_total
    etcd_network_peer_round_trip_time_seconds_bucket etcd_network_peer_sent_bytes_total
    etcd_server_has_leader etcd_server_leader_changes_seen_total etcd_server_proposals_failed_total
    etcd_server_quota_backend_bytes grpc_server_handled_total grpc_server_handling_seconds_bucket
    grpc_server_started_total process_resident_memory_bytes""".split()


def ask(port, path, body=None, method=None):
    request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", body, method=method)
    try:
        with urllib.request.urlopen(request, timeout=local.PATIENCE) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        raise AssertionError(f"{urllib.parse.unquote_plus(path)}: {error.read()}") from None


def api(path, **arguments):
    return ask(PROMETHEUS, f"/api/v1/{path}?{urllib.parse.urlencode(arguments)}")["data"]


def values(query):
    return [float(sample["value"][1]) for sample in api("query", query=query)["result"]
            if sample["value"][1] != "NaN"]


def write():
    ask(CLIENTS[1], "/v3/kv/put", b'{"key": "YQ=="}')
    # A follower measures the round trip when it reads.
    ask(CLIENTS[1], "/v3/kv/range", b'{"key": "YQ=="}')
    ask(CLIENTS[3], "/v1/kv/a", b"", "PUT")
    try:
        with raw.Connection(CLIENTS[2], timeout=600000) as zk:
            zk.call(raw.set_data("/", b""))
    except raw.Closed as error:
        raise AssertionError("paxos-zookeeper does not serve") from error


def await_data(queries):
    """A latency has a value only if something was written between two scrapes."""
    def arrived():
        write()
        queries[:] = [query for query in queries if not values(query)]
        assert not queries, f"no data: {queries}"
        return True
    assert queries
    local.until(arrived)


def job(name, ports, path="/metrics"):
    return {"job_name": name, "metrics_path": path,
            "static_configs": [{"targets": [f"127.0.0.1:{port}" for port in ports]}]}


def prometheus_scrapes_the_cluster():
    hosts.await_boot()
    (local.work / "prometheus.yml").write_text(json.dumps({
        "global": {"scrape_interval": "2s", "evaluation_interval": "1s"},
        "rule_files": [f"{SHIPPED}/*.yml"],
        "scrape_configs": [job("node", NODE.values(), "/paxosd.prom"),
                           *(job(name, [METRICS[host]]) for host, name in GATEWAYS.items())]}))
    local.start("prometheus", [sys.argv[2], "--config.file=prometheus.yml", "--storage.tsdb.path=data",
                               f"--web.listen-address=127.0.0.1:{PROMETHEUS}"])
    hosts.begin("""[ ! -e /etc/paxos/one.conf ] ||
        sed -i "/^Key/a Metrics = /run/node$N/paxosd.prom" /etc/paxos/one.conf
        mkdir -p /run/node$N""")
    for host, name in GATEWAYS.items():
        # httpd stands in for the node exporter, which passes the file on as it is.
        hosts.on(host, f"""echo '{SETTINGS}{CONSUL * (name == "consul")}' >/etc/paxos/{name}.conf
            systemctl start paxos-{name}
            busybox httpd -p {PORTS["node"]} -h /run/node$N""")
    await_data(["sum(up) == 6"])


def services_and_volumes_are_reported():
    keys = {"web/known/0": "", "web/owner/0": "1", "web/last/0": "1 7",
            "web/host/1": "running settled=0 digest=1 name=one trouble=",
            "web/host/2": "standby settled=1 digest=1 name=two trouble=",
            "volume:data/known/0": ""}
    hosts.on(1, "\n".join(f"paxosctl kv put --reserved dlm/failover/{key} '{value}'"
                          for key, value in keys.items()))
    await_data(['paxos_service_state{service="web",state="running"} == 1',
                'paxos_service_state{service="volume:data",state="down"} == 1',
                "paxos_service_owner == 1", "paxos_service_moves_total == 7",
                'paxos_service_fit_standbys{service="web"} == 1', "paxos_service_paused == 0"])


def every_panel_has_data():
    chosen = {"__rate_interval": "1m"}

    def expand(text):
        return re.sub(r"\$(\w+)", lambda match: chosen[match[1]], text)

    for variable in DASHBOARD["templating"]["list"]:
        if variable["type"] == "query":
            series, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
            found = api(f"label/{label}/values", **{"match[]": expand(series)})
            assert found, variable
            chosen[variable["name"]] = "|".join(found)
    panels = [panel for panel in DASHBOARD["panels"] if panel["type"] != "row"]
    assert all(panel["targets"] for panel in panels)
    await_data([expand(target["expr"]) for panel in panels for target in panel["targets"]])
    hosts.on(1, "paxosctl failover forget volume:data")


def every_rule_works():
    def rules():
        return [rule for group in api("rules")["groups"] for rule in group["rules"]]

    await_data([rule[part] for rule in rules() if rule["type"] == "recording"
                for part in ("name", "query")])
    broken = [rule for rule in rules() if rule["health"] != "ok"]
    assert not broken, broken


def the_metrics_of_etcds_mixin_have_the_gateways_labels():
    await_data([f'{name}{{job="etcd",instance="127.0.0.1:{METRICS[1]}"}}' for name in MIXIN] +
               ['etcd_network_peer_round_trip_time_seconds_sum{To=~"2|3"}',
                "paxos_member_round_trip_sampled_seconds_sum > 0"])


def no_recorded_metric_has_the_labels_of_paxosd():
    assert not values('{job="node",__name__!~"paxos_.*|scrape_.*|up|ALERTS.*"}')


def the_cluster_is_healthy_and_no_alert_is_pending():
    # These remember what a slow test machine did minutes ago.
    slow = "PaxosSlowDisk|PaxosFrequentElections|PaxosEtcdCallsFailing|PaxosZooKeeperDisconnecting"
    await_data(["sum(paxos_survives_failures) == 3", "sum(paxos_member_able) == 9",
                f'absent(ALERTS{{alertname!~"{slow}"}})'])


def the_kernel_has_not_complained():
    local.stop("prometheus")
    hosts.shut_down()


loopback.isolate()
with tap.run():
    hosts.boot(sys.argv[1], "one", PORTS, " ".join(sys.argv[3:]))
    for test in (prometheus_scrapes_the_cluster, services_and_volumes_are_reported,
                 every_panel_has_data, every_rule_works,
                 the_metrics_of_etcds_mixin_have_the_gateways_labels,
                 no_recorded_metric_has_the_labels_of_paxosd,
                 the_cluster_is_healthy_and_no_alert_is_pending, the_kernel_has_not_complained):
        if not tap.check(test, "prometheus"):
            break
