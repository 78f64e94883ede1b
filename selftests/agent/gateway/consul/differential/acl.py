#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Give Consul and two gateways the same random policies, and compare what their tokens may do."""
import argparse
import itertools
import json
import re
import sys
from collections import Counter
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import dns.message
import dns.query

sys.path.append(str(Path(__file__).resolve().parents[1]))
sys.path.append(str(Path(__file__).resolve().parents[4] / "lib"))
import selftest
from compare import UUID, is_json
from servers import PATIENCE, SANITIZED, Agent, Consul, Gateways, Response, exchange, isolate
from testing import SEED, cleanup, draw

MASTER, SECRET, ACCESSOR, OTHER = (f"{digit * 8}-0000-0000-0000-000000000000" for digit in "abcd")
ANONYMOUS, MANAGEMENT = (f"00000000-0000-0000-0000-00000000000{digit}" for digit in "21")
KEYS = ["a", "a/", "a/b", "a/b/c", "a/c", "ab", "b/a"]
NODES, SERVICES = ["far", "far2", "near"], ["web", "web2", "db"]
NAMES = {"key": KEYS, "service": [*SERVICES, "web-own"], "node": [*NODES, "node1"],
         "session": NODES, "agent": ["node1", "no"], "event": ["a"], "query": ["a"]}
# Of an answer, these fields are compared. The other tests compare the rest.
FIELDS = {"Key", "Results", "Errors", "OpIndex", "KV", "Node", "Service", "Services", "ServiceName",
          "Checks", "CheckID", "Name", "What"}

EXPECTED = [("dns", 0), ("dns", 3), ("txn", 200), ("txn", 409),
            *itertools.product(("kv", "catalog", "session", "agent", "acl"), (200, 403))]

Request = tuple[str, str, Any]
seen: Counter[tuple[str, int]] = Counter()


class Master(Consul):
    def request(self, method: str, path: str, body: object = None,
                headers: Mapping[str, str] | None = None) -> Response:
        return super().request(method, path, body, {"X-Consul-Token": MASTER})

    def synced(self) -> bool:
        """It starts with legacy ACLs."""
        return super().synced() and self.request("GET", "/v1/acl/policies").status == 200


def rules() -> str:
    """In HCL or in JSON."""
    chosen: dict[str, Any] = {}
    lines = []
    for _ in range(draw.randrange(12)):
        kind = draw.choice([*NAMES, "key", "key", "service", "node"])
        name = draw.choice(NAMES[kind])
        level = draw.choice(["read", "write", "write", "deny", "list" if kind == "key" else "read"])
        if draw.random() < 0.6:
            kind, name = kind + "_prefix", name[:draw.randrange(len(name) + 1)]
        chosen.setdefault(kind, {})[name] = {"policy": level}
        lines.append(f'{kind} "{name}" {{\n  policy = "{level}"\n}}')
    for kind in draw.sample(["acl", "operator", "keyring"], draw.randrange(3)):
        chosen[kind] = draw.choice(["read", "write", "deny"])
        lines.append(f'{kind} = "{chosen[kind]}"')
    return json.dumps(chosen) if chosen and draw.random() < 0.3 else "\n".join(lines)


def registration(node: str, service: str, name: str = "") -> dict[str, Any]:
    return {"Node": node, "Address": f"127.1.0.{NODES.index(node) + 1}",
            "Service": {"ID": service, "Service": name or service},
            "Checks": [{"CheckID": service, "Name": "a", "ServiceID": service, "Status": "passing"}]}


def own(service: str, name: str = "") -> dict[str, Any]:
    """Consul copies these to the catalog some time later, so there they are not compared."""
    return {"ID": f"{service}-own", "Name": f"{name or service}-own",
            "Check": {"CheckID": f"{service}-own", "TTL": "1h"}}


