#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The DNS interface. The tests named "as in Consul" also pass with --consul."""
import socket
import struct
import threading
import time
from typing import Any

import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rdatatype
import dns.reversename
import dns.rrset
from dns.message import Message, make_query

from cases import REAL, cleanup, draw, equal, main, start, together, until
from keys import METRICS, metric, monitor
from recursor import Recursor, resolve, start_with
from servers import PATIENCE, Gateway
from ports import free_dns_port


def register(gateway: Gateway, name: str, status: str = "", node: str = "N1",
             at: str = "127.1.0.1", **fields: object) -> None:
    service = {"Service": name, "ID": name, "Port": 80, **fields}
    checks = [{"Name": service["ID"], "ServiceID": service["ID"], "Status": status}]
    gateway.ok("PUT", "/v1/catalog/register", {
        "Node": node, "Address": at, "Service": service, "Checks": checks if status else []})


def register_many(gateway: Gateway, count: int) -> None:
    """Their nodes have long names, so that few fill a response."""
    for i in range(count):
        register(gateway, "big", node=f"{'x' * 60}." * 3 + str(i), at=f"127.2.0.{i}")


def ask(gateway: Gateway, name: str, kind: str = "A", tcp: bool = False, **options: Any) -> Message:
    send: Any = dns.query.tcp if tcp else dns.query.udp
    response: Message = send(make_query(name, kind, **options), "127.0.0.1", PATIENCE,
                             gateway.dns_port, one_rr_per_rrset=True)
    return response


def expect(gateway: Gateway, question: str, *expected: str) -> None:
    """The data of all answers; or NODATA, or the code of an error."""
    name, kind = question.split()
    for tcp in False, True:
        response = ask(gateway, name, kind, tcp, use_edns=0)
        got = sorted(str(records[0]) for records in response.answer) or ["NODATA"]
        if response.rcode():
            got = [dns.rcode.to_text(response.rcode())]
        equal((question, got), (question, sorted(expected)))
        equal([records.rdtype for records in response.authority],
              [dns.rdatatype.SOA] if got[0] in ("NODATA", "NXDOMAIN") else [])


def connect(gateway: Gateway, kind: int = socket.SOCK_STREAM) -> socket.socket:
    client = cleanup.enter_context(socket.socket(type=kind))
    client.settimeout(PATIENCE)
    client.connect(("127.0.0.1", gateway.dns_port))
    return client


def wire(name: str, kind: str = "A", id: int = 1, **options: Any) -> bytes:
    return make_query(name, kind, id=id, **options).to_wire()


def frame(packet: bytes) -> bytes:
    return struct.pack("!H", len(packet)) + packet


def receive(client: socket.socket) -> Message:
    if client.type == socket.SOCK_DGRAM:
        return dns.message.from_wire(client.recv(65535))
    return dns.query.receive_tcp(client, time.time() + PATIENCE)[0]


def test_services_as_in_consul() -> None:
    gateway, = start()
    register(gateway, "Web", Tags=["Blue", "v1.2"])
    register(gateway, "web", ID="second", Port=81)
    register(gateway, "web", ID="twin", Port=81)
    register(gateway, "web", "warning", ID="slow", Address="127.1.0.9",
             Weights={"Passing": 5, "Warning": 2})
    register(gateway, "web", "passing", ID="six", Address="fd00::1", Weights={"Passing": 7})
    register(gateway, "web", "critical", ID="dead", Address="127.1.0.8", Tags=["dead"])
    six = f"fd{1:030}.addr.dc1.consul."
    expect(gateway, "WEB.service.DC1.consul A", "127.1.0.1", "127.1.0.9")
    expect(gateway, "web.service.consul AAAA", "fd00::1")
    expect(gateway, "web.service.consul ANY", "127.1.0.1", "127.1.0.9", "fd00::1")
    expect(gateway, "web.service.consul MX", "NODATA")
    expect(gateway, "blue.web.service.consul AAAA", "NODATA")
    expect(gateway, "web.service.dc2.consul A", "SERVFAIL")
    expect(gateway, f"{six} AAAA", "fd00::1")
    expect(gateway, "7F010009.addr.consul A", "127.1.0.9")
    for name in "web.service", "_web._tcp.service", "_web._tcp", "_web._tcp.dc1":
        expect(gateway, f"{name}.consul SRV", "1 1 80 N1.node.dc1.consul.", f"1 7 80 {six}",
               "1 1 81 N1.node.dc1.consul.", "1 2 80 7f010009.addr.dc1.consul.")
    for name in "blue.web", "v1.2.web", "_web._blue":
        expect(gateway, f"{name}.service.consul SRV", "1 1 80 N1.node.dc1.consul.")
    for name in "we", "dead.web", "lue.web", "_web._udp", r"blue\.web", r"web\000":
        expect(gateway, f"{name}.service.consul SRV", "NXDOMAIN")
    response = ask(gateway, "wEb.Service.consuL", "SRV", tcp=True)
    equal(dns.flags.to_text(response.flags), "QR AA RD")
    equal({str(it.name) for it in response.question + response.answer}, {"wEb.Service.consuL."})
    assert REAL or len(response.additional) == 3
    equal(sorted(set(map(str, response.additional))),
          ["7f010009.addr.dc1.consul. 0 IN A 127.1.0.9", "N1.node.dc1.consul. 0 IN A 127.1.0.1",
           f"{six} 0 IN AAAA fd00::1"])
    equal(len({str(ask(gateway, "web.service.consul", "ANY").answer[0]) for _ in range(60)}), 3)


