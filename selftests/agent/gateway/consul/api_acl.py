#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Tokens and policies. differential/acl.py checks what each rule allows."""
import json
import os
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import dns.message
import dns.query

from cases import cleanup, equal, main, start, together, until
from clients import client, frozen, members
from keys import METRICS, QUIET, background, metric, op
from local import put_as_nobody
from servers import PATIENCE
import pki

DENY, ALLOW = "ACLDefaultPolicy = deny", "ACLDefaultPolicy = allow"
ROOT, OTHER = (f"{digit * 8}-0000-0000-0000-000000000000" for digit in "ab")
ANONYMOUS = "00000000-0000-0000-0000-000000000002"


def ask(gateway, secret, method, path, body=None):
    return gateway.request(method, f"/v1/{path}", body, {"X-Consul-Token": secret})


def root(gateway, method, path, body=None):
    response = ask(gateway, ROOT, method, path, body)
    assert response.status == 200, response
    return response.json


def cluster(count=1, *lines):
    gateways = start(count, *lines or (DENY,), METRICS, QUIET)
    gateways[0].ok("PUT", "/v1/acl/bootstrap", {"BootstrapSecret": ROOT})
    return gateways


def rule(kind, name, level):
    return f'{kind} "{name}" {{ policy = "{level}" }}\n'


def grant(gateway, name, rules, **fields):
    root(gateway, "PUT", "acl/policy", {"Name": name, "Rules": rules})
    return root(gateway, "PUT", "acl/token", {"Policies": [{"Name": name}], **fields})


def rewrite(gateway, token, rules):
    link, = token["Policies"]
    root(gateway, "PUT", f"acl/policy/{link['ID']}", {"Name": link["Name"], "Rules": rules})


def revoke(gateway, token):
    root(gateway, "DELETE", f"acl/token/{token['AccessorID']}")


def blocked(gateway, secret, path):
    before = metric(gateway, "blocking_queries")
    index = ask(gateway, secret, "GET", path).index
    response = background(gateway, "GET", f"/v1/{path}&index={index}&token={secret}")
    until(lambda: metric(gateway, "blocking_queries") > before)
    return response


def stall_feed(gateway, other):
    gateway.fault("held watch 100")
    # The watch that already waits is not held.
    waiting = blocked(gateway, ROOT, "kv/wake?")
    root(other, "PUT", "kv/wake", "")
    waiting.result()


def addresses(gateway, name, kind="A"):
    response = dns.query.udp(dns.message.make_query(name, kind), "127.0.0.1", PATIENCE,
                             gateway.dns_port)
    return sorted(str(record) for records in response.answer for record in records)


def reconfigure(gateway, *lines):
    """Restart it with LINES as its only settings for access."""
    kept = [line for line in gateway.config.read_text().splitlines()
            if not line.startswith(("ACL", "TokenFile", "Datacenter"))]
    gateway.config.write_text("\n".join([*kept, *lines, ""]))
    gateway.stop()
    gateway.start(healthy=False)


def mode(gateway):
    return gateway.paxosctl("kv", "get", "--prefix", "consul/acl/mode").split()[1:]


def set_mode(gateway, name):
    gateway.paxosctl("kv", "put", "--reserved", "consul/acl/mode", name)


def status(gateway, secret="", path="kv/vault"):
    return ask(gateway, secret, "GET", path).status


def test_a_running_gateway_and_its_client_follow_the_stored_mode():
    gateway, bare = members(2, QUIET, "AllowSnapshot = yes")
    outside = client([bare])
    bare.ok("PUT", "/v1/kv/vault", "key")
    waiting = blocked(bare, "", "kv/vault?")
    reconfigure(gateway, DENY)
    equal(until(lambda: mode(gateway)), ["deny"])
    equal(waiting.result().status, 403)
    gateway.ok("PUT", "/v1/acl/bootstrap", {"BootstrapSecret": ROOT})
    for host in bare, outside:
        equal([status(host, "", path) for path in ("kv/vault", "kv/vault?stale", "snapshot")],
              [403] * 3)
        equal(ask(host, "", "DELETE", "kv/?recurse").status, 403)
        equal(addresses(host, "node2.node.consul"), [])
        equal(status(host, ROOT), 200)
    # Neither a line nor the store alone can loosen it.
    set_mode(bare, "off")
    until(lambda: mode(bare) == ["deny"])
    reconfigure(gateway, ALLOW)
    equal([status(gateway), status(bare)], [403, 403])
    set_mode(bare, "allow")
    until(lambda: status(gateway) == status(bare) == 200)
    equal(status(bare, OTHER), 403)
    reconfigure(gateway)
    set_mode(bare, "off")
    until(lambda: status(bare, OTHER) == 200)
    set_mode(bare, "of")
    until(lambda: status(bare) == 403)


