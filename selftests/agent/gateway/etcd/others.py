#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
"""A client that must be served, whatever others do.

usage: others.py PORT put-and-get COUNT    put a large value and get it, COUNT times
       others.py PORT watch COUNT          the same, while another one watches COUNT times
"""
import os
import queue
import sys

import etcd3
import grpc
from etcd3 import etcdrpc

port, what, count = int(sys.argv[1]), sys.argv[2], int(sys.argv[3])
client = etcd3.client(host="localhost", port=port, timeout=30)


def put_and_get(times, size):
    for i in range(times):
        value = b"%08d" % i + b"x" * size
        client.put("large", value)
        assert client.get("large")[0] == value


def requests(to_send):
    """Until None: a client that ends its side ends its watches."""
    while True:
        request = to_send.get()
        if request is None:
            return
        yield request


if what == "put-and-get":
    put_and_get(count, 30000)
else:
    to_send = queue.Queue()
    channel = grpc.insecure_channel(f"localhost:{port}")
    answers = etcdrpc.WatchStub(channel).Watch(requests(to_send))
    for i in range(count):
        create = etcdrpc.WatchCreateRequest(key=b"watched")
        to_send.put(etcdrpc.WatchRequest(create_request=create))
    put_and_get(100, 100)
    ids = set()
    while len(ids) < count:
        answer = next(answers)
        assert answer.created and not answer.canceled, answer
        ids.add(answer.watch_id)
    client.put("watched", "x")
    put_and_get(100, 100)
    # Each of them is told, once.
    while ids:
        answer = next(answers)
        assert [e.kv.value for e in answer.events] == [b"x"], answer
        ids.remove(answer.watch_id)
    to_send.put(None)
os._exit(0)  # see ../grpcio.py
