# SPDX-License-Identifier: GPL-2.0
"""Traefik, which watches the catalog. It never polls, so it relies on the indexes."""
import cluster
import hosts
import local

PORT = 8080


def page(service="web"):
    return cluster.ask(PORT, "/", headers={"Host": service})


def traefik_routes_to_the_job_which_follows_a_key():
    local.start("traefik", [
        "traefik", "--global.checkNewVersion=false", "--global.sendAnonymousUsage=false",
        f"--entryPoints.web.address=127.0.0.1:{PORT}", *(f"--providers.consulCatalog.{it}" for it in (
            f"endpoint.address={cluster.address(3)}", "exposedByDefault=false", "watch=true",
            "refreshInterval=1h"))])
    local.until(lambda: page() == "1 from host1")
    cluster.consul("kv/greeting", 2)
    local.until(lambda: page() == "2 from host1")


def traefik_notices_that_an_instance_without_checks_has_moved():
    def register(port):
        # Consul's watch library drops a result that equals the last, and ports are not in it.
        cluster.consul("agent/service/register", {
            "Name": "moving", "Address": "127.0.0.1", "Port": port,
            "Tags": ["traefik.enable=true", f"port-{port}"]})

    register(hosts.PORTS[3])
    local.until(lambda: page("moving") == "Consul Agent")
    register(cluster.consul("catalog/service/web")[0]["ServicePort"])
    local.until(lambda: page("moving") == "2 from host1")


def traefik_routes_to_the_new_instance_only():
    local.until(lambda: all(page() == "2 from host4" for _ in range(4)))
