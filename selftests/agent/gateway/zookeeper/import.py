#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""paxos-zookeeper-import, from Debian's ZooKeeper to gateways on the fake kernel.

usage: import.py [WORD...]      the tests whose names have these words
       import.py NODES          import a tree of that size, and print what it cost
"""
import contextlib
import os
import random
import re
import socket
import subprocess
import sys
import time
from pathlib import Path

from puresasl.client import SASLClient

sys.path.append(str(Path(__file__).resolve().parents[3] / "lib"))
import raw
import selftest
from kdc import REALM, Kdc
from raw import Acl, Connection, Error
from servers import BUILD, PATIENCE, Gateways, ZooKeeper
from testing import until

SUPER = "super:secret"
ALICE = (Acl(raw.ALL, "digest", raw.digest("alice:open # sesame ")),)
BOB = (Acl(raw.ALL, "digest", raw.digest("bob:b")), Acl(raw.READ, "world", "anyone"))


def connect(server, sasl=False):
    client = cleanup.enter_context(Connection(server.port, patience=PATIENCE, timeout=40000))
    client.ok(raw.auth("digest", SUPER))
    if sasl:
        login = SASLClient("zk-sasl-md5", "zookeeper", "DIGEST-MD5", username="ann", password="a b")
        client.ok(raw.sasl(login.process(client.ok(raw.sasl()))))
    return client


def do(client, requests):
    requests, values = list(requests), []
    for first in range(0, len(requests), 1000):
        for reply in client.pipeline(requests[first:first + 1000]):
            assert reply.err == Error.OK, reply
            values.append(reply.value)
    return values


def tree(client):
    """{path: what the import must keep}, parents first."""
    found, level = {}, ["/"]
    while level:
        values = do(client, (ask(path) for path in level
                             for ask in (raw.get_data, raw.get_acl, raw.get_children)))
        below = []
        for path, (data, stat), (acl, _), names in zip(level, *(values[i::3] for i in range(3))):
            found[path] = data, acl, stat._replace(czxid=0, mzxid=0, pzxid=0), sorted(names)
            below += (f"{path.rstrip('/')}/{name}" for name in names)
        level = [path for path in below if path not in ("/zookeeper/config", "/zookeeper/quota")]
    return found


def is_copied():
    client = connect(gateways[1])
    ours = tree(client)
    client.close()
    theirs = tree(connect(zookeeper))
    for path in {*ours, *theirs}:
        assert ours.get(path) == theirs.get(path), \
            f"{path}: {ours.get(path)!s:.600} is not {theirs.get(path)!s:.600}"


def start(*words, servers=None):
    process = subprocess.Popen([BUILD / "paxos-zookeeper-import", "-c", gateways[0].config, *words,
                                servers or zookeeper.address], env=gateways[0].env, text=True,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    cleanup.callback(process.wait)
    cleanup.callback(process.kill)
    return process


def ends(process, status, *patterns):
    said = process.communicate(timeout=PATIENCE)[0]
    assert process.returncode == status, (process.returncode, said)
    for pattern in patterns:
        assert re.search(pattern, said), (pattern, said)
    return said


def logins(text):
    path = gateways.work / "logins"
    path.write_bytes(text.encode())
    return "--credentials", path


def fault(order):
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as kernel:
        kernel.connect(gateways[0].env["PAXOS_FAKE"])
        kernel.send(f"fault {order}".encode())
        return int(kernel.recv(64))


def held_at(number, *words):
    """Start an import, and let it get as far as sending its NUMBERth transaction."""
    before = fault("held txn 100")
    process, deadline = start(*words), time.monotonic() + PATIENCE
    for sent in range(1, number + 1):
        while fault("count") < before + sent:
            assert process.poll() is None, process.communicate()
            assert time.monotonic() < deadline
            time.sleep(0.005)
        if sent < number:
            fault("release")
    fault("none")
    return process


def keys():
    listing = gateways[0].paxosctl("kv", "get", "--prefix", "")
    return re.sub(r"(?m)^/gateways/.*\n", "", listing)


def refuses_sessions():
    for gateway in gateways:
        try:
            with Connection(gateway.port) as client:
                assert not client.session, "an incomplete import is served"
        except raw.Closed:
            pass


def zxids_go_on_above_those_of_zookeeper():
    source.ok(raw.create("/a"))
    do(source, (raw.set_data("/a", b"") for _ in range(300)))
    seen = source.zxid
    ends(start(), 0)
    gateways[1].restart()
    assert int(re.search("Zxid: (.*)", raw.four_letters(gateways[1].port, "srvr"))[1], 16) > seen
    for gateway in gateways:
        with Connection(gateway.port, patience=PATIENCE, zxid=seen) as client:
            stat = client.ok(raw.exists("/a"))
            assert seen < min(stat.czxid, stat.mzxid, stat.pzxid) <= client.zxid, stat
            client.ok(raw.set_watches(client.zxid, data=["/a"]))
            assert not client.events
            before = client.zxid
            assert before < client.ok(raw.set_data("/a", b"")).mzxid == client.zxid
            client.ok(raw.set_watches(before, data=["/a"]))
            assert len(client.events) == 2
            client.close()


def every_kind_of_node_is_kept():
    rng = random.Random(os.environ.get("PAXOS_SEED", "1"))
    paths = [""]
    for number in range(400):
        paths.append(f"{rng.choice(paths)}/n{number}")
    do(source, (raw.create(path, rng.randbytes(rng.randrange(99))) for path in paths[1:]))
    do(source, (raw.set_data(rng.choice(paths) or "/", b"new") for _ in range(300)))
    do(source, (raw.set_acl(rng.choice(paths[1:]), rng.choice((ALICE, BOB))) for _ in range(99)))
    do(source, [
        raw.create("/null", None), raw.create("/empty"), raw.create("/größe €"),
        raw.create("/" + "x" * 900), raw.create("/zookeeper/mine", b"a"),
        raw.create("/box", flags=raw.CONTAINER), raw.create("/ttl", flags=raw.TTL, ttl=10 ** 7),
        raw.create("/acl", acl=(Acl(raw.ALL, "ip", "127.0.0.0/8"), Acl(3, "x509", "CN=a"))),
        *(raw.create(f"/large{i}", rng.randbytes(1000000)) for i in range(3)),
        raw.set_acl("/", (*raw.OPEN, *ALICE)), raw.set_acl("/n0", ALICE), raw.create("/queue"),
        *(raw.create("/queue/", flags=raw.SEQUENTIAL) for _ in range(300)),
        *(raw.delete(f"/queue/{i:010}") for i in (0, 7, 299)),
        raw.create("/drained"), raw.create("/drained/a"), raw.delete("/drained/a")])
    # As a Windows editor saves it.
    ends(start(*logins("\ufeff# both\r\nalice:open # sesame \r\n\r\nbob:b")), 0, "imported 7\\d\\d nodes")
    is_copied()
    copy = connect(gateways[0])
    for request in (*(raw.create(f"{path}/s", flags=raw.SEQUENTIAL)
                      for path in ("/queue", "/drained", "/empty", "/zookeeper", "")),
                    raw.delete("/queue"), raw.delete("/drained/s0000000001"),
                    raw.delete("/drained", 0), raw.delete("/null", 1)):
        ours, theirs = copy.call(request), source.call(request)
        assert (ours.err, ours.value) == (theirs.err, theirs.value), (ours, theirs)
    stranger = cleanup.enter_context(Connection(gateways[0].port))
    assert stranger.call(raw.get_data("/n0")).err == Error.NO_AUTH
    stranger.ok(raw.add_watch("/", recursive=True))
    do(copy, [raw.set_data("/n0", b""), raw.set_data("/empty", b"")])
    assert stranger.event().path == "/empty"


def ephemeral_nodes_count_as_deleted_and_may_expire_meanwhile():
    owner = connect(zookeeper)
    do(owner, [raw.create("/locks"), raw.create("/locks/stays"), raw.create("/top", flags=raw.EPHEMERAL),
               *(raw.create("/locks/", flags=raw.EPHEMERAL_SEQUENTIAL) for _ in range(100))])
    process = held_at(1)
    owner.close()
    fault("release")
    ends(process, 0, "skipped 101 ephemeral nodes")
    is_copied()


def what_cannot_be_kept_is_named_before_anything_is_written():
    do(source, [raw.create("/private", acl=ALICE), raw.create("/masked", acl=BOB),
                raw.create("/long" + "g" * 4300), raw.create("/fine"),
                raw.create("/kerberos", acl=(*raw.OPEN, Acl(raw.ALL, "sasl", "kafka")))])
    ends(start(*logins("alice:wrong")), 1, "/private: .*not readable", "/masked: .*hides",
         "/longggg.*4305 bytes; the limit is 4280", "/kerberos: .*'sasl'",
         "4 of the nodes cannot")
    ends(start(*logins(SUPER)), 1, "2 of the nodes cannot")
    assert not keys()


def sasl_acls_are_kept_if_the_gateway_has_sasl():
    users = gateways.work / "users"
    users.touch(0o600)
    with gateways[0].config.open("a") as config:
        print(f"\nSASLUserFile = {users}", file=config)
    source.ok(raw.create("/kafka", acl=(*raw.OPEN, Acl(raw.ALL, "sasl", "kafka"))))
    ends(start(), 0)
    is_copied()


def requiring_sasl(module='org.apache.zookeeper.server.auth.DigestLoginModule required '
                          'user_ann="a b" user_super="s"', **properties):
    jaas = gateways.work / "jaas"
    jaas.write_text(f"Server {{ {module}; }};")
    return cleanup.enter_context(ZooKeeper(
        "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
        "sessionRequireClientSASLAuth=true",
        f"DigestAuthenticationProvider.superDigest={raw.digest(SUPER)}",
        properties={"java.security.auth.login.config": jaas, "jute.maxbuffer": "2000000",
                    **properties}))


def a_tree_behind_sasl_moves_in_and_back():
    old, users = requiring_sasl(), gateways.work / "users"
    users.touch(0o600)
    users.write_text("super:s\nann:a b\n")
    with gateways[0].config.open("a") as config:
        print(f"SASLUserFile = {users}\nRequireSASL = yes\nMaxRequestSize = 1535K", file=config)
    gateways[0].restart()
    ann, hers = connect(old, True), [Acl(raw.ALL, "sasl", "ann")]
    do(ann, [raw.create("/app", b"secret" * 40000, acl=[Acl(raw.READ, "sasl", "bob")]),
             raw.create("/app/a", bytes(1535 << 10), acl=hers), raw.set_acl("/", hers)])
    ends(start(servers=old.address), 1, "requires SASL: use --sasl")
    ends(start("--sasl", logins("ann:wrong")[1], servers=old.address), 1, "refused the login")
    ends(start("--sasl", logins("ann:a b")[1], servers=old.address), 1, "/app: .*not readable")
    ends(start("--sasl", users, servers=old.address), 0, "imported 2 nodes")
    client = connect(gateways[0], True)
    assert tree(client) == tree(ann)
    do(client, [
        raw.set_data("/", b"root"), raw.create("/null", None), raw.create("/zookeeper/mine"),
        raw.create("/large", bytes(1000000), acl=ALICE), raw.create("/box", flags=raw.CONTAINER),
        raw.create("/box/größe", acl=BOB), raw.create("/ttl", flags=raw.TTL, ttl=10 ** 7),
        raw.create("/ttl/a", flags=raw.TTL, ttl=10 ** 7), raw.create("/ttl/a/a"), raw.create("/ttl/b"),
        *(raw.set_data("/app/a", b"%d" % i) for i in range(1500)),
        *(raw.create("/app/", flags=raw.SEQUENTIAL) for _ in range(600)),
        *(raw.delete(f"/app/{i:010}") for i in range(100, 601))])
    before, new = exportable(client), requiring_sasl(**{"znode.container.checkIntervalMs": "100"})
    back = "--export", "--sasl", logins("ann:a b")[1]
    ends(start(*back, "--dry-run", servers=new.address), 0, "would have exported 110 nodes")
    ends(start(*back, servers=new.address), 1, "1 session")
    client.close()
    ends(start(*back, servers=old.address), 1, "not empty")
    ends(start(*back, servers=new.address), 0, "exported 110 nodes")
    ann = connect(new, True)
    assert exportable(ann) == before
    # ZooKeeper had no time to reap a parent.
    born = [ann.ok(raw.exists(path)).czxid for path in ("/ttl", "/ttl/a", "/ttl/a/a", "/ttl/b")]
    assert born == list(range(born[0], born[0] + 4)), born
    assert ann.ok(raw.create("/app/", flags=raw.SEQUENTIAL)) == "/app/0000000601"
    ann.ok(raw.delete("/box/größe"))
    until(lambda: ann.call(raw.exists("/box")).err == Error.NO_NODE)


def exportable(client):
    return {path: (data, acl, stat._replace(ctime=0, mtime=0, aversion=0), names)
            for path, (data, acl, stat, names) in tree(client).items()}


def an_export_names_what_zookeeper_refuses_and_notices_writes():
    """This one must be first: it needs an unused ZooKeeper."""
    global gateways
    gateways = cleanup.enter_context(Gateways(1, "MaxRequestSize = 1535K"))
    client = connect(gateways[0])
    do(client, [raw.create("/a", acl=(*raw.OPEN, Acl(raw.ALL, "x509", "=")))])
    ends(start("--export", "--dry-run"), 1, "/a: ZooKeeper refuses its ACL")
    do(client, [raw.set_acl("/a", raw.OPEN), raw.set_data("/a", bytes(1200000))])
    ends(start("--export", "--allow-writes"), 1, "/a has 1200000 bytes: .*jute.maxbuffer")
    do(client, [raw.set_data("/a", b"a"), raw.create("/a/gone"), raw.delete("/a/gone"),
                raw.create("/locks"), raw.create("/locks/", flags=raw.EPHEMERAL_SEQUENTIAL)])
    # It has read the store by the time that it tries the first server.
    with socket.create_server(("127.0.0.1", 0)) as door:
        door.settimeout(PATIENCE)
        process = start("--export", "--allow-writes", "--reset-counters",
                        servers=f"127.0.0.1:{door.getsockname()[1]},{zookeeper.address}")
        with door.accept()[0]:
            client.ok(raw.delete("/a"))
    ends(process, 0, "skipped 1 ephemeral", "warning: .*written to")
    assert [(data, stat.version, stat.cversion) for data, stat in
            do(source, map(raw.get_data, ("/a", "/locks")))] == [(b"a", 0, 0), (b"", 0, 2)]


def kerberos_logs_in():
    cleanup.callback(os.chdir, os.getcwd())
    os.chdir(gateways.work)
    cleanup.enter_context(Kdc(server=["zk/localhost"], client=["ann"]))
    gateways[0].env.update(os.environ)
    old = requiring_sasl("com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true "
                         f'keyTab="server.keytab" storeKey=true principal="zk/localhost@{REALM}"',
                         **{"java.security.krb5.conf": "krb5.conf",
                            "zookeeper.DigestAuthenticationProvider.enabled": "false"})
    ends(start("--kerberos=zk", servers=f"localhost:{old.port}"), 1, "cannot log in with GSSAPI")
    subprocess.run(["kinit", "-kt", "client.keytab", "ann"], check=True)
    ends(start("--kerberos=zk", servers=f"localhost:{old.port}"), 0, "imported 0 nodes")
    ends(start("--kerberos=zk", "--export", servers=f"localhost:{old.port}"), 0, "exported 0 nodes")


def quotas_are_named_and_left_out():
    quota = "/zookeeper/quota/app"
    do(source, [raw.create("/app"), raw.create(quota),
                raw.create(f"{quota}/zookeeper_limits", b"count=5,bytes=-1"),
                raw.create(f"{quota}/zookeeper_stats", b"count=0,bytes=0")])
    try:
        ends(start(), 0, "quota of /app is not")
    finally:
        do(source, map(raw.delete, (f"{quota}/zookeeper_limits", f"{quota}/zookeeper_stats", quota)))
    is_copied()
    assert connect(gateways[0]).ok(raw.get_children("/zookeeper/quota")) == []


def a_dry_run_writes_nothing():
    source.ok(raw.create("/a"))
    ends(start("--dry-run"), 0, "would have imported 1 nodes")
    if os.path.exists("/proc/net/if_inet6"):
        for host in "::ffff:127.0.0.1", "[::ffff:127.0.0.1]":
            ends(start("--dry-run", servers=f"{host}:{zookeeper.port}"), 0)
    assert not keys()


def a_dry_run_checks_ephemeral_nodes():
    owner = connect(zookeeper)
    do(owner, [raw.create("/" + "u" * 4300, flags=raw.EPHEMERAL),
               raw.create("/masked", flags=raw.EPHEMERAL, acl=BOB)])
    ends(start("--dry-run"), 1, "/uuu.*4301 bytes", "could not create 1 of the ephemeral")
    ends(start(), 0, "warning: clients could not create 1 of")
    owner.close()


def long_paths_are_imported():
    owner, path = connect(zookeeper), "/" + "l" * 4095
    do(source, [raw.create(path, b"data"), raw.create(f"{path}/child", acl=BOB)])
    do(owner, [raw.create(f"{path}/{'e' * length}", flags=raw.EPHEMERAL) for length in (183, 184)])
    ends(start("--dry-run", *logins(SUPER)), 1, "4281 bytes; the limit is 4280\n", "create 1 of")
    owner.close()
    ends(start(*logins(SUPER)), 0)
    ends(start("--replace", *logins(SUPER)), 0)
    is_copied()


def a_target_in_use_is_refused():
    source.ok(raw.create("/new"))
    gateways[0].paxosctl("kv", "put", "--reserved", "etcd/other", "stays")
    client = connect(gateways[0])
    ends(start("--replace"), 1, "1 session")
    do(client, [raw.create("/old"), raw.create("/old/child"), raw.set_data("/", b"old")])
    client.close()
    before = keys()
    ends(start(), 1, "already has nodes.*--replace")
    assert keys() == before
    ends(start("--replace"), 0)
    is_copied()
    assert "stays" in keys()


def a_small_store_is_refused_and_the_advised_limit_is_enough():
    do(source, (raw.create(f"/{i}", bytes(500)) for i in range(2000)))
    gateways[0].paxosctl("kv", "limit", "1M")
    said = ends(start(), 1, "the store has room for")
    assert not keys()
    gateways[0].paxosctl("kv", "limit", re.search(r"paxosctl kv limit (\d+M)", said)[1])
    ends(start(), 0)
    ends(start("--replace"), 0)
    is_copied()


def each_kind_of_write_to_the_source_is_noticed():
    do(source, map(raw.create, ("/data", "/acl", "/parent", "/gone", "/same")))
    process = held_at(1)
    do(source, [raw.set_data("/data", b""), raw.set_acl("/acl", raw.OPEN),
                raw.create("/parent/child"), raw.delete("/gone")])
    fault("release")
    said = ends(process, 2, "/data has changed", "/acl has changed", "/parent has had a child",
                "/gone was deleted")
    assert "/same" not in said
    refuses_sessions()
    process = held_at(1, "--allow-writes")
    source.ok(raw.set_data("/data", b"lost"))
    fault("release")
    ends(process, 0, "warning: .*written to")
    assert connect(gateways[0]).ok(raw.get_data("/data"))[0] == b""


def an_interrupted_import_is_not_served_and_can_be_repeated():
    do(source, (raw.create(f"/{i}") for i in range(600)))
    process = held_at(3)
    process.kill()
    process.wait()
    fault("release")
    refuses_sessions()
    source.ok(raw.delete("/1"))
    fault("unknown txn 100")
    ends(start(), 1, "again")
    fault("none")
    refuses_sessions()
    ends(start(), 0, "unfinished import")
    is_copied()


def a_second_import_stops_the_first():
    do(source, (raw.create(f"/{i}") for i in range(600)))
    first = held_at(3)
    do(source, (raw.delete(f"/{i}") for i in range(600)))
    ends(start(), 0)
    fault("release")
    ends(first, 1, "another import")
    is_copied()


def the_prefix_comes_from_the_configuration():
    global gateways
    gateways = cleanup.enter_context(Gateways(2, "Group = 1", 'prefix = "other/" # ours'))
    source.ok(raw.create("/a"))
    ends(start(), 0)
    is_copied()
    assert "zookeeper/" not in keys()


def mistakes_are_explained():
    ends(start(servers="127.0.0.1"), 1, "HOST:PORT")
    ends(start(servers=zookeeper.address + "/kafka"), 1, "whole tree")
    assert "hunter2" not in ends(start(*logins("a:b\nhunter2")), 1, "logins:2: .*user:password")
    ends(start("--credentials", gateways.work / "none"), 1, "none: .*No such file")
    ends(start("--sasl", logins("# nobody")[1]), 1, "logins has no line")
    for line, pattern in (("Prefx = a/", "unknown key 'Prefx'"), ("Group = 7", "group 7"),
                          ("clientPort=2181", "clientPort -> Listen")):
        gateways[0].config.write_text(line)
        ends(start(), 1, pattern)
    assert not keys()


def the_loss_of_zookeeper_leaves_the_import_unfinished():
    """This one must be last."""
    process = held_at(1)
    zookeeper.stop()
    # It tries again as long as this looks like an election.
    with socket.create_server(("127.0.0.1", zookeeper.port)) as door:
        door.settimeout(PATIENCE)
        fault("release")
        for _ in range(2):
            door.accept()[0].close()
    ends(process, 1, "no session with", "gateways refuse sessions")
    refuses_sessions()


def a_large_tree_is_imported():
    count = int(sys.argv[1])
    do(source, (raw.create(f"/{i}") for i in range(101)))
    do(source, (raw.create(f"/{i % 2 and i // 2 % 100 + 1}/node-{i}", bytes(100))
                for i in range(count)))
    gateways[0].paxosctl("kv", "limit", "2G")
    begun, process = time.monotonic(), start()
    peak = 0
    for line in process.stdout:
        print("#", line, end="")
        with contextlib.suppress(OSError, TypeError), open(f"/proc/{process.pid}/status") as file:
            peak = int(re.search(r"VmHWM:\s*(\d+)", file.read())[1])
    _, status, used = os.wait4(process.pid, 0)
    print(f"# {time.monotonic() - begun:.1f} s, {used.ru_utime + used.ru_stime:.1f} s of CPU,",
          f"{peak // 1024} MiB")
    assert status == 0 and 0 < peak < 32 * 1024
    is_copied()


TESTS = (an_export_names_what_zookeeper_refuses_and_notices_writes,
         zxids_go_on_above_those_of_zookeeper,
         every_kind_of_node_is_kept, ephemeral_nodes_count_as_deleted_and_may_expire_meanwhile,
         what_cannot_be_kept_is_named_before_anything_is_written, quotas_are_named_and_left_out,
         a_dry_run_writes_nothing, a_dry_run_checks_ephemeral_nodes,
         sasl_acls_are_kept_if_the_gateway_has_sasl, a_target_in_use_is_refused,
         a_tree_behind_sasl_moves_in_and_back, kerberos_logs_in,
         a_small_store_is_refused_and_the_advised_limit_is_enough,
         each_kind_of_write_to_the_source_is_noticed,
         an_interrupted_import_is_not_served_and_can_be_repeated, a_second_import_stops_the_first,
         the_prefix_comes_from_the_configuration, mistakes_are_explained,
         long_paths_are_imported,
         the_loss_of_zookeeper_leaves_the_import_unfinished)


def run_test(test):
    global cleanup, source, gateways
    with contextlib.ExitStack() as cleanup:
        source = connect(zookeeper)
        do(source, (raw.delete(path) for path in reversed(tree(source))
                    if path not in ("/", "/zookeeper")))
        gateways = cleanup.enter_context(Gateways(2, f"SuperDigest = {raw.digest(SUPER)}"))
        test()


if sys.argv[1:] and sys.argv[1].isdigit():
    tests = [a_large_tree_is_imported]
else:
    tests = [test for test in TESTS if all(word in test.__name__ for word in sys.argv[1:])]
with ZooKeeper(*(f"authProvider.{kind}=org.apache.zookeeper.server.auth.{kind}AuthenticationProvider"
                 for kind in ("SASL", "X509")), properties={
        "zookeeper.DigestAuthenticationProvider.superDigest": raw.digest(SUPER)}) as zookeeper:
    selftest.run_tests(tests, run_test)