def test_a_gateway_that_cannot_read_the_mode_serves_nothing():
    gateway, bare = start(2, METRICS, QUIET)
    stall_feed(bare, gateway)
    reconfigure(gateway, DENY)
    until(lambda: mode(gateway))
    time.sleep(0.5)
    late = [background(bare, method, f"/v1/kv/wake{query}")
            for method, query in (("GET", ""), ("GET", "?stale"), ("DELETE", ""))]
    time.sleep(0.1)
    bare.fault("none", "release")
    equal([each.result().status for each in late], [403] * 3)
    bare.stop()
    hits = bare.fault("held get 100")
    starting = ThreadPoolExecutor(1).submit(bare.start, healthy=False)
    until(lambda: bare.fault() > hits)
    early = background(bare, "DELETE", "/v1/kv/wake")
    time.sleep(0.1)
    bare.fault("none", "release")
    starting.result()
    equal(early.result().status, 403)


def test_acls_without_a_stored_mode_mean_deny_until_a_host_knows_better():
    gateway, = cluster(1, ALLOW, "Datacenter = east")
    root(gateway, "PUT", "kv/vault", "key")
    root(gateway, "PUT", "acl/policy", {"Name": "a", "Datacenters": ["east"],
                                        "Rules": rule("key", "vault", "deny")})
    secret = root(gateway, "PUT", "acl/token", {"Policies": [{"Name": "a"}]})["SecretID"]
    reconfigure(gateway)
    equal([status(gateway), status(gateway, secret)], [200, 403])
    gateway.paxosctl("kv", "del", "--reserved", "--prefix", "consul/acl/mode")
    reconfigure(gateway)
    equal([status(gateway), status(gateway, ROOT), mode(gateway)], [403, 200, []])
    reconfigure(gateway, ALLOW)
    equal([status(gateway), until(lambda: mode(gateway))], [200, ["allow"]])


def test_token_files_and_client_certificates_protect_the_other_hosts_too():
    Path("write").write_text(ROOT)
    gateway, bare = start(2, QUIET)
    reconfigure(gateway, f"TokenFile = {Path.cwd()}/write")
    until(lambda: status(bare) == 403)
    equal(addresses(bare, "node2.node.consul"), ["127.0.0.2"])
    # So that DNS goes on when the ACLs are turned on.
    root(gateway, "PUT", "acl/policy", {"Name": "dns", "Rules": rule("node_prefix", "", "read")})
    root(gateway, "PUT", f"acl/token/{ANONYMOUS}", {"Policies": [{"Name": "dns"}]})
    equal(status(bare, "", "catalog/nodes"), 403)
    gateway.stop()
    set_mode(bare, "off")
    until(lambda: status(bare) == 404)
    pki.issue("ca", "authority")
    pki.issue("server", "server", "ca")
    gateway.config.write_text(gateway.config.read_text().replace("Listen = ", "Listen = https://", 1))
    reconfigure(gateway, f"ClientCA = {Path.cwd()}/ca.pem", f"Certificate = {Path.cwd()}/server.pem",
                f"PrivateKey = {Path.cwd()}/server.key")
    until(lambda: b"client certificate" in ask(bare, "", "GET", "kv/vault").body)


