#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Debian's dig, dnsmasq, HAProxy and systemd-resolved find services. Run ./dns_programs first."""
import contextlib
import functools
import http.client
import http.server
import signal
import socket
import socketserver
import subprocess
import threading
from pathlib import Path

from cases import REAL, cleanup, equal, main, start, together, until
from keys import METRICS, metric
from recursor import Recursor, start_with
from servers import BUILD, HERE, PATIENCE, Gateway, exchange
from ports import free_dns_port
import launch
import testing

HAPROXY = """
global
    maxconn 100
defaults
    mode http
    timeout connect 1m
    timeout client 1m
    timeout server 1m
resolvers consul
    nameserver local 127.0.0.1:{dns_port}
    accepted_payload_size 8192
    timeout resolve 100ms
    hold valid 100ms
    hold nx 100ms
listen web
    bind {address}
    balance roundrobin
    server-template web 4 _web._tcp.service.consul resolvers consul init-addr none
"""

# It sees neither this host's settings nor its bus. As root it would switch to a user that the
# namespace does not have. It asks no server until some interface other than loopback is up.
RESOLVED = """
mount -t tmpfs none /run
for hidden in /etc/systemd /usr/lib/systemd; do
    [ ! -d $hidden ] || mount -t tmpfs none $hidden
done
mkdir -p /run/systemd/resolve /run/systemd/resolved.conf.d
cp "$0" /run/systemd/resolved.conf.d/
echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
ip link add near up type veth peer name far
ip link set far up
ip address add 192.0.2.1/32 dev near
exec unshare --map-user=1 --map-group=1 --keep-caps "$@"
"""


def unpacked(program: str) -> list[str]:
    """The command that runs it with the libraries that were unpacked with it."""
    root = Path(subprocess.check_output([HERE / "dns_programs"], text=True).strip())

    def find(path: str) -> list[str]:
        return [str(top / path) for top in (root, root / "usr") if (top / path).exists()]

    libraries = "lib/x86_64-linux-gnu"
    return [find(f"{libraries}/ld-linux-x86-64.so.2")[0], "--library-path",
            ":".join(find(libraries) + find(f"{libraries}/systemd")), find(program)[0]]


def new_server() -> launch.Server:
    server = launch.Server(Path.cwd())
    cleanup.callback(server.end, signal.SIGKILL)
    testing.started.append(server)
    return server


def listens(address: str, port: int) -> bool:
    with socket.socket() as client:
        return not client.connect_ex((address, port))


def dig(address: str, port: int, words: str) -> list[str]:
    command = ["dig", "-r", f"@{address}", "-p", str(port), "+short", "+timeout=60", *words.split()]
    return sorted(subprocess.check_output(command, text=True).splitlines())


def register(gateway: Gateway, name: str, address: str, port: int = 80) -> None:
    gateway.ok("PUT", "/v1/agent/service/register", {
        "Name": "web", "ID": name, "Tags": [name], "Address": address, "Port": port,
        "Check": {"TTL": "1h", "Status": "passing"}})


