#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""What an administrator sees: configuration, TLS and ACLs, monitoring, starting and stopping."""
import http.client
import re
import signal
import ssl

from protocol import *
from pki import issue
from ports import free_port


def test_an_ip_acl_looks_at_the_clients_address():
    gateway, = start()
    near, far = connect(gateway, source="127.0.0.9"), connect(gateway, source="127.0.0.17")
    for number, (network, expected) in enumerate((
            ("127.0.0.9", [True, False]), ("127.0.0.8/29", [True, False]),
            ("127.0.0.16/28", [False, True]), ("127.0.0.0/8", [True, True]),
            ("0.0.0.0/0", [True, True]), ("::/0", [False, False]))):
        near.ok(create(f"/{number}", acl=[Acl(ALL, "ip", network)]))
        far.ok(sync())
        for request in get_data(f"/{number}"), set_data(f"/{number}", b""):
            equal([zk.call(request).err for zk in (near, far)],
                  [Error.OK if allowed else Error.NO_AUTH for allowed in expected])


def test_an_x509_acl_looks_at_the_clients_certificate():
    issue("ca", "authority")
    issue("server", "server", "ca")
    gateway, = start(1, "Listen = https://127.0.0.1:{port}", "Listen = 127.0.0.1:{spare_port}",
                     *(f"{key} = {os.path.abspath(name)}" for key, name in (
                         ("Certificate", "server.pem"), ("PrivateKey", "server.key"),
                         ("ClientCA", "ca.pem"))))

    def client(name):
        issue(name, "client", "ca")
        context = ssl.create_default_context(cafile="ca.pem")
        context.load_cert_chain(f"{name}.pem", f"{name}.key")
        return connect(gateway, tls=context)

    alice, bob = client("alice"), client("bob")
    plain = cleanup.enter_context(Connection(gateway.spare_port, timeout=LONG_LIVED))
    data = draw.randbytes(MEGABYTE)
    alice.ok(create("/a", data, acl=[Acl(ALL, "auth", "")]))
    equal(alice.ok(get_acl("/a"))[0], [Acl(ALL, "x509", "CN=alice")])
    equal([value[0] for value in all_ok(alice, [get_data("/a")] * 10)], [data] * 10)
    for zk in bob, plain:
        zk.ok(sync())
        equal([zk.call(request).err for request in (get_data("/a"), set_data("/a", b""))],
              [Error.NO_AUTH] * 2)
    # Naming a subject proves nothing.
    bob.ok(auth("x509", "CN=alice"))
    equal(bob.call(get_data("/a")).err, Error.NO_AUTH)
    plain.send(auth("x509", "CN=alice"), get_data("/a"))
    equal([reply.err for reply in rest(plain)], [Error.AUTH_FAILED])


def test_the_super_user_passes_every_acl():
    gateway, = start(1, f"SuperDigest = {digest('root:secret')}")
    zk = connect(gateway)
    zk.ok(create("/a", acl=[Acl(READ, "ip", "10.0.0.1")]))
    for login, error in ("root:wrong", Error.NO_AUTH), ("root:secret", Error.OK):
        zk.ok(auth("digest", login))
        equal([zk.call(request).err for request in (get_data("/a"), create("/a/b"))], [error] * 2)
    equal(resume(zk, gateway).call(get_data("/a")).err, Error.NO_AUTH)


def test_acls_hold_on_a_gateway_that_starts_later():
    gateway, = start()
    owner = connect(gateway)
    all_ok(owner, [auth("digest", "owner:secret"), create("/a", acl=[Acl(ALL, "auth", "")])])
    # Releases have stored it under this name.
    assert 'protected"' in gateway.paxosctl("kv", "get", "--prefix", "--json")
    gateway.restart()
    owner, stranger = resume(owner, gateway), connect(gateway)
    stranger.ok(add_watch("/", recursive=True))
    equal(stranger.call(set_data("/a", b"")).err, Error.NO_AUTH)
    all_ok(owner, [auth("digest", "owner:secret"), set_data("/a", b"")])
    equal(events(stranger), [])


