#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Tokens, TLS, web pages, the monitoring port and the configuration."""
import http.client
import ssl
import subprocess
from pathlib import Path

from cases import equal, main, start
from keys import METRICS, get, metric, monitor, op, put
from servers import BUILD, PROGRAM, exchange
import pki

WRITE, READ = "write-0123456789abcdef", "read-0123456789abcdef"


def token_files():
    Path("write").write_text(f"# Two, during a rotation.\nold-0123456789abcdef\n\n{WRITE}\n")
    Path("read").write_text(f" {READ} \r\n", "utf-16")
    return f"TokenFile = {Path.cwd()}/write", f"ReadOnlyTokenFile = {Path.cwd()}/read"


def checked(*lines):
    Path("consul.conf").write_text("\n".join(("NodeName = a", *lines)))
    return subprocess.run([PROGRAM, "--check", "consul.conf"], capture_output=True, text=True)


def test_a_snapshot_needs_the_setting_and_a_token_that_may_write():
    for setting, token in ("no", WRITE), ("yes", READ):
        gateway, = start(1, f"AllowSnapshot = {setting}", *token_files())
        equal(gateway.request("GET", f"/v1/snapshot?token={token}").status, 403)


def test_each_token_has_its_rights_however_it_is_sent():
    gateway, = start(1, *token_files())
    reads = ("GET", "catalog/nodes", None), ("PUT", "txn", [op("get-tree", "a")])
    writes = (("PUT", "kv/a", ""), ("DELETE", "kv/a", None), ("PUT", "session/create", None),
              ("PUT", "txn", [op("get-tree", "a"), op("delete", "a")]),
              ("PUT", "agent/service/register", {"Name": "web"}))
    for token, allowed in (WRITE, reads + writes), (READ, reads), (WRITE[:-1], ()), ("", ()):
        for query, headers in ((f"?token={token}", {}), ("", {"x-consul-token": token}),
                               ("", {"Authorization": f"Bearer {token}"})):
            for request in reads + writes:
                method, path, body = request
                equal(gateway.request(method, f"/v1/{path}{query}", body, headers).status,
                      200 if request in allowed else 403)
    assert gateway.ok("GET", "/v1/status/leader")


def test_tls_serves_tokens_and_a_token_lasts_for_one_request():
    pki.issue("ca", "authority")
    pki.issue("server", "server", "ca")
    gateway, = start(1, "Listen = https://127.0.0.1:{port}",
                     f"Certificate = {Path.cwd()}/server.pem",
                     f"PrivateKey = {Path.cwd()}/server.key", *token_files())
    client = http.client.HTTPSConnection(gateway.address,
                                         context=ssl.create_default_context(cafile="ca.pem"))
    equal(exchange(client, "PUT", "/v1/kv/a", bytes(100000), {"X-Consul-Token": WRITE}).json, True)
    equal(exchange(client, "GET", "/v1/kv/a").status, 403)


def test_web_pages_are_refused():
    gateway, = start()
    put(gateway, "a", "<html>")
    for headers in ({"Origin": "null"}, {"Host": "page.example:8500"},
                    {"Host": "127.0.0.1.page.example"}):
        for method in "GET", "DELETE":
            equal(gateway.request(method, "/v1/kv/a", headers=headers).status, 403)
    for host in "localhost:8500", "[::ffff:127.0.0.1]:8500", "consul.service.consul":
        raw = gateway.request("GET", "/v1/kv/a?raw", headers={"Host": host})
        equal((raw.body, raw.headers["Content-Type"], raw.headers["X-Content-Type-Options"]),
              (b"<html>", "text/plain", "nosniff"))


def test_the_monitoring_port_has_metrics_and_no_keys():
    gateway, = start(1, METRICS)
    put(gateway, "a")
    get(gateway, "b")
    equal([monitor(gateway, path).status for path in ("/health", "/v1/kv/a")], [200, 404])
    equal([metric(gateway, name) for name in ('requests_total{code="4xx"}', "node_alive",
                                              'records{kind="node"}')], [1, 1, 1])


def test_a_wrong_configuration_is_explained_without_its_tokens():
    Path("short").write_text("hidden\n")
    Path("empty").write_text("# none\n")
    Path("many").write_text("".join(f"hidden{n:030}\n" for n in range(257)))
    public = "Listen = 0.0.0.0", "AllowPlaintext = yes"
    for cause, *lines in (
            ("without TLS", public[0], *token_files()), ("set TokenFile", *public),
            ("short:1", f"TokenFile = {Path.cwd()}/short"), ("absolute", "TokenFile = hidden"),
            ("it has none", f"TokenFile = {Path.cwd()}/empty"),
            ("cannot open", f"TokenFile = {Path.cwd()}/absent"),
            ("listed twice", token_files()[0], f"ReadOnlyTokenFile = {Path.cwd()}/write"),
            ("contradicts", "AllowAnonymous = yes", *token_files()),
            ("DNS name", "Domain = a..b"), ("letters", "Datacenter = a.b"),
            ("IP address", "NodeAddress = 0.0.0.0"), ("or none", "DNSListen = /run/dns"),
            ("acl -> ACLDefaultPolicy", 'datacenter = "a"', "acl {", 'tokens { agent = "hidden" }', "}"),
            ("only_passing -> DNSOnlyPassing", 'node_meta { hidden = "a" }', "dns_config {",
             "only_passing = true", "}"),
            ("node_name -> NodeName", '{"encrypt": "hidden", "node_name": "a"}'),
            ("unknown key 'license'", 'license = "hidden"'), ("or none", "DNSListen = 53"),
            ("at most 256 tokens", f"TokenFile = {Path.cwd()}/many"),
            ("at most 8 times", *(f"DNSListen = 127.0.0.1:{8600 + n}" for n in range(9))),
            ("both an address and none", "DNSListen = none", "DNSListen = 127.0.0.1:8600"),
            ("at most 16 KiB", *(f"NodeMeta = key{n}:{'x' * 500}" for n in range(40))),
            ("path of a directory", "ServiceDirectory = services"),
            ("to 1535K", "MaxValueSize = 1536K"), ("to 2M", "MaxTxnSize = 3M"),
            ("whole seconds", "DNSTTL = 10ms")):
        done = checked(*lines)
        assert done.returncode == 1 and cause in done.stderr and "hidden" not in done.stderr, done
    for lines in ((*public, "AllowAnonymous = yes"), (*public, *token_files()),
                  ((BUILD.parent / "agent/gateway/consul/consul.conf").read_text(),)):
        equal(checked(*lines).stderr, "")


main(globals())
