#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""paxos-etcd-migrate against etcd 3.4 and 3.5. Prints TAP.

usage: native.py [WORD]     only the tests with WORD in their name
"""
import http.client
import os
import re
import signal
import socket
import subprocess
import time

from lib import (DEBIAN, MIB, PATIENT, TRIXIE, Etcd, Member, directory, free_port, impatient,
                 main, meanwhile, migrate, relay, rpc, run, start, write)


def small(release=TRIXIE, *flags, **more):
    """An etcd whose keys take more than one page."""
    etcd = Etcd(release, *flags, **more)
    etcd.put(b"a", b"marker")
    etcd.put_many((b"key%02d" % i, b"") for i in range(40))
    return etcd


def every_kind_of_key_is_imported():
    for release in DEBIAN, TRIXIE:
        etcd, member = small(release), Member('\ufeffprefix = "k8s/" # ours\r\n')
        for key in b"\0", b"\0\0", b"\xff\xff", b"a\0b", b"k" * 1020:
            etcd.put(key, bytes(range(256)))
        etcd.put(b"leased", b"twice", etcd.grant(7))
        etcd.put(b"leased", b"twice", 7)
        etcd.put(b"large", b"x" * (3 * MIB // 2 - 100))
        etcd.grant(2**63 - 1, 600)
        etcd.kv.DeleteRange(rpc.DeleteRangeRequest(key=b"key07"))
        revision = etcd.revision()
        done = member.imports(etcd.url, says="verified 47 keys and 2 leases. Prefix: k8s/")
        assert not done.stdout
        assert b"k8s/leasedtwice" in member.snapshot() and b"key07" not in member.snapshot()
        assert etcd.revision() == revision


def put_v2(etcd):
    client = http.client.HTTPConnection(etcd.url)
    client.request("PUT", "/v2/keys/service/leader?value=a")
    assert client.getresponse().status == 201


def v2_keys_are_not_left_behind_silently():
    for release in DEBIAN, TRIXIE:
        etcd, member = small(release, "--enable-v2"), Member()
        migrate(*member.words(etcd.url), "--dry-run", says="may have v2 keys")
        put_v2(etcd)
        member.imports(etcd.url, status=1, says="v2 key '/service/leader'")
        member.imports(etcd.url, "--allow-v2-keys", says="stay behind")


def a_dry_run_allows_writes_and_copies_nothing():
    etcd, member, copy = small(), Member(), Etcd(TRIXIE, "--max-request-bytes=9000")
    done = migrate(*member.words(meanwhile(etcd, lambda: etcd.put(b"new"))), "--dry-run",
                   says="would have imported 41 keys")
    assert member.files() == member.fresh and "v2 key" not in done.stderr
    assert re.search("not copied: .*v2 API", done.stderr)
    words = "export", "--dry-run", "--allow-older-revisions", "--endpoints", etcd.url, copy.url
    migrate(*words, says="would have exported 42 keys")
    etcd.put(b"k" * 9000)
    migrate(*words, status=1, says="too large")
    member.imports(etcd.url, "--dry-run", status=1, says="cannot store 1 ")
    assert copy.revision() == 1


def a_long_key_is_imported():
    etcd, member = small(), Member()
    etcd.put(b"k" * 4347, b"long")
    member.imports(etcd.url, says="verified 42 keys")
    assert b"etcd/" + b"k" * 4347 + b"long" in member.snapshot()


def an_empty_etcd_is_imported_once():
    etcd, member = Etcd(), Member()
    member.imports(etcd.url, says="verified 0 keys and 0 leases")
    before = member.snapshot()
    assert "importing" not in migrate(*member.words(etcd.url), status=1, says="not empty").stderr
    assert member.snapshot() == before


def a_page_that_is_too_large_is_read_in_parts():
    etcd = small()
    etcd.put_many((b"more%02d" % i, b"") for i in range(7))     # pages of 16 and 32 keys end here
    for i in range(24):
        etcd.put(b"z%02d" % i, b"%02d" % i * 740000)
    Member().imports(etcd.url, "--limit", "30M", status=1, says="leaves no room")
    Member().imports(etcd.url, "--limit", "90M", says="72 keys and 0 leases. Prefix: etcd/, "
                     "store limit: 90 MiB")


def what_paxos_cannot_store_is_named():
    etcd = Etcd(TRIXIE, "--max-request-bytes", str(2 * MIB))
    etcd.put(b"\x1b[2J" + b"k" * 4344)
    etcd.put(b"huge", b"x" * (3 * MIB // 2 + 1))
    etcd.grant(-5)
    said = Member().imports(etcd.url, status=1, says="cannot store 3 ").stderr
    for text in r"key '\x1b[2Jkkk", "4348 bytes; the limit is 4347", "'huge'", "lease -5 has":
        assert text in said, said


def mistakes_are_refused_before_etcd_is_asked():
    with socket.create_server(("127.0.0.1", 0)) as door:
        url = f"127.0.0.1:{door.getsockname()[1]}"
        Member(more="[Member]\nId = 2\nAddress = 127.0.0.2:7400\n").imports(
            url, status=1, says="must have one [Member]")
        Member("Prefix = lock/\n").imports(url, status=1, says="Prefix must be")
        for words, says in ((("--limit", "1000T"), "MiB of RAM"), (("--limit", "big"), "'big'"),
                            (("--dest-key", "x"), "import takes no --dest-key"),
                            (("--cacert", directory() + "/none"), "No such file"),
                            (("--cacert", write("text")), "no certificate in PEM format"),
                            (("--cert", write("text")), "and its key, or neither"),
                            (("--dial-timeout", "soon"), "--dial-timeout must be a time"),
                            (("--unknown",), "usage:"), (("surplus",), "usage:")):
            Member().imports(url, *words, status=1, says=says)
        migrate("import", "--endpoints", url, status=1, says="--config is missing")
        migrate("copy", "--endpoints", url, status=1, says="usage:")
        door.setblocking(False)
        try:
            door.accept()
        except BlockingIOError:
            return
        raise AssertionError("it connected")


def endpoints_that_do_not_answer_are_skipped():
    etcd, member = small(), Member()
    with socket.socket() as closed, socket.create_server(("127.0.0.1", 0)) as silent:
        closed.bind(("127.0.0.1", 0))
        closed, silent = (f"127.0.0.1:{end.getsockname()[1]}" for end in (closed, silent))
        member.imports(silent, "--command-timeout", "100ms", status=1, says="timed out")
        member.imports(closed, status=1, says="no endpoint")
        member.imports(f"{closed},http://{etcd.url}/", says="Connection refused")


def a_goaway_is_no_failure() -> None:
    source = small()
    source.put(b"large", b"x" * MIB, source.grant(1))
    for requests, late in (1, False), (2, True):
        url, copy = impatient(source, requests, late), Etcd()
        assert "marker" in run(TRIXIE + "/etcdctl", "--endpoints", url, "get", "a", env=PATIENT).stdout
        migrate("export", "--allow-older-revisions", "--endpoints", url,
                impatient(copy, requests, late), says="verified 42 keys and 1 leases")
        assert {pair.version for pair in copy.pairs().values()} == {1}
    Member().imports(impatient(source, 0, True), status=1, says="keeps refusing")


def an_endpoint_may_be_a_unix_socket():
    path = directory() + "/etcd"
    small(also=f",unix://{path}")
    member = Member()
    member.imports("unix:///" + "x" * 200, status=1, says="File name too long")
    member.imports("no-port", status=1, says="an endpoint is")
    member.imports(f"unix://{path}", says="verified 41 keys")


def writes_during_an_import_are_noticed():
    etcd, member = small(), Member()
    for action, says in (
            (lambda: etcd.put(b"key39"), "'key39': the mod revision differs"),
            (lambda: etcd.put(b"new"), "'new': only in 127"),
            (lambda: etcd.kv.DeleteRange(rpc.DeleteRangeRequest(key=b"new")), "'new': only in the"),
            (lambda: etcd.grant(255), "lease 00000000000000ff: only in 127")):
        assert "was written to" in member.imports(meanwhile(etcd, action), status=2, says=says).stderr
    member.imports(meanwhile(etcd, lambda: etcd.kv.Compact(rpc.CompactionRequest(
        revision=etcd.put(b"key00")))), status=1, says="compacted revision")
    member.imports(meanwhile(etcd, lambda: etcd.put(b"too late")), "--allow-writes",
                   says="warning: etcd was written to")
    assert b"too late" not in member.snapshot()


def a_lease_may_end_during_an_import():
    etcd = small()
    etcd.put(b"leased", lease=etcd.grant(1))
    said = Member().imports(meanwhile(etcd, lambda: etcd.revoke(1)), says="checking for writes").stderr
    assert "written to" not in said


def damage_is_found_before_anything_is_written():
    Member().imports(relay(small(), b"marker", lambda data: data.replace(b"marker", b"barker")),
                     status=2, says="key 'a': the value differs")


def an_interrupted_import_leaves_nothing():
    etcd, member, scratch = small(), Member(), directory()
    for number in signal.SIGINT, signal.SIGKILL:
        known = []

        def interrupt():
            while not known:
                time.sleep(0.01)
            known[0].send_signal(number)
        known.append(start("env", "--default-signal", f"TMPDIR={scratch}", "paxos-etcd-migrate",
                           *member.words(meanwhile(etcd, interrupt)), stderr=subprocess.DEVNULL))
        assert known[0].wait() == -number
        assert member.files() == member.fresh and not os.listdir(scratch)
    member.imports(etcd.url)
    Member().imports(meanwhile(etcd, lambda: (etcd.process.kill(), etcd.process.wait())), status=1,
                     says="Range: ")


def certificate(name, *words):
    path = f"{directory()}/{name}"
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-subj", f"/CN={name}", "-keyout", path + ".key", "-out", path, *words)
    return path


def tls_is_verified_both_ways():
    ca, other = certificate("ca"), certificate("other")
    own = certificate("root", "-CA", ca, "-CAkey", ca + ".key", "-addext", "subjectAltName=IP:127.0.0.1",
                      "-addext", "keyUsage=keyEncipherment")
    for release in DEBIAN, TRIXIE:
        port, member = free_port(), Member()
        url = f"127.0.0.1:{port}"
        etcd = small(release, "--cert-file", own, "--key-file", own + ".key", "--client-cert-auth",
                     "--trusted-ca-file", ca, "--enable-v2", also=f",https://{url}")
        etcd.put(b"large", b"x" * MIB)
        client = "--cert", own, "--key", own + ".key"
        member.imports(url, "--cacert", other, *client, status=1, says="issuer is unknown")
        member.imports(f"localhost:{port}", "--cacert", ca, *client, status=1, says="does not match")
        member.imports(url, "--cacert", ca, status=1, says="no endpoint")
        member.imports(url, status=1, says="no endpoint")
        put_v2(etcd)
        member.imports(url, "--cacert", ca, *client, status=1, says="has v2 keys")
        migrate(*member.words(url)[:-2], "--allow-v2-keys", says="verified 42 keys", env=dict(
            ETCDCTL_ENDPOINTS=f"https://{url}", ETCDCTL_CACERT=ca, ETCDCTL_CERT=own,
            ETCDCTL_KEY=own + ".key"))


def cas_may_share_a_name_and_chains_may_fork() -> None:
    """Two roots have signed the client's CA, and etcd knows only the second."""
    ca, namesake, other = certificate("ca"), certificate("ca"), certificate("other")
    own = certificate("server", "-CA", ca, "-CAkey", ca + ".key", "-addext", "subjectAltName=IP:127.0.0.1",
                      "-addext", "authorityKeyIdentifier=none")
    middle = certificate("middle", "-CA", other, "-CAkey", other + ".key")
    crossed = run("openssl", "req", "-x509", "-key", middle + ".key", "-subj", "/CN=middle",
                  "-CA", ca, "-CAkey", ca + ".key").stdout
    client = certificate("client", "-CA", middle, "-CAkey", middle + ".key")
    url = f"127.0.0.1:{free_port()}"
    small(TRIXIE, "--cert-file", own, "--key-file", own + ".key", "--client-cert-auth",
          "--trusted-ca-file", ca, also=f",https://{url}")
    pair = "--cert", write(run("cat", client, middle).stdout + crossed), "--key", client + ".key"
    words = "--cacert", write(run("cat", ca, namesake).stdout), *pair
    run(TRIXIE + "/etcdctl", "--endpoints", f"https://{url}", *words, "get", "a", env=PATIENT)
    Member().imports(url, "--cacert", namesake, *pair, status=1, says="NOT trusted")
    Member().imports(url, *words, says="verified 41 keys")


