#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Large ranges from paxos-etcd on the fake kernel.

usage: lists.py [MIB]     the size of the large range (80). With 2048 or more, test the limits, too
"""
import base64
import json
import os
import random
import socket
import struct
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request
from pathlib import Path

import grpc
from etcd3 import etcdrpc

sys.path.append(str(Path(__file__).resolve().parents[2] / "lib"))
import selftest
from ports import free_port

MIB = 1 << 20
LARGE = int(sys.argv[1]) if len(sys.argv) > 1 else 80
SEED = int(os.environ.get("PAXOS_SEED", "1"))
PATIENCE = 300
DATA, HEADERS, RESET, SETTINGS, WINDOW = 0, 1, 3, 4, 8


def under(prefix, **fields):
    return etcdrpc.RangeRequest(key=prefix + b"/", range_end=prefix + b"0", **fields)


def fill(prefix, values):
    for i, value in enumerate(values):
        kv.Put(etcdrpc.PutRequest(key=b"%s/%05d" % (prefix, i), value=value))


def large_value(i):
    return b"%08d" % i * (MIB // 8)


def memory(field):
    with open(f"/proc/{gateway.pid}/status") as status:
        return next(int(line.split()[1]) for line in status if line.startswith(field)) / 1024


def compact():
    revision = kv.Put(etcdrpc.PutRequest(key=b"other")).header.revision
    kv.Compact(etcdrpc.CompactionRequest(revision=revision))


def refusal(request):
    try:
        kv.Range(request)
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.RESOURCE_EXHAUSTED, error
        return error.details()
    raise AssertionError("it was served")


def frame(kind, flags, stream, payload):
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload


def call(stream, method, request):
    headers = ((b":method", b"POST"), (b":path", b"/etcdserverpb.KV/" + method),
               (b"content-type", b"application/grpc"))
    block = b"".join(b"\0%c%s%c%s" % (len(name), name, len(value), value) for name, value in headers)
    message = request.SerializeToString()
    return (frame(HEADERS, 4, stream, block)
            + frame(DATA, 1, stream, struct.pack(">BI", 0, len(message)) + message))


class Reader:
    """A Range call over bare HTTP/2, which gets only as much as allow() lets it.

    MORE is further calls, which reach the gateway together with it and must succeed.
    """

    def __init__(self, request, more=b""):
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.input = self.socket.makefile("rb")
        self.body, self.trailers = bytearray(), None
        # No header table, so each header is spelled out, and no window yet.
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
                            + frame(SETTINGS, 0, 0, struct.pack(">HIHI", 1, 0, 4, 0))
                            + frame(WINDOW, 0, 0, struct.pack(">I", 1 << 30))
                            + call(1, b"Range", request) + more)

    def allow(self, size):
        """Read SIZE more bytes, or up to the trailers."""
        self.socket.sendall(frame(WINDOW, 0, 1, struct.pack(">I", size)))
        end = len(self.body) + size
        while self.trailers is None and len(self.body) < end:
            word, flags, stream = struct.unpack(">IBI", self.input.read(9))
            payload = self.input.read(word >> 8)
            assert word & 255 != RESET
            if word & 255 == DATA:
                self.body += payload
            elif word & 255 == HEADERS and flags & 1:
                assert stream == 1, payload
                self.trailers = payload

    def status(self):
        """The value of the first trailer. Huffman coding does not shorten one or two digits."""
        at = self.trailers.index(b"\0") + 1
        at += 1 + (self.trailers[at] & 127)
        return int(self.trailers[at + 1:at + 1 + self.trailers[at]])

    def announced(self):
        return struct.unpack(">BI", self.body[:5])[1]

    def close(self):
        self.input.close()
        self.socket.close()


def lists_of_every_shape_match_a_model():
    draw = random.Random(SEED)
    fill(b"mixed", (draw.randbytes(draw.choice((0, 10, 3000, 30000, 90000))) for _ in range(600)))
    pairs = [kv.Range(etcdrpc.RangeRequest(key=b"mixed/%05d" % i)).kvs[0] for i in range(600)]
    first = pairs[0].mod_revision
    for _ in range(30):
        start, end = draw.choice(((0, 600), (draw.randrange(600), draw.randrange(600))))
        request = etcdrpc.RangeRequest(
            key=b"mixed/%05d" % start, range_end=b"mixed/%05d" % end,
            limit=draw.choice((0, 1, draw.randrange(600), max(end - start, 0))),
            revision=draw.choice((0, first + draw.randrange(600))),
            keys_only=draw.random() < 0.2, serializable=draw.random() < 0.5)
        if draw.random() < 0.4:
            request.min_mod_revision = first + draw.randrange(300)
            request.max_create_revision = first + draw.randrange(600)
        there = [p for p in pairs[start:end] if p.mod_revision <= (request.revision or 1 << 62)]
        wanted = [p for p in there if request.min_mod_revision <= p.mod_revision
                  <= (request.max_create_revision or 1 << 62)]
        shown = wanted[:request.limit or None]
        response = kv.Range(request)
        assert response.header.revision == pairs[-1].mod_revision, request
        assert (response.count, response.more) == (len(there), len(shown) < len(wanted)), request
        assert [(p.key, p.value) for p in response.kvs] == [
            (p.key, b"" if request.keys_only else p.value) for p in shown], request


def a_large_range_takes_little_memory():
    fill(b"large", map(large_value, range(LARGE)))
    response = kv.Range(under(b"large", limit=2047))
    assert response.count == LARGE and len(response.kvs) == min(LARGE, 2047)
    assert all(pair.value == large_value(i) for i, pair in enumerate(response.kvs))
    print(f"# peak memory: {memory('VmHWM'):.0f} MiB")
    assert memory("VmHWM") < 64


def a_slow_reader_gets_one_revision():
    reader = Reader(under(b"large", limit=75))
    reader.allow(100)
    kv.Put(etcdrpc.PutRequest(key=b"large/00070", value=b"later"))
    kv.DeleteRange(etcdrpc.DeleteRangeRequest(key=b"large/00071"))
    while reader.trailers is None:
        reader.allow(3 * MIB)
        kv.Range(etcdrpc.RangeRequest(key=b"other"))
    assert reader.status() == 0 and len(reader.body) == 5 + reader.announced()
    response = etcdrpc.RangeResponse.FromString(bytes(reader.body[5:]))
    assert [pair.value for pair in response.kvs] == [large_value(i) for i in range(75)]
    assert response.more and response.count == LARGE
    assert memory("VmHWM") < 64


def a_compaction_midway_is_an_error():
    reader = Reader(under(b"large", limit=60))
    reader.allow(20 * MIB)
    compact()
    reader.allow(60 * MIB)
    assert reader.status() == grpc.StatusCode.OUT_OF_RANGE.value[0]
    assert len(reader.body) < 5 + reader.announced()


def a_compaction_while_it_is_sized_goes_unnoticed():
    revision = kv.Range(etcdrpc.RangeRequest(key=b"other")).header.revision + 1
    reader = Reader(under(b"large", limit=60), call(3, b"Put", etcdrpc.PutRequest(key=b"other"))
                    + call(5, b"Compact", etcdrpc.CompactionRequest(revision=revision)))
    reader.allow(61 * MIB)
    assert reader.status() == 0
    response = etcdrpc.RangeResponse.FromString(bytes(reader.body[5:]))
    assert response.header.revision >= revision
    assert [pair.value for pair in response.kvs] == [large_value(i) for i in range(60)]


def many_stalled_readers_share_a_bound():
    readers = []
    for _ in range(16):
        readers.append(Reader(under(b"large", limit=12)))
        readers[-1].allow(100)
    print(f"# peak memory: {memory('VmHWM'):.0f} MiB")
    assert memory("VmHWM") < 150
    # The gateway had no room to hold anything for the last one.
    readers[-1].allow(13 * MIB)
    response = etcdrpc.RangeResponse.FromString(bytes(readers[-1].body[5:]))
    assert [pair.value for pair in response.kvs] == [large_value(i) for i in range(12)]
    assert response.header.revision and response.more
    for reader in readers:
        reader.close()


def range_in_json(request):
    body = {name: base64.b64encode(getattr(request, name)).decode() for name in ("key", "range_end")}
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    return json.load(direct.open(f"http://127.0.0.1:{port}/v3/kv/range", json.dumps(body).encode(),
                                 PATIENCE))


def responses_that_another_thread_encodes_are_whole():
    """Neither can be streamed, and both are more than the loop encodes in one turn."""
    revision = kv.Put(etcdrpc.PutRequest(key=b"other")).header.revision
    response = kv.Range(etcdrpc.RangeRequest(key=b"large/00000", range_end=b"large/00040",
                                             sort_order=etcdrpc.RangeRequest.DESCEND), PATIENCE)
    assert (response.header.revision, response.count) == (revision, 40)
    assert [pair.value for pair in response.kvs] == [large_value(i) for i in reversed(range(40))]
    response = range_in_json(etcdrpc.RangeRequest(key=b"large/00000", range_end=b"large/00002"))
    assert int(response["header"]["revision"]) == revision
    assert [base64.b64decode(pair["value"]) for pair in response["kvs"]] == [
        large_value(0), large_value(1)]


def a_range_that_is_too_large_names_its_limit():
    assert "2 GiB" in refusal(under(b"large"))
    request = under(b"large", sort_order=etcdrpc.RangeRequest.DESCEND)
    assert "256 MiB" in refusal(request)
    try:
        range_in_json(request)
    except urllib.error.HTTPError as error:
        assert b"256 MiB" in error.read()
    else:
        raise AssertionError("it was served")


def start(work):
    global gateway, kv, port
    started.append(subprocess.Popen(["build/fake/paxos-fake", work],
                                    stdout=subprocess.PIPE))
    started[0].stdout.readline()
    host = dict(os.environ, LD_PRELOAD=os.path.abspath("build/fake/preload.so"),
                PAXOS_FAKE=f"{work}/1")
    subprocess.run(["build/paxosctl", "kv", "limit", f"{LARGE * 3 // 2 + 100}M"], env=host, check=True,
                   capture_output=True)
    port = free_port()
    with open(f"{work}/etcd.conf", "w") as file:
        file.write(f"Listen = 127.0.0.1:{port}\n")
    gateway = subprocess.Popen(["build/paxos-etcd", file.name], env=host, stderr=subprocess.PIPE)
    started.append(gateway)
    assert any(b"serving" in line for line in gateway.stderr)
    kv = etcdrpc.KVStub(grpc.insecure_channel(f"127.0.0.1:{port}", (
        ("grpc.max_receive_message_length", -1), ("grpc.enable_http_proxy", 0))))


TESTS = (lists_of_every_shape_match_a_model, a_large_range_takes_little_memory,
         a_slow_reader_gets_one_revision, a_compaction_midway_is_an_error,
         a_compaction_while_it_is_sized_goes_unnoticed, many_stalled_readers_share_a_bound,
         responses_that_another_thread_encodes_are_whole)
if LARGE >= 2048:
    TESTS += (a_range_that_is_too_large_names_its_limit,)
started = []
print(f"# PAXOS_SEED={SEED}")
with tempfile.TemporaryDirectory() as directory:
    try:
        start(directory)
        selftest.run_tests(TESTS)
    finally:
        for process in reversed(started):
            process.kill()
            process.wait()
