#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""What the process that handles clients can reach, and how it depends on its broker.

All files are private to the test's user. Some checks need root: only root can start a gateway that
changes its user, or look into one.

usage: privileges.py [WORD...]     only the tests whose names contain a WORD
"""
import contextlib
import http.client
import json
import os
import pwd
import re
import select
import signal
import socket
import ssl
import stat
import subprocess
from pathlib import Path

import launch
import pki
from neighbours import cluster
from testing import cleanup, equal, main, until

ROOT = not os.geteuid()
KINDS = "etcd", "zookeeper", "consul"
KEY = b"c2VjcmV0IG9mIHRoZSBncm91cA"


def fields(status):
    return {name: value.split() for name, _, value in
            (line.partition(":") for line in status.read_text().splitlines())}


def memory(pid):
    with open(f"/proc/{pid}/mem", "rb", buffering=0) as file:
        for line in Path(f"/proc/{pid}/maps").read_text().splitlines():
            span, access = line.split()[:2]
            start, end = (int(number, 16) for number in span.split("-"))
            if access.startswith("rw"):
                yield os.pread(file.fileno(), end - start, start)


def test_each_gateway_serves_without_privileges():
    hosts, users = cluster(), set()
    agent = hosts.work / "one.conf"
    agent.write_bytes(b"[Group]\nId = 1\nKey = " + KEY + b"\n")
    if ROOT:
        cleanup.callback(os.setgroups, os.getgroups())
        os.setgroups([0, 4])
    for gateway in hosts.all_three():
        pid = gateway.process.pid
        assert "using group 1 from now on" in gateway.log()     # so the agent's file was read
        assert f"paxos_{gateway.kind}_store_narrowed 1\n" in gateway.page("/metrics")[1]
        assert f"paxos_{gateway.kind}_runs_as_root 0\n" in gateway.page("/metrics")[1]
        for thread in Path(f"/proc/{pid}/task").iterdir():
            status = fields(thread / "status")
            for name in "Inh", "Prm", "Eff", "Amb", *["Bnd"] * ROOT:
                equal(int(status[f"Cap{name}"][0], 16), 0)
            equal(status["NoNewPrivs"], ["1"])
            (uid,), (gid,) = set(status["Uid"]), set(status["Gid"])
            assert uid != "0" and not (ROOT and (gid == "0" or status["Groups"])), status
            users.add(uid)
        assert os.stat(f"/proc/{pid}/mem").st_uid != int(uid), "it is dumpable"
        if not ROOT:
            continue
        parts = list(memory(pid))
        assert any(str(gateway.config).encode() in part for part in parts)
        assert not any(KEY in part for part in parts)
        for link in Path(f"/proc/{pid}/fd").iterdir():
            with contextlib.suppress(FileNotFoundError):
                mode = link.stat().st_mode
                assert int(link.name) < 3 or not (stat.S_ISREG(mode) or stat.S_ISDIR(mode)) or \
                    os.readlink(link).startswith("anon_inode:"), os.readlink(link)
    equal(len(users), 3 if ROOT else 1)


def serial(port):
    context = ssl.create_default_context(cafile="ca.pem")
    with context.wrap_socket(socket.create_connection(("127.0.0.1", port), launch.PATIENCE),
                             server_hostname="127.0.0.1") as connection:
        return int(connection.getpeercert()["serialNumber"], 16)


def test_private_certificates_are_renewed():
    hosts = cluster()
    pki.issue("ca", "authority")
    pki.issue("old", "server", "ca")
    pki.issue("new", "server", "ca")
    Path("live").symlink_to(".")
    for ending in "pem", "key":
        os.chmod(f"new.{ending}", 0o600)
        Path(f"server.{ending}").symlink_to(f"old.{ending}")
    gateways = hosts.all_three("Listen = https://127.0.0.1:{port}",
                               f"Certificate = {Path.cwd()}/live/server.pem",
                               f"PrivateKey = {Path.cwd()}/live/server.key")
    equal([serial(gateway.port) for gateway in gateways], [pki.issued["old"]] * 3)
    for ending in "pem", "key":
        os.replace(f"new.{ending}", f"old.{ending}")
    until(lambda: all(serial(gateway.port) == pki.issued["new"] for gateway in gateways))


def test_its_socket_and_metrics_file_stay_private_and_are_removed():
    path, metrics = Path("etcd.sock").absolute(), Path("etcd.prom").absolute()
    gateway = cluster().start("etcd", f"Listen = {path}", f"Metrics = {metrics}")
    until(metrics.exists)
    assert "paxos_etcd_connections " in metrics.read_text()
    equal([(file.stat().st_uid, stat.S_IMODE(file.stat().st_mode)) for file in (path, metrics)],
          [(os.geteuid(), 0o600), (os.geteuid(), 0o644)])
    broker = gateway.broker()
    os.kill(broker, signal.SIGTERM)     # as systemd does
    gateway.stop()
    equal([file for file in (path, metrics, Path(f"/proc/{broker}")) if file.exists()], [])


def test_neither_process_outlives_the_other():
    gateway = cluster().start("etcd")
    broker = os.pidfd_open(gateway.broker())
    cleanup.callback(os.close, broker)
    gateway.kill()
    assert select.select([broker], [], [], launch.PATIENCE)[0]
    gateway.start()
    os.kill(gateway.broker(), signal.SIGKILL)
    equal(gateway.process.wait(launch.PATIENCE), 1)
    gateway.process = None
    assert "the broker process has ended" in gateway.log()


def test_clients_are_served_while_the_broker_is_stopped():
    gateway = cluster().start("etcd", f"Metrics = {Path.cwd()}/etcd.prom")
    broker = gateway.broker()
    os.kill(broker, signal.SIGSTOP)
    cleanup.callback(os.kill, broker, signal.SIGCONT)
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", gateway.port)) as mover:
        mover.request("POST", "/v3/maintenance/transfer-leadership", '{"targetID": 2}')
        assert "header" in gateway.etcd("kv/put", key=b"a")
        assert not select.select([mover.sock], [], [], 0)[0], mover.getresponse().read()


def test_only_root_sets_up_the_users_of_etcd_at_a_port():
    """As after the restore of a backup that has none."""
    def ask(method, uid=65534, **headers):
        os.seteuid(uid)
        try:
            client = http.client.HTTPConnection(gateway.address, timeout=launch.PATIENCE)
            cleanup.callback(client.close)
            client.connect()
        finally:
            os.seteuid(0)
        client.request("POST", f"/v3/{method}", bodies.get(method, "{}"), headers)
        return client.getresponse()

    if not ROOT:
        return
    bodies = {"kv/put": '{"key": "YQ=="}', "auth/role/add": '{"name": "app"}',
              "auth/user/add": '{"name": "root", "password": "a"}',
              "auth/authenticate": '{"name": "root", "password": "a"}',
              "auth/user/grant": '{"user": "root", "role": "root"}'}
    gateway = cluster().start("etcd")
    equal([ask(method).status for method in ("kv/put", "auth/status")], [200, 200])
    for method in "auth/user/add", "auth/user/grant", "auth/enable":
        assert b"only root" in ask(method).read()
        equal(ask(method, 0).status, 200)
    token = json.load(ask("auth/authenticate"))["token"]
    equal(ask("auth/role/add", Authorization=token).status, 200)


def test_the_setting_user():
    hosts = cluster()
    for kind, user, why in zip(KINDS, ("root", "no-such-user", "root"),
                               ("must be an unprivileged user", "no such user", "id is 0")):
        gateway = hosts.prepare(kind, f"User = {user}")
        for arguments, expected in ([], 3), (["--check"], 1):
            done = subprocess.run([gateway.program, *arguments, gateway.config], env=gateway.env,
                                  capture_output=True, text=True, timeout=launch.PATIENCE)
            assert done.returncode == expected and re.search(f"User = {user}: .*{why}",
                                                             done.stderr), done
    gateway = hosts.start("zookeeper", "User = nobody")
    equal(fields(Path(f"/proc/{gateway.process.pid}/status"))["Uid"],
          [str(pwd.getpwnam("nobody").pw_uid if ROOT else os.geteuid())] * 4)


main(globals())
