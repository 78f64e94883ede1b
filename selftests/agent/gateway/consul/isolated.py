#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Cases that need namespaces: listeners on all addresses, all capabilities, and other CAs."""
import contextlib
import ctypes
import http.client
import os
import re
import resource
import socket
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace

import dns.message
import dns.query

from cases import cleanup, equal, main, start, until
from clients import client, members
from local import probes, put, reaches, stored
from recursor import CLONE_NEWNS, RECORDS, Recursor, resolve_through
from servers import PATIENCE, PROGRAM, exchange
from targets import grpc_server
import pki

TOKEN = "write-0123456789abcdef"


def test_a_public_listener_with_tls_and_tokens_gets_no_warning() -> None:
    pki.issue("ca", "authority")
    pki.issue("server", "server", "ca")
    Path("tokens").write_text(TOKEN)
    gateway, = start(1, "Listen = https://0.0.0.0:{port}", f"Certificate = {Path.cwd()}/server.pem",
                     f"PrivateKey = {Path.cwd()}/server.key", f"TokenFile = {Path.cwd()}/tokens")
    client = http.client.HTTPSConnection(gateway.address,
                                         context=ssl.create_default_context(cafile="ca.pem"))
    equal(exchange(client, "PUT", "/v1/kv/a", "", {"X-Consul-Token": TOKEN}).json, True)
    equal(exchange(client, "GET", "/v1/kv/a").status, 403)
    assert "no ClientCA" not in gateway.log()


def test_a_public_socket_of_systemd_needs_tokens_too() -> None:
    gateway, = start(1, "AllowPlaintext = yes")
    gateway.stop()
    with socket.create_server(("0.0.0.0", 0)) as listener:
        done = subprocess.run(["sh", "-c", 'LISTEN_PID=$$ LISTEN_FDS=1 exec "$0" "$1" 3<&0',
                               PROGRAM, gateway.config], stdin=listener, env=gateway.env,
                              capture_output=True, text=True, timeout=PATIENCE)
    assert done.returncode == 3 and "set TokenFile" in done.stderr, done


def test_dns_answers_from_the_address_that_was_asked() -> None:
    query = dns.message.make_query("node1.node.consul", "A")
    for wildcard, *addresses in ("0.0.0.0", "127.0.0.7"), ("[::]", "127.0.0.7", "::1"):
        gateway, = start(1, f"DNSListen = {wildcard}:{{dns_port}}")
        for address in addresses:
            # The client refuses a response from any other address.
            for send in dns.query.udp, dns.query.tcp:
                equal(str(send(query, address, PATIENCE, gateway.dns_port).answer[0]),
                      "node1.node.consul. 0 IN A 127.0.0.1")


def sockets(pid: int) -> set[str]:
    targets = set()
    for link in Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            targets.add(os.readlink(link))
    return {target for target in targets if target.startswith("socket:")}


def test_the_probe_is_unprivileged() -> None:
    gateway, = start()
    put(gateway, "check/register", Name="c", TCP=gateway.address, Interval="100ms", Timeout="5m")
    reaches(gateway, c="passing")
    probe, = probes(gateway)
    status = Path(f"/proc/{probe}/status").read_text()
    for name in "Inh", "Prm", "Eff", "Bnd", "Amb":
        assert f"Cap{name}:\t{0:016}" in status, status
    assert "NoNewPrivs:\t1" in status
    assert gateway.process
    parent = gateway.process.pid
    until(lambda: not sockets(probe) & sockets(parent))


class Handler(BaseHTTPRequestHandler):
    """Notes each request with its Host and its name for TLS. /PATH?URL redirects."""

    seen: list[tuple[str, str, object]] = []

    def do_GET(self) -> None:
        path, _, location = self.path.partition("?")
        self.seen.append((path, self.headers["Host"], getattr(self.connection, "asked", None)))
        self.send_response_only(302 if location else 200)
        self.send_header("Location", location)
        self.send_header("Content-Length", "0")
        self.end_headers()


def https_server(certificate: str, version: ssl.TLSVersion = ssl.TLSVersion.TLSv1_3) -> str:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.maximum_version = version
    context.load_cert_chain(f"{certificate}.pem", f"{certificate}.key")
    context.sni_callback = lambda connection, name, _: setattr(connection, "asked", name)
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.socket.listen(64)
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    cleanup.callback(server.shutdown)
    return f"127.0.0.1:{server.server_port}"


