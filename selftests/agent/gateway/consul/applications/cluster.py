# SPDX-License-Identifier: GPL-2.0
"""Three members, on the fake kernel or in a guest, and client hosts, which are numbered from 4."""
import contextlib
import http.client
import json
import socket
import sys
from pathlib import Path

import hosts
import local
import pki

FAKE = sys.argv[1] == "--fake"
TLS_PORTS = hosts.ports(1)


def ask(port, path, body=None, method=None, headers=None):
    """The body of an answer that must be a success; parsed if it is JSON."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=local.PATIENCE)
    try:
        connection.request(method or ("GET" if body is None else "PUT"), path,
                           None if body is None else json.dumps(body), headers or {})
        answer = connection.getresponse()
        text = answer.read().decode()
    except http.client.HTTPException as error:
        raise OSError(error) from error
    finally:
        connection.close()
    assert answer.status // 100 == 2, f"{path}: {answer.status} {text}"
    return json.loads(text) if text and "json" in answer.headers.get_content_type() else text


def port(host):
    return hosts.PORTS.get(host, 24000 + host)


def address(host):
    return f"127.0.0.1:{port(host)}"


def consul(path, body=None):
    return ask(hosts.PORTS[3], f"/v1/{path}", body)


def healthy(service):
    """The nodes that have a healthy instance."""
    return [entry["Node"]["Node"] for entry in consul(f"health/service/{service}")
            if all(check["Status"] == "passing" for check in entry["Checks"])]


def configure(name, settings):
    path = local.work / name
    path.write_text(settings if isinstance(settings, str) else json.dumps(settings))
    return str(path)


def settings(host):
    """All programs are on this machine, so that is every node's address."""
    return f"NodeName = host{host}\nNodeAddress = 127.0.0.1\nDNSListen = none\n"


def start_client(host, lines=""):
    servers = ", ".join(f"127.0.0.1:{port}" for port in TLS_PORTS.values())
    file = configure(f"client{host}.conf", f"""NodeName = host{host}\nServers = {servers}
        ServerCA = {local.work}/ca.pem\nListen = {address(host)}\nDNSListen = {address(host + 1000)}
        {lines}""")
    local.start(f"client{host}", ["paxos-consul", file])


def member_of(host):
    """The one that a client uses."""
    used = ask(port(host), "/v1/agent/self")["Stats"]["consul"]["server_addr"]
    return next(member for member, port in TLS_PORTS.items() if used.endswith(f":{port}"))


def start_fake():
    local.sh("ip link set lo up; mkdir kernel services")
    local.start("guest", [Path("build/fake/paxos-fake").absolute(), "kernel"])
    local.until(lambda: "ready" in local.log("guest"))
    for host in hosts.ALL:
        file = configure(f"gateway{host}.conf", settings(host) + f"Listen = {address(host)}\n"
                         f"Listen = https://127.0.0.1:{TLS_PORTS[host]}\n"
                         f"Certificate = {local.work}/server.both\n"
                         f"ServiceDirectory = {local.work}/services\n")
        local.start(f"gateway{host}", ["paxos-consul", file], env={
            **local.environment, "LD_PRELOAD": str(Path("build/fake/preload.so").absolute()),
            "PAXOS_FAKE": f"{local.work}/kernel/{host}"})


def start_guest():
    # The second port has no unit of its own.
    hosts.boot(sys.argv[1], "one", {"paxos-consul": 8500, "": 8501})
    hosts.begin()
    for host in hosts.ALL:
        text = settings(host) + "Listen = 0.0.0.0\nAllowPlaintext = yes\nAllowAnonymous = yes\n"
        text += "Listen = https://0.0.0.0:8501\nCertificate = /etc/paxos/server.pem\n"
        hosts.write(host, "/etc/paxos/server.pem", (local.work / "server.both").read_bytes())
        hosts.write(host, "/etc/paxos/consul.conf", text.encode())
        hosts.on(host, "systemctl enable --now paxos-consul")


def three_gateways_serve():
    with contextlib.chdir(local.work):
        pki.issue("ca", "authority")
        pki.issue("server", "server", "ca", dates="-startdate 20200101000000Z -days 2")
        pki.write("server.both", pki.read("server.pem", "server.key"))
    (start_fake if FAKE else start_guest)()
    local.until(lambda: len(healthy("consul")) == 3)


def lead(host):
    if hosts.leader() != host:
        hosts.on(host, "paxosctl campaign")
    return hosts.leader() == host


def kill(host):
    if not FAKE:
        local.until(lambda: lead(host))
        hosts.kill(host)
        return
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as kernel:
        kernel.connect(f"{local.work}/kernel/{host}")
        kernel.send(b"fault cut")
        kernel.recv(100)
    local.stop(f"gateway{host}")
