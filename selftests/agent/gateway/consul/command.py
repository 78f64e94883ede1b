#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The unmodified consul command. cases.py has the options."""
import contextlib
import hashlib
import json
import os
import signal
import socket
import struct
import subprocess
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from cases import REAL, cleanup, draw, equal, main, start, until
from servers import PATIENCE, Agent, Consul, consul_program

WEB = {"Name": "web", "Port": 80, "Tags": ["v1"], "Check": {"TTL": "1h", "Status": "passing"}}


def spawn(agent: Agent, *arguments: str) -> subprocess.Popen[str]:
    process = cleanup.enter_context(subprocess.Popen(
        [consul_program(), *arguments], env={**os.environ, "CONSUL_HTTP_ADDR": agent.address},
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
        start_new_session=True))

    @cleanup.callback
    def end() -> None:
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGKILL)

    return process


def finish(process: subprocess.Popen[str], status: int = 0) -> str:
    output = process.communicate(timeout=PATIENCE)[0]
    assert process.returncode == status, f"{process.args!r}: {process.returncode}: {output}"
    return output.strip()


def consul(agent: Agent, words: str, *more: str, status: int = 0) -> str:
    return finish(spawn(agent, *words.split(), *more), status)


def rows(table: str) -> list[list[str]]:
    return [line.split() for line in table.splitlines()[1:]]


def test_acl_manages_policies_and_tokens() -> None:
    agent = (cleanup.enter_context(Consul(primary_datacenter="dc1", acl={"enabled": True}))
             if REAL else start(1, "ACLDefaultPolicy = allow")[0])
    until(lambda: agent.request("GET", "/v1/acl/policies").status == 403)

    def fields(text: str) -> dict[str, str]:
        return {name: value.strip()
                for name, _, value in (line.partition(":") for line in text.splitlines())}

    root = fields(consul(agent, "acl bootstrap"))["SecretID"]
    assert "no longer allowed" in consul(agent, "acl bootstrap", status=1)

    def acl(words: str) -> str:
        return consul(agent, f"acl {words} -token={root}")

    Path("rules.hcl").write_text('# Not for you.\nkey_prefix "vault/" {\n  policy = "deny"\n}\n')
    acl("policy create -name=closed -rules=@rules.hcl")
    token = fields(acl("token create -policy-name=closed -expires-ttl=1h"))
    put = f"kv put -token={token['SecretID']} vault/a b"
    assert "Permission denied" in consul(agent, put, status=1)
    acl("policy update -name=closed -description=changed")
    assert "# Not for you." in acl("policy read -name=closed")
    assert "changed" in acl("policy list")
    acl(f"token update -id={token['AccessorID']} -description=mine -merge-policies")
    assert "mine" in consul(agent, f"acl token read -self -token={token['SecretID']}")
    clone = fields(acl(f"token clone -id={token['AccessorID']}"))["AccessorID"]
    assert "closed" in acl(f"token read -id={clone[:8]}")
    acl("policy delete -name=closed")
    consul(agent, put)
    acl(f"token delete -id={token['AccessorID']}")
    assert "ACL not found" in consul(agent, put, status=1)
    equal(acl("token list").count("AccessorID"), 3)


def test_kv_put_get_and_delete() -> None:
    one, two = start(2)
    consul(one, "kv put -flags=42 app/name", "two words")
    consul(one, "kv put app/db/port 5432")
    equal(consul(two, "kv get app/name"), "two words")
    equal(consul(two, "kv get -keys app/"), "app/db/\napp/name")
    equal(consul(two, "kv get -recurse app"), "app/db/port:5432\napp/name:two words")
    details = dict(line.split(None, 1)
                   for line in consul(two, "kv get -detailed app/name").splitlines())
    equal(details["Flags"], "42")
    cas = f"-cas -modify-index={details['ModifyIndex']} app/name"
    consul(one, f"kv put {cas} new")
    assert "CAS failed" in consul(two, f"kv put {cas} newer", status=1)
    assert "CAS failed" in consul(two, f"kv delete {cas}", status=1)
    consul(one, "kv delete app/name")
    assert "No key exists" in consul(two, "kv get app/name", status=1)
    consul(one, "kv delete -recurse app")
    equal(consul(two, "kv get -recurse"), "")