def test_quotas_reconfig_and_by_default_sasl_are_refused():
    gateway, = start()
    zk = connect(gateway)
    equal([zk.call(request).err for request in (create("/zookeeper/quota/a"), reconfig())],
          [Error.UNIMPLEMENTED] * 2)
    zk.send(sasl(), create("/a"))
    equal(REPLY.unpack_from(zk.read_frame())[2], Error.AUTH_FAILED)
    equal(rest(zk), [])
    until(lambda: "neither SASLUserFile nor KerberosKeytab" in gateway.log())


def test_four_letter_words():
    leader, follower = start(2)
    equal(mntr(leader)["zk_znode_count"], "4")
    zk = connect(leader)
    all_ok(zk, [create("/a"), create("/a/b"), create("/c"), delete("/c"), exists("/a", True)])
    equal([four_letters(leader.port, word) for word in ("ruok", "isro", "ruok\n")],
          ["imok", "rw", "imok"])
    lines = four_letters(leader.port, "srvr").splitlines()
    assert {"Mode: leader", "Node count: 6", f"Zxid: {zk.zxid:#x}", "Received: 6", "Sent: 6",
            "Outstanding: 0"} <= set(lines) and lines[0].startswith("Zookeeper version: 3.8"), lines
    assert f" /127.0.0.1:{zk.socket.getsockname()[1]}[1](queued=0,recved=6,sent=6)\n" in \
        four_letters(leader.port, "stat")
    for word in "conf", "cons", "dump", "wchs":
        equal(four_letters(leader.port, word),
              f"{word} is not executed because it is not in the whitelist.\n")
    until(lambda: "wchs: to allow it, add it to FourLetterWords" in leader.log())
    follower.restart()
    equal([(words["zk_server_state"], words["zk_znode_count"], words["zk_watch_count"])
           for words in map(mntr, (leader, follower))],
          [("leader", "6", "1"), ("follower", "6", "0")])


def test_the_whitelist_replaces_the_usual_words():
    gateway, = start(1, "FourLetterWords = conf, envi, wchc")
    assert "whitelist" in four_letters(gateway.port, "ruok")
    assert "Mode: leader" in four_letters(gateway.port, "srvr")
    assert "not supported" in four_letters(gateway.port, "wchc")
    assert four_letters(gateway.port, "envi").startswith("Environment:\nzookeeper.version=3.8")
    equal(four_letters(gateway.port, "conf").split("\n"), [
        f"clientPort={gateway.port}", "secureClientPort=-1", "maxClientCnxns=0",
        "minSessionTimeout=1000", "maxSessionTimeout=900000", "serverId=1", "electionPort=7400",
        "quorumPort=7400", "peerType=0", "membership: ",
        *(f"server.{n}=127.0.0.{n}:7400:7400:participant" for n in (1, 2, 3)), "version=1"])


def test_words_show_sessions_and_watches():
    gateway, other = start(2, "FourLetterWords = *")
    ann, bob, eve = connect(gateway), connect(gateway, timeout=800000), connect(other)
    # More than a page of the store, and more than wchs counts in one step.
    many = [f"/{'x' * 100}{number:04}" for number in range(600)]
    eve.ok(multi(*(create(path, flags=EPHEMERAL) for path in many)))
    ann.ok(set_watches2(0, persistent=[f"/{number}" for number in range(5000)]))
    all_ok(ann, [create("/a"), create("/a/e", flags=EPHEMERAL), get_children("/a", True),
                 get_data("/a/e", True)])
    all_ok(bob, [sync(), exists("/a/e", True), ping()])
    equal(four_letters(gateway.port, "wchs"),
          "2 connections watching 5001 paths\nTotal watches:5002\n")
    lines = four_letters(gateway.port, "cons").split("\n")
    equal(len(lines), 5)
    assert any(re.fullmatch(
        rf" /127.0.0.1:{bob.socket.getsockname()[1]}\[1]\(queued=0,recved=4,sent=4,"
        rf"sid={bob.session:#x},lop=PING,est=\d{{13}},to=800000,lcxid=0x2,lzxid={bob.zxid:#x},"
        r"lresp=\d+,llat=\d+,minlat=\d+,avglat=\d+,maxlat=\d+\)", line) for line in lines), lines
    for text in together(*[lambda: four_letters(gateway.port, "dump")] * 3):
        equal(text.splitlines(), [
            "SessionTracker dump:", "Global Sessions(3):",
            *(f"{zk.session:#x}\t{zk.timeout}ms" for zk in (ann, bob, eve)),
            "ephemeral nodes dump:", "Sessions with Ephemerals (2):", f"{ann.session:#x}:",
            "\t/a/e", f"{eve.session:#x}:", *(f"\t{path}" for path in many), "Connections dump:"])


