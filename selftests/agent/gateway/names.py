#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The gateways take names of 4 KiB, and every multi of up to 1 MB.

usage: names.py [WORD...]     only the tests whose names contain a WORD
"""
import base64
import contextlib
import http.client
import itertools
import json
import string

import launch
from neighbours import Cluster, encode, raw
from raw import EPHEMERAL, Acl, Change, Error, create, delete, multi
from testing import cleanup, equal, main, until

# 4,096 bytes in 64 levels
NAME = "".join(f"/{level:063}" for level in range(64))
FRAME_MOST = 0xfffff
GUARDED = (Acl(raw.ALL, "ip", "127.0.0.1"),)


def cluster():
    return cleanup.enter_context(Cluster(0))


def longest_prefix(kind):
    return f"Prefix = {kind:-<63}/"


def keys_of(answer):
    return [base64.b64decode(kv["key"]) for kv in answer.get("kvs", [])]


def watch(etcd, key):
    connection = cleanup.enter_context(contextlib.closing(
        http.client.HTTPConnection("127.0.0.1", etcd.port, timeout=launch.PATIENCE)))
    connection.request("POST", "/v3/watch", json.dumps({"create_request": {"key": encode(key)}}))
    return (json.loads(line)["result"] for line in connection.getresponse())


def error_of(reply):
    """Also of a multi."""
    steps = reply.value if reply.op == raw.Op.MULTI and reply.value else ()
    return reply.err or next((step.err for step in steps if step.err), Error.OK)


def test_long_names_in_etcd():
    etcd = cluster().start("etcd", longest_prefix("etcd"))
    keys = [f"{NAME}/{n:0191}".encode() for n in range(30)]
    lease = etcd.etcd("lease/grant", TTL=600)["ID"]
    assert etcd.etcd("kv/txn", compare=[{"key": keys[0], "version": 0}], success=[
        {"request_put": {"key": key, "value": key, "lease": lease}} for key in keys])["succeeded"]
    equal(etcd.etcd("kv/put", key=keys[0] + b"x")["message"], "etcdserver: request is too large")
    equal(keys_of(etcd.etcd("kv/range", key=b"/", range_end=b"0")), keys)
    equal(keys_of(etcd.etcd("kv/range", key=keys[3] + b"x", range_end=keys[5] + b"x")), keys[4:6])
    equal(etcd.etcd("kv/deleterange", key=keys[1], range_end=keys[3])["deleted"], "2")
    equal(len(etcd.etcd("lease/timetolive", ID=lease, keys=True)["keys"]), 28)
    leader = etcd.etcd("election/campaign", name=NAME.encode() + b"e", lease=lease)["leader"]
    equal(etcd.etcd("election/leader", name=NAME.encode() + b"e")["kv"]["key"], leader["key"])
    etcd.etcd("lease/revoke", ID=lease)
    equal(keys_of(etcd.etcd("kv/range", key=b"/", range_end=b"0")), [])


def test_long_names_in_zookeeper():
    hosts = cluster()
    zk, other = (hosts.start("zookeeper", longest_prefix("zk"), member=n).zookeeper()
                 for n in (1, 2))
    paths = [NAME[:64 * level] for level in range(1, 65)]
    zk.ok(multi(*map(create, paths)))
    other.ok(raw.sync())
    other.ok(raw.add_watch(NAME, recursive=True))
    child = zk.ok(create(f"{NAME}/{'x' * 173}", flags=raw.EPHEMERAL_SEQUENTIAL))
    equal((len(child), zk.ok(raw.get_ephemerals())), (4280, [child]))
    equal(zk.call(create(child + "x")).err, Error.BAD_ARGUMENTS)
    # The largest node whose data comes with its other keys.
    acl = (*raw.OPEN, *(Acl(raw.ALL, "ip", f"10.0.{n // 100}.{n % 100}") for n in range(350)))
    zk.ok(raw.set_acl(NAME, acl))
    zk.ok(raw.set_data(NAME, bytes(28500)))
    zk.ok(multi(create(f"{NAME}/a"), delete(f"{NAME}/a")))
    other.ok(raw.sync())
    names, stat = other.ok(raw.get_children2(NAME))
    equal((names, stat.num_children, stat.cversion), ([child[4097:]], 1, 3))
    equal([(event.type, event.path) for event in other.events[:2]],
          [(Change.CREATED, child), (Change.DATA, NAME)])
    zk.close()
    until(lambda: other.ok(raw.exists(NAME)).num_children == 0)
    equal(error_of(other.call(multi(*map(delete, reversed(paths))))), Error.OK)


def test_long_names_in_consul():
    hosts = cluster()
    consul, other = (hosts.start("consul", longest_prefix("consul"), member=n) for n in (1, 2))
    keys = [f"k{NAME}/{n:0183}" for n in range(320)]

    def ok(gateway, method, path, body=None):
        status, text = gateway.request(method, f"/v1/{path}", body and json.dumps(body))
        equal((status, text[:100]), (200, text[:100]))
        return json.loads(text)

    holder = ok(consul, "PUT", "session/create", {"LockDelay": "1ms"})["ID"]
    for first in range(0, len(keys), 64):
        ok(consul, "PUT", "txn", [{"KV": {"Verb": "lock", "Key": key, "Session": holder}}
                                  for key in keys[first:first + 64]])
    equal(consul.request("PUT", f"/v1/kv/{keys[0]}x"), (400, "Key exceeds 4281 byte limit"))
    equal(ok(other, "GET", f"kv/k{NAME}/?keys"), keys)
    equal(ok(other, "GET", f"kv/{keys[-1]}")[0]["Session"], holder)
    # More locks than one transaction can release.
    ok(consul, "PUT", f"session/destroy/{holder}")
    assert not any("Session" in entry for entry in ok(other, "GET", "kv/k?recurse"))
    ok(other, "DELETE", f"kv/{keys[0]}")
    equal(consul.request("GET", f"/v1/kv/{keys[0]}")[0], 404)
    until(lambda: not consul.paxosctl("kv", "get", "--prefix", f"{'consul':-<63}/delay/"))


def fullest(requests):
    """A multi of as many of REQUESTS as ZooKeeper takes, and how many those are."""
    steps, size = [], 8 + 9
    for request in requests:
        size += 9 + len(request.body)
        if size > FRAME_MOST:
            return multi(*steps), len(steps)
        steps.append(request)
    raise AssertionError("too few requests")


def short_paths():
    letters = string.ascii_letters + string.digits
    return ["/" + "".join(name) for name in itertools.islice(
        itertools.product(letters, repeat=3), 46000)]


def test_a_full_multi_of_ephemeral_nodes_with_acls():
    zookeeper = cluster().start("zookeeper", f"Prefix = {'z' * 19}/")
    zookeeper.paxosctl("kv", "limit", "256M")
    for paths in short_paths(), [f"/{n:04095}" for n in range(300)]:
        zk = zookeeper.zookeeper()
        request, n = fullest(create(path, flags=EPHEMERAL, acl=GUARDED) for path in paths)
        equal(error_of(zk.call(request)), Error.OK)
        equal(zk.ok(raw.get_acl(paths[n - 1]))[0], list(GUARDED))
        equal(zk.ok(raw.exists("/")).num_children, n + 1)
        zk.close()
        zk = zookeeper.zookeeper()
        until(lambda: zk.ok(raw.exists("/")).num_children == 1)


def test_the_costliest_multi():
    """Each operation deletes a container with an ACL, from a parent of its own."""
    zookeeper = cluster().start("zookeeper", f"Prefix = {'z' * 19}/")
    zookeeper.paxosctl("kv", "limit", "256M")
    zk, parents = zookeeper.zookeeper(), short_paths()
    request, n = fullest(delete(f"{parent}/c") for parent in parents)
    for first in range(0, n, 9000):
        equal(error_of(zk.call(multi(*(step for parent in parents[first:first + 9000] for step in (
            create(parent), create(f"{parent}/c", flags=raw.CONTAINER, acl=GUARDED)))))), Error.OK)
    equal(error_of(zk.call(request)), Error.OK)
    equal([zk.ok(raw.exists(parent)).num_children for parent in parents[n - 1:n + 1]], [0, 1])


main(globals())