def permissions(etcd):
    """Users and roles, as etcdctl shows them."""
    found = []
    for kind in "user", "role":
        for name in etcd.ctl("--user", "root:secret", kind, "list").splitlines():
            shown = etcd.ctl("--user", "root:secret", "-w", "json", kind, "get", "--", name)
            found.append((name, re.sub(r'"header":{.*?}', "", shown)))
    return found


def authentication_is_not_dropped_silently():
    odd = "-it's $(odd)"
    for release in DEBIAN, TRIXIE:
        etcd, member = small(release), Member()
        for words in (("user", "add", "root:secret"), ("user", "grant-role", "root", "root"),
                      ("role", "add", "--", odd), ("user", "add", "app:secret"),
                      ("user", "grant-role", "--", "app", odd),
                      ("role", "grant-permission", "--", odd, "read", "one\x1b"),
                      ("role", "grant-permission", "--prefix", "--", odd, "readwrite", "/app/"),
                      ("role", "grant-permission", "--from-key", "--", odd, "write", "z"),
                      ("role", "grant-permission", "--prefix", "--", odd, "read", ""),
                      ("auth", "enable")):
            etcd.ctl(*words)
        member.imports(etcd.url, "--allow-no-auth", status=1, says="root role")
        member.imports(etcd.url, "--user", "root:wrong", status=1, says="authentication failed")
        script = member.imports(etcd.url, "--user", "root:secret", status=1,
                                says="--allow-no-auth").stdout
        assert "\x1b" not in script
        assert script == member.imports(etcd.url, "--allow-no-auth", says="were not copied", env=dict(
            ETCDCTL_USER="root", ETCDCTL_PASSWORD="secret")).stdout
    copy = small()
    verify = "verify", "--endpoints", etcd.url, "--user", "root:secret", copy.url
    migrate(*verify, status=2, says="authentication: only enabled in")
    run("bash", "-c", script.replace("user add", "user add --new-user-password secret"),
        env=dict(PATIENT, PATH=TRIXIE + ":" + os.environ["PATH"], ETCDCTL_ENDPOINTS=copy.url))
    assert permissions(copy) == permissions(etcd)
    migrate(*verify, "--dest-user", "root:secret")


