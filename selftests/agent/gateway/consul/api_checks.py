#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""TTL, TCP, HTTP and gRPC checks, and the probe that runs them. All targets are the test's own."""
import contextlib
import os
import queue
import select
import shutil
import signal
import socket
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from cases import cleanup, equal, main, start, until
from local import contents, get, probes, put, reaches, stored
from servers import PATIENCE, SANITIZED, Gateway, free_port
from targets import LONG, grpc_server


class Handler(BaseHTTPRequestHandler):
    """/CODE answers with that status, /302?URL redirects, and /ask waits for Web.answer()."""

    server: "Web"

    def do_GET(self) -> None:
        what, _, location = self.path[1:].partition("?")
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        self.server.hits += 1
        if self.headers["Content-Type"]:
            body += f" as {self.headers.get_all('Content-Type')}".encode()
        if what == "ask":
            what = str(self.server.answers.get())
        with contextlib.suppress(OSError):
            self.send_response_only(200 if what == "endless" else int(what))
            self.send_header("Location", location)
            self.end_headers()
            self.wfile.write(f"#{self.server.hits} {self.command} {self.headers.get_all('X-A')} "
                             .encode() + body)
            while what == "endless":
                self.wfile.write(b"\xff\0\1\xc3\xa9" * 1000)

    do_POST = do_PUT = do_HEAD = do_GET


class Web(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, tls: bool = False) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http{'s' * tls}://127.0.0.1:{self.server_port}"
        self.answers: queue.Queue[int] = queue.Queue()
        self.hits = self.answered = 0
        if tls:
            subprocess.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=web -keyout key "
                           "-out cert".split(), check=True, capture_output=True)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain("cert", "key")
            self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        cleanup.callback(self.shutdown)

    def answer(self, status: int) -> None:
        """Returns at the next request, which shows that the gateway has taken this result."""
        self.answers.put(status)
        self.answered += 1
        until(lambda: self.hits > self.answered)


def add(gateway: Gateway, name: str, **fields: object) -> None:
    fields.setdefault("Timeout", "5m")
    put(gateway, "check/register", Name=name, Interval="100ms", **fields)


def test_a_ttl_expires_and_ends_its_session() -> None:
    gateway, = start()
    put(gateway, "check/register", Name="c", TTL="1h")
    put(gateway, "check/update/c", Status="passing", Output="fine")
    session = gateway.ok("PUT", "/v1/session/create", {"Checks": ["c"]})["ID"]
    put(gateway, "check/register", Name="c", TTL="50ms")
    reaches(gateway, c="critical")
    assert stored(gateway, "Output")["c"].startswith("TTL expired")
    assert not gateway.ok("GET", f"/v1/session/info/{session}")
    equal(probes(gateway), [])


def test_http_and_tcp_results() -> None:
    web, tls = Web(), Web(tls=True)
    # The check goes on after the listener has closed, so its port must stay reserved.
    listener, ftp = (cleanup.enter_context(socket.create_server(("127.0.0.1", free_port())))
                     for _ in "12")
    gateway, = start()
    expected = {}

    def expect(status: str, name: str, **fields: object) -> None:
        add(gateway, name, Status="passing" if status == "warning" else "warning", **fields)
        expected[name] = status

    expect("passing", "tcp", TCP=f"127.0.0.1:{listener.getsockname()[1]}")
    for method in "GET", "POST", "PUT":
        expect("passing", method, HTTP=f"{web.url}/201", Method=method, Body="hi",
               Header={"X-A": ["1", "2"]})
    expect("passing", "head", HTTP=f"{web.url}/200".replace("//", "//me:secret@"), Method="HEAD")
    expect("passing", "slashes", HTTP=f"{web.url}/200".replace("//", "///me:secret@"))
    expect("passing", "query", HTTP=f"{web.url}/200?token=a@secret")
    expect("passing", "token", HTTP=f"{web.url}/200?token=secret")
    expect("critical", "unescaped", HTTP=f"{web.url}/200".replace("//", "//127.0.0.1:x/secret@"))
    expect("passing", "typed", HTTP=f"{web.url}/200", Body="hi", Header={"content-type": ["a/b"]})
    expect("passing", "moved", HTTP=f"{web.url}/302?/200")
    expect("passing", "endless", HTTP=f"{web.url}/endless")
    expect("passing", "unverified", HTTP=f"{tls.url}/200", TLSSkipVerify=True)
    expect("warning", "busy", HTTP=f"{web.url}/429")
    expect("critical", "verified", HTTP=f"{tls.url}/200")
    expect("critical", "missing", HTTP=f"{web.url}/404")
    expect("critical", "slow", HTTP=f"{web.url}/ask", Timeout="50ms")
    expect("critical", "ftp", HTTP=f"{web.url}/302?ftp://127.0.0.1:{ftp.getsockname()[1]}/")
    reaches(gateway, **expected)
    outputs = stored(gateway, "Output")
    for method in "GET", "POST", "PUT":
        assert outputs[method].endswith(f"{method} ['1', '2'] hi"), outputs[method]
    assert outputs["typed"].endswith("hi as ['a/b']"), outputs["typed"]
    assert "é" in outputs["endless"] and len(outputs["endless"].encode()) <= 4096
    assert outputs["token"].startswith(f"HTTP GET {web.url}/200: 200"), outputs["token"]
    assert "secret" not in f"{get(gateway, 'checks')} {outputs} {gateway.log()}"
    assert not select.select([ftp], [], [], 0)[0]
    listener.close()
    reaches(gateway, tcp="critical")