def request() -> Request:
    key, node, service, other = map(draw.choice, (KEYS, NODES, SERVICES, SERVICES))
    prefix = key[:draw.randrange(len(key) + 1)]
    verbs = "set", "get", "delete", "check-not-exists", "check-session", "get-tree"
    steps = [{"KV": {"Verb": draw.choice(verbs), "Key": key}} for key in draw.sample(KEYS, 2)]
    reads = (f"kv/{key}", f"kv/{key}?raw", f"kv/{prefix}?recurse", f"kv/{prefix}?keys",
             f"kv/{prefix}?keys&separator=/", "catalog/nodes", "catalog/services",
             "catalog/datacenters", f"catalog/service/{service}", f"catalog/node/{node}",
             f"catalog/node-services/{node}", f"health/node/{node}", f"health/checks/{service}",
             f"health/service/{service}", "health/state/any", "session/list", f"session/node/{node}",
             f"session/info/<{node}>", "agent/self", "agent/members", "agent/services",
             "agent/checks", f"agent/service/{service}-own",
             f"agent/health/service/id/{service}-own", f"agent/health/service/name/{service}-own",
             "operator/raft/configuration", "status/leader", "acl/policies", "acl/tokens",
             "acl/token/self", f"acl/token/{ACCESSOR}", f"acl/policy/{MANAGEMENT}")
    writes: list[Request] = [
        ("PUT", f"kv/{key}", "v"), ("PUT", f"kv/{key}?cas=0", "v"), ("DELETE", f"kv/{key}", None),
        ("PUT", f"kv/{key}?release=<{node}>", "v"), ("DELETE", f"kv/{prefix}?recurse", None),
        ("PUT", "txn", steps), ("PUT", "txn", steps[:1]),
        ("PUT", "txn", [{"KV": {"Verb": "delete-tree", "Key": prefix}}]),
        ("PUT", "catalog/register", registration(node, service)),
        ("PUT", "catalog/register", registration(node, service, other)),
        ("PUT", "catalog/register", {**registration(node, service), "NodeMeta": {"k": other}}),
        ("PUT", "catalog/register", {**registration(node, service), "SkipNodeUpdate": True}),
        ("PUT", "catalog/register", {"Node": node, "SkipNodeUpdate": True, "Address": "127.1.0.9",
                                     "Check": {"Name": "disk", "Status": "passing"}}),
        ("PUT", "catalog/deregister", {"Node": node, "ServiceID": service}),
        ("PUT", "catalog/deregister", {"Node": node, "CheckID": draw.choice([service, "disk"])}),
        ("PUT", "catalog/deregister", {"Node": node}),
        ("PUT", "session/create", {"Node": node, "Checks": []}),
        ("PUT", f"session/renew/<{node}>", None), ("PUT", f"session/destroy/<{node}>", None),
        ("PUT", "agent/service/register", own(service)),
        ("PUT", "agent/service/register", own(service, other)),
        ("PUT", f"agent/service/deregister/{service}-own", None),
        ("PUT", f"agent/service/maintenance/{service}-own?enable=false", None),
        ("PUT", "agent/maintenance?enable=false", None),
        ("PUT", "agent/check/register", {"Name": "disk-own", "TTL": "1h"}),
        ("PUT", "agent/check/register",
         {"Name": f"{service}-own", "TTL": "1h", "ServiceID": f"{service}-own"}),
        ("PUT", f"agent/check/fail/{draw.choice([service, 'disk'])}-own", None),
        ("PUT", f"agent/check/deregister/{draw.choice([service, 'disk'])}-own", None),
        ("PUT", "agent/force-leave/nobody", None), ("DELETE", f"acl/token/{OTHER}", None)]
    return ("GET", draw.choice(reads), None) if draw.random() < 0.5 else draw.choice(writes)


