# SPDX-License-Identifier: GPL-2.0
"""Servers and commands for the tests of paxos-etcd-migrate."""
import contextlib
import os
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from signal import SIGKILL, SIGTERM
from typing import BinaryIO

import grpc
from etcd3 import etcdrpc as rpc

sys.path += ["selftests/agent/gateway", "selftests/lib"]
import selftest
from ports import free_port

PATIENCE = 120
PATIENT = dict(ETCDCTL_DIAL_TIMEOUT="60s", ETCDCTL_COMMAND_TIMEOUT="60s")
MIB = 1 << 20
ALL = dict(key=b"\0", range_end=b"\0")
DEBIAN = "/usr/bin"
TRIXIE = subprocess.check_output(
    ["scripts/unpack", "trixie", "etcd-server", "etcd-client"], text=True).strip() + "/usr/bin"

for name in [name for name in os.environ if name.startswith("ETCD")]:
    del os.environ[name]
os.environ["PATH"] = os.path.abspath("build") + ":" + os.environ["PATH"]
os.umask(0o077)
work = tempfile.TemporaryDirectory(prefix="paxos-migrate.")
started = []


def directory():
    return tempfile.mkdtemp(dir=work.name)


def write(text):
    with open(directory() + "/file", "w") as file:
        file.write(text)
    return file.name


def start(*words, **more):
    started.append(subprocess.Popen(words, **more))
    return started[-1]


def run(*words, status=0, says="", env=None, input=""):
    done = subprocess.run(words, capture_output=True, text=True, timeout=PATIENCE, input=input,
                          env=dict(os.environ, **env or {}))
    assert done.returncode == status and says in done.stderr, done
    return done


def migrate(*words, **more):
    return run("paxos-etcd-migrate", *words, **more)


class Server:
    """A client of etcd or of paxos-etcd."""

    def __init__(self, port):
        self.port, self.url = port, f"127.0.0.1:{port}"
        self.channel = grpc.insecure_channel(self.url, (
            ("grpc.max_receive_message_length", -1), ("grpc.enable_http_proxy", 0),
            ("grpc.initial_reconnect_backoff_ms", 100), ("grpc.max_reconnect_backoff_ms", 100)))
        self.kv, self.lease = rpc.KVStub(self.channel), rpc.LeaseStub(self.channel)

    def revision(self):
        return self.kv.Range(rpc.RangeRequest(key=b"a"), timeout=PATIENCE,
                             wait_for_ready=True).header.revision

    def put(self, key, value=b"", lease=0):
        return self.kv.Put(rpc.PutRequest(key=key, value=value, lease=lease)).header.revision

    def put_many(self, pairs):
        self.kv.Txn(rpc.TxnRequest(success=[
            rpc.RequestOp(request_put=rpc.PutRequest(key=key, value=value))
            for key, value in pairs]))

    def grant(self, id, ttl=3600):
        return self.lease.LeaseGrant(rpc.LeaseGrantRequest(ID=id, TTL=ttl)).ID

    def revoke(self, id):
        self.lease.LeaseRevoke(rpc.LeaseRevokeRequest(ID=id))

    def ttl(self, id):
        return self.lease.LeaseTimeToLive(rpc.LeaseTimeToLiveRequest(ID=id)).grantedTTL

    def pairs(self):
        return {pair.key: pair for pair in self.kv.Range(rpc.RangeRequest(**ALL)).kvs}

    def swap(self, key, revision, value):
        return self.kv.Txn(rpc.TxnRequest(
            compare=[rpc.Compare(key=key, target=rpc.Compare.MOD, mod_revision=revision)],
            success=[rpc.RequestOp(request_put=rpc.PutRequest(key=key, value=value))])).succeeded

    def watch(self, key, revision):
        """The first response that has events or cancels the watch."""
        end = threading.Event()

        def requests():
            yield rpc.WatchRequest(
                create_request=rpc.WatchCreateRequest(key=key, start_revision=revision))
            end.wait()
        call = rpc.WatchStub(self.channel).Watch(requests(), timeout=PATIENCE)
        try:
            return next(found for found in call if found.events or found.canceled)
        finally:
            call.cancel()
            end.set()


class Etcd(Server):
    def __init__(self, release=TRIXIE, *flags, also=""):
        super().__init__(free_port())
        self.release, self.data = release, directory() + "/etcd"
        peer = f"http://127.0.0.1:{free_port()}"
        self.member = ("--data-dir", self.data, "--name", "one", "--initial-cluster", f"one={peer}",
                       "--initial-advertise-peer-urls", peer)
        self.flags = ("--listen-peer-urls", peer, "--listen-client-urls", f"http://{self.url}{also}",
                      "--advertise-client-urls", f"http://{self.url}", "--unsafe-no-fsync",
                      "--heartbeat-interval=10", "--election-timeout=100", "--bcrypt-cost=4", *flags)
        self.start()

    def start(self):
        self.process = start(self.release + "/etcd", *self.member, *self.flags,
                             stderr=subprocess.DEVNULL)
        self.revision()

    def ctl(self, *words):
        return run(TRIXIE + "/etcdctl", "--endpoints", self.url, *words, env=PATIENT).stdout

    def bump(self, amount):
        """Step 3 of the way back in paxos-etcd-migrate(8)."""
        empty = directory() + "/empty.db"
        self.ctl("snapshot", "save", empty)
        self.channel.close()
        self.process.kill()
        self.process.wait()
        run("rm", "-r", self.data)
        run(TRIXIE + "/etcdutl", "snapshot", "restore", empty, "--bump-revision", amount,
            "--mark-compacted", *self.member)
        super().__init__(self.port)
        self.start()