def test_one_bootstrap_wins_and_paxosctl_allows_another():
    gateways = start(3, DENY)
    answers = together(*(lambda each=each: ask(each, OTHER, "PUT", "acl/bootstrap")
                         for each in gateways))
    equal(sorted(answer.status for answer in answers), [200, 403, 403])
    equal(until(lambda: gateways[0].log().count("bootstrap is open")), 1)
    gateways[0].paxosctl("kv", "del", "--reserved", "consul/acl/bootstrap")
    until(lambda: gateways[0].log().count("bootstrap is open") == 2)
    secret = gateways[1].ok("PUT", "/v1/acl/bootstrap")["SecretID"]
    gateways[2].restart()
    equal(len(ask(gateways[2], secret, "GET", "acl/tokens").json), 3)
    assert "bootstrap is open" not in gateways[2].log()


def test_only_root_bootstraps_a_store_that_is_in_use():
    def refused(host):
        answer = put_as_nobody(host, "acl/bootstrap", {})
        assert answer.endswith(" 403") and "as root" in answer, answer

    if os.getuid():
        return print("# needs root")
    gateway, = members(1, ALLOW, QUIET)
    gateway.ok("PUT", "/v1/kv/vault", "key")
    refused(gateway)
    # The member cannot see who has called a client.
    refused(client([gateway]))
    # The kernel shows a closed socket as root's.
    with frozen(gateway):
        os.seteuid(65534)
        try:
            with socket.create_connection(("127.0.0.1", gateway.port), PATIENCE) as gone:
                gone.sendall(b"PUT /v1/acl/bootstrap HTTP/1.0\r\n\r\n")
        finally:
            os.seteuid(0)
    gateway.ok("DELETE", "/v1/kv/vault")
    gateway.ok("PUT", "/v1/agent/service/register", {"Name": "web"})
    refused(gateway)
    gateway.ok("PUT", "/v1/acl/bootstrap")
    gateway, = start(1, DENY, QUIET)
    assert put_as_nobody(gateway, "acl/bootstrap", {}).endswith(" 200")
    gateway.paxosctl("kv", "del", "--reserved", "--prefix", "consul/acl/")
    gateway.begin_history()
    gateway.restart()
    refused(gateway)
    gateway.ok("PUT", "/v1/acl/bootstrap")


def test_a_nodes_services_are_filtered_by_name_and_not_by_id():
    gateway, = cluster()
    for service in {"ID": "web", "Service": "db"}, {"ID": "db", "Service": "web"}:
        root(gateway, "PUT", "catalog/register",
             {"Node": "far", "Address": "127.1.0.1", "Service": service})
    token = grant(gateway, "web", rule("node", "far", "read") + rule("service", "web", "read"))
    equal(list(ask(gateway, token["SecretID"], "GET", "catalog/node/far").json["Services"]), ["db"])


def test_revocation_ends_the_queries_that_wait():
    gateway, other = cluster(2)
    root(other, "PUT", "kv/a/1", "")
    reads = rule("key_prefix", "a", "read") + rule("node_prefix", "", "read")
    lost, narrowed, kept = (grant(other, name, reads) for name in ("lost", "narrowed", "kept"))
    waiting = [[blocked(gateway, token["SecretID"], path)
                for path in ("kv/a/1?", "kv/a?recurse", "catalog/nodes?")]
               for token in (lost, narrowed, kept)]
    revoke(other, lost)
    equal([(each.result().status, each.result().body) for each in waiting[0]],
          [(403, b"ACL not found")] * 3)
    rewrite(other, narrowed, "")
    equal([(each.result().status, each.result().body) for each in waiting[1]],
          [(403, b"Permission denied"), (404, b""), (200, b"[]")])
    root(other, "PUT", "kv/a/1", "new")
    equal([each.result().json[0]["Value"] for each in waiting[2][:2]], ["bmV3"] * 2)