def test_nodes_and_host_names_as_in_consul() -> None:
    gateway, = start()
    register(gateway, "far", node="db.site", at="db.test")
    register(gateway, "near", Address="n1.node.consul.")
    register(gateway, "self", Address="self.service.consul")
    register(gateway, "both", node="six", at="fd00::2", Address="fd00::3",
             TaggedAddresses={"lan_ipv4": {"Address": "127.1.0.2", "Port": 80}})
    gateway.ok("PUT", "/v1/catalog/register", {
        "Node": "N1", "Address": "127.1.0.1", "NodeMeta": {"k": "a`b", "rfc1035-x": "raw"}})
    expect(gateway, "n1.node.dc1.consul A", "127.1.0.1")
    expect(gateway, "n1.node.consul TXT", '"k=a``b"', '"raw"')
    expect(gateway, "n2.node.consul A", "NXDOMAIN")
    expect(gateway, "db.site.node.consul A", "db.test.")
    expect(gateway, "far.service.consul A", "db.test.")
    expect(gateway, "far.service.consul SRV", "1 1 80 db.test.")
    expect(gateway, "near.service.consul A", "n1.node.consul.", "127.1.0.1")
    equal(str(ask(gateway, "near.service.consul").answer[1].name), "n1.node.consul.")
    expect(gateway, "self.service.consul A", "127.1.0.1")
    expect(gateway, "both.service.consul A", "127.1.0.2")
    expect(gateway, "1.0.1.127.in-addr.arpa PTR", "N1.node.dc1.consul.")
    expect(gateway, f"{dns.reversename.from_address('fd00::2')} PTR", "six.node.dc1.consul.")
    expect(gateway, "consul NS", "node1.node.dc1.consul.")
    assert " SOA ns.consul. hostmaster.consul. " in str(ask(gateway, "consul", "SOA").answer[0])


def test_answers_follow_the_catalog_as_in_consul() -> None:
    gateway, = start()
    for status in "passing", "critical", "warning":
        register(gateway, "web", status)
        expect(gateway, "web.service.consul A", "NXDOMAIN" if status == "critical" else "127.1.0.1")
    node = {"Node": "N1", "Address": "127.1.0.2"}
    for path, change, answer in (
            ("register", {}, "127.1.0.2"),
            ("register", {"Check": {"Name": "disk", "Status": "critical"}}, "NXDOMAIN"),
            ("deregister", {"CheckID": "disk"}, "127.1.0.2"),
            ("register", {"Service": {"Service": "web", "Address": "127.1.0.3"}}, "127.1.0.3"),
            ("register", {"Service": {"Service": "renamed", "ID": "web"}}, "NXDOMAIN"),
            ("register", {"Service": {"Service": "WEB", "ID": "web"}}, "127.1.0.2"),
            ("deregister", {"ServiceID": "web"}, "NXDOMAIN")):
        gateway.ok("PUT", f"/v1/catalog/{path}", dict(node, **change))
        for kind in "A", "ANY":
            expect(gateway, f"web.service.consul {kind}", answer)


