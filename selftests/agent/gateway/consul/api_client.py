#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The client mode, for hosts outside the group."""
import contextlib
import gzip
import http.client
import json
import re
import resource
import socket
import ssl
import subprocess
import threading
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import dns.message
import dns.query
import dns.rcode

import keys
from cases import cleanup, draw, equal, main, together, until
from clients import Nowhere, Relay, client, frozen, in_use, members
from keys import background, metric, monitor, session
from local import get, put, reaches, stored
from servers import PATIENCE, SANITIZED, exchange
import pki

WEB = '{"service": {"name": "web", "port": 80}}'


def resolve(host, name, tcp=False):
    send = dns.query.tcp if tcp else dns.query.udp
    response = send(dns.message.make_query(name, "A"), "127.0.0.1", PATIENCE, host.dns_port)
    return sorted(str(record) for records in response.answer for record in records) or \
        dns.rcode.to_text(response.rcode())


def passing(gateway, name="web"):
    return [entry["Node"]["Node"] for entry in gateway.ok("GET", f"/v1/health/service/{name}?passing")]


def token_file(name, secret):
    Path(name).write_text(secret + "\n")
    return Path(name).absolute()


def test_each_host_has_its_own_services_checks_and_dns():
    member, = members(1)
    listener = cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
    one = client([member], "NodeAddress = 192.0.2.1", "NodeMeta = rack:7", files={"web.json": WEB})
    two = client([member])
    put(two, "service/register", Name="web", Port=81, Checks=[
        {"CheckID": "ttl", "TTL": "1h"},
        {"CheckID": "tcp", "TCP": f"127.0.0.1:{listener.getsockname()[1]}", "Interval": "100ms"}])
    reaches(two, tcp="passing", ttl="critical")
    until(lambda: passing(member) == [one.node])
    put(two, "check/pass/ttl")
    equal(passing(one), [one.node, two.node])
    equal([get(host, "services")["web"]["Port"] for host in (one, two)], [80, 81])
    for tcp in False, True:
        equal(resolve(two, "web.service.consul", tcp), ["127.0.0.1", "192.0.2.1"])
    equal(resolve(two, "none.service.consul"), "NXDOMAIN")
    equal(two.ok("GET", "/v1/catalog/service/web?near=_agent")[0]["Node"], two.node)
    equal(member.ok("GET", "/v1/catalog/nodes?node-meta=rack:7")[0]["Node"], one.node)
    equal({each["Name"]: each["Tags"]["role"] for each in get(one, "members")},
          {one.node: "node", two.node: "node", member.node: "consul"})
    equal(get(one, "self")["Config"]["Server"], False)
    equal(passing(one, "consul"), [member.node])
    # It mirrors nothing but its own node.
    equal(metric(one, 'records{kind="service"}'), 1)
    listener.close()
    until(lambda: resolve(one, "web.service.consul") == ["192.0.2.1"])
    put(two, "service/deregister/web")
    equal(stored(two), {})
    (one.services / "web.json").unlink()
    put(one, "reload")
    equal(passing(member), [])


def test_requests_and_answers_pass_unchanged():
    member, = members(1, "AllowSnapshot = no")
    host = client([member])
    for name in "abcdefgh":
        keys.put(host, f"big/{name}?flags=7", draw.randbytes(400_000))
    for method, path in (("GET", "/v1/kv/big/?recurse"), ("GET", "/v1/kv/big/a?raw"),
                         ("GET", "/v1/kv/none"), ("GET", "/v1/kv//big"), ("GET", "/v1/snapshot"),
                         ("GET", "/v1/kv/a?dc=other"), ("PUT", "/v1/txn"), ("GET", "/v1/query"),
                         ("POST", "/v1/kv/a"), ("HEAD", "/v1/kv/a"), ("GET", "/v1/agent/none")):
        got, expected = host.request(method, path), member.request(method, path)
        equal((got.status, sorted(got.headers.items()), got.body),
              (expected.status, sorted(expected.headers.items()), expected.body))
    packed = host.request("GET", "/v1/kv/big/a", headers={"Accept-Encoding": "gzip"})
    equal(json.loads(gzip.decompress(packed.body)), member.ok("GET", "/v1/kv/big/a"))
    # A token from the query must not end the header field that carries it on.
    equal(host.request("GET", "/v1/kv/none?token=a%0d%0aOrigin:%20b").status, 404)
    assert metric(host, "member_connections") <= 3


