#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""No turn of the gateway's loop is long, however much its clients ask for.

usage: busy.py --full|--short

The short form has a tenth of the data and of the clients, and allows a tenth of the instructions.
"""
import http.client
import socket
import sys

from cases import cleanup, equal, main, start, until
from catalog import register
from keys import METRICS, QUIET, metric, op, put, run_all
from servers import PATIENCE, PROGRAM
from turns import PROMISED, Turns

SHARE = {"--full": 1, "--short": 10}[sys.argv.pop()]
RECORDS, CLIENTS = 5000 // SHARE, 200 // SHARE


def send(gateway, path, times=1):
    client = cleanup.enter_context(socket.create_connection(("127.0.0.1", gateway.port), PATIENCE))
    client.sendall(f"GET /v1/{path} HTTP/1.1\r\n\r\n".encode() * times)
    return client


def body(client):
    response = http.client.HTTPResponse(client)
    response.begin()
    equal(response.status, 200)
    return response.read()


def register_host(gateway, host, status):
    register(gateway, f"host{host}", Service={"Service": "app", "Tags": ["prod", "v1"]}, Checks=[
        {"Name": f"c{n}", "ServiceID": "app", "Status": "passing" if n else status,
         "Output": "HTTP GET http://127.0.0.1:8080/health: 200 OK Output: ok"} for n in range(25)])


def test_no_turn_is_long():
    gateway, other = start(2, METRICS, QUIET, program=PROGRAM)
    gateway.stop()
    for host in range(RECORDS // 25):
        register_host(other, host, "passing")
    run_all(other, [op("set", f"tree/{n}", bytes(300)) for n in range(RECORDS)])
    turns = Turns(gateway, PROMISED // SHARE)

    def watch(what, path, change):
        index = gateway.request("GET", f"/v1/{path}").index
        clients = [send(gateway, f"{path}&index={index}") for _ in range(CLIENTS)]
        until(lambda: metric(gateway, "blocking_queries") == CLIENTS)
        with turns.measure(f"{CLIENTS} blocking queries for {RECORDS} {what}"):
            change()
            equal({body(client) for client in clients}, {other.request("GET", f"/v1/{path}").body})

    watch("checks", "health/state/any?", lambda: register_host(other, 0, "critical"))
    watch("keys", "kv/tree/?recurse", lambda: put(other, "tree/0"))
    with turns.measure("four different lists at once"):
        for client in [send(gateway, path) for path in (
                "health/service/app", "health/checks/app", "health/state/any?filter=Name==x",
                "kv/?keys&pretty")]:
            body(client)
    with turns.measure(f"{RECORDS} pipelined requests"):
        client = send(gateway, "agent/self", RECORDS)
        client.sendall(b"GET / HTTP/1.1\r\nConnection: close\r\n\r\n")
        equal(client.makefile("rb").read().count(b"HTTP/1.1 200 OK"), RECORDS + 1)


main(globals())