def management() -> Iterator[Request]:
    """<policy> is the policy that was last created."""
    link = {"Policies": [{"Name": "p"}, {"ID": MANAGEMENT}, {"Name": "p"}]}
    token = {"AccessorID": ACCESSOR, "SecretID": SECRET, "Description": "d", **link}
    for body in ({"Name": "p", "Description": "d", "Rules": 'acl = "read"'}, {"Name": "p"},
                 {"Name": "P"}, {}, {"Name": "a b"}, {"Name": "q", "ID": OTHER},
                 *({"Name": "q", "Rules": text} for text in (
                     "key {", 'key "a" { policy = "all" }', 'key "a" {}', 'acl = "list"',
                     'node "a" { policy = "list" }', 'event "a" { policy = "x" }'))):
        yield "PUT", "acl/policy", body
    for body in (token, token, {"SecretID": SECRET}, {"SecretID": "x"}, {"AccessorID": "x"},
                 {"SecretID": MANAGEMENT}, {"Policies": [{"Name": "none"}]},
                 {"Policies": [{"ID": OTHER}]}, {"ServiceIdentities": [{"ServiceName": "A"}]},
                 {"ExpirationTime": "2001-01-01T00:00:00Z"}, {"ExpirationTTL": "-1h"},
                 {"Local": True, "ExpirationTTL": "1h", "ServiceIdentities": [{"ServiceName": "a"}]}):
        yield "PUT", "acl/token", body
    for body in ({"SecretID": OTHER}, {"AccessorID": OTHER}, {"Local": True},
                 {"ExpirationTime": "2100-01-01T00:00:00Z"}, {}, token):
        yield "PUT", f"acl/token/{ACCESSOR}", body
    yield from (
        ("PUT", f"acl/token/{ACCESSOR}/clone", {"Description": "e"}),
        ("PUT", f"acl/token/{OTHER}/clone", {}), ("PUT", f"acl/token/{OTHER}", {}),
        ("PUT", "acl/policy/<policy>", {"Name": "q", "Datacenters": ["dc2"]}),
        ("PUT", "acl/policy/<policy>", {"Name": "q", "ID": OTHER}),
        ("PUT", f"acl/policy/{OTHER}", {"Name": "r"}),
        ("PUT", f"acl/policy/{MANAGEMENT}", {"Name": "global-management", "Rules": ""}))
    for method in "GET", "DELETE", "GET":
        for path in ("policy/<policy>", f"token/{ACCESSOR}", f"token/{OTHER}", f"policy/{OTHER}",
                     f"token/{ANONYMOUS}", "token/x", "policy/x"):
            yield method, f"acl/{path}", None
        yield "GET", "acl/policies", None
    yield "DELETE", f"acl/policy/{MANAGEMENT}", None
    yield "PUT", "acl/bootstrap", None


def gist(value: Any, path: str) -> Any:
    """What rights decide about an answer."""
    if isinstance(value, list):
        items = [json.dumps(gist(item, path), sort_keys=True) for item in value
                 if "builtin/global-read-only" not in str(item)]    # Consul 1.7.3 lacks it
        return sorted(item for item in items if "node2" not in item and
                      (path.startswith("agent") or "-own" not in item))
    if not isinstance(value, dict):
        return UUID.sub("", value) if isinstance(value, str) else value
    if path.startswith("acl"):
        return {name: "" if name.endswith(("Index", "Time", "Hash")) else gist(inner, path)
                for name, inner in value.items() if name != "Rules" or MANAGEMENT not in path}
    if path in ("catalog/services", "agent/services", "agent/checks"):
        return gist(list(value), path)
    # In catalog/node alone, Consul applies service rules to the ID rather than the name.
    return {name: gist(inner, path) or None for name, inner in value.items()
            if name in FIELDS or name in SERVICES and inner["Service"] == name}