def test_a_caller_that_does_not_read_holds_back_the_member():
    member, = members(1)
    host = client([member])
    for i in range(40):
        keys.put(member, f"big/{i}", bytes(500_000))
    with contextlib.closing(host.connect()) as connection:
        connection.request("GET", "/v1/kv/big/?recurse")
        response = connection.getresponse()
        seen = []
        until(lambda: seen.append(metric(host, "sent_bytes_total")) or seen[-1] > 1 << 20)
        for _ in range(20):
            page = monitor(host, "/metrics").body.decode()
            unread = float(page.partition('limit_used_ratio{limit="unread_responses"} ')[2].split()[0])
            assert unread * (256 << 20) < 2 << 20, unread
        equal(len(json.loads(response.read())), 40)
        equal(exchange(connection, "GET", "/v1/kv/none").status, 404)


def watch(host, servers, options=""):
    """A blocking query that waits at a member, and has left an idle connection beside it."""
    keys.put(host, "watched", "old")
    index = host.request("GET", "/v1/kv/watched").index
    query = f"/v1/kv/watched?index={index}{options}"
    waiting = background(host, "GET", query)
    while not sum(metric(server, "blocking_queries") for server in servers):
        assert not waiting.done(), waiting.result()
    host.request("GET", "/v1/kv/watched")
    return waiting


def test_a_silent_member_costs_no_instance_lock_or_query():
    servers = members(3)
    host = client(servers, files={"web.json": WEB})
    lock = session(host, TTL="1h")
    equal(host.ok("GET", f"/v1/session/info/{lock}")[0]["Node"], host.node)
    assert keys.put(host, f"lock?acquire={lock}")
    lease = servers[0].paxosctl("kv", "get", "--json", f"consul/alive/{host.node}")
    waiting = watch(host, servers)
    first = in_use(host, servers)
    other = next(server for server in servers if server is not first)
    with frozen(first):
        renewal = background(host, "PUT", f"/v1/session/renew/{lock}")
        # This leaves the member first, so no renewal of the lease notices its death.
        equal(resolve(host, "web.service.consul"), ["127.0.0.1"])
        keys.put(other, "watched")
        equal([each.result(PATIENCE).status for each in (renewal, waiting)], [200, 200])
    equal(keys.get(other, "lock")["Session"], lock)
    equal(other.paxosctl("kv", "get", "--json", f"consul/alive/{host.node}"), lease)


def renews(host, times):
    goal = metric(host, "member_renewals_total") + times
    until(lambda: metric(host, "member_renewals_total") >= goal)


def test_nodes_replace_their_inherited_leases_before_they_count_as_dead():
    member, = members(1, "NodeTimeout = 8s")
    host = client([member], "NodeTimeout = 8s", files={"web.json": WEB})

    def record(key):
        return json.loads(member.paxosctl("kv", "get", "--json", f"consul/{key}") or "{}")

    first = member.begin_history()
    for node in member.node, host.node:
        until(lambda node=node: record(f"alive/{node}")["lease"] > first)
        assert record(f"check/{node}/serfHealth")["mod"] < first
    renews(host, 1)
    equal(passing(member), [host.node])


def test_renewals_need_no_handshake_when_a_member_dies():
    relays = [Relay(member) for member in members(2)]
    host = client(relays, "NodeTimeout = 2500ms", files={"web.json": WEB})
    lock = session(host, TTL="1h")
    assert keys.put(host, f"lock?acquire={lock}")
    query = f"/v1/kv/lock?consistent&index={host.request('GET', '/v1/kv/lock').index}"
    waiting = [background(host, "GET", query) for _ in range(12)]
    renews(host, 3)
    dead = in_use(host, relays)
    other, = set(relays) - {dead}
    other.swamped = True
    dead.member.kill()
    host.ok("PUT", f"/v1/session/renew/{lock}")
    equal(resolve(host, "web.service.consul"), ["127.0.0.1"])
    renews(host, 2)
    equal(keys.get(other.member, "lock")["Session"], lock)
    # The queries return a few at a time.
    assert len(other.stalled) <= 4, other.stalled
    other.recover()
    keys.put(host, "lock")
    equal({each.result(PATIENCE).status for each in waiting}, {200})


