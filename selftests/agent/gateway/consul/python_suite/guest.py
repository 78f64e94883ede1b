# SPDX-License-Identifier: GPL-2.0
"""Three hosts with the module, in a guest.

Each of python-consul's tests expects an empty datacenter with one node. So only a follower runs a
gateway, which gets a new Prefix for each test.
"""
import contextlib
import itertools
import json
import urllib.request

import pytest

import fixtures
import hosts
import local

alive = list(hosts.ALL)
prefixes = (f"test-{number}/" for number in itertools.count())


def client(host):
    import consul  # It is beside its tests, which main() finds.
    return consul.Consul(port=hosts.PORTS[host])


def is_registered(host):
    with urllib.request.urlopen(f"http://127.0.0.1:{hosts.PORTS[host]}/v1/health/node/host{host}",
                                timeout=local.PATIENCE) as answer:
        return b'"passing"' in answer.read()


def start(host, prefix, more=""):
    hosts.write(host, "/etc/paxos/consul.conf", f"""Prefix = {prefix}
        NodeName = host{host}
        Listen = 0.0.0.0:{fixtures.PORT}
        AllowPlaintext = yes
        AllowAnonymous = yes\n{more}\n""".encode())
    hosts.on(host, "systemctl enable --now paxos-consul")
    local.until(lambda: is_registered(host))


@contextlib.contextmanager
def follower(prefix, more=""):
    """A host that is not the leader, with a gateway."""
    leader = local.until(lambda: hosts.leader(alive[0]))
    host = next(host for host in alive if host != leader)
    start(host, prefix, more)
    try:
        yield host
    finally:
        hosts.on(host, "systemctl stop paxos-consul")


class OnModule(fixtures.OnGateway):
    @pytest.fixture
    def consul_port(self):
        with follower(next(prefixes)) as host:
            version = client(host).agent.self()["Config"]["Version"]
            yield fixtures.Instance(hosts.PORTS[host], version)

    @pytest.fixture
    def acl_consul_instance(self):
        with follower(next(prefixes), "ACLDefaultPolicy = allow") as host:
            address = f"http://127.0.0.1:{hosts.PORTS[host]}/v1/acl/bootstrap"
            with urllib.request.urlopen(urllib.request.Request(address, method="PUT"),
                                        timeout=local.PATIENCE) as answer:
                secret = json.load(answer)["SecretID"]
            version = client(host).agent.self()["Config"]["Version"]
            yield fixtures.Instance(hosts.PORTS[host], version), secret


def boot(kernel):
    hosts.boot(kernel, "one", {"paxos-consul": fixtures.PORT})


def three_hosts_form_a_group():
    hosts.begin()


def a_lock_passes_on_when_its_holder_dies_with_the_leaders_host():
    with follower("consul/") as host:
        leader = local.until(hosts.leader)
        start(leader, "consul/")
        holder, rival = client(leader), client(host)
        held, waiting = holder.session.create(lock_delay=0), rival.session.create()
        assert holder.kv.put("lock", "holder", acquire=held)
        assert not rival.kv.put("lock", "rival", acquire=waiting)
        index, _ = rival.kv.get("lock")
        alive.remove(leader)
        hosts.kill(leader)
        local.until(lambda: hosts.leader(host) in alive)
        _, entry = rival.kv.get("lock", index=index, wait=f"{local.PATIENCE}s")
        assert entry["Value"] == b"holder" and "Session" not in entry, entry
        assert rival.kv.put("lock", "rival", acquire=waiting)


def the_kernel_has_not_complained():
    hosts.shut_down()