def backend(name: str, address: str) -> int:
    """Start a web server that answers with its name, and return its port."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.wfile.write(f"HTTP/1.0 200 OK\r\n\r\n{name}".encode())

    server = cleanup.enter_context(socketserver.TCPServer((address, 0), Handler))
    threading.Thread(target=server.serve_forever, args=[0.05]).start()
    cleanup.callback(server.shutdown)
    return server.server_address[1]


def test_dig() -> None:
    gateway, = start()
    addresses = [f"127.1.0.{i}" for i in range(100)]
    for i, address in enumerate(addresses):
        register(gateway, f"web{i}", address)
    # The first two are truncated, so dig asks again over TCP.
    for words, expected in (("web.service.consul", addresses),
                            ("+noedns web.service.consul", addresses),
                            ("+ignore +bufsize=4096 web.service.consul", addresses),
                            ("+tcp web1.web.service.consul SRV",
                             ["1 1 80 7f010001.addr.dc1.consul."]),
                            ("+dnssec node1.node.consul", ["127.0.0.1"]),
                            ("-x 127.0.0.1", ["node1.node.dc1.consul."])):
        equal(dig("127.0.0.1", gateway.dns_port, words), sorted(expected))


def dnsmasq(port: int, *servers: str) -> None:
    # With --no-daemon, it would serve only one TCP client at a time.
    new_server().launch(
        ["/usr/sbin/dnsmasq", "--keep-in-foreground", "--user=root", "--group=", "--pid-file=",
         "--log-facility=-", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
         "--bind-interfaces", "--listen-address=127.0.0.1", f"--port={port}",
         *(f"--server={server}" for server in servers)], lambda: listens("127.0.0.1", port))


def test_host_names_resolve_through_dnsmasq() -> None:
    upstream, port = Recursor(), free_dns_port()
    # The usual setup: each sends the other what it does not know.
    gateway = start_with([f"127.0.0.1:{port}"])
    dnsmasq(port, f"/consul/127.0.0.1#{gateway.dns_port}", f"127.0.0.1#{upstream.port}")
    register(gateway, "one", "alias.test")
    for how in "+notcp", "+tcp":
        equal(dig("127.0.0.1", port, f"{how} web.service.consul"),
              ["127.3.0.1", "alias.test.", "db.test."])
    register(gateway, "one", "many.test")
    assert REAL or len(dig("127.0.0.1", port, "web.service.consul")) == 101


def test_a_forwarding_loop_ends() -> None:
    upstream, port = Recursor(), free_dns_port()
    good, bad = (start_with([f"127.0.0.1:{port}", *more], METRICS)
                 for more in ([upstream.address], []))
    dnsmasq(port, f"/arpa/127.0.0.1#{good.dns_port}", f"127.0.0.1#{bad.dns_port}")
    equal(together(*(functools.partial(dig, "127.0.0.1", port, f"{how} {words}")
                     for words in ("-x 127.9.9.9", "db.test") for how in ("+notcp", "+tcp"))),
          [["db.test."], ["db.test."], [], []])
    for gateway in good, bad:
        assert sum(metric(gateway, f'dns_recursor_queries_total{{result="{result}"}}')
                   for result in ("answered", "failed", "timeout")) < 10


def test_only_private_addresses_get_recursion() -> None:
    upstream = Recursor()
    gateway = start_with([upstream.address], "DNSListen = [::]:{dns_port}")
    register(gateway, "one", "db.test")
    for address, private in (("10.1.1.1", True), ("172.31.0.1", True), ("172.32.0.1", False),
                             ("192.168.0.1", True), ("100.64.0.1", True), ("198.51.100.1", False),
                             ("fd00::1", True), ("2001:db8::1", False)):
        subprocess.run(["ip", "address", "add", address, "dev", "lo", "nodad"], check=True,
                       capture_output=True)
        for how in "+notcp", "+tcp":
            found = dig(address, gateway.dns_port, f"-b {address} {how} db.test web.service.consul")
            equal((address, found), (address, ["127.3.0.1"] * 2 * private + ["db.test."]))


def test_haproxy_follows_registration_and_health() -> None:
    near, far = start(2, "NodeTimeout = 3s")
    proxy = new_server()
    Path("haproxy.cfg").write_text(HAPROXY.format(dns_port=near.dns_port, address=proxy.address))
    proxy.launch([*unpacked("sbin/haproxy"), "-db", "-f", "haproxy.cfg"],
                 lambda: listens("127.0.0.1", proxy.port))

    def fetch() -> str:
        with contextlib.closing(http.client.HTTPConnection(proxy.address, timeout=PATIENCE)) as web:
            response = exchange(web, "GET", "/")
        return response.body.decode() if response.status == 200 else str(response.status)

    def reaches(*names: str) -> None:
        until(lambda: {fetch() for _ in range(8)} == set(names))

    reaches("503")
    register(near, "one", "", backend("one", "127.0.0.1"))
    reaches("one")
    register(far, "two", "127.1.0.2", backend("two", "127.1.0.2"))
    reaches("one", "two")
    near.ok("PUT", "/v1/agent/check/fail/service:one")
    reaches("two")
    near.ok("PUT", "/v1/agent/check/pass/service:one")
    reaches("one", "two")
    if not REAL:
        far.kill()
        reaches("one")
        near.ok("PUT", "/v1/agent/service/deregister/one")
        reaches("503")


def test_systemd_resolved_with_the_drop_in() -> None:
    gateway, = start(1, "DNSListen = 127.0.0.1:8600")
    drop_in = BUILD.parent / "agent/gateway/consul/dns/resolved.conf"
    stub = "127.0.0.53", 53
    new_server().launch(["unshare", "-m", "sh", "-ec", RESOLVED, drop_in,
                         *unpacked("lib/systemd/systemd-resolved")], lambda: listens(*stub))
    until(lambda: dig(*stub, "node1.node.consul"))
    equal(dig(*stub, "web.service.consul"), [])
    register(gateway, "one", "127.1.0.1")
    equal(dig(*stub, "web.service.consul"), ["127.1.0.1"])
    equal(dig(*stub, "_web._tcp.service.consul SRV"), ["1 1 80 7f010001.addr.dc1.consul."])
    gateway.ok("PUT", "/v1/agent/check/fail/service:one")
    equal(dig(*stub, "web.service.consul"), [])


def test_an_idle_connection_is_closed() -> None:
    gateway, = start()
    with socket.create_connection(("127.0.0.1", gateway.dns_port), PATIENCE) as client:
        client.send(b"\0")
        equal(client.recv(1), b"")


main(globals(), isolated=True)