def test_a_renewal_gives_up_on_a_stuck_reserve():
    member, = members(1)
    member.place = f"127.0.0.1:{member.port}"
    relay = Relay(member)
    relay.place = f"http://{relay.place}"
    host = client([relay], "NodeTimeout = 5s")
    lock = session(host)
    # Leave it no spare connection.
    for connection in relay.served[:]:
        with contextlib.suppress(OSError):
            connection.shutdown(socket.SHUT_RDWR)
    renews(host, 1)
    relay.fatal = b"\5stuck"
    before = len(relay.served)
    equal(resolve(host, "stuck.service.consul"), "SERVFAIL")
    renews(host, 1)
    assert member.ok("GET", f"/v1/session/info/{lock}")
    assert len(relay.served) - before <= 2


def test_a_member_serves_its_connections_ahead_of_handshakes():
    member, = members(1)
    output = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_bio(ssl.MemoryBIO(), output, False, "a").do_handshake()
    hello = output.read()
    crowd = [cleanup.enter_context(socket.create_connection(member.place.split(":"), PATIENCE))
             for _ in range(100)]
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", member.spare_port)) as old:
        old.connect()
        until(lambda: metric(member, "connections") > len(crowd) + 1)
        before = metric(member, "received_bytes_total")
        with frozen(member):
            for each in crowd:
                each.sendall(hello)
            # Only a very short request is read out of turn.
            old.request("GET", "/metrics", headers={"Padding": "x" * 600})
        after = re.search(rb"\npaxos_consul_received_bytes_total (\d+)", old.getresponse().read())
    ahead = (int(after[1]) - before) // len(hello)
    assert ahead < len(crowd) / 4, ahead
    assert all(each.recv(1) for each in crowd)


def test_a_member_that_knows_of_no_lease_has_not_renewed_it():
    stale, current = members(2)
    stale.fault("cut")
    host = client([stale, current], "NodeTimeout = 2500ms")
    renews(host, 1)
    with frozen(current):
        until(lambda: "know of no lease" in host.log())
        renewals, answers = metric(host, "member_renewals_total"), 'requests_total{code="2xx"}'
        before = metric(stale, answers)
        until(lambda: metric(stale, answers) > before + 1)
        equal(metric(host, "member_renewals_total"), renewals)
    renews(host, 1)
    stale.fault("heal")


def test_a_query_outlasts_the_restart_of_every_member():
    servers = members(2)
    host = client(servers, "NodeTimeout = 1s")
    waiting = watch(host, servers)
    for end in "stop", "kill", "stop":
        server = until(lambda: next((it for it in servers if metric(it, "blocking_queries")), None)
                       or waiting.done())
        assert not waiting.done(), waiting.result()
        renews(host, 2)
        getattr(server, end)()
        server.start()
    keys.put(host, "watched")
    equal(waiting.result().status, 200)


def test_it_leaves_a_member_without_a_quorum_but_not_a_slow_group():
    servers = members(3)
    host = client(servers, "NodeTimeout = 2500ms")
    waiting = watch(host, servers, "&stale")
    for server in servers:
        server.fault("held keep 100")
    until(lambda: "cannot keep this node registered" in host.log())
    for server in servers:
        server.fault("none", "release")
    until(lambda: monitor(host, "/health").status == 200)
    assert not waiting.done(), waiting.result()
    first = in_use(host, servers)
    first.fault("cut")
    until(lambda: in_use(host, servers) is not first)
    assert keys.put(host, "watched")
    equal(waiting.result(PATIENCE).status, 200)
    first.fault("heal")