def test_checks_verify_servers_and_read_the_cas_only_when_they_change() -> None:
    for ca in "ca", "other":
        pki.issue(ca, "authority")
        pki.issue(f"{ca}-server", "server", ca)
    pki.issue("old", "server", "ca", dates="-startdate 200101000000Z -enddate 200102000000Z")
    # As in Consul, the key usage does not matter.
    for ca in "ca", "other":
        pki.issue(f"{ca}-rsa", "kubernetes", ca, key="-algorithm RSA")
    Path("certs").mkdir()
    bundle = Path("certs/ca-certificates.crt")
    pki.issue("namesake", "authority", subject="/CN=ca")
    pki.issue("unmarked", "unmarked", "ca")
    bundle.write_text(pki.read("ca.pem", "namesake.pem") + "#\n" * 50_000)
    assert not ctypes.CDLL(None).unshare(CLONE_NEWNS)
    subprocess.run("mount --make-rprivate / && mount --bind certs /etc/ssl/certs", shell=True,
                   check=True)
    cleanup.callback(subprocess.run, ["umount", "/etc/ssl/certs"], check=True)
    good, unknown, old = map(https_server, ("ca-server", "other-server", "old"))
    usage, unknown_usage = map(https_server, ("ca-rsa", "other-rsa"))
    usage_12 = https_server("ca-rsa", ssl.TLSVersion.TLSv1_2)
    grpc = {"GRPC": grpc_server("ca-server"), "GRPCUseTLS": True}
    passing: dict[str, dict[str, object]] = {
        "good": {"HTTP": f"https://{good}/good"}, "grpc": grpc,
        "namesake": {"HTTP": f"https://{https_server('unmarked')}/"},
        "usage": {"HTTP": f"https://{usage}/"}, "usage_12": {"HTTP": f"https://{usage_12}/"},
        "named": {"HTTP": f"https://{good}/?/named", "TLSServerName": "localhost"},
        "skipped": {"HTTP": f"https://{old}/skipped", "TLSServerName": "a.test",
                    "TLSSkipVerify": True, "Header": {"Host": ["own"]}}}
    failing: dict[str, dict[str, object]] = {
        "unknown": {"HTTP": f"https://{unknown}/unknown"}, "old": {"HTTP": f"https://{old}/old"},
        "unknown_usage": {"HTTP": f"https://{unknown_usage}/unknown"},
        "misnamed_usage": {"HTTP": f"https://{usage}/misnamed", "TLSServerName": "a.test"},
        "moved": {"HTTP": f"https://{good}/?https://{old}/moved"},
        "misnamed": {"HTTP": f"https://{good}/misnamed", "TLSServerName": "a.test"},
        "grpc_misnamed": {**grpc, "TLSServerName": "a.test"}}
    gateway, = start()
    for name, fields in (passing | failing).items():
        put(gateway, "check/register", Name=name, Interval="300ms", Timeout="5m", Status="warning",
            **fields)
    until(lambda: "warning" not in stored(gateway).values())
    assert stored(gateway) == dict.fromkeys(passing, "passing") | dict.fromkeys(
        failing, "critical"), stored(gateway, "Output")
    assert all("cannot verify" in stored(gateway, "Output")[name] for name in failing)
    equal({request for request in Handler.seen if request[0] != "/"},
          {("/good", good, None), ("/named", good, "localhost"), ("/skipped", "own", "a.test")})

    def bytes_read() -> int:
        return int(re.findall(r"rchar: (\d+)", Path(f"/proc/{probe}/io").read_text())[0])

    probe, = probes(gateway)
    before, requests = bytes_read(), len(Handler.seen)
    until(lambda: len(Handler.seen) > requests + 8)
    # Once is allowed, because a minute may have passed.
    assert bytes_read() - before < 2 * bundle.stat().st_size
    Path("other.pem").replace(bundle)
    reaches(gateway, good="critical", unknown="passing")


def test_without_descriptors_clients_are_turned_away_or_wait() -> None:
    gateway, = start(program=PROGRAM)
    assert gateway.process
    pid = gateway.process.pid
    limits = resource.prlimit(pid, resource.RLIMIT_NOFILE)
    spare = max(int(fd.name) for fd in Path(f"/proc/{pid}/fd").iterdir()
                if fd.is_char_device() and fd.resolve() == Path("/dev/null"))
    resource.prlimit(pid, resource.RLIMIT_NOFILE, (spare + 1, limits[1]))
    waiting = cleanup.enter_context(socket.create_connection(("127.0.0.1", gateway.dns_port)))
    dns.query.send_tcp(waiting, dns.message.make_query("node1.node.consul", "A"))
    for _ in range(2):
        with socket.create_connection(("127.0.0.1", gateway.port), PATIENCE) as client:
            equal(client.recv(1), b"")
    resource.prlimit(pid, resource.RLIMIT_NOFILE, limits)
    assert gateway.alive()
    waiting.settimeout(PATIENCE)
    equal(str(dns.query.receive_tcp(waiting)[0].answer[0][0]), "127.0.0.1")


def test_a_client_finds_all_members_by_one_name_through_itself() -> None:
    servers = members(2, "Listen = 127.0.0.{member}:8500")
    RECORDS["members.test."] = [("A", "127.0.0.1"), ("A", "127.0.0.2")]
    resolve_through("127.0.0.53")
    host = client([SimpleNamespace(place="http://members.test")], "AllowPlaintext = yes",
                  "DNSListen = 127.0.0.53:53", f"DNSRecursor = {Recursor().address}")
    for server in servers:
        server.kill()
        until(lambda: host.request("GET", "/v1/kv/a").status == 404)
        server.start()


main(globals(), isolated=True)