class Member:
    """The first member of a new cluster, with an empty state directory."""

    def __init__(self, gateway="", more=""):
        self.home = directory()
        self.state, self.config = self.home + "/state", self.home + "/one.conf"
        self.gateway = write(gateway)
        with open(self.config, "w") as file:
            file.write(f"[Group]\nId = 1\nCluster = {run('paxosctl', 'gencluster').stdout}"
                       f"Key = {run('paxosctl', 'genkey').stdout}Self = 1\n"
                       f"StateDirectory = {self.state}\n"
                       f"[Member]\nId = 1\nAddress = 127.0.0.1:7400\n{more}")
        os.mkdir(self.state, 0o700)
        self.fresh = self.files()

    def files(self):
        return {name: os.path.getsize(f"{self.state}/{name}")
                for name in os.listdir(self.state) if name != "lock"}

    def words(self, url):
        return "import", "-c", self.config, "--gateway-config", self.gateway, "--endpoints", url

    def imports(self, url, *words, **more):
        done = migrate(*self.words(url), *words, **more)
        assert (self.files() == self.fresh) == bool(done.returncode), self.files()
        # An import succeeds no cluster: it is not inert, and its leases can be renewed.
        for name in (name for name in self.files() if name.endswith(".wal")):
            with open(f"{self.state}/{name}", "rb") as file:
                assert b"dlm/history/" not in file.read(), name
        return done

    def snapshot(self):
        name, = (name for name in self.files() if name.endswith(".snapshot"))
        with open(f"{self.state}/{name}", "rb") as file:
            return file.read()


def relay(server, marker, action):
    """An endpoint for SERVER. The first response with MARKER is replaced by action(response)."""
    door, pending = socket.create_server(("127.0.0.1", 0)), [action]

    def copy(source, sink, responses):
        with contextlib.suppress(OSError):
            while data := source.recv(MIB):
                sink.sendall(pending.pop()(data) if responses and pending and marker in data else data)
        # Also after a reset, or the other side would wait for its time-out.
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)

    def accept():
        while True:
            near, far = door.accept()[0], socket.create_connection(("127.0.0.1", server.port))
            for end in near, far:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for way in (near, far, False), (far, near, True):
                threading.Thread(target=copy, args=way, daemon=True).start()
    threading.Thread(target=accept, daemon=True).start()
    return f"127.0.0.1:{door.getsockname()[1]}"


def impatient(server: Server, requests: int, late: bool) -> str:
    """An endpoint for SERVER that ends each connection with a GOAWAY after so many REQUESTS, as
    nginx does. If it is LATE, one more request has come by then, and is dropped."""
    door = socket.create_server(("127.0.0.1", 0))

    def frames(stream: BinaryIO) -> Iterator[bytes]:
        while head := stream.read(9):
            yield head + stream.read(int.from_bytes(head[:3], "big"))

    def answers(far: socket.socket, near: socket.socket, lock: threading.Lock) -> None:
        with contextlib.suppress(OSError):
            for frame in frames(far.makefile("rb")):
                with lock:
                    near.sendall(frame)

    def serve(near: socket.socket) -> None:
        last, lock, stream = 2 * requests - 1, threading.Lock(), near.makefile("rb")
        with contextlib.suppress(OSError), near, stream, \
                socket.create_connection(("127.0.0.1", server.port)) as far:
            for end in near, far:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if not (preface := stream.read(24)).startswith(b"PRI"):
                return
            far.sendall(preface)
            # The server's SETTINGS must come first.
            settings = far.recv(9, socket.MSG_WAITALL)
            near.sendall(settings + far.recv(settings[2], socket.MSG_WAITALL))
            threading.Thread(target=answers, args=(far, near, lock), daemon=True).start()
            for frame in frames(stream):
                number = int.from_bytes(frame[5:9], "big")
                if frame[3] == 1 and number == last + 2 * late:     # HEADERS
                    with lock:
                        near.sendall(struct.pack(">HBBBIII", 0, 8, 7, 0, 0, max(last, 0), 0))
                if number <= max(last, 0):
                    far.sendall(frame)

    def accept() -> None:
        while True:
            threading.Thread(target=serve, args=door.accept()[:1], daemon=True).start()
    threading.Thread(target=accept, daemon=True).start()
    return f"127.0.0.1:{door.getsockname()[1]}"


def meanwhile(server, action):
    """An endpoint that runs ACTION while the value b"marker" is being read for the first time."""
    return relay(server, b"marker", lambda data: (action(), data)[1])


def run_test(test):
    begun = time.monotonic()
    try:
        test()
    finally:
        while started:
            # etcd would wait for its clients; scripts/vm has to clean up.
            started[-1].send_signal(SIGTERM if started[-1].args[0] == "scripts/vm" else SIGKILL)
            started.pop().wait()
        print(f"# {time.monotonic() - begun:.1f} s")


def main(tests):
    tests = [test for test in tests if all(word in test.__name__ for word in sys.argv[1:])]
    selftest.run_tests(tests, run_test)
