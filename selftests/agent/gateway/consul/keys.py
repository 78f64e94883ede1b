# SPDX-License-Identifier: GPL-2.0
"""What the tests of keys, sessions and blocking queries share."""
import base64
import contextlib
import http.client
import json
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cases import cleanup, until
from servers import exchange

METRICS = "MetricsListen = 127.0.0.1:{spare_port}"
# No renewal of a node's lease adds a revision during the test.
QUIET = "NodeTimeout = 3600s"


def fixed_rights():
    """Settings under which no request first confirms its rights, which takes a barrier at times."""
    Path("token").write_text("0123456789abcdef")
    return ("ACLDefaultPolicy = deny", f"TokenFile = {Path.cwd()}/token",
            f"DefaultTokenFile = {Path.cwd()}/token")


def put(gateway, target, value=""):
    return gateway.ok("PUT", f"/v1/kv/{target}", value)


def get(gateway, target):
    """The entry, with its value decoded; or None."""
    response = gateway.request("GET", f"/v1/kv/{target}")
    if response.status == 404:
        return None
    assert response.status == 200, response
    entry, = response.json
    return {**entry, "Value": base64.b64decode(entry["Value"] or "")}


def op(verb, key, value=b"", **more):
    return {"KV": {"Verb": verb, "Key": key, "Value": base64.b64encode(value).decode(), **more}}


def run_all(gateway, operations):
    for first in range(0, len(operations), 64):
        gateway.ok("PUT", "/v1/txn", operations[first:first + 64])


def session(gateway, **fields):
    return gateway.ok("PUT", "/v1/session/create", {"LockDelay": 0, **fields})["ID"]


def monitor(gateway, path):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", gateway.spare_port)) as client:
        return exchange(client, "GET", path)


def metric(gateway, name):
    page = monitor(gateway, "/metrics").body.decode()
    return int(re.search(rf"^paxos_consul_{re.escape(name)} (\d+)$", page, re.M)[1])


def revision(gateway):
    return json.loads(gateway.paxosctl("kv", "status", "--json"))["revision"]


def background(gateway, *request):
    threads = ThreadPoolExecutor(1)
    cleanup.callback(threads.shutdown, wait=False)
    return threads.submit(gateway.request, *request)


def overtaken(gateway, request, meanwhile):
    """The response to REQUEST, if MEANWHILE() runs between its reads and its commit."""
    hits = gateway.fault("held txn 100")
    response = background(gateway, *request)
    until(lambda: gateway.fault() > hits)
    meanwhile()
    gateway.fault("none", "release")
    return response.result()
