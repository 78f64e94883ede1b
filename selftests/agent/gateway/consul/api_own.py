#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""A client owns its services: across outages, stops and restarts. And its DNS, under load."""
import json
import os
import signal
import socket
from pathlib import Path

import dns.message
import dns.query
import dns.rcode

import keys
from cases import cleanup, equal, main, until
from clients import catalog, client, frozen, members, saved
from keys import QUIET, metric, monitor, session
from local import get, put, stored
from servers import PATIENCE, Gateway

# It renews its lease, and so notices what others do, every 2 s by default.
QUICK = "NodeTimeout = 1s"


def nodes(member: Gateway) -> list[str]:
    return [node["Node"] for node in member.ok("GET", "/v1/catalog/nodes")]


def test_a_stop_withdraws_the_services_but_a_restart_keeps_the_sessions() -> None:
    member, = members(1)
    host = client([member], QUIET)
    put(host, "service/register", Name="web", Check={"CheckID": "c", "TTL": "2h", "Status": "passing"})
    lock = session(host, Checks=["serfHealth", "c"])
    assert keys.put(host, f"lock?acquire={lock}")
    before = member.ok("GET", "/v1/health/service/web")
    # As systemctl restart does.
    host.check(host.end(signal.SIGINT), 0)
    host.start()
    equal(member.ok("GET", "/v1/health/service/web"), before)
    host.stop()
    equal(catalog(member, host), {})
    equal(member.ok("GET", "/v1/health/service/web"), [])
    equal([check["CheckID"] for check in member.ok("GET", f"/v1/health/node/{host.node}")],
          ["c", "serfHealth"])
    host.start()
    until(lambda: member.ok("GET", "/v1/health/service/web?passing"))
    equal(keys.get(member, "lock")["Session"], lock)

    equal(member.request("PUT", "/v1/agent/leave").status, 501)
    put(host, "leave")
    equal(catalog(member, host), {})
    assert host.process
    equal(host.process.wait(PATIENCE), 0)
    host.stop()
    until(lambda: nodes(member) == [member.node] and "Session" not in keys.get(member, "lock"))
    equal(member.paxosctl("kv", "get", "--prefix", "consul/").count(host.node), 0)
    host.start()
    until(lambda: list(catalog(member, host)) == ["web"])


def test_a_new_host_inherits_nothing_and_a_stopped_one_goes_with_its_lease() -> None:
    member, = members(1)
    old = client([member], "NodeName = twin", QUICK)
    put(old, "service/register", Name="old", Check={"TTL": "1h"})
    old.kill()
    new = client([member], "NodeName = twin", QUICK)
    equal((get(new, "services"), catalog(member, new), stored(new)), ({}, {}, {}))
    new.stop()
    until(lambda: nodes(member) == [member.node])
    # The image of a host is no reason to run its services under another name.
    old.config.write_text(old.config.read_text().replace("= twin", "= clone"))
    old.start()
    equal(get(old, "services"), {})


def test_a_client_without_a_state_keeps_what_the_catalog_has() -> None:
    """As after an upgrade from 1.6, which wrote these records."""
    member, = members(1)
    for name in "same", "moved":
        body = {"Client": "127.0.0.1", "Datacenter": "dc1", "Domain": "consul", "Changes": {}}
        body["Digest"] = member.ok("PUT", f"/v1/paxos/commit/{name}", body)["Digest"]
        member.ok("PUT", f"/v1/paxos/commit/{name}", {**body, "Changes": {
            f"node/{name}": {"Node": name, "Address": "127.0.0.1", "Agent": {}},
            f"service/{name}/web": {"Service": "web", "Agent": {}}}})
    moved = client([member], "NodeName = moved", "NodeAddress = 192.0.2.1")
    equal(catalog(member, moved), {})
    host = client([member], "NodeName = same")
    host.restart()
    equal(list(get(host, "services")), ["web"])
    until(lambda: list(catalog(member, host)) == ["web"])


def test_a_torn_write_costs_only_its_own_change() -> None:
    member, = members(1)
    host = client([member], QUIET)
    for name in "ab":
        put(host, "service/register", Name=name)
    host.kill()
    equal({path.stat().st_mode & 0o777 for path in saved(host)}, {0o600})
    newest = saved(host)[-1]
    newest.write_bytes(newest.read_bytes()[:-1])
    host.start()
    equal(list(get(host, "services")), ["a"])
    until(lambda: "incomplete or damaged" in host.log())


