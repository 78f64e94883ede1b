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
import sys
from pathlib import Path

import launch
from testing import cleanup, equal, main, started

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


main(globals())
