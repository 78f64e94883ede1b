#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The agents of Consul and paxos-consul judge the same targets alike, and take the same input."""
import contextlib
import select
import socket
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import BaseRequestHandler, ThreadingTCPServer
from typing import Any

from cases import cleanup, equal, main, start, until
from servers import Agent, Consul
from targets import grpc_server
import pki


class Web(BaseHTTPRequestHandler):
    """/CODE?URL redirects. /is/METHOD/BODY wants that request. /slow/CODE and /head never end."""

    def do_GET(self) -> None:
        path, _, location = self.path.partition("?")
        body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
        _, what, *rest = path.split("/")
        if what == "head":
            self.wfile.write(b"HTTP/1.1 200 OK\r\nA: b\r\n")
        elif what == "slow":
            self.wfile.write(f"HTTP/1.1 {rest[0]} X\r\nContent-Length: 9\r\n\r\n".encode())
        else:
            status = what if what != "is" else 200 if rest == [self.command, body] else 405
            self.wfile.write(f"HTTP/1.1 {status} X\r\nLocation: {location}\r\nContent-Length: 0\r\n"
                             "Connection: close\r\n\r\n".encode())
        with contextlib.suppress(OSError):
            self.rfile.read()

    do_POST = do_PUT = do_DELETE = do_PATCH = do_HEAD = do_GET


def serve(server: ThreadingTCPServer | ThreadingHTTPServer) -> str:
    server.daemon_threads = True
    server.socket.listen(128)
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    cleanup.callback(server.shutdown)
    return f"127.0.0.1:{server.server_address[1]}"