def test_a_mirror_that_lags_neither_delays_a_revocation_nor_refuses_a_new_token():
    gateway, other = cluster(2)
    old = grant(other, "old", rule("key", "a", "write"))
    root(other, "PUT", "kv/a", "")
    index = ask(gateway, old["SecretID"], "GET", "kv/a").index
    waiting = background(gateway, "GET", f"/v1/kv/a?index={index}&wait=1s&token={old['SecretID']}")
    until(lambda: metric(gateway, "blocking_queries"))
    stall_feed(gateway, other)
    revoke(other, old)
    root(other, "PUT", "kv/a", "secret")
    new = grant(other, "new", rule("key", "a", "write"))
    first = background(gateway, "PUT", f"/v1/kv/a?token={new['SecretID']}", "new")
    time.sleep(1)
    second = background(gateway, "PUT", f"/v1/kv/a?token={old['SecretID']}", "old")
    late = [background(gateway, "GET", f"/v1/kv/a?{mode}&token={old['SecretID']}")
            for mode in ("stale", "max_stale=0s&consistent")]
    time.sleep(0.2)
    gateway.fault("none", "release")
    equal([each.result().status for each in (waiting, first, second, *late)],
          [403, 200, 403, 403, 403])
    equal(ask(other, ROOT, "GET", "kv/a?raw").body, b"new")


def test_without_a_quorum_stale_reads_keep_their_rights():
    gateway, *_ = cluster(3)
    secret = grant(gateway, "a", rule("key", "a", "read"))["SecretID"]
    root(gateway, "PUT", "kv/a", "")
    gateway.fault("cut")
    time.sleep(0.6)
    equal([ask(gateway, secret, "GET", path).status
           for path in ("kv/a?stale", "kv/b?stale", "agent/services")], [200, 403, 200])
    gateway.fault("heal")


def test_an_answer_is_shared_only_among_equal_rights():
    gateway, = cluster()
    secrets = {name: grant(gateway, name, rule("key_prefix", f"x/{name}", "read"))["SecretID"]
               for name in "ab"}
    root(gateway, "PUT", "kv/x/b", bytes(10000))
    for number in range(20):
        root(gateway, "PUT", f"kv/x/a{number}", bytes(400000))
    # The answer is kept while this client does not read it.
    slow = cleanup.enter_context(socket.create_connection(("127.0.0.1", gateway.port), PATIENCE))
    slow.sendall(f"GET /v1/kv/x?recurse&token={secrets['a']} HTTP/1.0\r\n\r\n".encode())
    assert b" 200 " in slow.recv(20)
    before = metric(gateway, "answers_built_total")
    equal([len(ask(gateway, secrets[name], "GET", "kv/x?recurse").json) for name in "ab"], [20, 1])
    equal(metric(gateway, "answers_built_total") - before, 1)


def test_dns_and_requests_without_a_token_use_the_default_token():
    Path("default").write_text(OTHER)
    gateway, = cluster(1, DENY, f"DefaultTokenFile = {Path.cwd()}/default")
    for number in "12":
        root(gateway, "PUT", "catalog/register", {
            "Node": f"n{number}", "Address": f"127.1.0.{number}", "Service": {"Service": "web"}})
    equal(gateway.request("GET", "/v1/catalog/nodes").status, 403)
    equal(addresses(gateway, "web.service.consul"), [])
    token = grant(gateway, "one", rule("service", "web", "read") + rule("node", "n1", "read"),
                  SecretID=OTHER)
    equal([node["Node"] for node in gateway.ok("GET", "/v1/catalog/nodes")], ["n1"])
    equal([addresses(gateway, f"{number}.0.1.127.in-addr.arpa", "PTR") for number in "12"],
          [["n1.node.dc1.consul."], []])
    equal(addresses(gateway, "web.service.consul"), ["127.1.0.1"])
    root(gateway, "PUT", f"acl/token/{token['AccessorID']}",
         {"NodeIdentities": [{"NodeName": "n2", "Datacenter": "dc1"}]})
    equal(addresses(gateway, "web.service.consul"), ["127.1.0.2"])
    equal(gateway.ok("GET", "/v1/acl/token/self")["SecretID"], "<hidden>")


def test_a_public_host_name_needs_a_token_of_its_own():
    Path("default").write_text(ROOT)
    for lines in (DENY,), (ALLOW,), (DENY, f"DefaultTokenFile = {Path.cwd()}/default"):
        gateway, = cluster(1, *lines)
        for secret, status in ("", 403), ("anonymous", 403), (ROOT, 200):
            equal(gateway.request("GET", "/v1/catalog/nodes", headers={
                "Host": "consul.example:8500", "X-Consul-Token": secret}).status, status)