def verify_names_each_difference():
    one, other = small(), small(DEBIAN)
    words = "verify", "--endpoints", one.url, other.url
    migrate(*words, says="verified 41 keys")
    migrate(*words[:-1], one.url, status=1, says="same cluster")
    for etcd, mine in (one, 1), (other, 2):
        etcd.grant(1, 1000 * mine)
        etcd.put(b"value", b"%d" % mine)
        etcd.put(b"lease", lease=mine - 1)
        etcd.put(b"only%d" % mine)
        etcd.put(b"key0%d" % mine)
        etcd.put(b"key03" if mine == 1 else b"key04")
        etcd.put_many([(b"key03", b""), (b"key04", b"")])
    one.grant(2)
    one.put(b"created")
    one.put(b"created", b"x")
    other.put_many([(b"created", b"x")])
    other.kv.DeleteRange(rpc.DeleteRangeRequest(key=b"created"))
    other.put(b"created", b"x")
    one.put(b"created", b"x")
    one.put(b"created", b"x")
    said = migrate(*words, status=2, says="differences: 12").stderr
    for text in ("'value': the value", "'lease': the lease", f"'only1': only in {one.url}",
                 f"'only2': only in {other.url}", "'key01': the mod revision", "'key03': the version",
                 "'created': the create revision", "TTL 1000 in", "0002: only in", "but only"):
        assert text in said, said


