#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""SASL, with the client of python3-pure-sasl and a KDC of the test's own."""
import signal

from kazoo.client import KazooClient
from puresasl.client import SASLClient

from protocol import *
from kdc import REALM, Kdc, configuration


def users(*lines):
    path = Path("users").absolute()
    path.touch(0o600)
    path.write_text("".join(f"{line}\n" for line in lines))
    return f"SASLUserFile = {path}"


def digest_md5(user, password):
    return SASLClient("zk-sasl-md5", "zookeeper", "DIGEST-MD5", username=user, password=password)


def kerberos(principal, host="localhost", **options):
    subprocess.run(["kinit", "-kt", "client.keytab", principal], check=True)
    return SASLClient(host, "zookeeper", "GSSAPI", **options)


def ids(zk):
    return [entry for entry in zk.ok(who_am_i()) if entry[0] != "ip"]


def log_in(gateway, client):
    zk, challenge = connect(gateway), None
    while not client.complete:
        token = client.process(challenge)
        if token or not client.complete:
            challenge = zk.ok(sasl(token or b""))
    return zk


def last_token(gateway, client):
    """A connection, and the token that would finish its login with DIGEST-MD5."""
    zk = connect(gateway)
    return zk, client.process(zk.ok(sasl()))


def refuse_all(*attempts):
    """Nothing that follows the token of such a connection may take effect."""
    for zk, token in attempts:
        zk.send(sasl(token), create("/after"))
    for zk, _ in attempts:
        equal((REPLY.unpack_from(zk.read_frame())[2], rest(zk)), (Error.AUTH_FAILED, []))


def test_acls_know_users_by_their_passwords():
    gateway, = start(1, users("# people", "ann:a #b:c ", "", "bob:é", "super:s"))
    ann, bob, root = (log_in(gateway, digest_md5(*login))
                      for login in (("ann", "a #b:c "), ("bob", "é"), ("super", "s")))
    equal(ids(ann), [("sasl", "ann")])
    ann.ok(create("/a", acl=[Acl(ALL, "auth", ""), Acl(READ, "sasl", "bob")]))
    equal(ann.ok(get_acl("/a"))[0], [Acl(ALL, "sasl", "ann"), Acl(READ, "sasl", "bob")])
    for name in "a@b@c", "a/b/c@d", "a@b/c":
        equal(ann.call(create("/b", acl=[Acl(ALL, "sasl", name)])).err, Error.INVALID_ACL)
    for zk, allowed in ((ann, [True, True]), (bob, [True, False]), (root, [True, True]),
                        (resume(connect(gateway), gateway), [False, False])):
        equal([not zk.call(request).err for request in (get_data("/a"), set_data("/a", b""))],
              allowed)
    ann.ok(create("/c", acl=[Acl(ALL, "digest", digest("eve:e")), Acl(READ, "sasl", "bob")]))
    equal([root.call(request).err for request in (get_data("/c"), set_data("/c", b""))],
          [Error.OK, Error.NO_AUTH])
    equal(resume(ann, gateway).call(get_data("/a")).err, Error.NO_AUTH)


def test_a_login_can_be_required():
    gateway, = start(1, users("ann:a"), "RequireSASL = yes")
    ann, token = last_token(gateway, digest_md5("ann", "a"))
    all_ok(ann, [sasl(token), create("/a")])
    by_digest = connect(gateway)
    by_digest.ok(auth("digest", "ann:a"))
    for zk, request in ((connect(gateway), get_data("/a")), (connect(gateway), ping()),
                        (by_digest, delete("/a")), (resume(ann, gateway), add_watch("/")),
                        (last_token(gateway, digest_md5("ann", "a"))[0], delete("/a"))):
        zk.send(request, delete("/a"))
        equal((REPLY.unpack_from(zk.read_frame())[2], rest(zk)), (-124, []))
    assert not gone(log_in(gateway, digest_md5("ann", "a")), "/a")


RULE = "zookeeper/rule/RequireSASL"