def test_the_leader_counts_its_followers():
    leader, follower = start(2, program=SHIPPED)

    def counts(gateway):
        return [mntr(gateway).get(f"zk_{name}") for name in (
            "quorum_size", "learners", "synced_followers", "synced_observers")]

    equal((counts(leader), counts(follower)), (["3", "2", "2", "0"], ["3", None, None, None]))
    follower.stop()
    fault(follower, "lag")
    all_ok(connect(leader), [set_data("/", b"")] * 4100)
    until(lambda: counts(leader) == ["3", "2", "1", "0"])
    equal(mntr(leader).get("zk_followers"), "2")
    fault(follower, "cut")
    until(lambda: counts(leader) == ["3", "1", "1", "0"])


def page(port, method, path, body=None):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, PATIENCE)) as client:
        client.request(method, path, body)
        answer = client.getresponse()
        return answer.status, answer.read().decode()


def test_metrics_count_what_happened():
    gateway, = start(1, "MetricsListen = 127.0.0.1:{spare_port}",
                     f"Metrics = {os.path.abspath('zookeeper.prom')}")
    zk, bad = connect(gateway), connect(gateway)
    zk.pipeline([create("/a"), create("/a"), exists("/a", True), add_watch("/"), delete("/a")])
    bad.write(buffer(b""))
    rest(bad)
    resume(zk, gateway, password=b"")
    lines = page(gateway.spare_port, "GET", "/metrics")[1].splitlines()
    for line in ('requests_total{request="create"} 2', 'request_errors_total{request="create"} 1',
                 "request_duration_seconds_count 5", "outstanding_requests 0", "watches 1",
                 "events_total 2", "sessions_created_total 2", "sessions_rejected_total 1",
                 "nodes 4", 'disconnects_total{cause="malformed"} 1',
                 'disconnects_total{cause="unavailable"} 0'):
        assert f"paxos_zookeeper_{line}" in lines, line
    equal(page(gateway.spare_port, "GET", "/health"), (200, "ok\n"))
    until(lambda: os.path.exists("zookeeper.prom") and
          "paxos_zookeeper_connections" in Path("zookeeper.prom").read_text())
    with Connection(gateway.spare_port, greet=False) as monitor:
        monitor.write(greeting())
        monitor.fill()
        assert monitor.input.startswith(b"HTTP/1.1 400")


def test_sigterm_answers_what_has_begun_and_keeps_sessions():
    gateway, other = start(2)
    zk, idle = connect(gateway), connect(gateway)
    zk.ok(create("/e", flags=EPHEMERAL))
    fault(gateway, "held txn 100")
    zk.send(create("/begun"), exists("/"), create("/not-begun"))
    until(lambda: fault(gateway))
    signalled = time.monotonic()
    gateway.process.send_signal(signal.SIGTERM)
    equal(rest(idle), [])
    fault(gateway, "none", "release")
    answers = [reply.value for reply in rest(zk)]
    # It waits for two seconds only, which a loaded machine may not meet.
    assert answers == ["/begun"] or (not answers and time.monotonic() - signalled >= 2), answers
    gateway.stop()
    equal(sorted(resume(zk, other).ok(get_children("/"))), ["begun", "e", "zookeeper"])


def launch(gateways, program, config):
    Path("other.conf").write_text(config)
    with open("log", "w") as log:
        process = cleanup.enter_context(subprocess.Popen(
            [program, "other.conf"], stderr=log,
            env=dict(os.environ, LD_PRELOAD=str(BUILD / "fake/preload.so"),
                     PAXOS_FAKE=str(gateways.work / "1"))))
    cleanup.callback(process.kill)
    return process


def logged(text):
    until(lambda: text in Path("log").read_text())