def test_empty_names_and_awkward_records() -> None:
    gateway, = start()
    register(gateway, "web", node="db.site", Tags=["v1.2"])
    register(gateway, "web", ID="named", Address="web.test")
    register(gateway, "ping", Address="pong.service.consul")
    register(gateway, "pong", Address="ping.service.consul")
    register(gateway, "lost", Address="nothing.service.consul")
    register(gateway, "odd", node="x" * 64)
    for address in "a..b", ".", "a b", "a." * 127 + "a":
        register(gateway, "bad", ID=address, Address=address)
    gateway.ok("PUT", "/v1/catalog/register",
               {"Node": "wordy", "Address": "::1", "NodeMeta": {"k": "v" * 300, "rfc1035-": ""}})
    for name in ("", "dc1.", "service.", "node.dc1.", "addr.", "_tcp.", "_tcp.service.",
                 "site.node.", "2.web.service.", "bad.service.", "wordy.node."):
        expect(gateway, f"{name}consul A", "NODATA")
    for name in "x", "ite.node", "7f0100011.addr", "7f01000g.addr", "web.query", "lost.service":
        expect(gateway, f"{name}.consul A", "NXDOMAIN")
    for name in ".", "web.test", "notconsul", "9.9.9.127.in-addr.arpa", "ip6.arpa":
        expect(gateway, f"{name} PTR", "REFUSED")
    for kind in "AAAA", "SOA", "NS":
        expect(gateway, f"web.service.consul {kind}", "NODATA")
    expect(gateway, "ping.service.consul A", "SERVFAIL")
    expect(gateway, "odd.service.consul SRV", "1 1 80 7f010001.addr.dc1.consul.")
    expect(gateway, "wordy.node.consul ANY", "::1", '""', f'"k={"v" * 253}" "{"v" * 47}"')
    expect(gateway, "consul AXFR", "NOTIMP")
    equal(ask(gateway, "consul", rdclass="CH").rcode(), dns.rcode.REFUSED)


def test_settings() -> None:
    gateway, = start(1, "Domain = sd.test", "Datacenter = east", "DNSTTL = 5s")
    equal(str(ask(gateway, "node1.node.east.sd.test").answer[0]),
          "node1.node.east.sd.test. 5 IN A 127.0.0.1")
    expect(gateway, "node1.node.consul A", "REFUSED")


def test_edns_and_truncation() -> None:
    gateway, = start(1, METRICS)
    register_many(gateway, 200)
    client = connect(gateway, socket.SOCK_DGRAM)
    for offered in None, 100, *range(512, 530), 1232, 65535:
        for kind, record in ("A", 16), ("SRV", 440):
            client.send(wire("big.service.consul", kind, payload=offered))
            packet = client.recv(65535)
            response = dns.message.from_wire(packet)
            count, limit = len(response.answer[0]), min(max(offered or 0, 512), 65507)
            equal((bool(response.flags & dns.flags.TC), response.edns),
                  (count < 200, 0 if offered else -1))
            assert len(packet) <= limit and (count == 200 or len(packet) + record > limit)
    equal(len(ask(gateway, "big.service.consul", tcp=True).answer), 200)
    response = ask(gateway, "big.service.consul", "SRV", tcp=True)
    equal([it[0].target for it in response.answer], [it.name for it in response.additional])
    query = bytearray(wire("big.service.consul", use_edns=0))
    query[-5] = 1       # the version
    client.send(query)
    response = receive(client)
    equal((response.rcode(), response.edns, response.answer), (dns.rcode.BADVERS, 0, []))
    equal(metric(gateway, "dns_truncated_total"), 44)


def test_only_passing_leaves_out_warnings() -> None:
    gateway, = start(1, "DNSOnlyPassing = yes")
    register(gateway, "web", "warning")
    register(gateway, "web", "passing", "N2", "127.1.0.2")
    expect(gateway, "web.service.consul A", "127.1.0.2")