def configure(gateway, *lines):
    gateway.config.write_text("\n".join((f"Listen = {gateway.address}", *lines, "")))
    gateway.restart()


def test_a_login_that_one_host_requires_is_required_by_all():
    strict, lax, bare = start(3, users("ann:a"))
    configure(bare)
    strangers, ann = [connect(lax), connect(bare)], log_in(lax, digest_md5("ann", "a"))
    configure(strict, users("ann:a"), "RequireSASL = yes")
    until(lambda: has_key(strict, RULE))
    equal([rest(zk) for zk in strangers], [[], []])
    ann.ok(create("/a"))
    # The rule outlives its gateway, and binds one that starts later.
    strict.stop()
    bare.restart()
    for zk in connect(lax), resume(ann, lax):
        zk.send(delete("/a"))
        equal((REPLY.unpack_from(zk.read_frame())[2], rest(zk)), (-124, []))
    assert not accepts(bare)
    until(lambda: "set SASLUserFile or KerberosKeytab" in bare.log())
    assert not gone(log_in(lax, digest_md5("ann", "a")), "/a")
    bare.paxosctl("kv", "del", "--reserved", RULE)
    for gateway in lax, bare:
        connect(gateway).ok(get_data("/a"))


def test_a_gateway_records_its_rule_again():
    gateway, = start(1, users("ann:a"), "RequireSASL = yes")
    until(lambda: has_key(gateway, RULE))
    gateway.paxosctl("kv", "del", "--reserved", RULE)
    until(lambda: has_key(gateway, RULE))
    # A backup from before the rule: the key is gone, and no watch has seen that.
    stop_feed(gateway, log_in(gateway, digest_md5("ann", "a")))
    gateway.paxosctl("kv", "del", "--reserved", RULE)
    gateway.begin_history()
    fault(gateway, "none", "release")
    until(lambda: has_key(gateway, RULE))


def test_a_session_without_the_required_login_expires():
    def is_closed():
        try:
            zk.ok(auth("digest", "ann:a"))
        except (Closed, ConnectionError):
            return True

    gateway, = start(1, users("ann:a"), "RequireSASL = yes")
    zk = connect(gateway, timeout=1000)
    until(is_closed)


def test_wrong_logins_are_refused():
    gateway, = start(1, users("ann:hunter2", "bob:b"))
    used = last_token(gateway, digest_md5("ann", "hunter2"))
    used[0].ok(sasl(used[1]))
    users("ann:hunter2")
    refuse_all(*(last_token(gateway, digest_md5(*login)) for login in (
                   ("ann", "hunter"), ("ann", ""), ("bob", "b"), ("eve", ""), ("# x", "x"))),
               *((last_token(gateway, digest_md5("ann", ""))[0], token)
                 for token in (used[1], draw.randbytes(300), bytes(70000))),
               (connect(gateway), b"Kerberos"))
    assert gone(used[0], "/after") and "hunter" not in gateway.log()


def test_a_slow_or_broken_file_stops_only_logins():
    gateway, = start(1, users("ann:a"))
    bystander = connect(gateway)
    (zk, token), (leaving, other), (late, third) = (
        last_token(gateway, digest_md5("ann", "a")) for _ in range(3))
    # The gateway cannot open the file itself, and its broker does not answer.
    os.chmod("users", 0)
    broker = gateway.broker()
    os.kill(broker, signal.SIGSTOP)
    try:
        zk.send(sasl(token))
        until(lambda: mntr(gateway)["zk_outstanding_requests"] == "1")
        leaving.send(sasl(other))
        until(lambda: mntr(gateway)["zk_outstanding_requests"] == "2")
        leaving.drop()
        until(lambda: mntr(gateway)["zk_outstanding_requests"] == "1")
        bystander.ok(create("/a"))
        os.chmod("users", 0o600)
    finally:
        os.kill(broker, signal.SIGCONT)
    equal((zk.reply().err, ids(zk)), (Error.OK, [("sasl", "ann")]))
    os.unlink("users")
    users("ann:a", "hunter2")
    # Not AuthFailed, after which a client would not try another gateway.
    late.send(sasl(third))
    equal(rest(late), [])
    until(lambda: "users:2: this is not 'user:password'" in gateway.log())
    assert "hunter2" not in gateway.log()