def test_a_query_that_is_sent_again_waits_only_for_the_rest_of_its_time():
    servers = [cleanup.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in "ab"]
    waits = []

    def hang_up(listener):
        with contextlib.suppress(OSError):
            while True:
                with listener.accept()[0] as connection, contextlib.suppress(ConnectionError):
                    waits.extend(re.findall(rb"^GET /v1/kv/.*?wait=(\w+)", connection.recv(4096)))

    for listener in servers:
        threading.Thread(target=hang_up, args=(listener,), daemon=True).start()
    pki.issue("ca", "authority")
    host = client([SimpleNamespace(place=f"http://127.0.0.1:{it.getsockname()[1]}") for it in servers],
                  healthy=False)
    equal(host.request("GET", "/v1/kv/a?index=5&wait=20s").status, 500)
    assert waits[0] == b"20s" and 0 < int(waits[1].removesuffix(b"us")) < 20_000_000, waits


def test_a_query_ends_if_the_only_member_hangs():
    servers = members(1)
    host = client(servers)
    waiting = watch(host, servers)
    with frozen(servers[0]):
        equal(waiting.result(PATIENCE).status, 500)


def test_a_slow_renewal_costs_no_connection():
    member, = members(1)
    host = client([member], "NodeTimeout = 2500ms")
    member.fault("held keep 100")
    until(lambda: metric(host, "member_failures_total") >= 2)
    member.fault("none", "release")
    renews(host, 1)
    assert metric(host, "member_connections") >= 2


def test_a_slow_handshake_is_not_wasted():
    member, = members(1)
    with frozen(member):
        host = client([member], "NodeTimeout = 1s", healthy=False)
        until(lambda: metric(host, "member_failures_total") >= 2)
        before = member.log()
    until(lambda: monitor(host, "/health").status == 200)
    equal(member.log(), before)


def test_blocking_queries_leave_room_for_other_requests():
    member, = members(1)
    member.place = f"http://127.0.0.1:{member.port}"
    host = client([member])
    lock = session(host, TTL="1h")
    query = f"/v1/kv/a?index={host.request('GET', '/v1/kv/a').index}"
    resource.setrlimit(resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2)
    for count in range(128, 1025, 128):
        for _ in range(128):
            cleanup.enter_context(contextlib.closing(host.connect())).request("GET", query)
        until(lambda: metric(member, "blocking_queries") == count)
    equal(host.request("GET", query).status, 429)
    # The holder of a lock watches it like this, and gives it up after an error.
    equal(host.request("GET", f"{query}&consistent&wait=1ms").status, 404)
    # A program that leaks those, too, leaves room for the holders of other locks.
    for _ in range(128):
        cleanup.enter_context(contextlib.closing(host.connect())).request("GET", f"{query}&consistent")
    until(lambda: host.request("GET", f"{query}&consistent&wait=1ms").status == 429)
    equal(host.request("GET", f"{query.replace('/a?', '/b?')}&consistent&wait=1ms").status, 404)
    host.ok("PUT", f"/v1/session/renew/{lock}")
    equal(host.request("GET", "/v1/kv/a").status, 404)


def test_a_write_is_not_repeated_once_a_member_has_it():
    servers = members(2)
    host = client([Nowhere(), *servers], "NodeTimeout = 3600s")
    first = in_use(host, servers)
    other = next(server for server in servers if server is not first)
    keys.put(host, "a", "old")
    hits = first.fault("held txn 100")
    write = background(host, "PUT", "/v1/kv/a", "new")
    until(lambda: first.fault() > hits)
    first.kill()
    equal((write.result().status, b"outcome is unknown" in write.result().body), (500, True))
    equal(keys.get(other, "a")["Value"], b"old")
    # One that has reached nobody goes on to the next member.
    assert keys.put(host, "b")


