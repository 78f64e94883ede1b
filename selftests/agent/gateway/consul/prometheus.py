#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Prometheus finds and drops targets by consul_sd_configs.

It comes from conda-forge, because Debian builds it without that discovery.
"""
import json
import signal
import subprocess
from pathlib import Path

from cases import cleanup, main, start, until
from catalog import deregister, register
from servers import BUILD, Agent

# The first run installs it, before main() leaves the network.
PROGRAMS = subprocess.check_output(
    [BUILD.parent / "scripts/conda", "prometheus-2.34.0", "prometheus=2.34.0"], text=True).strip()


def start_prometheus(consul: Agent) -> Agent:
    Path("prometheus.yml").write_text(json.dumps({"scrape_configs": [{
        "job_name": "consul", "scrape_interval": "1s",
        "consul_sd_configs": [
            {"server": consul.address, "tags": ["metrics"], "refresh_interval": "200ms"}],
        "relabel_configs": [
            {"source_labels": ["__meta_consul_health"], "regex": "passing", "action": "keep"},
            {"source_labels": ["__meta_consul_service_metadata_role"], "target_label": "role"}],
    }]}))
    server = Agent(Path.cwd())
    cleanup.callback(server.end, signal.SIGKILL)
    server.launch([f"{PROGRAMS}/prometheus", "--config.file=prometheus.yml",
                   "--storage.tsdb.path=data", f"--web.listen-address={server.address}"],
                  lambda: "Server is ready" in server.log())
    return server


def test_prometheus_follows_the_catalog() -> None:
    gateway, = start()
    prometheus = start_prometheus(gateway)

    def offer(role: str, name: str, tag: str = "metrics") -> None:
        """Every target is Prometheus itself."""
        register(gateway, role, Service={"Service": name, "Port": prometheus.port, "Tags": [tag],
                                         "Meta": {"role": role}})

    def targets() -> dict[str, str]:
        return {target["labels"]["role"]: target["health"]
                for target in prometheus.ok("GET", "/api/v1/targets")["data"]["activeTargets"]}

    offer("untagged", "web", "other")
    for role in "stays", "fails", "leaves":
        offer(role, "web")
    until(lambda: targets() == {"stays": "up", "fails": "up", "leaves": "up"})
    register(gateway, "fails", Check={"Name": "disk", "Status": "critical"})
    deregister(gateway, "leaves")
    offer("new", "db")
    until(lambda: targets() == {"stays": "up", "new": "up"})
    assert "Error refreshing" not in prometheus.log(), prometheus.log()


main(globals(), isolated=True)
