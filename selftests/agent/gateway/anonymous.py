#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Clients that never log in must not keep others out of paxos-etcd, on the fake kernel."""
import base64
import contextlib
import http.client
import json
import os
import resource
import select
import socket
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "lib"))
import selftest

CONNECTIONS = 4096
PATIENCE = 120
DATA, HEADERS, SETTINGS, PING = 0, 1, 4, 6
PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
LARGE = base64.b64encode(bytes(1500000)).decode()


def connect(data=b""):
    client = cleanup.enter_context(socket.socket(socket.AF_UNIX))
    client.connect(path)
    client.settimeout(PATIENCE)
    client.sendall(data)
    return client


class Client(http.client.HTTPConnection):
    """JSON on one connection, which is never opened again."""

    auto_open = False

    def __init__(self, token=""):
        super().__init__("etcd")
        self.sock, self.token = connect(), token

    def ask(self, method, **fields):
        self.request("POST", f"/v3/{method}", json.dumps(fields), {"Authorization": self.token})
        answer = self.getresponse()
        assert answer.status == 200, answer.read()
        return answer

    def call(self, method, **fields):
        return json.load(self.ask(method, **fields))

    def login(self):
        self.token = self.call("auth/authenticate", name="root", password="secret")["token"]
        return self

    def metric(self, name):
        self.request("GET", "/metrics")
        return next(float(line.split()[1]) for line in self.getresponse().read().splitlines()
                    if line.startswith(name.encode() + b" "))


def frame(kind, flags, stream, payload=b""):
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload


def grpc(method, data, streams=1, token=b""):
    """A connection on whose STREAMS the gateway has read DATA, unless it has hung up."""
    headers = ((b":method", b"POST"), (b":path", method), (b"content-type", b"application/grpc"),
               (b"token", token))
    block = b"".join(b"\0%c%s%c%s" % (len(name), name, len(value), value)
                     for name, value in headers)
    client = connect(PREFACE + frame(SETTINGS, 0, 0))
    with contextlib.suppress(ConnectionError):
        client.sendall(b"".join(
            frame(HEADERS, 4, stream, block) + b"".join(
                frame(DATA, 0, stream, data[at:at + 16384]) for at in range(0, len(data), 16384))
            for stream in range(1, 2 * streams, 2)) + frame(PING, 0, 0, b"all read"))
        heard = b""
        while b"all read" not in heard and (more := client.recv(1 << 20)):
            heard = heard[-8:] + more
    return client


def closed(clients):
    poll = select.poll()
    for client in clients:
        poll.register(client, select.POLLRDHUP)
    gone = {fd for fd, _ in poll.poll(0)}
    return [i for i, client in enumerate(clients) if client.fileno() in gone]


@contextlib.contextmanager
def regulars(login=True):
    """Clients that were there before must stay, and a new one must be served."""
    idle = Client().login() if login else Client()
    if not login:
        idle.call("kv/range", key="aw==")
    watch = Client(idle.token).ask("watch", create_request={"key": "aw=="})
    assert b"created" in watch.readline()
    yield idle
    (Client().login() if login else Client()).call("kv/put", key="bA==", value=LARGE)
    idle.call("kv/put", key="aw==")
    assert b"events" in watch.readline()


def crowd(kinds, login):
    with regulars(login) as idle:
        room = CONNECTIONS - int(idle.metric("paxos_etcd_connections"))
        clients = [connect(kinds[i % len(kinds)]) for i in range(room - 1)]
        clients.append(grpc(b"/etcdserverpb.KV/Put", b""))
        assert not closed(clients)
        clients += [connect() for _ in range(99)] + [grpc(b"/etcdserverpb.KV/Put", b"")]
        assert closed(clients) == list(range(100))
        assert idle.metric("paxos_etcd_connections_evicted_total") == 100


def connections_without_a_request_make_room():
    crowd((b"", PREFACE, b"POST /v3/kv/put HTTP/1.1\r\n"), False)


def connections_without_credentials_make_room():
    post = b"POST /v3/%s HTTP/1.1\r\nAuthorization: forged\r\nContent-Length: 2\r\n\r\n{}"
    crowd((b"GET /health HTTP/1.1\r\n\r\n", post % b"kv/range", post % b"watch",
           post % b"cluster/member/list"), True)


def a_low_limit_on_files_is_no_different():
    with regulars():
        clients = [connect() for _ in range(300)] + [grpc(b"/etcdserverpb.KV/Put", b"")]
        assert closed(clients)[0] == 0


def announced_lengths_take_no_memory():
    with regulars():
        # Together they would leave less than a large request needs.
        assert not closed([grpc(b"/etcdserverpb.KV/Put", struct.pack(">BI", 0, size), 300)
                           for size in (2 << 20, 1 << 16)])


def calls_without_a_request_make_room():
    with regulars():
        assert closed([grpc(b"/etcdserverpb.KV/Put", b"", 16000) for _ in range(34)])[0] == 0


def a_token_counts_before_its_request_is_complete():
    with regulars() as idle:
        token = idle.token.encode()
        early = [grpc(b"/etcdserverpb.KV/Put", b"\0", token=token),
                 connect(b"POST /v3/kv/put HTTP/1.1\r\nAuthorization: %s\r\n" % token +
                         b"Expect: 100-continue\r\nContent-Length: 2\r\n\r\n")]
        assert b"Continue" in early[1].recv(100)
        clients = [connect() for _ in range(300)] + [grpc(b"/etcdserverpb.KV/Put", b"")]
        assert closed(clients) and not closed(early)


TESTS = (connections_without_a_request_make_room, connections_without_credentials_make_room,
         a_low_limit_on_files_is_no_different, announced_lengths_take_no_memory,
         calls_without_a_request_make_room, a_token_counts_before_its_request_is_complete)
FEW_FILES = a_low_limit_on_files_is_no_different, a_token_counts_before_its_request_is_complete


def start(*command, **options):
    process = cleanup.enter_context(subprocess.Popen(command, **options))
    cleanup.callback(process.kill)
    return process


def run(test, work):
    global path
    path = f"{work}/etcd.sock"
    start("build/fake/paxos-fake", work, stdout=subprocess.PIPE).stdout.readline()
    with open(f"{work}/etcd.conf", "w") as file:
        file.write(f"Listen = {path}\n")
    files = 256 if test in FEW_FILES else most
    host = dict(os.environ, LD_PRELOAD=os.path.abspath("build/fake/preload.so"),
                PAXOS_FAKE=f"{work}/1")
    gateway = start("build/paxos-etcd", file.name, stderr=subprocess.PIPE, env=host,
                    preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (files, files)))
    assert any(b"serving" in line for line in gateway.stderr)
    if test is not connections_without_a_request_make_room:
        admin = Client()
        admin.call("auth/user/add", name="root", password="secret")
        admin.call("auth/user/grant", user="root", role="root")
        admin.call("auth/enable")
    test()


def run_in_directory(test):
    with tempfile.TemporaryDirectory() as directory, cleanup:
        run(test, directory)


cleanup = contextlib.ExitStack()
most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
selftest.run_tests(TESTS, run_in_directory)