def test_the_token_of_a_service_has_no_say_about_its_node():
    gateway, = cluster()
    root(gateway, "PUT", "catalog/register", {"Node": "n", "Address": "a", "NodeMeta": {"k": "v"},
                                              "Service": {"Service": "web"}})
    secret = grant(gateway, "web", rule("service", "web", "write"))["SecretID"]
    for check, status in (("serfHealth", 403), ("_node_maintenance", 403),
                          ("_service_maintenance:db", 403), ("_service_maintenance:web", 200)):
        equal(ask(gateway, secret, "PUT", "catalog/register", {
            "Node": "n", "SkipNodeUpdate": True,
            "Check": {"CheckID": check, "ServiceID": "web"}}).status, status)
    equal(ask(gateway, secret, "GET", "catalog/services?node-meta=k:v").json, {})


def test_tokens_from_files_keep_their_meaning():
    read = "read-0123456789abcdef"
    Path("write").write_text(ROOT)
    Path("read").write_text(read)
    gateway, = start(1, DENY, f"TokenFile = {Path.cwd()}/write",
                     f"ReadOnlyTokenFile = {Path.cwd()}/read")
    for secret in "", OTHER, read:
        equal(ask(gateway, secret, "PUT", "acl/bootstrap").status, 403)
        equal(ask(gateway, secret, "PUT", "kv/a").status, 403)
    token = grant(gateway, "a", "")
    root(gateway, "PUT", "kv/a", "")
    equal(ask(gateway, read, "PUT", "txn", [op("get", "a"), op("check-not-exists", "b")]).status, 200)
    equal(ask(gateway, read, "GET", f"acl/token/{token['AccessorID']}").json["SecretID"], "<hidden>")
    assert token["SecretID"].encode() not in ask(gateway, read, "GET", "acl/tokens").body
    assert "bootstrap is open" not in gateway.log()
    # Otherwise anyone could bootstrap once the files are gone.
    equal(ask(gateway, ROOT, "PUT", "acl/bootstrap").status, 403)


def test_secrets_need_the_right_to_write_acls():
    gateway, = cluster(1, ALLOW, "AllowSnapshot = yes")
    reader = grant(gateway, "a", 'acl = "read"\noperator = "write"')["SecretID"]
    equal([ask(gateway, secret, "GET", "snapshot").body for secret in ("", reader)],
          [b"Permission denied"] * 2)


def test_only_writers_see_the_secrets_of_a_definition():
    gateway, = cluster()
    definition = {"HTTP": "http://me:secret@a/b?secret", "Header": {"A": ["secret"]}, "Body": "secret"}
    root(gateway, "PUT", "catalog/register", {"Node": "far", "Address": "a",
                                              "Check": {"Name": "c", "Definition": definition}})
    for level, shown in ("read", {"HTTP": "http://a/b"}), ("write", definition):
        secret = grant(gateway, level, rule("node", "far", level))["SecretID"]
        for path in "health/node/far", "health/state/any":
            equal(ask(gateway, secret, "GET", path).json[0]["Definition"], shown)


def test_users_cannot_fetch_the_checks_of_a_client():
    if os.getuid():
        return print("# needs root")
    gateway, = members(1, QUIET)
    host = client([gateway])
    host.ok("PUT", "/v1/agent/check/register", {
        "Name": "c", "HTTP": f"http://me:secret@{gateway.address}/", "Interval": "1h"})
    # The kernel does not say who owns a socket that is bound to a device.
    for each, *options in [gateway], [host], [gateway, "--interface", "lo"]:
        answer = put_as_nobody(each, f"paxos/commit/{host.node}", {
            "Client": "127.0.0.1", "Datacenter": "dc1", "Domain": "consul", "Changes": {}}, *options)
        assert answer.endswith(" 403") and "secret" not in answer, answer