def test_kv_export_and_import_move_data_from_consul() -> None:
    gateway, = start()
    real = cleanup.enter_context(Consul())
    for key, value in {"folder/": b"", f"binary?flags={2**64 - 1}": bytes(range(256)),
                       "caf%C3%A9/a%20b": b"text", "large": b"x" * 512 * 1024}.items():
        real.ok("PUT", f"/v1/kv/{key}", value)
    exported = consul(real, "kv export")
    equal(len(json.loads(exported)), 4)
    Path("exported").write_text(exported)
    if not REAL:
        subprocess.run([gateway.program, "--check-import", gateway.config], input=exported,
                       text=True, env=gateway.env, check=True, stdout=subprocess.DEVNULL)
    consul(gateway, "kv import @exported")
    equal(consul(gateway, "kv export"), exported)


def hold(agent: Agent, name: str, *options: str) -> subprocess.Popen[str]:
    """The holder creates the file NAME, and ends when that is removed."""
    return spawn(agent, "lock", *options, "job",
                 f"touch {name}; while [ -e {name} ]; do sleep 0.05; done")


def contend(limit: int) -> None:
    one, two = start(2)
    holders = [hold(one, f"holder{number}", f"-n={limit}") for number in range(limit)]
    until(lambda: len(os.listdir()) == limit)
    holders.append(hold(two, "waiter", f"-n={limit}"))
    until(lambda: len(two.ok("GET", "/v1/session/list")) > limit)
    assert "timeout" in consul(two, f"lock -n={limit} -timeout=100ms job true", status=1)
    assert not Path("waiter").exists()
    os.remove("holder0")
    until(Path("waiter").exists)
    for name in os.listdir():
        os.remove(name)
    for holder in holders:
        finish(holder)


def test_lock_admits_one_holder() -> None:
    contend(1)


def test_lock_admits_n_holders() -> None:
    contend(2)


def test_lock_passes_on_the_exit_code_and_cleans_up() -> None:
    gateway, = start()
    consul(gateway, "lock -child-exit-code job false", status=2)
    equal(consul(gateway, "kv get -recurse"), "")


def test_a_lost_lock_ends_the_child() -> None:
    one, two = start(2)
    holder = hold(one, "holder", "-verbose")
    until(Path("holder").exists)
    two.ok("PUT", "/v1/session/destroy/" + two.ok("GET", "/v1/kv/job/.lock")[0]["Session"])
    assert "Lock lost, killing child" in holder.communicate(timeout=PATIENCE)[0]


def watch(agent: Agent, kind: str, *options: str) -> Callable[[], Any]:
    """Returns a function that gives the handler's latest input."""
    spawn(agent, "watch", f"-type={kind}", *options, f"cat >{kind}.new && mv {kind}.new {kind}")
    until(Path(kind).exists)
    return lambda: json.loads(Path(kind).read_text())


def column(entries: Any, name: str) -> list[Any]:
    return [entry[name] for entry in entries or ()]


def test_watch_key_and_keyprefix() -> None:
    one, two = start(2)
    one.ok("PUT", "/v1/kv/app/a", "1")
    key, prefix = watch(two, "key", "-key=app/b"), watch(two, "keyprefix", "-prefix=app/")
    equal((key(), column(prefix(), "Key")), (None, ["app/a"]))
    one.ok("PUT", "/v1/kv/app/b", "2")
    until(key)
    equal(key()["Value"], "Mg==")
    until(lambda: column(prefix(), "Key") == ["app/a", "app/b"])
    one.ok("DELETE", "/v1/kv/app/b")
    until(lambda: (key(), column(prefix(), "Key")) == (None, ["app/a"]))


def test_watch_service_services_and_checks() -> None:
    one, two = start(2)
    service = watch(two, "service", "-service=web", "-tag=v1", "-passingonly=true")
    services, checks = watch(two, "services"), watch(two, "checks", "-state=critical")
    one.ok("PUT", "/v1/agent/service/register", WEB)
    until(service)
    equal(service()[0]["Service"]["Port"], 80)
    until(lambda: ("web", ["v1"]) in services().items())
    one.ok("PUT", "/v1/agent/check/fail/service:web")
    until(lambda: not service() and column(checks(), "CheckID") == ["service:web"])
    one.ok("PUT", "/v1/agent/service/deregister/web")
    until(lambda: "web" not in services() and not checks())


def test_watch_nodes() -> None:
    one, two = start(2)
    nodes = watch(two, "nodes")
    one.ok("PUT", "/v1/catalog/register", {"Node": "outside", "Address": "127.0.0.9"})
    until(lambda: "outside" in column(nodes(), "Node"))
    one.ok("PUT", "/v1/catalog/deregister", {"Node": "outside"})
    until(lambda: "outside" not in column(nodes(), "Node"))