def test_the_store_is_shared_with_etcds_clients():
    gateways = start()
    port = free_port()
    launch(gateways, BUILD / "paxos-etcd", f"Listen = 127.0.0.1:{port}\n")
    logged("serving")

    def etcd(method, **fields):
        return json.loads(page(port, "POST", f"/v3/{method}", json.dumps(fields))[1])

    zk = connect(gateways[0])
    all_ok(zk, [create("/e", flags=EPHEMERAL), add_watch("/", recursive=True)])
    revision = etcd("kv/put", key=base64.b64encode(b"tree\0e\1").decode())["header"]["revision"]
    # The gateway last heard of an older revision, which its next read finds compacted.
    etcd("kv/compaction", revision=revision)
    equal(zk.ok(exists("/e")).version, 0)
    equal(etcd("kv/deleterange", key="AA==", range_end="AA==")["deleted"], "1")
    assert "leases" not in etcd("lease/leases")
    assert "lease not found" in etcd("lease/revoke", ID=zk.session)["message"]
    equal((events(zk), zk.ok(get_ephemerals())), ([], ["/e"]))


def test_two_prefixes_are_two_trees():
    gateway, other = start(2)
    other.config.write_text(other.config.read_text() + "Prefix = second/\n")
    other.restart()
    zk = connect(gateway)
    zk.ok(create("/a"))
    equal(connect(other).ok(get_children("/")), ["zookeeper"])
    equal(resume(zk, other).timeout, 0)


def test_mistakes_in_the_configuration_are_named():
    for line, named in (("Lisen = 127.0.0.1:1", "Lisen"), ("Listen = 0.0.0.0:2181", "without TLS"),
                        ("ReapInterval = 1ms", "100ms"), ("MinSessionTimeout = soon", "soon"),
                        ("MinSessionTimeout = 50s", "above MaxSessionTimeout"),
                        ("SuperDigest = root:secret", "base64"), ("Prefix = lock/", "lock/"),
                        ("FourLetterWords = mntr, mntrs", "ZooKeeper's words"),
                        ("super_digest root:secret", "Key = value"),
                        ("Listen = https://127.0.0.1:2281", "Certificate")):
        Path("bad.conf").write_text(line + "\n")
        for options, status in ([], 3), (["--check"], 1):
            done = subprocess.run([SHIPPED, *options, "bad.conf"], capture_output=True, text=True,
                                  timeout=PATIENCE)
            assert done.returncode == status and named in done.stderr, done
            assert "bad.conf" in done.stderr and "secret" not in done.stderr, done
    Path("good.conf").write_bytes(b"\xef\xbb\xbf# From Windows\r\nReapInterval = 1s\r\nGroup = 1")
    for name in "good.conf", BUILD.parent / "agent/gateway/zookeeper/zookeeper.conf":
        assert "127.0.0.1:2181" in subprocess.check_output([SHIPPED, "--check", name], text=True)


def test_a_zoo_cfg_is_translated_without_its_passwords():
    Path("zoo.cfg").write_text("\n".join((
        "ssl.keyStore.password=hunter2", "tickTime=2000", "dataDir=/var/lib/zookeeper",
        "clientPort=2181", "#secureClientPort=2281", "maxSessionTimeout=60000",
        "server.1=a:2888:3888", "server.2=b:2888:3888", "maxClientCnxns=60")))
    done = subprocess.run([SHIPPED, "--check", "zoo.cfg"], capture_output=True, text=True)
    advice = dict(line.split(" ", 2)[2].split(" -> ") for line in done.stderr.splitlines()[1:])
    equal((done.returncode, len(advice)), (1, 8))
    for option, text in (("ssl.keyStore.password", "PrivateKey"), ("clientPort", "Listen = "),
                         ("tickTime", "MaxSessionTimeout = 20 ticks"), ("server.2", "paxosd.conf"),
                         ("maxSessionTimeout", "with a unit"), ("maxClientCnxns", "not supported")):
        assert text in advice[option], advice
    assert "hunter2" not in done.stderr


def test_a_port_that_is_taken_is_named():
    gateways = start()
    equal(launch(gateways, SHIPPED, f"Listen = {gateways[0].address}\n").wait(PATIENCE), 3)
    logged(gateways[0].address)


main(globals())
