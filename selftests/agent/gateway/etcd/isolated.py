#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Cases that need a network namespace, because the gateway listens on all addresses."""
import contextlib
import http.client
import json
import os
import ssl
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from launch import PATIENCE
from loopback import isolate
from neighbours import cluster
from pki import issue
from testing import cleanup, equal, main, until

KEY = {"key": "YQ=="}
ROOT = {"name": "root", "password": "a"}
REFUSAL = "authentication is off, so this port serves nobody"


def start(*lines):
    """It is public on port 2379, with TLS, and also has a port on loopback."""
    issue("ca", "authority")
    issue("server", "server", "ca")
    return cluster().start("etcd", "Listen = 127.0.0.1:{port}, https://0.0.0.0:2379",
                           f"Certificate = {os.getcwd()}/server.pem",
                           f"PrivateKey = {os.getcwd()}/server.key", *lines)


def ask(method, fields, token=None, certificate=None):
    context = ssl.create_default_context(cafile="ca.pem")
    if certificate:
        context.load_cert_chain(f"{certificate}.pem", f"{certificate}.key")
    client = cleanup.enter_context(contextlib.closing(
        http.client.HTTPSConnection("127.0.0.1", 2379, timeout=PATIENCE, context=context)))
    client.request("POST", f"/v3/{method}", json.dumps(fields),
                   {"Authorization": token} if token else {})
    return client.getresponse()


def all_are_refused(token=None):
    for method, fields in (("kv/put", KEY), ("kv/range", KEY), ("auth/user/add", ROOT),
                           ("kv/range", KEY | {"serializable": True}),
                           ("watch", {"create_request": KEY})):
        answer = ask(method, fields, token).readline().decode()
        assert REFUSAL in answer, (method, answer)


def test_other_hosts_are_served_only_while_authentication_is_on():
    gateway = start()
    all_are_refused()
    until(lambda: gateway.log().count(f"refusing a client: {REFUSAL}") == 1)
    checked = subprocess.run([gateway.program, "--check", gateway.config], check=True,
                             capture_output=True, text=True)
    assert "its clients are refused" in checked.stderr, checked
    for method, fields in (("user/add", ROOT), ("user/grant", {"user": "root", "role": "root"}),
                           ("enable", {})):
        assert "header" in gateway.etcd(f"auth/{method}", **fields)
    token = json.load(ask("auth/authenticate", ROOT))["token"]
    equal([ask("kv/put", KEY, each).status for each in (token, None)], [200, 400])
    stream = ask("watch", {"create_request": KEY}, token)
    assert b"created" in stream.readline()
    gateway.paxosctl("kv", "del", "--reserved", "/etcd-auth/5/etcd/state")
    until(lambda: "header" in gateway.etcd("kv/put", **KEY))
    assert REFUSAL in stream.readline().decode()
    all_are_refused(token)


def test_a_certificate_is_enough():
    start(f"ClientCA = {os.getcwd()}/ca.pem")
    issue("ann", "client", "ca")
    equal(ask("kv/put", KEY, certificate="ann").status, 200)


def test_so_is_the_opt_out():
    start("AllowAnonymous = yes")
    equal(ask("kv/put", KEY).status, 200)


isolate()
main(globals())