def test_kerberos():
    kdc = cleanup.enter_context(Kdc(server=["zookeeper/localhost", "zookeeper/127.0.0.1"],
                                    other=["zookeeper/other"], client=["ann", "hbase/a", "super"]))
    gateway, = start(1, f"KerberosKeytab = {Path.cwd()}/server.keytab")
    zk = log_in(gateway, kerberos("hbase/a", authorization_id=f"ann@{REALM}"))
    equal(ids(zk), [("sasl", f"hbase/a@{REALM}")])
    zk.ok(create("/ann", b"hers", acl=[Acl(ALL, "sasl", f"ann@{REALM}")]))
    equal(zk.call(get_data("/ann")).err, Error.NO_AUTH)

    replayed = kerberos("ann").process()
    connect(gateway).ok(sasl(replayed))
    ann = KazooClient(gateway.address, 900, sasl_options={"mechanism": "GSSAPI"})
    ann.start(PATIENCE)
    cleanup.callback(ann.stop)
    equal(ann.get("/ann")[0], b"hers")
    ann.stop()
    refuse_all(*((connect(gateway), token) for token in (
        replayed, kerberos("ann", "other").process(), b"", draw.randbytes(300))))

    kdc.administer("ktadd -k server.keytab zookeeper/localhost")
    equal(ids(log_in(gateway, kerberos("ann"))), [("sasl", f"ann@{REALM}")])

    def restart_with(line):
        gateway.config.write_text(f"{gateway.config.read_text()}{line}\n")
        gateway.restart()

    restart_with("KerberosRemoveHost = yes")
    equal(ids(log_in(gateway, kerberos("hbase/a"))), [("sasl", f"hbase@{REALM}")])
    restart_with("KerberosRemoveRealm = yes")
    for principal, name in ("hbase/a", "hbase"), ("super", "super"):
        zk = log_in(gateway, kerberos(principal))
        equal((ids(zk), zk.call(get_data("/ann")).err), ([("sasl", name)], Error.NO_AUTH))
    Path("foreign.conf").write_text(configuration(kdc.port, "ELSEWHERE.TEST"))
    gateway.env["KRB5_CONFIG"] = os.path.abspath("foreign.conf")
    gateway.restart()
    equal(ids(log_in(gateway, kerberos("hbase/a"))), [("sasl", f"hbase/a@{REALM}")])


def test_mistakes_in_the_configuration_are_named():
    def check(line, named, status=1, **env):
        Path("bad.conf").write_text(line + "\n")
        done = subprocess.run([SHIPPED, "--check", "bad.conf"], capture_output=True, text=True,
                              env=dict(os.environ, **env))
        assert done.returncode == status and named in done.stderr and "hunter2" not in done.stderr, done

    check("SASLUserFile = ann:hunter2", "absolute path")
    check(f"SASLUserFile = {Path.cwd()}/absent", "cannot open")
    check(f"KerberosKeytab = {Path.cwd()}/absent", "nonexistent or empty")
    check("RequireSASL = yes", "needs SASLUserFile")
    check("KerberosRemoveHost = yes", "KerberosKeytab")
    check(users("ann=hunter2"), "users:1")
    check(users("ann:a", "anna:b", " ann :hunter2"), "users:3: this user is also on line 1")
    for line in "ann:hunter2 ", "ann:\thunter2":
        check(users("bob:b c", line), "users:2: the password begins or ends with a blank", 0)
    check(users("ann:hunter2"), "apt install libsasl2-modules)", SASL_PATH=os.getcwd())
    os.chmod("users", 0o644)
    check(users("ann:hunter2"), "chmod o=")


main(globals())
