#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""etcd and paxos-etcd get the same certificates, and must then serve the same clients.

$PAXOS_ETCD names another gateway program.
"""
import os
import re
import signal
import socket
import ssl
import subprocess
from collections.abc import Iterator
from pathlib import Path

import launch
from pki import EC, empty_a_part, issue, openssl, read, revocations, write
from ports import free_port
from testing import cleanup, equal, main, started

VERSIONS = ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3


class Gateways(launch.Gateways[launch.Gateway]):
    kind = launch.Gateway
    program = Path(os.environ.get("PAXOS_ETCD") or launch.BUILD / "paxos-etcd").absolute()


def gateway(*lines: str) -> launch.Server:
    server, = cleanup.enter_context(Gateways(
        1, "Listen = https://127.0.0.1:{port}", f"Certificate = {Path.cwd()}/server.pem",
        f"PrivateKey = {Path.cwd()}/server.key", f"ClientCA = {Path.cwd()}/cas.pem", *lines))
    started.append(server)
    return server


def servers() -> Iterator[launch.Server]:
    """With server.pem, server.key and cas.pem."""
    etcd, peer = launch.Server(Path.cwd()), f"http://127.0.0.1:{free_port()}"
    cleanup.callback(etcd.end, signal.SIGKILL)
    etcd.launch(["/usr/bin/etcd", f"--data-dir={etcd.port}", f"--listen-peer-urls={peer}",
                 f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}",
                 f"--listen-client-urls=https://{etcd.address}", "--unsafe-no-fsync",
                 f"--advertise-client-urls=https://{etcd.address}", "--heartbeat-interval=10",
                 "--election-timeout=100", "--cert-file=server.pem", "--key-file=server.key",
                 "--client-cert-auth", "--trusted-ca-file=cas.pem"],
                lambda: "serving client" in etcd.log(), {})
    yield etcd
    yield gateway()


def serves(server: launch.Server, client: str, name: str = "localhost", ca: str = "ca") -> bool:
    answers = set()
    for version in VERSIONS:
        context = ssl.create_default_context(cafile=f"{ca}.pem")
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        context.minimum_version = context.maximum_version = version
        context.load_cert_chain(f"{client}.pem", f"{client}.key")
        try:
            with socket.create_connection(("127.0.0.1", server.port), launch.PATIENCE) as plain, \
                    context.wrap_socket(plain, server_hostname=name) as link:
                link.sendall(b"GET /version HTTP/1.0\r\n\r\n")
                answers.add(b" 200 " in link.recv(99))
        except (ssl.SSLError, ConnectionError):
            answers.add(False)
    answer, = answers
    return answer


def test_all_client_cas_of_one_name_count() -> None:
    issue("ca", "authority")
    issue("server", "server", "ca")
    for name in "old", "new", "stranger":
        issue(name, "authority", subject="/CN=same")
    issue("rsa", "authority", subject="/CN=same", key="-algorithm RSA")
    issue("middle", "unmarked_authority", "old")
    expected = {"old": True, "new": True, "rsa": True, "middle": True, "stranger": False}
    for name in expected:
        issue(f"of-{name}", "unmarked", name)
    write("of-middle.pem", read("of-middle.pem", "middle.pem"))
    issue("of-late", "unmarked", "old", dates="-startdate 200101000000Z -enddate 200102000000Z")
    issue("of-servers", "unmarked_server", "old")
    expected |= {"late": False, "servers": False}
    write("cas.pem", read("old.pem", "rsa.pem", "new.pem"))
    for server in servers():
        equal({name: serves(server, f"of-{name}") for name in expected}, expected)
    write("list.pem", revocations("old", "of-old"))
    server = gateway(f"RevocationList = {Path.cwd()}/list.pem")
    equal([serves(server, name) for name in ("of-old", "of-rsa")], [False, True])


def test_a_ca_that_is_only_for_servers_admits_no_client() -> None:
    issue("ca", "authority")
    issue("server", "server", "ca")
    for name, kind, ca in (("servers", "server", None), ("both", "client", None), ("any", "any", None),
                           ("listed", "server", "ca"), ("sent", "server", "ca"),
                           ("below", "client", "servers"), ("anchor", "client", "servers")):
        issue(name, f"{kind}_authority", ca)
        issue(f"of-{name}", "client", name)
    for name in "sent", "below":
        write(f"of-{name}.pem", read(f"of-{name}.pem", f"{name}.pem"))
    write("cas.pem", read(*(f"{name}.pem" for name in ("ca", "servers", "both", "any", "listed", "anchor"))))
    expected = {"servers": False, "both": True, "any": True, "listed": False, "sent": False,
                "below": False, "anchor": True}
    for server in servers():
        equal({name: serves(server, f"of-{name}") for name in expected}, expected)


def test_a_subject_does_not_end_at_an_empty_part() -> None:
    def etcdctl(server: launch.Server, client: str, words: str) -> str:
        return subprocess.run(
            ["etcdctl", f"--endpoints=https://{server.address}", "--cacert=ca.pem", f"--cert={client}.pem",
             f"--key={client}.key", f"--command-timeout={launch.PATIENCE}s", *words.split()],
            env={"PATH": os.environ["PATH"], "ETCDCTL_API": "3"}, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True, check=False).stdout

    for name, kind, ca in ("ca", "authority", None), ("server", "server", "ca"), ("root", "client", "ca"):
        issue(name, kind, ca)
    write("cas.pem", read("ca.pem"))
    subjects = {"after": "/O=xxx/CN=root", "before": "/CN=root/O=xxx", "two": "/CN=root/O=xxx/CN=other"}
    for name, subject in subjects.items():
        openssl(f"genpkey {EC} -out {name}.key")
        openssl(f"req -x509 -key {name}.key -CA ca.pem -CAkey ca.key -out {name}.pem -subj {subject}")
        empty_a_part(name, "ca")
    for server in servers():
        etcdctl(server, "root", "user add root --no-password")
        assert "Authentication Enabled" in etcdctl(server, "root", "auth enable")
        equal({name: serves(server, name) and etcdctl(server, name, "user list") == "root\n"
               for name in subjects}, {"after": True, "before": True, "two": False})


def test_the_chain_is_sent_as_the_file_has_it() -> None:
    """Two roots have signed the intermediate CA, and each client knows one of them."""
    for name in "ca", "other":
        issue(name, "authority")
    issue("middle", "authority", "ca")
    openssl("req -x509 -key middle.key -subj /CN=middle -CA other.pem -CAkey other.key -out crossed.pem")
    issue("server", "server", "middle")
    issue("client", "client", "ca")
    write("server.pem", read("server.pem", "ca.pem", "crossed.pem", "middle.pem"))
    write("cas.pem", read("ca.pem"))
    block = re.compile("-----BEGIN CERTIFICATE-----.*?-----END", re.S)
    for server in servers():
        shown = subprocess.run(["openssl", "s_client", "-showcerts", "-connect", server.address,
                                "-cert", "client.pem", "-key", "client.key"], input="",
                               capture_output=True, text=True, timeout=launch.PATIENCE).stdout
        assert block.findall(shown) == block.findall(read("server.pem")), shown
        assert serves(server, "client", ca="other")


def test_a_host_name_may_have_an_underscore() -> None:
    issue("ca", "authority")
    issue("server", "underscore", "ca")
    issue("client", "client", "ca")
    write("cas.pem", read("ca.pem"))
    for server in servers():
        equal([serves(server, "client", name) for name in ("store_1", "store_2")], [True, False])


main(globals())