def test_a_restart_keeps_everything_and_a_death_ends_it():
    member, = members(1, "DeadClientTimeout = 1s")
    member.ok("PUT", "/v1/catalog/register", {"Node": "external", "Address": "192.0.2.9",
                                              "Check": {"Name": "serfHealth"}})
    host = client([member], "NodeTimeout = 3s")
    put(host, "service/register", Name="web", Check={"CheckID": "c", "TTL": "1h"})
    put(host, "check/pass/c")
    lock = session(host)
    assert keys.put(host, f"lock?acquire={lock}")
    host.restart()
    equal((passing(member), keys.get(member, "lock")["Session"]), ([host.node], lock))
    equal(get(host, "checks")["c"]["Status"], "passing")
    host.kill()
    until(lambda: resolve(member, "web.service.consul") == "NXDOMAIN")
    until(lambda: "Session" not in keys.get(member, "lock"))
    until(lambda: [node["Node"] for node in member.ok("GET", "/v1/catalog/nodes")] ==
          ["external", member.node])
    equal(member.paxosctl("kv", "get", "--prefix", "consul/").count(host.node), 0)


def test_it_puts_back_what_others_remove():
    member, = members(1)
    host = client([member], "NodeTimeout = 1s", files={"web.json": WEB})
    put(host, "service/register", Name="db")
    member.ok("PUT", "/v1/catalog/deregister", {"Node": host.node, "ServiceID": "db"})
    until(lambda: passing(member, "db"))
    member.ok("PUT", "/v1/catalog/deregister", {"Node": host.node})
    until(lambda: passing(member, "db") and passing(member))
    together(*[partial(put, host, "service/register", Name=f"s{i}") for i in range(10)],
             *[partial(member.ok, "PUT", "/v1/catalog/register", {
                 "Node": host.node, "SkipNodeUpdate": True, "Service": {"Service": f"t{i}"}})
               for i in range(5)])
    equal(len(member.ok("GET", f"/v1/catalog/node/{host.node}")["Services"]), 17)


def test_it_starts_and_checks_without_a_member():
    member, = members(1)
    member.stop()
    host = client([member], "NodeTimeout = 1s", healthy=False, files={"web.json": WEB})
    for path in "kv/a", "agent/services":
        response = host.request("GET", f"/v1/{path}")
        equal((response.status, b"reaches none" in response.body), (500, True))
    equal((resolve(host, "web.service.consul"), monitor(host, "/health").status), ("SERVFAIL", 503))
    member.start()
    until(lambda: passing(member))
    put(host, "check/register", Name="c", TTL="1h", Status="passing")
    member.stop()
    until(lambda: monitor(host, "/health").status == 503)
    put(host, "check/pass/c?note=still")
    put(host, "check/warn/c")
    until(lambda: not member.paxosctl("kv", "get", "--prefix", f"consul/alive/{host.node}"))
    member.start()
    until(lambda: host.alive() and stored(host) == {"c": "warning"})
    # It must not come alive with the old result.
    changed = {check["CheckID"]: check["ModifyIndex"]
               for check in member.ok("GET", f"/v1/health/node/{host.node}")}
    alive = json.loads(member.paxosctl("kv", "get", "--json", f"consul/alive/{host.node}"))
    assert changed["c"] <= alive["mod"], (changed, alive)


def test_a_name_belongs_to_one_host():
    member, = members(1)
    first = client([member], "NodeName = twin", "NodeAddress = 192.0.2.1", "NodeTimeout = 2s")
    second = client([member], "NodeName = twin", "NodeAddress = 192.0.2.2", "NodeTimeout = 1s",
                    healthy=False, files={"web.json": WEB})
    third = client([member], f"NodeName = {member.node}", healthy=False)
    fourth = client([member], "Domain = other", healthy=False)
    until(lambda: "The host at 192.0.2.1 is the node twin" in second.log())
    until(lambda: "is a member's" in third.log() and "Domain = consul" in fourth.log())
    equal(passing(member), [])
    first.stop()
    until(lambda: resolve(member, "web.service.consul") == ["192.0.2.2"])