class Pair:
    def __init__(self, consul: Agent, gateways: list[Agent]) -> None:
        self.agents = [consul, *gateways]
        self.connections = [agent.connect() for agent in self.agents]
        self.ids: list[dict[str, str]] = [{}, {}]
        self.mismatches = 0
        self.policies: list[str] = []

    def compare(self, what: object, real: Any, ours: Any) -> None:
        if real != ours:
            self.mismatches += 1
            print("", f"MISMATCH {what}", f"consul {real}", f"ours   {ours}",
                  *map(ascii, self.policies), sep="\n# ", flush=True)

    def ask(self, token: str, method: str, path: str, body: Any = None, name: str = "") -> None:
        """The ID in the answer is <NAME> from then on."""
        results = []
        gateway = 1 if path.startswith("agent") else draw.randrange(1, len(self.agents))
        for ids, side in zip(self.ids, (0, gateway)):
            target = re.sub("<(.*)>", lambda match: ids.get(match[1], OTHER), path)
            answer = exchange(self.connections[side], method, f"/v1/{target}", body,
                              {"X-Consul-Token": token})
            if name and answer.status == 200:
                ids[name] = answer.json["ID"]
            # Only with ACLs does Consul mind if there is nothing to deregister.
            if "deregister/" in path and answer.body.startswith(b"Unknown "):
                answer.status = 200
            shown = is_json(answer) and not path.startswith(("status", "acl/tokens"))
            results.append((answer.status, gist(answer.json, path) if shown else None))
        # Both refuse to change a service that does not exist, but with different statuses.
        if re.match(b"ServiceID .* does not exist|No service reg", answer.body) and results[0][0] > 400:
            return
        seen[path.split("/")[0], results[0][0]] += 1
        self.compare((token[:1], method, path, body), *results)

    def settle(self) -> None:
        """After this, the mirror of each gateway has all changes."""
        for connection in self.connections[1:]:
            exchange(connection, "GET", "/v1/catalog/nodes", None, {"X-Consul-Token": MASTER})

    def look_up(self, name: str) -> None:
        query = dns.message.make_query(name, "A")
        answers = [dns.query.udp(query, "127.0.0.1", PATIENCE, agent.dns_port)
                   for agent in self.agents[:2]]
        seen["dns", answers[0].rcode()] += 1
        self.compare(name, *((answer.rcode(), sorted(str(record) for records in answer.answer
                                                     for record in records)) for answer in answers))

    def grant(self, number: int) -> None:
        self.policies = [rules() for _ in range(draw.randint(1, 3))]
        links = [{"Name": f"p{number}-{i}"} for i in range(len(self.policies))]
        for link, text in zip(links, self.policies):
            self.ask(MASTER, "PUT", "acl/policy", {
                **link, "Rules": text, "Datacenters": draw.choice([None] * 8 + [["dc1"], ["dc2"]])})
        identities = [{"ServiceName": draw.choice(SERVICES)}] if draw.random() < 0.2 else []
        self.policies.append(str(identities))
        for accessor in ACCESSOR, ANONYMOUS:
            self.ask(MASTER, "PUT", f"acl/token/{accessor}",
                     {"Policies": links, "ServiceIdentities": identities})

    def fill(self) -> None:
        self.ask(MASTER, "PUT", "txn", [{"KV": {"Verb": "set", "Key": key}} for key in KEYS])
        self.ask(MASTER, "PUT", "agent/check/register", {"Name": "disk-own", "TTL": "1h"})
        for node, service in zip(NODES, SERVICES):
            self.ask(MASTER, "PUT", "agent/service/register", own(service))
            for each in service, draw.choice(SERVICES):
                self.ask(MASTER, "PUT", "catalog/register", registration(node, each))
            self.ask(MASTER, "PUT", "session/create", {"Node": node, "Checks": []}, node)


def run(default: str, rounds: int) -> bool:
    consul = cleanup.enter_context(Master(primary_datacenter="dc1", acl={
        "enabled": True, "default_policy": default, "tokens": {"master": MASTER, "agent": MASTER}}))
    gateways: list[Agent] = list(cleanup.enter_context(
        Gateways(2, f"ACLDefaultPolicy = {default}", program=SANITIZED)))
    gateways[0].ok("PUT", "/v1/acl/bootstrap", {"BootstrapSecret": MASTER})
    pair = Pair(consul, gateways)
    for method, path, body in management():
        pair.ask(MASTER, method, path, body, "policy" * (path == "acl/policy"))
    pair.ask(OTHER, "GET", "kv/a")
    pair.ask(MASTER, "PUT", "acl/token", {"AccessorID": ACCESSOR, "SecretID": SECRET})
    for number in range(rounds):
        pair.fill()
        pair.grant(number)
        pair.settle()
        for name in (*(f"{name}.service" for name in SERVICES), *(f"{name}.node" for name in NODES)):
            pair.look_up(f"{name}.consul")
        for _ in range(60):
            pair.ask(draw.choice([SECRET, SECRET, ""]), *request())
    return not pair.mismatches


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rounds", type=int, nargs="?", default=6)
    rounds = parser.parse_args().rounds
    isolate()
    print(f"# PAXOS_SEED={SEED}")
    verdicts: dict[str, bool] = {}
    for default in "deny", "allow":
        with cleanup:
            verdicts[f"with the default {default}, tokens may do the same"] = run(default, rounds)
    verdicts["each area allowed and refused something"] = all(seen[each] for each in EXPECTED)
    for name, good in verdicts.items():
        selftest.report(good, name)
    selftest.finish()


main()
