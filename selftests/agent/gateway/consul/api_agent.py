#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""/v1/agent. With --consul, real Consul confirms all that is not behind `REAL`."""
from cases import REAL, equal, main, start, until
from local import contents, get, put, stored

TTL = {"TTL": "1h"}


def test_self_members_and_force_leave() -> None:
    one, two = start(2, "NodeTimeout = 2s")
    me = get(one, "self")
    equal([me["Config"][key] for key in ("Datacenter", "NodeName", "Version", "NodeID")],
          ["dc1", "node1", "1.7.3" if REAL else "1.8.0",
           one.ok("GET", "/v1/catalog/nodes")[0]["ID"]])
    equal(set(me), {"Config", "DebugConfig", "Coord", "Member", "Stats", "Meta"})
    equal(me["Stats"]["consul"]["leader_addr"], one.ok("GET", "/v1/status/leader"))
    until(lambda: me["Member"] in get(one, "members"))
    equal(get(one, "members?wan=1")[0]["Name"], "node1.dc1")
    one.ok("PUT", "/v1/catalog/register", {"Node": "external", "Address": "127.0.0.9"})
    for name in "external", "unknown", "x" * 2000:
        equal(one.request("PUT", f"/v1/agent/force-leave/{name}").status, 500)
    if REAL:
        return

    def members() -> dict[str, int]:
        return {member["Name"]: member["Status"] for member in get(one, "members")}

    put(two, "service/register", Name="web", Check=TTL)
    put(one, "force-leave/node2")
    equal(list(members()), ["node1", "node2"])
    equal((get(one, "services"), get(one, "checks")), ({}, {}))
    two.kill()
    until(lambda: members()["node2"] == 4)
    put(one, "force-leave/node2")
    equal(list(members()), ["node1"])
    equal(one.ok("GET", "/v1/catalog/service/web"), [])


def test_a_service_and_its_check() -> None:
    gateway, = start()
    put(gateway, "service/register", name="web", id="a/b", tags=["v1"], address="127.0.0.2",
        port=80, check={"ttl": "1h", "notes": "n"}, Kind="", Connect=None)
    place = {"Address": "127.0.0.2", "Port": 80}
    service = {"ID": "a/b", "Service": "web", "Tags": ["v1"], "Meta": {}, **place,
               "TaggedAddresses": {"lan_ipv4": place, "wan_ipv4": place},
               "Weights": {"Passing": 1, "Warning": 1}, "EnableTagOverride": False}
    equal(get(gateway, "services"), {"a/b": service})
    single = get(gateway, "service/a/b")
    assert single.pop("ContentHash")
    equal(single, service)
    equal(get(gateway, "checks"), {"service:a/b": {
        "Node": "node1", "CheckID": "service:a/b", "Name": "Service 'web' check",
        "Status": "critical", "Notes": "n", "Output": "", "ServiceID": "a/b", "ServiceName": "web",
        "ServiceTags": ["v1"], "Type": "ttl", "Definition": {}, "CreateIndex": 0,
        "ModifyIndex": 0}})
    put(gateway, "service/deregister/a/b")
    equal((get(gateway, "services"), stored(gateway)), ({}, {}))


def test_registering_again() -> None:
    gateway, = start()
    put(gateway, "service/register", Name="w", Check=TTL, Checks=[TTL, {"CheckID": "own", **TTL}])
    put(gateway, "check/register", Name="node", Status="warning", **TTL)
    put(gateway, "check/pass/own")
    kept = {"own": "passing", "node": "warning"}
    check = {"CheckID": "own", "TTL": "2h"}
    put(gateway, "service/register", Name="w", Check=check)
    equal(stored(gateway), {**kept, "service:w:1": "critical", "service:w:2": "critical"})
    put(gateway, "service/register?replace-existing-checks=true", Name="w", Check=check)
    equal(stored(gateway), kept)
    put(gateway, "check/deregister/own")
    equal(list(stored(gateway)), ["node"])


def test_health_and_maintenance() -> None:
    gateway, = start()
    put(gateway, "service/register", Name="web", ID="a", Check=TTL)
    put(gateway, "service/register", Name="web", ID="b", Proxy={"MeshGateway": {}, "Expose": {}})
    for change, code, status in (("check/fail/service:a", 503, "critical"),
                                 ("check/warn/service:a", 429, "warning"),
                                 ("check/pass/service:a", 200, "passing"),
                                 ("service/maintenance/a?enable=true", 503, "maintenance"),
                                 ("service/maintenance/a?enable=False", 200, "passing"),
                                 ("maintenance?enable=1", 503, "maintenance"),
                                 ("maintenance?enable=0", 200, "passing")):
        put(gateway, change)
        answer = gateway.request("GET", "/v1/agent/health/service/id/a")
        equal((answer.status, answer.json["AggregatedStatus"]), (code, status))
        for which in "name/web", "id/a":
            answer = gateway.request("GET", f"/v1/agent/health/service/{which}?format=text")
            equal((answer.status, answer.body.decode()), (code, status))
    equal({each["Service"]["ID"]: len(each["Checks"])
           for each in get(gateway, "health/service/name/web")}, {"a": 1, "b": 0})
    for reason in "first", "second":
        put(gateway, f"service/maintenance/b?enable=true&reason={reason}")
    equal(stored(gateway, "Notes")["_service_maintenance:b"], "first")
    equal(len(gateway.ok("GET", "/v1/health/service/web?passing")), 1)


