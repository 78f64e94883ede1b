# SPDX-License-Identifier: GPL-2.0
"""A Nomad server, clients that find it in the catalog, and a job whose page shows a key."""
import sys

import cluster
import local

# Both are outside the group.
HEIR, SERVER = 4, 5
# Without root, Nomad leaves this machine's cgroups alone. Its tasks die with it.
CONFINED = ["unshare", "--map-user=65534", "--map-group=65534", "--pid", "--kill-child",
            "--mount-proc"]
# By default it would look for Docker and Vault, and ask the clouds' metadata services.
CLIENT = """client {
  enabled = true
  network_interface = "lo"
  cpu_total_compute = 1000
  options {
    "driver.allowlist" = "raw_exec"
    "fingerprint.allowlist" = "arch,consul,cpu,host,memory,network,nomad,signal,storage"
  }
}
plugin "raw_exec" { config { enabled = true } }
"""
CHECK = {"Type": "http", "Path": "/", "Interval": 10**9, "Timeout": 60 * 10**9}
# A gateway in the guest cannot reach the job. But Traefik needs a check: it overlooks an instance
# that changes neither a check nor the tags of its service.
if not cluster.FAKE:
    CHECK |= {"InitialStatus": "passing", "FailuresBeforeCritical": 10**6}
JOB = {"ID": "web", "Datacenters": ["*"], "TaskGroups": [{
    "Name": "web", "Networks": [{"DynamicPorts": [{"Label": "http"}]}],
    "Services": [{"Name": "web", "PortLabel": "http", "Tags": ["traefik.enable=true"],
                  "Checks": [CHECK]}],
    "Tasks": [{
        "Name": "web", "Driver": "raw_exec",
        "Config": {"command": sys.executable, "args": [
            "-m", "http.server", "-b", "127.0.0.1", "-d", "local", "${NOMAD_PORT_http}"]},
        "Templates": [{"DestPath": "local/index.html", "ChangeMode": "noop", "EmbeddedTmpl":
                       '{{ key "greeting" }} from {{ env "node.unique.name" }}'}]}]}]}


def port(host):
    return 4600 + 10 * host


def ask(path, body=None):
    return cluster.ask(port(SERVER), f"/v1/{path}", body)


def start(host):
    role = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n" if host == SERVER else CLIENT
    ports = "\n".join(f"{name} = {port(host) + n}" for n, name in enumerate(("http", "rpc", "serf")))
    own = "\n".join(f'{name} = "127.0.0.1"' for name in ("http", "rpc", "serf"))
    file = cluster.configure(f"nomad{host}.hcl", f"""{role}
        name = "host{host}"
        data_dir = "{local.work}/nomad{host}"
        bind_addr = "127.0.0.1"
        disable_update_check = true
        ports {{\n{ports}\n}}
        advertise {{\n{own}\n}}
        consul {{ address = "{cluster.address(host)}" }}""")
    local.start(f"nomad{host}", [*CONFINED, "nomad", "agent", "-config", file])


def join(host):
    start(host)
    local.until(lambda: any((node["Name"], node["Status"]) == (f"host{host}", "ready")
                            for node in ask("nodes")))


def a_nomad_client_finds_its_server_and_runs_a_job_with_a_service():
    for host in HEIR, SERVER:
        cluster.start_client(host)
        local.until(lambda: cluster.member_of(host))
    start(SERVER)
    local.until(lambda: cluster.consul("catalog/service/nomad?tag=rpc") and ask("status/leader"))
    join(1)
    cluster.consul("kv/greeting", 1)
    ask("jobs", {"Job": JOB})
    local.until(lambda: cluster.healthy("web") == ["host1"])
    join(HEIR)
    for host in 1, HEIR:
        assert "unable to fingerprint consul" not in local.log(f"nomad{host}")


def the_server_of_nomad_uses_the_member_that_will_die():
    def restarted():
        if cluster.member_of(SERVER) == 1:
            return True
        cluster.start_client(SERVER)
        return False

    local.until(restarted)


def nomad_moves_the_job_to_a_client():
    local.until(lambda: cluster.healthy("web") == [f"host{HEIR}"])
    assert f"host{SERVER}" in cluster.healthy("nomad")