def restart_under(host: Gateway, *command: str) -> None:
    host.check(host.end(signal.SIGINT), 0)
    host.launch([*command, host.program, host.config], lambda: "serving" in host.log(), host.env)
    until(lambda: monitor(host, "/health").status == 200)


def status(host: Gateway, path: str, **body: object) -> int:
    return host.request("PUT", f"/v1/agent/{path}", body or None).status


def test_what_a_full_disk_would_lose_is_not_acknowledged() -> None:
    member, = members(1)
    host = client([member], QUIET)
    put(host, "service/register", Name="web", Check={"CheckID": "c", "TTL": "1h", "Status": "passing"})
    restart_under(host, "prlimit", "--fsize=10000")
    for _ in range(2):
        equal(status(host, "service/register", Name="large", Tags=["x" * 200] * 60), 500)
        equal(status(host, "maintenance?enable=true"), 500)
    put(host, "check/pass/c")
    put(host, "service/deregister/large")
    until(lambda: "saved again" in host.log())
    host.restart()
    equal((list(get(host, "services")), sorted(get(host, "checks"))), (["web"], ["_node_maintenance", "c"]))


def test_a_state_that_cannot_be_written_is_still_read() -> None:
    member, = members(1)
    host = client([member], QUIET)
    put(host, "service/register", Name="web")
    for path in saved(host):
        path.chmod(0o400)
    restart_under(host, *([] if os.geteuid() else ["setpriv", "--bounding-set=-dac_override"]))
    equal((list(get(host, "services")), list(catalog(member, host))), (["web"], ["web"]))
    for _ in range(2):
        equal(status(host, "service/deregister/web"), 500)


def test_without_a_state_only_the_catalog_acknowledges() -> None:
    member, = members(1)
    host = client([member], QUICK)
    for path in saved(host):
        path.unlink()
    put(host, "service/register", Name="a")
    host.env["STATE_DIRECTORY"] = f"{Path.cwd()}/no/such"
    host.restart()
    put(host, "service/register", Name="b")
    host.restart()
    equal(sorted(get(host, "services")), ["a", "b"])
    member.stop()
    equal(status(host, "service/register", Name="c"), 500)
    equal(status(host, "service/deregister/a"), 500)


def test_a_restart_keeps_results_unless_the_node_has_died() -> None:
    member, = members(1)
    host = client([member], QUIET)
    # It never reports, and its TTL is no longer than NodeTimeout.
    put(host, "check/register", Name="c", TTL="10m", Status="passing")
    put(host, "service/register", Name="web")
    put(host, "service/maintenance/web?enable=true")
    lock = session(host, Checks=["c"])
    host.restart()
    equal(stored(host), {"c": "passing", "_service_maintenance:web": "critical"})
    assert member.ok("GET", f"/v1/session/info/{lock}")
    host.kill()
    member.paxosctl("kv", "del", "--reserved", f"consul/alive/{host.node}")
    host.start()
    equal(stored(host, "Output")["c"], "No result since the node was down")


def test_tags_from_the_catalog_stay_only_with_override() -> None:
    member, = members(1)
    host = client([member], QUICK)
    for name, override in ("free", True), ("fixed", False):
        put(host, "service/register", Name=name, Tags=["own"], EnableTagOverride=override)
        member.ok("PUT", "/v1/catalog/register", {"Node": host.node, "SkipNodeUpdate": True, "Service": {
            "Service": name, "Tags": ["other"], "EnableTagOverride": override}})
    until(lambda: catalog(member, host)["fixed"]["Tags"] == ["own"])
    equal([each["free"]["Tags"] for each in (catalog(member, host), get(host, "services"))],
          [["other"]] * 2)