def test_a_member_commits_only_records_of_that_node():
    member, = members(1)
    host = client([member], "NodeTimeout = 3600s")
    body = {"Client": "127.0.0.1", "Datacenter": "dc1", "Domain": "consul", "Changes": {}}
    path = f"/v1/paxos/commit/{host.node}"
    body["Digest"] = member.ok("PUT", path, body)["Digest"]
    before = keys.revision(member)
    for key, record in (("value/a", {}), ("acl/token/a", {}), (f"service/{member.node}/a", None),
                        (f"node/{host.node}", {"Node": "other", "Address": "a"}),
                        (f"node/{host.node}", None), (f"alive/{host.node}", {"TTL": 0}),
                        (f"check/{host.node}/serfHealth", None),
                        (f"service/{host.node}/consul", {"Service": "consul"}),
                        (f"service/{host.node}/a", {"Service": "b"}),
                        (f"service/{host.node}/a", {"Service": "a", "Port": "80"}),
                        (f"check/{host.node}/a", {"Name": "a", "Status": "fine"}),
                        (f"check/{host.node}/a", 7)):
        equal((key, member.request("PUT", path, {**body, "Changes": {key: record}}).status),
              (key, 400))
    assert member.ok("PUT", path, {**body, "Digest": 1, "Changes": {
        f"service/{host.node}/a": {"Service": "a"}}})["Whole"]
    equal(keys.revision(member), before)
    # A commit that arrives late must not bring back what was removed since.
    late = {**body, "Changes": {f"service/{host.node}/a": {"Service": "a", "Agent": {}}}}
    assert not member.ok("PUT", path, late)["Whole"]
    put(host, "service/deregister/a")
    assert member.ok("PUT", path, late)["Whole"]
    # No lease is left behind, whether the commit is refused or replaces one.
    leases = member.paxosctl("kv", "lease", "list").count("\n")
    for ttl in 3_000_000, 3_000_001:
        late["Changes"] = {f"alive/{host.node}": {"TTL": ttl}}
        late["Digest"] = member.ok("PUT", path, {**late, "Digest": 1})["Digest"]
        assert not member.ok("PUT", path, late)["Whole"]
    until(lambda: member.paxosctl("kv", "lease", "list").count("\n") == leases)


def test_a_lease_may_end_while_a_long_commit_pauses():
    member, = members(1, keys.QUIET, *keys.fixed_rights())
    body = {"Client": "127.0.0.1", "Datacenter": "dc1", "Domain": "consul", "Changes": {}}
    path, alive = "/v1/paxos/commit/host", {"alive/host": {"TTL": 3_600_000}}

    def overtaken():
        for changes in {}, {"node/host": {"Node": "host", "Address": "127.0.0.1"}, **alive}:
            body["Digest"] = member.ok("PUT", path, {**body, "Changes": changes})["Digest"]
        lease = json.loads(member.paxosctl("kv", "get", "--json", "consul/alive/host"))["lease"]
        hits = member.fault("held barrier 100")
        commit = background(member, "PUT", path, {
            **body, "Changes": {f"check/host/{i}": None for i in range(20_000)} | alive})
        until(lambda: member.fault() > hits)
        # The put answers its watch, so that it begins to plan before it learns of the lease's end.
        with frozen(member):
            member.fault("none", "release")
            member.paxosctl("kv", "put", "--reserved", "consul/other", "[]")
            member.paxosctl("kv", "lease", "revoke", "--reserved", str(lease))
        return b"expired" in commit.result(PATIENCE).body

    until(overtaken)


def test_both_sides_check_certificates():
    here = Path.cwd()
    pki.issue("clients", "authority")
    pki.issue("host", "client", "clients")
    member, = members(1, f"ClientCA = {here}/clients.pem")
    own = f"Certificate = {here}/host.pem", f"PrivateKey = {here}/host.key"
    member.place = member.place.replace("127.0.0.1", "https://localhost") + "/"
    assert "warning" not in client([member], *own).log()
    for lines, cause in (((), "cannot use the member"),
                         ((*own, "ServerName = server.dc1.consul"), "for another name")):
        host = client([member], *lines, healthy=False)
        until(lambda: cause in host.log())
        equal(host.request("GET", "/v1/kv/a").status, 500)
    right = Path("ca.pem").read_text()
    Path("ca.pem").write_text(Path("clients.pem").read_text())
    host = client([member], *own, healthy=False)
    until(lambda: "not signed by ServerCA" in host.log())
    Path("ca.pem").write_text(right)
    until(host.alive)