def grpc_beside_http1() -> str:
    """Like etcd, it chooses HTTP/1.1 if the client offers that, and then has no gRPC."""
    pki.issue("server", "server")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("server.pem", "server.key")
    context.set_alpn_protocols(["http/1.1", "h2"])
    port = int(grpc_server().split(":")[1])

    class Relay(BaseRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as far, \
                    context.wrap_socket(self.request, server_side=True) as near:
                while near.selected_alpn_protocol() == "h2":
                    source = select.select([near, far], [], [])[0][0]
                    if not (data := source.recv(65536)):
                        break
                    (far if source is near else near).sendall(data)

    return serve(ThreadingTCPServer(("127.0.0.1", 0), Relay))


def agents(**options: Any) -> tuple[Agent, Agent]:
    return cleanup.enter_context(Consul(**options)), start()[0]


def statuses(agent: Agent) -> dict[str, str]:
    return {name: check["Status"] for name, check in agent.ok("GET", "/v1/agent/checks").items()}


def test_checks_have_the_same_results() -> None:
    web, grpc = serve(ThreadingHTTPServer(("127.0.0.1", 0), Web)), grpc_beside_http1()
    cases: list[tuple[str, dict[str, object]]] = [
        (status, {"HTTP": f"http://{web}{path}", "Method": method, "Body": body})
        for status, method, body, path in (
            *(("passing", "PUT", "hi", f"/{code}?/is/GET/") for code in (301, 302, 303)),
            *(("passing", "PUT", "hi", f"/{code}?/is/PUT/hi") for code in (307, 308)),
            *(("passing", method, "", "/302?/is/GET/") for method in ("POST", "PATCH", "DELETE")),
            ("passing", "GET", "hi", "/302?/is/GET/"), ("passing", "HEAD", "", "/303?/is/HEAD/"),
            ("passing", "PUT", "hi", "/307?/303?/is/GET/"),
            ("critical", "GET", "", "/300?/is/GET/"), ("critical", "GET", "", "/302?/head"),
            ("passing", "GET", "", "/slow/200"), ("passing", "GET", "", "/302?/slow/200"),
            ("warning", "GET", "", "/slow/429"), ("critical", "GET", "", "/slow/500"),
            ("critical", "GET", "", "/head"))]
    cases += [(status, {"GRPC": grpc + service, "GRPCUseTLS": True, "TLSSkipVerify": True})
              for status, service in (("passing", ""), ("critical", "/down"))]
    expected = {f"{number} {check.get('HTTP', 'gRPC')}": status
                for number, (status, check) in enumerate(cases)}
    both = agents()
    for agent in both:
        for name, (status, check) in zip(expected, cases):
            agent.ok("PUT", "/v1/agent/check/register", {
                "Name": name, "Interval": "1s", "Timeout": "1s", **check,
                "Status": "critical" if status == "warning" else "warning"})
    for agent in both:
        # On a busy machine, any run may time out.
        waiting = set(expected.items())
        try:
            until(lambda: waiting.difference_update(statuses(agent).items()) or not waiting)
        finally:
            equal((agent, waiting), (agent, set()))


def test_any_output_renews_a_ttl() -> None:
    consul, gateway = agents()
    for agent in consul, gateway:
        agent.ok("PUT", "/v1/agent/check/register", b'{"Name": "c", "TTL": "1h", "Notes": "\xe9"}')
    reports: list[tuple[str, bytes | None, str]] = [
        ("update/c", b'{"output" : "%s", "Status": "passing"}' % text, shown) for text, shown in (
            (b"caf\xe9 \xc3\xa9\xc3", "caf? é?"), (rb"a\u0000b\\u0000", r"a?b\u0000"),
            (rb'\ud83d\ude00\"\ud83d \uDE00\u001b', '\U0001f600"? ??'))]
    reports.append(("pass/c?note=caf%e9+%c3%a9%00", None, "caf? é?"))
    for path, body, shown in reports:
        for agent in consul, gateway:
            agent.ok("PUT", "/v1/agent/check/fail/c")
            agent.ok("PUT", f"/v1/agent/check/{path}", body)
            equal(statuses(agent), {"c": "passing"})
        equal(gateway.ok("GET", "/v1/agent/checks")["c"]["Output"], shown)
    for agent in consul, gateway:
        agent.ok("PUT", "/v1/agent/maintenance?enable=true&reason=%ff")
    # Names are never mended.
    for body in b'{"Notes": "", "Name": "\xe9", "TTL": "1h"}', b'{"Notes": "\xe9':
        equal(gateway.request("PUT", "/v1/agent/check/register", body).status, 400)


def test_acls_that_are_off_get_the_same_answer() -> None:
    both = agents()
    for request in ("PUT", "/v1/acl/bootstrap"), ("GET", "/v1/acl/token/self"), ("GET", "/v1/acl/roles"):
        for agent in both:
            answer = agent.request(*request)
            equal((answer.status, answer.body), (401, b"ACL support disabled"))


def test_a_whole_number_may_have_a_fraction_only_in_files() -> None:
    consul = cleanup.enter_context(Consul(service={"name": "a", "port": 80.0, "weights": {"passing": 3.0}}))
    gateway, = start()
    (gateway.services / "a.json").write_text('{"service": {"name": "a", "port": 80.0, "weights": {"passing": 3.0}}}')
    (gateway.services / "b.hcl").write_text('service { name = "b" port = 8e1 }')
    gateway.ok("PUT", "/v1/agent/reload")
    for agent in consul, gateway:
        service = agent.ok("GET", "/v1/agent/services")["a"]
        equal(repr((service["Port"], service["Weights"]["Passing"])), "(80, 3)")
        equal(agent.request("PUT", "/v1/agent/service/register", {"Name": "c", "Port": 80.0}).status, 400)
    equal(gateway.ok("GET", "/v1/agent/services")["b"]["Port"], 80)
    (gateway.services / "b.hcl").write_text('service { name = "b" port = 80.5 }')
    assert b"must be an integer" in gateway.request("PUT", "/v1/agent/reload").body


def test_a_check_shows_its_interval() -> None:
    """Consul 1.7.3 does not have these fields yet."""
    gateway, = start()
    gateway.ok("PUT", "/v1/agent/service/register", {"Name": "a", "Checks": [
        {"CheckID": "tcp", "TCP": gateway.address, "Interval": "90s", "Timeout": "500ms"},
        {"CheckID": "ttl", "TTL": "1h"}]})
    for checks in (gateway.ok("GET", "/v1/agent/checks").values(), gateway.ok("GET", "/v1/health/checks/a")):
        equal([(check.get("Interval"), check.get("Timeout")) for check in checks],
              [("1m30s", "500ms"), (None, None)])
    equal(list(gateway.ok("GET", "/v1/agent/checks?filter=Interval==%221m30s%22")), ["tcp"])


main(globals(), isolated=True)
