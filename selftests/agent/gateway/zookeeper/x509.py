#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Debian's ZooKeeper and paxos-zookeeper give the same certificates the same x509 ids."""
import ssl
from pathlib import Path
from typing import Any

from protocol import (ALL, LONG_LIVED, Acl, Connection, Error, cleanup, create, equal, get_acl,
                      get_data, main, start, who_am_i)
from servers import CLASSPATH, ZooKeeper
from pki import empty_a_part, issue, openssl, read, write
from ports import free_port

NETTY = ("buffer", "codec", "common", "handler", "resolver", "transport", "transport-native-epoll",
         "transport-native-unix-common")
# Subjects, and how release 1.6 spelled them.
SUBJECTS = {
    "/O=Example/CN=app": "CN=app,O=Example",
    "/CN=app/emailAddress=ops@example.com": "EMAIL=ops@example.com,CN=app",
    "/serialNumber=7/street=High/postalCode=12345/title=t/SN=s/GN=g":
        "givenName=g,surName=s,title=t,postalCode=12345,street=High,serialNumber=7",
    "/C=DE/ST=s/L=l/OU=u/DC=com/UID=app": "UID=app,DC=com,OU=u,L=l,ST=s,C=DE",
    "/O=Müller/CN=b+UID=a": "CN=b+UID=a,O=Müller",
    r'/CN=#a=b#,c\+<d>;"\\/O=  e f  ': r'O=\  e f \ ,CN=\#a=b#\,c\+\<d\>\;\"\\',
    f"/description={'x' * 200}/name={'y' * 300}": f"name={'y' * 300},description={'x' * 200}",
}
# With the types of string that openssl may then choose: TeletexString, and BMPString.
OLD_TYPES = ("/CN=a_b", "MASK:4"), ("/CN=app", "MASK:0x800")
# Java gives other subjects the same id.
AMBIGUOUS = ("/CN=Müller é°x", "MASK:4"), ("/", "utf8only")


def certify(subject: str, mask: str = "utf8only") -> ssl.SSLContext:
    write("req.cnf", f"[req]\nstring_mask = {mask}\ndistinguished_name = none\n[none]\n")
    openssl("req -x509 -config req.cnf -utf8 -key client.key -CA ca.pem -CAkey ca.key -out client.pem "
            "-addext subjectAltName=critical,DNS:localhost -subj", subject)
    return client_context()


def client_context() -> ssl.SSLContext:
    context = ssl.create_default_context(cafile="ca.pem")
    context.load_cert_chain("client.pem", "client.key")
    return context


def gateway() -> Any:
    for name, kind, ca in ("ca", "authority", None), ("server", "server", "ca"), ("client", "client", "ca"):
        issue(name, kind, ca)
    return start(1, "Listen = https://127.0.0.1:{port}", f"Certificate = {Path.cwd()}/server.pem",
                 f"PrivateKey = {Path.cwd()}/server.key", f"ClientCA = {Path.cwd()}/ca.pem")[0]


def connect(port: int, context: ssl.SSLContext) -> Any:
    return cleanup.enter_context(Connection(port, tls=context, timeout=LONG_LIVED))


def creator(zk: Any, path: str) -> list[str]:
    """The ids that the scheme auth stands for."""
    zk.ok(create(path, acl=[Acl(ALL, "auth", "")]))
    return [acl.id for acl in zk.ok(get_acl(path))[0]]


def test_ids_are_zookeepers() -> None:
    ours, port = gateway().port, free_port()
    write("both.pem", read("server.key", "server.pem"))
    zookeeper = ZooKeeper(
        f"secureClientPort={port}", "secureClientPortAddress=127.0.0.1",
        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
        f"ssl.keyStore.location={Path.cwd()}/both.pem", "ssl.hostnameVerification=false",
        f"ssl.trustStore.location={Path.cwd()}/ca.pem")
    zookeeper.command[zookeeper.command.index(CLASSPATH)] += "".join(
        f":/usr/share/java/netty-{part}.jar" for part in NETTY)
    cleanup.enter_context(zookeeper)
    cases = [*((subject, "utf8only") for subject in SUBJECTS), *OLD_TYPES, *AMBIGUOUS]
    clients = []
    for number, case in enumerate(cases):
        context = certify(*case)
        real, zk = connect(port, context), connect(ours, context)
        name, = creator(real, f"/auth{number}")
        zk.ok(create(f"/{number}", acl=[Acl(ALL, "x509", name)]))
        clients.append(zk)
        if case not in AMBIGUOUS:
            equal(creator(zk, f"/auth{number}"), [name])
            equal(sorted(zk.ok(who_am_i())), sorted(real.ok(who_am_i())))
    for number, zk in enumerate(clients):
        equal([each for each in range(len(cases)) if not zk.call(get_data(f"/{each}")).err], [number])


def test_acls_of_the_last_release_still_apply() -> None:
    server = gateway()
    other = connect(server.port, certify("/CN=other"))
    for number, (subject, name) in enumerate(SUBJECTS.items()):
        zk = connect(server.port, certify(subject))
        zk.ok(create(f"/{number}", acl=[Acl(ALL, "x509", name)]))
        equal([each.call(get_data(f"/{number}")).err for each in (zk, other)], [Error.OK, Error.NO_AUTH])


def test_new_acls_suit_the_last_release_during_an_upgrade() -> None:
    server = gateway()
    server.fault("upgrading")
    server.restart()
    zk = connect(server.port, certify("/CN=app/emailAddress=a@b"))
    equal(creator(zk, "/new"), ["EMAIL=a@b,CN=app"])
    zk.ok(create("/java", acl=[Acl(ALL, "x509", "1.2.840.113549.1.9.1=#1603614062,CN=app")]))
    zk.ok(get_data("/java"))


def test_auth_never_stores_an_id_that_others_share() -> None:
    server = gateway()
    one, other, nameless = (connect(server.port, certify(subject, "MASK:4"))
                            for subject in ("/CN=Müller", "/CN=Möller", "/"))
    creator(one, "/a")
    equal([zk.call(get_data("/a")).err for zk in (one, other)], [Error.OK, Error.NO_AUTH])
    equal(nameless.call(create("/b", acl=[Acl(ALL, "auth", "")])).err, Error.INVALID_ACL)


def test_a_bmp_string_does_not_pass_for_the_text_that_its_bytes_spell() -> None:
    server, name = gateway(), b"admin1".decode("utf-16-be")
    creator(connect(server.port, certify("/CN=admin1")), "/a")
    zk = connect(server.port, certify(f"/CN={name}", "MASK:0x800"))
    equal(zk.call(get_data("/a")).err, Error.NO_AUTH)
    equal(creator(zk, "/b"), [f"CN={name}"])


def test_a_subject_does_not_end_at_an_empty_part() -> None:
    server = gateway()
    creator(connect(server.port, certify("/CN=admin")), "/a")
    certify("/CN=admin/O=xxx")
    empty_a_part("client", "ca")
    equal(connect(server.port, client_context()).call(get_data("/a")).err, Error.NO_AUTH)


main(globals())