def test_tcp_pipelining_and_limits() -> None:
    gateway, = start(1, METRICS)
    register_many(gateway, 20)
    deaf = connect(gateway)
    deaf.sendall(frame(wire("big.service.consul", "SRV")) * 1000)
    client = connect(gateway)
    queries = b"".join(frame(wire("consul", id=i)) for i in range(100))
    for piece in queries[:1], queries[1:9], queries[9:]:
        client.sendall(piece)
        ask(gateway, "consul")
    client.shutdown(socket.SHUT_WR)
    equal([receive(client).id for _ in range(100)], list(range(100)))
    equal(client.recv(1), b"")
    with deaf.makefile("rb") as stream:
        equal(len({len(stream.read(*struct.unpack("!H", stream.read(2)))) for _ in range(1000)}), 1)
    crowd = [connect(gateway) for _ in range(256)]
    until(lambda: b'_used_ratio{limit="connections"} 1' in monitor(gateway, "/metrics").body)
    ask(gateway, "consul", tcp=True)
    crowd[0].setblocking(False)
    equal(crowd[0].recv(1), b"")
    crowd[-1].send(b"\xff\xff")
    equal(crowd[-1].recv(1), b"")


def test_a_flood_does_not_hold_up_writes() -> None:
    gateway, = start()
    # While one request is in the store, others wait to be sent together.
    gateway.fault("held get 100")
    reader = gateway.connect()
    cleanup.callback(reader.close)
    reader.request("GET", "/v1/kv/other")
    until(gateway.fault)
    gateway.fault("none")
    client, done = connect(gateway), threading.Event()
    # Empty messages get no response, so the gateway never waits for this client.
    queries = frame(wire("consul")) + frame(b"") * 100000

    def flood() -> None:
        while not done.is_set():
            client.sendall(queries)

    def write() -> None:
        try:
            receive(client)
            for i in range(3):
                gateway.ok("PUT", "/v1/kv/key", str(i))
        finally:
            done.set()

    together(flood, write)
    gateway.fault("release")
    equal(reader.getresponse().status, 404)


def test_servfail_until_the_mirror_is_loaded() -> None:
    gateway, = start()
    gateway.stop()
    gateway.fault("held get 100")
    gateway.start(healthy=False)
    expect(gateway, "node1.node.consul A", "SERVFAIL")
    gateway.fault("none", "release")
    until(lambda: ask(gateway, "node1.node.consul").answer)


def summary(response: Message) -> list[str]:
    """The code, then the records without their owners, whose chain is checked."""
    if response.answer and response.question[0].rdtype != dns.rdatatype.ANY:
        response.resolve_chaining()
    return [dns.rcode.to_text(response.rcode()), *(str(it[0]) for it in response.answer)]


def test_recursion_as_in_consul() -> None:
    upstream = Recursor()
    gateway = start_with([upstream.address])
    for name in "db", "alias", "none":
        register(gateway, name, Address=f"{name}.test")
    register(gateway, "web", node="far", at="db.test")
    for question, *expected in (
            ("dB.Test A", "NOERROR", "127.3.0.1"), ("db.test TXT", "NOERROR", '"text"'),
            ("db.test MX", "NOERROR"), ("none.test A", "NXDOMAIN"),
            ("9.9.9.127.in-addr.arpa PTR", "NOERROR", "db.test."),
            ("db.service.consul A", "NOERROR", "db.test.", "127.3.0.1"),
            ("db.service.consul ANY", "NOERROR", "db.test.", "127.3.0.1"),
            ("alias.service.consul A", "NOERROR", "alias.test.", "db.test.", "127.3.0.1"),
            ("none.service.consul A", "NOERROR", "none.test."),
            ("web.service.consul A", "NOERROR", "db.test.", "127.3.0.1"),
            ("far.node.consul A", "NOERROR", "db.test.", "127.3.0.1")):
        name, kind = question.split()
        for tcp, edns in (False, -1), (False, 0), (True, 0):
            response = ask(gateway, name, kind, tcp, use_edns=edns)
            equal((question, summary(response)), (question, expected))
            equal((str(response.question[0].name), response.edns), (f"{name}.", edns))
            assert response.flags & dns.flags.RA
    response = ask(gateway, "db.service.consul", "SRV", use_edns=0)
    equal([str(it) for it in response.additional if it.rdtype == dns.rdatatype.A],
          [f"db.test. {0 if REAL else 60} IN A 127.3.0.1"])
    upstream.seen.clear()
    register(gateway, "near", Address="N1.node.Consul")
    for name in "near", "consul":
        ask(gateway, f"{name}.service.consul", "SRV")
    for name, kind in ("n1.node.consul", "A"), ("x.consul", "A"), ("1.0.1.127.in-addr.arpa", "PTR"):
        assert ask(gateway, name, kind).flags & dns.flags.RA or REAL
    equal(upstream.seen, [])