def test_another_spelling_of_a_node_gives_no_rights_to_it():
    gateway, = cluster(1, ALLOW)
    root(gateway, "PUT", "catalog/register", {"Node": "db", "Address": "127.1.0.1",
                                              "Check": {"Name": "up"}})
    secret = grant(gateway, "a", rule("node", "db", "deny") + rule("session", "db", "deny"))["SecretID"]
    for path, body in (("catalog/register", {"Address": "127.1.0.2"}), ("catalog/deregister", {}),
                       ("catalog/register", {"SkipNodeUpdate": True, "Check": {"Name": "new"}}),
                       ("catalog/register", {"SkipNodeUpdate": True, "Service": {"Service": "a"},
                                             "Check": {"Name": "up", "ServiceID": "a"}}),
                       ("session/create", {"Checks": []})):
        equal((body, ask(gateway, secret, "PUT", path, {"Node": "DB", **body}).status), (body, 403))
    root(gateway, "PUT", "catalog/register", {"Node": "DB", "SkipNodeUpdate": True,
                                              "Service": {"Service": "a"}, "Check": {"Name": "b"}})
    equal([ask(gateway, secret, "GET", path).json for path in ("catalog/service/a", "health/node/db")],
          [[], []])


def test_a_token_expires():
    gateway, = cluster()
    later = grant(gateway, "a", "", ExpirationTime="2100-01-01T01:00:00.25+01:00")
    equal(later["ExpirationTime"], "2100-01-01T00:00:00.250Z")
    soon = root(gateway, "PUT", "acl/token", {"ExpirationTTL": "1ms", "SecretID": OTHER})
    until(lambda: ask(gateway, OTHER, "GET", "acl/token/self").status == 403)
    assert soon["AccessorID"] not in str(root(gateway, "GET", "acl/tokens"))
    # New tokens remove expired ones whose IDs begin like their own.
    root(gateway, "PUT", "acl/token", {"AccessorID": soon["AccessorID"][:2] + OTHER[2:]})
    equal(metric(gateway, 'records{kind="token"}'), 3)


def test_policies_are_read_as_people_write_them():
    gateway, = cluster()
    token = grant(gateway, "a", "")
    for rules in ('\ufeff# Vault\r\nkey_prefix "é/" {\r\n\tpolicy = "write" // all\r\n}\r\n',
                  'key_prefix "é/" {\r\tpolicy = "write"\r}\r# the end\r',
                  'key_prefix = { "é/" = { Policy = "write" } }\nmesh = "write"\nacl = ""',
                  'key_prefix "é/" { policy = "write" }\n'
                  'service "a" { policy = "read", intentions = "write" }',
                  '\ufeff {"key_prefix": [{"é/": [{"policy": "write"}]}]}'):
        rewrite(gateway, token, rules)
        equal([ask(gateway, token["SecretID"], "PUT", f"kv/{key}").status
               for key in ("%C3%A9/a", "e/a")], [200, 403])


def test_a_stored_policy_with_hidden_rules_grants_nothing():
    gateway, = cluster()
    rules = rule("key_prefix", "", "write")
    token = grant(gateway, "old", rules)
    link, = token["Policies"]
    hidden = rules + "# but\r" + rule("key", "a", "deny")
    gateway.paxosctl("kv", "put", "--reserved", f"consul/acl/policy/{link['ID']}",
                     json.dumps({**link, "Rules": hidden}))
    until(lambda: ask(gateway, token["SecretID"], "PUT", "kv/a").status == 403)
    equal(ask(gateway, token["SecretID"], "PUT", "kv/b").status, 403)
    equal(until(lambda: gateway.log().count(f"policy {link['ID']}")), 1)
    rewrite(gateway, token, hidden.replace("\r", "\n"))
    equal([ask(gateway, token["SecretID"], "PUT", f"kv/{key}").status for key in "ab"], [403, 200])


