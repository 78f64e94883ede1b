# SPDX-License-Identifier: GPL-2.0
"""Expressions for ?filter, with results that catalog_compared.py confirms on Consul."""
from urllib.parse import quote

from catalog import register
from servers import Agent

# The nodes whose instances of web each one selects.
SELECTED = {
    "Service.Meta.v == 1": "a", "Service.Meta.v != 1": "bc", 'Service.Meta.v == ""': "",
    'Service.Meta["a-b"] == ""': "a", '"1" not in Service.Meta.v': "b", "v in Service.Meta": "ac",
    "Service.Meta is empty": "b", "Service.Tags is not empty": "ac", "y in Service.Tags": "c",
    "Service.Tags contains yy": "a", "Service.Tags not contains yy": "bc",
    "Service.Port == 80": "a", 'Service.Port != "0x50"': "bc", "Service.Weights.Passing == 1": "abc",
    "Service.EnableTagOverride == true": "c", "Service.Connect.Native == F": "abc",
    'Service.Kind == ""': "abc", "Service.Proxy.Upstreams.Datacenter != x": "",
    "Service.TaggedAddresses.lan.Port == 1": "a", "Service.TaggedAddresses.lan.Port != 1": "bc",
    "Checks.Status == passing": "ac", "Checks.Status != passing": "a", "Checks is empty": "b",
    "not Checks.Status == critical": "bc", "x not in Checks.ServiceTags": "ac",
    r'Checks.Output == "\u00e9\x41\102\n\U0001f511"': "c", 'Node["Node"]==`b`': "b",
    r"Node.Node matches `(?i)^[AB]\d*$`": "ab", 'Node.Node not matches "a|c"': "b",
    "Node.Node == a or Node.Node == b and Service.Port == 0": "ab",
    "(Node.Node == a or Node.Node == b) and Service.Port == 0": "b",
    " not Node.Node == a and not not ( Node.Node != b ) ": "c",
}
INVALID = (" ", "Node.Node ==", "Node.Node", "Node.Nope == 1", "node.Node == a", "Node is empty",
           "Service.Tags == x", "Service.Port == x", "8 in Service.Port", "x in Checks",
           "Service.EnableTagOverride == 2", 'Node.Node matches "("', r'Node.Node == "\d"',
           'Node.Node == "a', "(Node.Node == a", "Node.Node == a)", "Node.Node == a and",
           "Node.Node.x == a", 'Node["Node" == a', "Node.Node is full")
# One for each other endpoint, which accepts some of its items.
ELSEWHERE = {"catalog/nodes": "Meta.rack == 1", "catalog/service/web": "y in ServiceTags",
             "catalog/node/a": "Service == db", "catalog/node-services/a": "Port == 80",
             "health/node/a": "Name == d", "health/checks/web": "Node != a",
             "health/state/any": "Status == critical"}


def fill(server: Agent) -> None:
    register(server, "a", NodeMeta={"rack": "1"}, Service={
        "Service": "web", "Port": 80, "Tags": ["x", "yy"], "Meta": {"v": "1", "a-b": ""},
        "TaggedAddresses": {"lan": {"Address": "::1", "Port": 1}}},
        Checks=[{"Name": "c", "ServiceID": "web", "Status": "passing"}, {"Name": "d"}])
    register(server, "a", SkipNodeUpdate=True, Service={"Service": "db"})
    register(server, "b", Service={"Service": "web"})
    register(server, "c", Service={
        "Service": "web", "Tags": ["y"], "Meta": {"v": "10"}, "EnableTagOverride": True},
        Check={"Name": "c", "ServiceID": "web", "Status": "passing", "Output": "éAB\n\U0001f511"})


def filtered(path: str, expression: str) -> str:
    return f"/v1/{path}?filter={quote(expression)}"


def check_expressions(server: Agent) -> None:
    for expression, nodes in SELECTED.items():
        found = server.ok("GET", filtered("health/service/web", expression))
        assert [entry["Node"]["Node"] for entry in found] == list(nodes), (expression, found)
    for expression in INVALID:
        answer = server.request("GET", filtered("health/service/web", expression))
        assert answer.status == 500 and b"boolean expression" in answer.body, (expression, answer)