def test_bad_requests() -> None:
    gateway, = start()
    body: object
    for path, body, code in (
            ("service/register", "{", 400), ("service/register", {}, 400),
            ("service/register", {"Name": "x", "Prot": 1}, 400),
            ("service/register", {"Name": "x", "Address": "0.0.0.0"}, 400),
            ("service/register", {"Name": "x", "Checks": [TTL, {}]}, 400),
            ("service/register", {"Name": "x", "Checks": [1]}, 400),
            ("service/register", {"Name": "x", "Check": {"Status": "ok", **TTL}}, 400),
            ("check/register", TTL, 400), ("check/register", {"Name": "x"}, 400),
            ("check/register", {"Name": "x", "TTL": "soon"}, 400),
            ("check/register", {"Name": "x", "TTL": "-1s"}, 400),
            ("check/register", {"Name": "x", "TCP": gateway.address}, 400),
            ("check/register", {"Name": "x", "Interval": "1s", **TTL}, 400),
            ("check/register", {"Name": "x", "ServiceID": "no", **TTL}, 500),
            ("check/update/x", {"Status": "ok"}, 400), ("check/pass/x", None, 500),
            ("check/fail/serfHealth", None, 500), ("check/deregister/", None, 500),
            ("check/deregister/x", None, 200), ("service/deregister/x", None, 200),
            ("service/deregister/", None, 500), ("service/maintenance/?enable=1", None, 400),
            ("service/maintenance/x?enable=1", None, 404), ("maintenance", None, 400),
            ("maintenance?enable=maybe", None, 400)):
        equal((path, body, gateway.request("PUT", f"/v1/agent/{path}", body).status),
              (path, body, code))
    for path, code in (("service/x", 404), ("health/service/id/x", 404),
                       ("health/service/name/x", 404), ("service/register", 405)):
        equal((path, gateway.request("GET", f"/v1/agent/{path}").status), (path, code))
    for path, code, text in (
            ("/v1/agent/health/service/id/", 500, "Bad request: Missing serviceID"),
            ("/v1/agent/health/service/name/", 500, "Bad request: Missing service Name"),
            ("/v1/agent/health/service/id/x?format=text", 404, "ServiceId x not found"),
            ("/v1/agent/health/service/name/x?format=text", 404, "ServiceName x Not Found"),
            ("/v1/catalog/nodes?max_stale=soon", 400, 'Invalid max_stale value "soon"'),
            *([] if REAL else [("/", 200, "Consul Agent")])):
        answer = gateway.request("GET", path)
        assert answer.status == code and text in answer.body.decode(), (path, answer)
    equal((get(gateway, "services"), stored(gateway)), ({}, {}))


def test_refusals_say_why_and_change_nothing() -> None:
    if REAL:
        return
    gateway, = start()
    before = contents(gateway)

    def refused(why: str, **service: object) -> None:
        answer = gateway.request("PUT", "/v1/agent/service/register", dict(service, Name="x"))
        assert answer.status // 100 == 4 and why in answer.body.decode(), (why, answer)

    for kind in "Script", "Args", "DockerContainerID", "alias_service", "H2PING", "UDP":
        refused("only TTL, TCP, HTTP and gRPC", Check={kind: gateway.address, "Interval": "1s"})
    web = {"HTTP": f"http://{gateway.address}/", "Interval": "1s"}
    refused("URL", Check={**web, "HTTP": gateway.config.as_uri()})
    refused("Method", Check={**web, "Method": "GET /"})
    refused("Header", Check=dict(web, Header={"A": ["b\r\nC: d"]}))
    refused("exceeds", Check={**web, "Body": "x" * 30000})
    refused("HOST:PORT", Check={"TCP": web["HTTP"], "Interval": "1s"})
    refused("HOST:PORT/SERVICE", Check={"GRPC": "127.0.0.1/health", "Interval": "1s"})
    refused("only one of", Check={**web, "GRPC": gateway.address})
    refused("host name", Check={**web, "TLSServerName": "a/b"})
    refused("mesh", Connect={"SidecarService": {}})
    refused("reserved", ID="consul")
    refused("reserved", Check={"CheckID": "serfHealth", **TTL})
    refused("twice", Checks=[{"CheckID": "a", **TTL}] * 2)
    refused("at most 4096", Checks=[TTL] * 4097)
    put(gateway, "check/deregister/serfHealth")
    put(gateway, "service/deregister/consul")
    equal(contents(gateway), before)


main(globals())