def test_what_is_wrong_or_missing_is_explained():
    gateway, = cluster()
    for status, cause, path, body in (
            (500, "key_prefx", "policy", {"Rules": rule("key_prefx", "", "deny")}),
            (500, "line 2", "policy", {"Rules": 'acl = "read"\nkey "a" }'}),
            (500, "blanks", "policy", {"Rules": 'acl\u00a0= "read"'}),
            (500, "duplicate", "policy", {"Rules": '{"key": {}, "key": {}}'}),
            (500, "sentinel", "policy", {"Rules": 'key "a" { policy = "read", sentinel {} }'}),
            (500, "LF or CRLF", "policy", {"Rules": '# none\racl = "deny"\r'}),
            (500, "LF or CRLF", "policy", {"Rules": 'acl = "read"\r\n// a\u2028acl = "deny"'}),
            (500, "another value", "policy", {"Rules": 'acl = "deny"\nacl = "write"'}),
            (500, "twice", "policy", {"Rules": 'key "a" { Policy = "deny" policy = "write" }'}),
            (500, "the form", "policy", {"Rules": 'key = "read"'}),
            (413, "byte limit", "policy", {"Rules": "#" * 32000}),
            (413, "at most 64", "token", {"Policies": [{"Name": "global-management"}] * 65}),
            (400, "must look like", "token", {"ExpirationTime": "tomorrow"}),
            (501, "Roles", "token", {"Roles": [{"Name": "a"}]}),
            (501, "roles", "role", {}), (501, "legacy", "create", {})):
        response = ask(gateway, ROOT, "PUT", f"acl/{path}", {"Name": "a", **body})
        assert response.status == status and cause in response.body.decode(), response
    equal(start()[0].request("PUT", "/v1/acl/bootstrap").status, 401)


def test_the_builtin_policy_for_readers_reads_all_and_writes_nothing() -> None:
    gateway, = cluster()
    name, path = "builtin/global-read-only", f"acl/policy/{ANONYMOUS}"     # they share the ID
    equal([each["Name"] for each in root(gateway, "GET", "acl/policies")], ["global-management", name])
    policy = root(gateway, "GET", f"acl/policy/name/{name}")
    equal(root(gateway, "GET", path), policy)
    token = root(gateway, "PUT", "acl/token", {"Policies": [{"Name": name}]})
    secret = token["SecretID"]
    root(gateway, "PUT", "kv/a", "")
    for read in "kv/a", "catalog/nodes", "agent/self", "acl/policies", "operator/raft/configuration":
        assert ask(gateway, secret, "GET", read).json, read
    equal(ask(gateway, secret, "GET", f"acl/token/{token['AccessorID']}").json["SecretID"], "<hidden>")
    for write in "kv/a", "session/create", "acl/token", "agent/maintenance?enable=true":
        equal(ask(gateway, secret, "PUT", write, {}).status, 403)
    for method, body in ("DELETE", None), ("PUT", {"Name": "other", "Rules": 'acl = "write"'}):
        assert f"builtin {name} policy".encode() in ask(gateway, ROOT, method, path, body).body
    root(gateway, "PUT", path, {"Name": "readers", "Rules": policy["Rules"]})
    equal([each["Name"] for each in root(gateway, "GET", "acl/policies")], ["global-management", "readers"])
    equal([ask(gateway, secret, method, "kv/a").status for method in ("GET", "PUT")], [200, 403])
    equal(ask(gateway, ROOT, "PUT", "acl/policy", {"Name": name}).status, 500)
    equal(root(gateway, "PUT", path, {**policy, "Description": "ours"})["Name"], name)


def test_the_number_of_policies_is_limited():
    gateway, = cluster()
    ids = [f"{number:08}{OTHER[8:]}" for number in range(4999)]
    for first in range(0, len(ids), 250):
        gateway.paxosctl("kv", "txn", "--reserved", "then", *(
            word for each in ids[first:first + 250]
            for word in ("put", f"consul/acl/policy/{each}", json.dumps({"ID": each, "Name": each}))))
    last = root(gateway, "PUT", "acl/policy", {"Name": "last"})
    equal(ask(gateway, ROOT, "PUT", "acl/policy", {"Name": "more"}).status, 429)
    root(gateway, "PUT", f"acl/policy/{last['ID']}", {"Name": "renamed"})


main(globals())