def test_recursors_fail_over_as_in_consul() -> None:
    first, second = Recursor(), Recursor()
    gateway = start_with([f"127.0.0.1:{free_dns_port()}", first.address, second.address], METRICS)
    register(gateway, "db", Address="db.test")
    equal(summary(ask(gateway, "none.test")), ["NXDOMAIN"])
    equal(second.seen, [])
    for rcode in dns.rcode.SERVFAIL, dns.rcode.REFUSED:
        first.respond = lambda query: [resolve(query, rcode)]
        for tcp in False, True:
            equal(summary(ask(gateway, "db.test", tcp=tcp)), ["NOERROR", "127.3.0.1"])
    first.respond = lambda query: []
    for tcp in True, False:     # the connection ends; silence
        equal(summary(ask(gateway, "db.test", tcp=tcp)), ["NOERROR", "127.3.0.1"])
    first.respond = second.respond = lambda query: [resolve(query, dns.rcode.REFUSED)]
    equal(summary(ask(gateway, "db.test")), ["SERVFAIL"])
    equal(summary(ask(gateway, "db.service.consul")), ["NOERROR", "db.test."])
    if not REAL:
        equal([metric(gateway, f'dns_recursor_queries_total{{result="{result}"}}')
               for result in ("answered", "failed", "timeout")], [7, 18, 1])
        equal(metric(gateway, 'dns_responses_total{rcode="SERVFAIL"}'), 1)


def test_recursion_within_the_size_limit() -> None:
    upstream = Recursor()
    gateway = start_with([upstream.address])
    for name in "db", "alias", "many":
        register(gateway, name, Address=f"{name}.test")
        register(gateway, "all", ID=f"all-{name}", Address=f"{name}.test")
    equal(summary(ask(gateway, "db.service.consul", "AAAA")), ["NOERROR", "db.test.", "fd00::3"])
    equal(summary(ask(gateway, "db.service.consul", "CNAME")), ["NOERROR", "db.test."])
    client = connect(gateway, socket.SOCK_DGRAM)
    # The recursor's answer has 1,638 bytes, and 1,671 with the CNAME.
    for name, kind, offered, count, cut in (
            ("many.test", "A", None, 0, True), ("many.test", "A", 1638, 100, False),
            ("many.service.consul", "A", None, 1, True),
            ("many.service.consul", "A", 1670, 100, True),
            ("many.service.consul", "A", 1671, 101, False),
            ("all.service.consul", "SRV", 1640, 3, False)):
        client.send(wire(name, kind, payload=offered))
        packet = client.recv(65535)
        response = dns.message.from_wire(packet, one_rr_per_rrset=True)
        equal((name, offered, len(response.answer), bool(response.flags & dns.flags.TC)),
              (name, offered, count, cut))
        assert len(packet) <= (offered or 512)
    equal(len(ask(gateway, "many.test", tcp=True).answer), 100)
    equal(len(ask(gateway, "many.service.consul", tcp=True).answer), 101)
    equal(len(ask(gateway, "all.service.consul", "SRV", tcp=True).additional), 103)

    def too_long(query: Message) -> list[Message]:
        query.use_edns(0, payload=4096)
        return [resolve(query)]

    upstream.respond = too_long
    response = ask(gateway, "many.test")
    equal((response.answer, response.edns, bool(response.flags & dns.flags.TC)), ([], -1, True))


def test_only_the_answer_to_the_question_is_believed() -> None:
    def with_strays(query: Message) -> list[Message]:
        strays = [resolve(make_query(name, kind, id=query.id ^ flip), dns.rcode.NXDOMAIN)
                  for name, kind, flip in (("db.test", "A", 1), ("dc.test", "A", 0),
                                           ("db.test", "MX", 0))]
        response = resolve(query)
        response.answer.append(dns.rrset.from_text("n1.node.consul.", 60, "IN", "A", "127.6.6.6"))
        return [*strays, query, response]

    upstream = Recursor()
    upstream.respond = with_strays
    gateway = start_with([upstream.address])
    register(gateway, "db", Address="db.test")
    for _ in range(8):
        equal(summary(ask(gateway, "db.service.consul", id=1)), ["NOERROR", "db.test.", "127.3.0.1"])
    assert len({query.id for query, _, _ in upstream.seen}) > 4
    assert len({port for _, port, _ in upstream.seen}) > 4
    equal(summary(ask(gateway, "db.test", tcp=True)), ["SERVFAIL"])