def test_grpc_results() -> None:
    server = grpc_server()
    gateway, = start()
    expected = {server: "success", f"{server}/up": "success", f"{server}/{LONG}": "success",
                f"{server}/down": "NOT_SERVING", f"{server}/unsure": "UNKNOWN",
                f"{server}/other": "code = 5 desc = unknown service",
                gateway.address: ""}
    for n, target in enumerate(expected):
        add(gateway, str(n), GRPC=target, Status="warning")
    reaches(gateway, **{str(n): "passing" if output == "success" else "critical"
                        for n, output in enumerate(expected.values())})
    for output, end in zip(stored(gateway, "Output").values(), expected.values()):
        assert output.endswith(end), (output, end)
    equal(set(stored(gateway, "Type").values()), {"grpc"})


def test_thresholds_count_results_in_a_row() -> None:
    web = Web()
    gateway, = start()
    add(gateway, "c", HTTP=f"{web.url}/ask", SuccessBeforePassing=2, FailuresBeforeWarning=2,
        FailuresBeforeCritical=3)
    for code, status in ((200, "critical"), (500, "critical"), (200, "critical"), (200, "passing"),
                         (500, "passing"), (500, "warning"), (500, "critical")):
        web.answer(code)
        equal(get(gateway, "checks")["c"]["Status"], status)


def test_only_changes_are_written_and_failed_writes_are_retried() -> None:
    web = Web()
    gateway, = start()
    add(gateway, "web", HTTP=f"{web.url}/ask")
    put(gateway, "check/register", Name="ttl", TTL="1h", Status="passing")
    web.answer(200)
    reaches(gateway, web="passing")
    before = contents(gateway)
    for note in "ab":
        web.answer(200)
        put(gateway, f"check/pass/ttl?note={note}")
    checks = get(gateway, "checks")
    assert "#3" in checks["web"]["Output"] and checks["ttl"]["Output"] == "b", checks
    equal(contents(gateway), before)
    gateway.fault("lost txn 100")
    web.answer(500)
    until(gateway.fault)
    gateway.fault("none")
    reaches(gateway, web="critical")


def test_a_service_that_stays_critical_is_deregistered() -> None:
    gateway, = start(1, "MinSessionTTL = 100ms")
    for status in "warning", "critical":
        put(gateway, "service/register", Name=status,
            Check={"TTL": "1h", "Status": status, "DeregisterCriticalServiceAfter": "50ms"})
    until(lambda: "critical" not in get(gateway, "services"))
    equal(list(stored(gateway)), ["service:warning"])


def test_checks_outlive_the_probe_and_the_gateway() -> None:
    web, proxy = Web(), Web()
    gateway, = start()
    add(gateway, "c", HTTP=f"{web.url}/200")
    reaches(gateway, c="passing")
    index = stored(gateway, "ModifyIndex")
    probe, = probes(gateway)

    def runs_on() -> None:
        hits = web.hits
        until(lambda: web.hits > hits + 2)
        equal(stored(gateway, "ModifyIndex"), index)

    os.kill(probe, signal.SIGKILL)
    runs_on()
    probe, = probes(gateway)
    handle = os.pidfd_open(probe)
    gateway.kill()
    assert select.select([handle], [], [], PATIENCE)[0], "the probe outlives the gateway"
    gateway.env["http_proxy"] = proxy.url
    gateway.start()
    runs_on()
    equal(proxy.hits, 0)


def test_the_probe_closes_what_it_inherits() -> None:
    ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
    reader, writer = os.pipe()
    with ours, theirs, subprocess.Popen(SANITIZED.with_name("paxos-consul-probe"), stdin=theirs,
                                        pass_fds=[writer]) as probe:
        os.close(writer)
        closed = select.select([reader], [], [], PATIENCE / 4)[0] and probe.poll() is None
        ours.close()
    os.close(reader)
    assert closed


def test_checks_fail_while_the_probe_is_missing() -> None:
    gateway, = start(program=Path(shutil.copy(SANITIZED, ".")))
    add(gateway, "c", TCP=gateway.address, Status="passing")
    reaches(gateway, c="critical")
    until(lambda: "paxos-consul-probe: No such file" in gateway.log())
    Path("paxos-consul-probe").symlink_to(SANITIZED.with_name("paxos-consul-probe"))
    reaches(gateway, c="passing")


def test_a_dead_node_does_not_return_with_its_old_results() -> None:
    web = Web()
    one, two = start(2, "NodeTimeout = 1s")
    add(two, "web", HTTP=f"{web.url}/ask", Status="passing")
    put(two, "check/register", Name="ttl", TTL="1h", Status="passing")
    two.kill()
    until(lambda: "node2" in str(one.ok("GET", "/v1/health/state/critical")))
    two.start()
    equal(stored(two), {"web": "critical", "ttl": "passing"})
    index = {check["CheckID"]: check["ModifyIndex"]
             for check in one.ok("GET", "/v1/health/node/node2")}
    assert index["web"] < index["serfHealth"], index
    for _ in range(2):      # the first probe may have left a request
        web.answers.put(200)
    reaches(two, web="passing")


def test_a_new_definition_keeps_a_failure_that_is_not_stored_yet() -> None:
    gateway, = start()
    put(gateway, "check/register", Name="c", TTL="1h", Status="passing")
    gateway.fault("lost txn 100")
    equal(gateway.request("PUT", "/v1/agent/check/fail/c").status, 500)
    gateway.fault("none")
    put(gateway, "check/register", Name="c", TTL="2h")
    equal(stored(gateway), {"c": "critical"})


main(globals())