def test_services_and_catalog() -> None:
    one, two = start(2)
    Path("db.hcl").write_text('service { name = "db" port = 5432 check { ttl = "1h" } }')
    consul(one, "services register -name=web -id=web1 -port=80 -tag=a -tag=b -meta=rack=7")
    consul(one, "services register db.hcl")
    equal(consul(two, "catalog datacenters"), "dc1")
    equal(consul(two, "catalog services -tags").split(), ["consul", "db", "web", "a,b"])
    equal(consul(two, "catalog services -node=node1").split(), ["consul", "db", "web"])
    equal({row[0] for row in rows(consul(two, "catalog nodes -detailed"))}, {one.node, two.node})
    equal([row[0] for row in rows(consul(two, "catalog nodes -service=web"))], [one.node])
    equal(column(two.ok("GET", "/v1/catalog/service/web"), "ServiceMeta"), [{"rack": "7"}])
    equal(column(two.ok("GET", "/v1/health/checks/db"), "Status"), ["critical"])
    consul(one, "services deregister -id=web1")
    consul(one, "services deregister db.hcl")
    equal(consul(two, "catalog services"), "consul")


def test_maint() -> None:
    one, two = start(2)
    one.ok("PUT", "/v1/agent/service/register", WEB)
    for subject in "", "-service=web":
        consul(one, f"maint -enable {subject} -reason", "new disks")
        assert "Reason: new disks" in consul(one, "maint")
        equal(two.ok("GET", "/v1/health/service/web?passing"), [])
        consul(one, f"maint -disable {subject}")
        equal(consul(one, "maint"), "")
        equal(len(two.ok("GET", "/v1/health/service/web?passing")), 1)


def test_members() -> None:
    gateways = start(3)
    equal({(row[0], row[2], row[3], row[6]) for row in rows(consul(gateways[-1], "members"))},
          {(gateway.node, "alive", "server", "dc1") for gateway in gateways})


def test_list_peers() -> None:
    one, two = start(2)
    until(lambda: one.node in consul(two, "operator raft list-peers"))
    peers = rows(consul(two, "operator raft list-peers"))
    equal({row[0] for row in peers} - {"(unknown)"}, {one.node, two.node})
    equal([row[2] for row in peers if row[4] == "true"], two.ok("GET", "/v1/status/peers"))
    equal([row[2] for row in peers if row[3] == "leader"], [two.ok("GET", "/v1/status/leader")])


def offer_snapshot(data: bytes, slot: int) -> None:
    """Stand in for paxosd: answer with a struct control_snapshot."""
    def serve() -> None:
        with contextlib.suppress(OSError):
            while True:
                with door.accept()[0] as client, contextlib.suppress(OSError):
                    client.send(struct.pack("4s12xQ4096s512x", client.recv(100), slot, os.getcwdb()))

    Path(f"{slot:020}.snapshot").write_bytes(data)
    door = cleanup.enter_context(socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET))
    door.bind("\0paxosd/1")
    door.listen()
    cleanup.callback(door.shutdown, socket.SHUT_RDWR)
    threading.Thread(target=serve, daemon=True).start()


def test_snapshot_save() -> None:
    if REAL:
        return
    gateway, = start(1, "AllowSnapshot = yes")
    assert "start paxosd" in consul(gateway, "snapshot save file", status=1)
    data = draw.randbytes(12000001)
    offer_snapshot(data, 10**9)
    with socket.create_connection(("127.0.0.1", gateway.port), PATIENCE) as slow:
        slow.sendall(b"GET /v1/snapshot HTTP/1.0\r\n\r\n")
        assert "verified snapshot to index 1000000000" in consul(gateway, "snapshot save file")
        assert len(slow.makefile("rb").read()) > os.path.getsize("file")
    with socket.create_connection(("127.0.0.1", gateway.port), PATIENCE) as leaving:
        leaving.sendall(b"GET /v1/snapshot HTTP/1.1\r\n\r\n")
        assert b" 200 " in leaving.recv(20)
    data += bytes(-len(data) % 512)
    equal(subprocess.check_output("tar -xzOf file state.bin".split()),
          data + hashlib.sha256(data).digest())
    equal(gateway.request("PUT", "/v1/snapshot").status, 501)
    assert "unsupported snapshot version" in consul(cleanup.enter_context(Consul()),
                                                    "snapshot restore file", status=1)


main(globals(), isolated=True)
