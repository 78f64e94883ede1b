#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The three gateways on one store: what they share, and their limits.

usage: neighbours.py [WORD...]     only the tests whose names contain a WORD
"""
import base64
import contextlib
import http.client
import json
import re
import socket
import subprocess
import sys
from pathlib import Path

import launch
from testing import cleanup, equal, main, started, until

sys.path.append(str(Path(__file__).resolve().parent / "zookeeper"))
import raw


def encode(value):
    return base64.b64encode(value).decode()


class Gateway(launch.Gateway):
    def __init__(self, work, kind, member, lines):
        if kind == "consul":
            (work / "services").mkdir(exist_ok=True)
            lines = (f"NodeName = node{member}", "DNSListen = none",
                     f"ServiceDirectory = {work}/services", *lines)
        super().__init__(work, member, launch.BUILD / f"paxos-{kind}",
                         ("MetricsListen = 127.0.0.1:{spare_port}", *lines))
        self.kind = kind
        self.config = self.config.rename(work / f"{self.port}.conf")

    def request(self, method, path, body=None, port=None):
        with contextlib.closing(http.client.HTTPConnection(
                "127.0.0.1", port or self.port, timeout=launch.PATIENCE)) as connection:
            connection.request(method, path, body)
            response = connection.getresponse()
            return response.status, response.read().decode()

    def etcd(self, method, **fields):
        return json.loads(self.request("POST", f"/v3/{method}",
                                       json.dumps(fields, default=encode))[1])

    def zookeeper(self):
        return cleanup.enter_context(raw.Connection(self.port, timeout=40000))

    def page(self, path):
        return self.request("GET", path, port=self.spare_port)

    def used(self):
        found = re.search(r"_store_used_bytes (\d+)", self.page("/metrics")[1])
        return found and int(found[1])

    def refusals(self):
        found = re.findall(rf'^paxos_{self.kind}_refusals_total{{limit="(\w+)"}} ([1-9]\d*)$',
                           self.page("/metrics")[1], re.M)
        return {limit: int(count) for limit, count in found}


class Cluster(launch.Gateways):
    program = launch.BUILD

    def prepare(self, kind, *lines, member=1):
        return Gateway(self.work, kind, member, lines)

    def start(self, kind, *lines, member=1):
        gateway = self.prepare(kind, *lines, member=member)
        cleanup.callback(gateway.stop)
        gateway.start()
        started.append(gateway)
        return gateway

    def all_three(self, *lines):
        return [self.start(kind, *lines) for kind in ("etcd", "zookeeper", "consul")]


def cluster():
    return cleanup.enter_context(Cluster(0))


def test_refusals_are_counted_and_logged_once():
    etcd, zookeeper, consul = gateways = cluster().all_three()
    zk, name = zookeeper.zookeeper(), "n" * 6000
    for _ in range(3):
        assert "error" in etcd.etcd("kv/put", key=name.encode())
        assert zk.call(raw.create(f"/{name}")).err
        equal(consul.request("PUT", f"/v1/kv/{name}")[0], 400)
    assert "error" in etcd.etcd("kv/txn", success=[{"request_range": {"key": b"a"}}] * 129)
    equal(consul.request("PUT", "/v1/kv/a", bytes(600000))[0], 413)
    equal([gateway.refusals() for gateway in gateways],
          [{"key_size": 3, "operations": 1}, {"key_size": 3}, {"key_size": 3, "value_size": 1}])
    for gateway in gateways:
        gateway.stop()
        equal(gateway.log().count("at the limit key_size"), 1)


def test_one_address_cannot_take_all_connections():
    def served(gateway, source):
        with contextlib.suppress(ConnectionError, raw.Closed):
            if gateway.kind == "zookeeper":
                return held.enter_context(raw.Connection(gateway.port, source=source, timeout=40000))
            client = held.enter_context(contextlib.closing(http.client.HTTPConnection(
                "127.0.0.1", gateway.port, launch.PATIENCE, (source, 0))))
            client.request(*{"etcd": ("POST", "/v3/kv/range", '{"key": "YQ=="}'),
                             "consul": ("GET", "/v1/status/leader")}[gateway.kind])
            response = client.getresponse()
            response.read()
            if response.status == 200:
                return True
            refused.callback(client.close)

    hosts = cluster()
    for kind in "etcd", "zookeeper", "consul":
        gateway = hosts.prepare(kind)
        cleanup.callback(gateway.stop)
        # That leaves 700 connections, and a reserve of 50.
        gateway.launch(["prlimit", "--nofile=864", gateway.program, gateway.config],
                       lambda: "serving" in gateway.log(), gateway.env)
        with contextlib.ExitStack() as held, contextlib.ExitStack() as refused:
            equal([sum(bool(served(gateway, f"127.0.0.{host}")) for _ in range(attempts))
                   for host, attempts in ((2, 870), (3, 60), (4, 5))], [700, 25, 5])
            refused.close()
            assert served(gateway, "127.0.0.4")
            # Neither the reserve's clients nor a monitor on the busy address displace a slow one.
            slow, monitor = (held.enter_context(socket.create_connection(
                ("127.0.0.1", gateway.port), launch.PATIENCE, (f"127.0.0.{host}", 0)))
                for host in (5, 2))
            assert served(gateway, "127.0.0.4")
            for client in slow, monitor:
                client.sendall(b"ruok" if kind == "zookeeper" else b"GET /health HTTP/1.0\r\n\r\n")
                assert client.recv(4) in (b"imok", b"HTTP"), kind


def urls(gateway):
    return [url for member in gateway.etcd("cluster/member/list", linearizable=True)["members"]
            for url in member.get("clientURLs", [])]


def lists(gateway, *members):
    until(lambda: urls(gateway) == [f"http://{member.address}" for member in members])


def test_each_prefix_has_its_own_member_list():
    hosts = cluster()
    first = [hosts.start("etcd", "Prefix = first/", member=n) for n in (1, 2, 3)]
    second = [hosts.start("etcd", "Prefix = second/", member=n) for n in (1, 2)]
    lists(second[0], *second)
    lists(first[0], *first)
    first[2].config.write_text(first[2].config.read_text().replace("first/", "second/"))
    first[2].restart()
    lists(second[0], *second, first[2])
    lists(first[0], *first[:2])


def test_prefixes_must_not_overlap():
    hosts = cluster()
    etcd = hosts.start("etcd", "Prefix = apps/etcd/")
    equal(etcd.etcd("kv/put", key=b"a")["header"]["revision"], "2")     # as in a new etcd
    for kind, prefix in (("zookeeper", "apps/etcd/"), ("consul", "apps/"), ("etcd", "apps/etcd/x/")):
        gateway = hosts.prepare(kind, f"Prefix = {prefix}", member=2)
        done = subprocess.run([gateway.program, gateway.config], env=gateway.env, text=True,
                              capture_output=True, timeout=launch.PATIENCE)
        assert done.returncode > 0 and "kv del --reserved /gateways/etcd/apps/etcd/" in done.stderr, done
    # As if an earlier release had served it.
    etcd.paxosctl("kv", "put", "apps/old", "")
    outer = hosts.start("etcd", "Prefix = apps/")
    until(lambda: "can change the keys of the other" in outer.log())
    assert "error" in outer.etcd("kv/deleterange", key=b"\0", range_end=b"\0")
    equal(etcd.etcd("kv/deleterange", key=b"\0", range_end=b"\0")["deleted"], "1")


def test_a_start_that_fails_claims_no_prefix():
    hosts = cluster()
    taken = cleanup.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
    for kind, line in (("etcd", f"Listen = 127.0.0.1:{taken}"),
                       ("zookeeper", f"MetricsListen = 127.0.0.1:{taken}"),
                       ("consul", f"DNSListen = 127.0.0.1:{taken}")):
        gateway = hosts.prepare(kind, "Prefix = apps/", line)
        gateway.config.write_text(gateway.config.read_text().replace("DNSListen = none\n", ""))
        done = subprocess.run([gateway.program, gateway.config], env=gateway.env, text=True,
                              capture_output=True, timeout=launch.PATIENCE)
        assert done.returncode > 0 and "listens there" in done.stderr, done
        equal(json.loads(gateway.paxosctl("kv", "status", "--json"))["revision"], 0)
    hosts.start("etcd", "Prefix = apps/etcd/")


def test_an_overlap_that_shows_only_with_a_quorum_stops_the_gateway():
    hosts = cluster()
    hosts.start("etcd")
    late = hosts.prepare("etcd", "Prefix = etcd/late/", member=2)
    late.fault("cut")
    cleanup.callback(late.end, 9)
    late.start()
    late.fault("heal")
    equal(late.process.wait(launch.PATIENCE), 1)
    assert "overlaps etcd/" in late.log()


def test_a_gateway_that_cannot_watch_is_not_healthy():
    hosts = cluster()
    gateways = hosts.all_three()
    watch = http.client.HTTPConnection(gateways[0].address, timeout=launch.PATIENCE)
    cleanup.callback(watch.close)
    watch.request("POST", "/v3/watch", '{"create_request":{"key":"YQ=="}}')
    stream = watch.getresponse()
    assert b"created" in stream.readline()
    gateways[0].fault("refused watch 100")
    for gateway in gateways:
        until(lambda: "refuses watches" in gateway.page("/health")[1])
        assert "host_watches" in gateway.refusals()
    gateways[0].etcd("kv/put", key=b"a")
    gateways[0].fault("none")
    assert b"events" in stream.readline()
    for gateway in gateways:
        until(lambda: gateway.page("/health")[0] == 200)


def fill(etcd):
    keys = (b"%d" % n for n in range(1000))
    for size in 200000, 5000, 0:
        while "error" not in etcd.etcd("kv/put", key=next(keys), value=bytes(size)):
            pass


def test_a_full_store_stops_no_failover():
    hosts = cluster()
    etcd, zookeeper, consul = hosts.all_three()
    doomed = hosts.start("consul", "NodeTimeout = 1s", member=2)

    def lock():
        status, text = doomed.request("PUT", "/v1/session/create")
        return status == 200 and doomed.request(
            "PUT", f"/v1/kv/leader?acquire={json.loads(text)['ID']}", bytes(9000))[1] == "true"
    until(lock)
    zk, paths = zookeeper.zookeeper(), [f"/{n}" for n in range(20)]
    assert not any(reply.err for reply in zk.pipeline(map(raw.create, paths)))
    etcd.paxosctl("kv", "limit", "2M")
    fill(etcd)
    # No deletion can make room now.
    etcd.paxosctl("kv", "limit", "1M")
    doomed.kill()
    until(lambda: "Session" not in consul.request("GET", "/v1/kv/leader")[1])
    until(lambda: "critical" in consul.request("GET", "/v1/health/node/node2")[1])
    equal(consul.request("DELETE", "/v1/kv/leader")[0], 200)
    equal(consul.request("PUT", "/v1/kv/new")[0], 500)
    replies = zookeeper.zookeeper().pipeline([raw.create("/new"), *map(raw.delete, paths)])
    equal([reply.err for reply in replies], [raw.Error.SYSTEM_ERROR] + [0] * len(paths))
    equal([gateway.refusals() for gateway in (etcd, zookeeper)],
          [{"store_size": 3}, {"store_size": 1}])


def test_a_quota_stops_one_gateway_and_no_deletes():
    etcd, zookeeper, consul = gateways = cluster().all_three("Quota = 1M")
    zk, value = zookeeper.zookeeper(), bytes(50000)
    writers = (lambda n: "error" not in etcd.etcd("kv/put", key=b"%d" % n, value=value),
               lambda n: not zk.call(raw.create(f"/{n}", value)).err,
               lambda n: consul.request("PUT", f"/v1/kv/{n}", value)[0] == 200)
    counts = []
    for gateway, write in zip(gateways, writers):
        counts.append(next(n for n in range(200) if not write(n)))
        until(lambda: counts[-1] * 50000 < (gateway.used() or 0) < counts[-1] * 51000)
        assert counts[-1] > 20 and gateway.refusals() == {"quota": 1}, counts
    assert "NOSPACE" in etcd.page("/health")[1]
    # Whoever is to delete must be able to connect, even if the store is full, too.
    etcd.paxosctl("kv", "limit", str(sum(counts) * 50000))
    zk = zookeeper.zookeeper()
    etcd.paxosctl("kv", "limit", "64M")
    etcd.etcd("kv/deleterange", key=b"0", range_end=b"a")
    assert not any(zk.call(raw.delete(f"/{n}")).err for n in range(counts[1]))
    equal(consul.request("DELETE", "/v1/kv/?recurse")[0], 200)
    for write in writers:
        until(lambda: write(0))


def test_checks_and_nodes_change_without_room_but_do_not_grow():
    def register(node="", notes="", **check):
        return consul.request("PUT", "/v1/catalog/register", json.dumps({
            "Node": "db", "Address": "127.0.0.9", "NodeMeta": {"rack": node},
            "Check": {"Name": "c", "Notes": notes, **check}}))[0]

    def stored(node="db"):
        check, = json.loads(consul.request("GET", f"/v1/health/node/{node}")[1])
        return check["Status"], check["Output"]

    for lines in ["Quota = 1M"], []:
        hosts = cluster()
        consul = hosts.start("consul", "NodeTimeout = 1s", *lines)
        other = hosts.start("consul", "NodeTimeout = 1s", *lines, member=2)
        equal(register(Status="passing", Output="x" * 100), 200)
        until(lambda: other.page("/health")[0] == 200)
        consul.paxosctl("kv", "limit", "64M" if lines else "4M")
        keys = iter(range(1000))
        until(lambda: consul.request("PUT", f"/v1/kv/{next(keys)}", bytes(400000))[0] != 200)
        consul.paxosctl("kv", "limit", "64M" if lines else "2M")
        long = "x" * 500
        equal([register(Status="passing", Output=long), register(Status="passing", node=long),
               register(Status="critical", notes=long)], [500] * 3)
        equal((register(Status="warning", Output="y" * 100), stored()), (200, ("warning", "y" * 100)))
        equal((register(Status="critical", Output=long), stored()),
              (200, ("critical", "Output omitted: store is full")))
        # A node fails, and comes back even if its new settings do not fit yet.
        other.kill()
        until(lambda: stored("node2")[0] == "critical")
        other.config.write_text(other.config.read_text() + f"NodeMeta = rack:{long}\n")
        other.start()
        until(lambda: stored("node2")[0] == "passing")
        equal(consul.request("DELETE", "/v1/kv/?recurse")[0], 200)
        consul.paxosctl("kv", "limit", "64M")
        until(lambda: long in consul.request("GET", "/v1/catalog/node/node2")[1])


if __name__ == "__main__":
    main(globals())