def test_all_server_cas_of_one_name_count() -> None:
    member, = members(1)
    pki.issue("namesake", "authority", subject="/CN=ca")
    member.stop()
    pki.issue("server", "unmarked", "ca")
    member.start()
    pki.write("ca.pem", pki.read("ca.pem", "namesake.pem"))
    host = client([member], healthy=False)
    until(lambda: host.alive() or "cannot use the member" in host.log())
    assert "certificate" not in host.log()


def test_the_members_tokens_apply():
    member, = members(1, "ACLDefaultPolicy = deny")
    root = {"X-Consul-Token": member.ok("PUT", "/v1/acl/bootstrap")["SecretID"]}

    def token(name, rules):
        member.request("PUT", "/v1/acl/policy", {"Name": name, "Rules": rules}, root)
        return member.request("PUT", "/v1/acl/token", {"Policies": [{"Name": name}]}, root).json

    own = token("own", 'node "host" { policy = "write" }')["SecretID"]
    reader = token("reader", 'node_prefix "" { policy = "read" }\n'
                             'service "web" { policy = "read" }')["SecretID"]
    web, db = (token(name, f'service "{name}" {{ policy = "write" }}') for name in ("web", "db"))
    agent = f"AgentTokenFile = {token_file('own', own)}"
    stranger = client([member], agent, healthy=False)
    until(lambda: "may not write its node" in stranger.log())
    host = client([member], agent, "NodeName = host",
                  f"DefaultTokenFile = {token_file('reader', reader)}", files={
                      "web.hcl": f'service {{\n name = "web"\n token = "{web["SecretID"]}"\n}}'})
    caller = {"X-Consul-Token": db["SecretID"]}
    for name, headers, status in ("db", {}, 403), ("web", caller, 403), ("db", caller, 200):
        equal(host.request("PUT", "/v1/agent/service/register", {"Name": name}, headers).status, status)
    until(lambda: resolve(host, "web.service.consul") == ["127.0.0.1"])
    equal(resolve(host, "db.service.consul"), "NXDOMAIN")
    equal((list(get(host, "services")), list(host.ok("GET", "/v1/catalog/services"))),
          (["web"], ["web"]))
    equal(host.request("GET", "/v1/kv/a").status, 403)
    # The member does not take the client's word for it.
    response = member.request("PUT", "/v1/paxos/commit/host", {
        "Client": "127.0.0.1", "Datacenter": "dc1", "Domain": "consul",
        "Changes": {"service/host/vault": {"Service": "vault"}}}, {"X-Consul-Token": own})
    equal(response.status, 403)
    member.request("DELETE", f"/v1/acl/token/{db['AccessorID']}", headers=root)
    until(lambda: host.request("GET", "/v1/agent/services", headers=caller).status == 403)


def test_token_files_apply():
    writer, reader = "w" * 16, "r" * 16
    member, = members(1, f"TokenFile = {token_file('writer', writer)}",
                      f"ReadOnlyTokenFile = {token_file('reader', reader)}")
    host = client([member], f"AgentTokenFile = {Path.cwd()}/writer")
    for secret, status in ("", 403), (reader, 403), (writer, 200):
        for path in "agent/service/register", "kv/a":
            equal(host.request("PUT", f"/v1/{path}", {"Name": "web"},
                               {"X-Consul-Token": secret}).status, status)
    equal(resolve(host, "web.service.consul"), ["127.0.0.1"])


def test_settings_for_the_other_role_are_refused():
    for lines, cause in (("Servers = 127.0.0.1", "needs ServerCA"),
                         ("Servers = http://192.0.2.1", "unencrypted"),
                         ("Servers = ftp://a", "such as one.example.org"),
                         ("Servers = http://[::1]\nQuota = 1M", "set Quota on the members"),
                         ("Servers = http://[::1]\nListen = 0.0.0.0\nAllowPlaintext = yes",
                          "use loopback"),
                         ("Servers = a\nServerCA = /none", "ServerCA = /none: cannot read"),
                         ("ServerName = a", "set Servers, too")):
        Path("conf").write_text(lines + "\n")
        done = subprocess.run([SANITIZED, "--check", "conf"], capture_output=True, text=True)
        assert done.returncode == 1 and cause in done.stderr, done


main(globals())