def test_a_bad_token_blocks_only_its_own_service() -> None:
    member, = members(1, "ACLDefaultPolicy = deny")
    root = {"X-Consul-Token": member.ok("PUT", "/v1/acl/bootstrap")["SecretID"]}

    def token(name: str, rules: str, **more: str) -> str:
        member.request("PUT", "/v1/acl/policy", {"Name": name, "Rules": rules}, root)
        return str(member.request("PUT", "/v1/acl/token", {"Policies": [{"Name": name}], **more},
                                  root).json["SecretID"])

    def listed() -> list[str]:
        return sorted(member.request("GET", "/v1/catalog/services", headers=root).json)

    Path("own").write_text(token("own", 'node "host" { policy = "write" }'))
    good, api = (token(name, f'service "{name}" {{ policy = "write" }}') for name in ("good", "api"))
    later = "00000000-0000-4000-8000-000000000001"
    host = client([member], f"AgentTokenFile = {Path.cwd()}/own", "NodeName = host", QUICK, files={
        f"{name}.json": json.dumps({"service": {"name": name, "token": secret, "check": {"ttl": "1h"}}})
        for name, secret in (("bad", later), ("good", good))})
    caller = {"X-Consul-Token": api}
    equal(host.request("PUT", "/v1/agent/service/register", {"Name": "api"}, caller).status, 200)
    until(lambda: listed() == ["api", "consul", "good"] and metric(host, "unsynced") == 1)
    until(lambda: 'the members refuse the service "bad": Permission denied' in host.log())
    equal(host.request("PUT", "/v1/agent/leave", headers=caller).status, 403)
    # The caller's token is needed again, and nobody is there to present it.
    host.stop()
    equal(listed(), ["consul"])
    host.start()
    until(lambda: listed() == ["api", "consul", "good"])
    token("bad", 'service "bad" { policy = "write" }', SecretID=later)
    until(lambda: "bad" in listed() and not metric(host, "unsynced"))
    # The catalog keeps the old definition of what it refuses, but must not keep the old result.
    (host.services / "good.json").write_text(json.dumps({"service": {
        "name": "good", "port": 1, "token": api, "check": {"ttl": "2h"}}}))
    equal(host.request("PUT", "/v1/agent/reload", headers=root).status, 200)
    equal(host.request("PUT", "/v1/agent/check/warn/service:good", headers=root).status, 200)
    until(lambda: member.request("GET", "/v1/health/checks/good", headers=root).json[0]["Status"] == "warning")
    until(lambda: metric(host, "unsynced") == 1)


def test_dns_queries_share_requests() -> None:
    member, = members(1, QUIET)
    host = client([member], QUIET)
    put(host, "service/register", Name="web")
    names = [f"s{i}.service.consul" for i in range(160)] + ["web.service.consul", "WEB.service.consul"] * 20
    queries = [dns.message.make_query(name, "A", use_edns=i % 2 - 1, id=i) for i, name in enumerate(names)]
    before = metric(member, 'requests_total{code="2xx"}')
    link = cleanup.enter_context(socket.socket(type=socket.SOCK_DGRAM))
    link.settimeout(PATIENCE)
    link.connect(("127.0.0.1", host.dns_port))
    # The client answers the last one by itself, so it has read the others by then.
    wires = [query.to_wire() for query in (*queries, dns.message.make_query("other.test", "A"))]
    with frozen(member):
        for wire in wires:
            link.send(wire)
        equal(dns.message.from_wire(link.recv(4096)).rcode(), dns.rcode.REFUSED)
    for response in map(dns.message.from_wire, [link.recv(4096) for _ in queries]):
        name = names[response.id]
        equal((str(response.question[0].name), response.edns, dns.rcode.to_text(response.rcode())),
              (f"{name}.", queries[response.id].edns, "NXDOMAIN" if name[0] == "s" else "NOERROR"))
    assert metric(member, 'requests_total{code="2xx"}') - before <= 20
    equal(metric(member, 'dns_responses_total{rcode="NOERROR"}'), 2)


def test_dns_answers_are_kept_for_their_ttl() -> None:
    member, = members(1, "DNSTTL = 2s")
    host = client([member])

    def ask(name: str) -> list[tuple[int, str]]:
        response = dns.query.udp(dns.message.make_query(f"{name}.service.consul", "A"), "127.0.0.1",
                                 PATIENCE, host.dns_port, one_rr_per_rrset=True)
        return [(record.ttl, str(record[0])) for record in response.answer]

    equal(ask("web"), [])
    for i in range(8):
        put(host, "service/register", ID=f"w{i}", Name="web", Address=f"192.0.2.{i + 1}")
    equal(len(ask("web")), 8)

    def is_cached() -> bool:
        before = metric(member, 'dns_responses_total{rcode="NOERROR"}')
        first, second = ask("web"), ask("WEB")
        return (before == metric(member, 'dns_responses_total{rcode="NOERROR"}') and first != second and
                sorted(first) == sorted(second) and first[0][0] == 1)

    until(is_cached)
    put(host, "service/deregister/w0")
    until(lambda: len(ask("web")) == 7)


main(globals())