def test_queries_wait_for_a_recursor_without_holding_up_others() -> None:
    upstream, release = Recursor(), threading.Event()
    cleanup.callback(release.set)
    upstream.respond = lambda query: [resolve(query)] if release.wait() else []
    # However slow the test is, one of them is still to be asked.
    gateway = start_with([upstream.address] * 8, METRICS)
    gone, patient, udp = connect(gateway), connect(gateway), connect(gateway, socket.SOCK_DGRAM)
    for client, count in (gone, 2), (patient, 20):
        client.sendall(b"".join(frame(wire(name, id=i)) for i, name in
                                enumerate(["db.test", "consul"] + ["db.test"] * count)))
        equal(receive(client).id, 1)
    gone.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    gone.close()
    patient.shutdown(socket.SHUT_WR)
    # Of the 512 that may wait, those clients have 3 and 8.
    for i in range(501):
        udp.send(wire("db.test" if i % 2 else "DB.test"))
        if i % 50 == 0:
            equal(summary(ask(gateway, "node1.node.consul")), ["NOERROR", "127.0.0.1"])
    equal(summary(ask(gateway, "alias.test")), ["SERVFAIL"])
    until(lambda: "wait for a DNSRecursor" in gateway.log())
    release.set()
    equal(sorted(receive(patient).id for _ in range(21)), [0, *range(2, 22)])
    equal(patient.recv(1), b"")
    equal(summary(receive(udp)), ["NOERROR", "127.3.0.1"])
    equal(summary(ask(gateway, "alias.test")), ["NOERROR", "db.test.", "127.3.0.1"])
    assert len(upstream.seen) < 40


def test_a_gateway_is_not_its_own_recursor() -> None:
    upstream = Recursor()
    gateway = start_with(["127.0.0.1:{dns_port}", upstream.address], METRICS)
    equal(summary(ask(gateway, "db.test")), ["NOERROR", "127.3.0.1"])
    equal(metric(gateway, 'dns_responses_total{rcode="NOERROR"}'), 1)
    assert "is ignored" in gateway.log()


def test_malformed_packets() -> None:
    gateway, = start()
    client = connect(gateway, socket.SOCK_DGRAM)
    good = wire("consul", use_edns=0)
    for ignored in b"", good[:11], good[:2] + b"\x80" + good[3:]:
        client.send(ignored)
    for packet in (*(good[:size] for size in range(12, len(good))),
                   good[:-1] + b"\1", good[:11] + b"\0" + good[12:-12],
                   good[:5] + b"\2" + good[6:], good[:11] + b"\2" + good[12:] + good[-11:],
                   good[:12] + b"\xc0\x0c" + good[20:], good[:12] + b"\1a" * 124 + good[12:]):
        client.send(packet)
        equal((packet, receive(client).rcode()), (packet, dns.rcode.FORMERR))
    client.send(good[:2] + b"\x20" + good[3:])
    equal(receive(client).rcode(), dns.rcode.NOTIMP)


def test_mutated_packets() -> None:
    gateway, = start()
    register(gateway, "web", Tags=["a.b"])
    register(gateway, "near", Address="web.service.consul")
    names = ["a.b.web.service.dc1.consul", "_web._tcp.consul", "near.service.consul", "consul",
             "n1.node.consul", "7f000001.addr.consul", "1.0.1.127.in-addr.arpa",
             "0." * 32 + "ip6.arpa", "1." * 122 + "ip6.arpa", "a." * 119 + "service.consul"]
    seeds = [wire(name, kind, use_edns=edns)
             for name in names for kind in ("A", "SRV", "ANY") for edns in (-1, 0)]
    udp, tcp = connect(gateway, socket.SOCK_DGRAM), connect(gateway)
    for turn in range(4000):
        packet = bytearray(draw.choice(seeds))
        for _ in range(draw.randint(1, 3)):
            at = draw.randrange(3, len(packet))
            packet[at:at + draw.choice((0, 1, 1, 1, 2))] = draw.choice(
                (draw.randbytes(1), draw.randbytes(3), b"\0", b"\xc0", b".", b"_", b"\1_"))
        client = udp if turn % 4 else tcp
        client.send(packet if client is udp else frame(bytes(packet)))
        equal(receive(client).id, 1)


main(globals())