def creations(etcd):
    """The keys that each revision created, oldest first."""
    keys = {}
    for key, pair in etcd.pairs().items():
        keys.setdefault(pair.create_revision, []).append(key)
    return [keys[revision] for revision in sorted(keys)]


def an_export_keeps_the_order_of_creation():
    source, copy = small(), Etcd(DEBIAN)
    for id in 3, 1, 2:
        source.put(b"lock/%d" % id, lease=source.grant(id))
    source.put(b"lock/3", lease=3)
    for first in range(0, 300, 100):
        source.put_many((b"many%d" % i, b"") for i in range(first, first + 100))
    for i in range(3):
        source.put(b"large%d" % i, b"x" * MIB)
    for name in b"c", b"a", b"b":
        source.put(b"queue/" + name)
    words = "export", "--endpoints", source.url, copy.url
    migrate(*words, status=1, says="--bump-revision")
    assert not copy.pairs()
    migrate(*words, "--allow-older-revisions", says="verified 350 keys and 3 leases")
    assert creations(copy) == creations(source)
    migrate(*words, "--allow-older-revisions", status=1, says="is not empty")


def an_export_notices_writes_but_lets_leases_end():
    source, copy, lease = small(), Etcd(), 0x0101010101010101
    source.put(b"leased", lease=source.grant(lease))
    granted = relay(copy, b"\x81\x82\x84\x88", lambda data: (source.revoke(lease), copy.revoke(lease),
                                                             data)[2])
    migrate("export", "--allow-older-revisions", "--endpoints", source.url, granted,
            says="verified 41 keys and 0 leases")
    migrate("export", "--allow-older-revisions", "--endpoints",
            meanwhile(source, lambda: source.put(b"new")), Etcd().url, status=2,
            says="may hold an incomplete copy")


main((every_kind_of_key_is_imported, a_long_key_is_imported,
      v2_keys_are_not_left_behind_silently, a_dry_run_allows_writes_and_copies_nothing,
      an_empty_etcd_is_imported_once,
      a_page_that_is_too_large_is_read_in_parts, what_paxos_cannot_store_is_named,
      mistakes_are_refused_before_etcd_is_asked, endpoints_that_do_not_answer_are_skipped,
      a_goaway_is_no_failure, cas_may_share_a_name_and_chains_may_fork,
      an_endpoint_may_be_a_unix_socket,
      writes_during_an_import_are_noticed, a_lease_may_end_during_an_import,
      damage_is_found_before_anything_is_written, an_interrupted_import_leaves_nothing,
      tls_is_verified_both_ways, authentication_is_not_dropped_silently,
      verify_names_each_difference, an_export_keeps_the_order_of_creation,
      an_export_notices_writes_but_lets_leases_end))
