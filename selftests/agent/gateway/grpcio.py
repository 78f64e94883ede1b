# SPDX-License-Identifier: GPL-2.0
"""Calls of gRPC's own client for Python, with messages as bytes.

usage: grpcio.py TARGET [CA KEY CERTIFICATE]
"""
import concurrent.futures
import os
import pathlib
import sys
import grpc

KV = "/etcdserverpb.KV/"
OPTIONS = [("grpc.max_receive_message_length", -1)]
files = [pathlib.Path(name).read_bytes() for name in sys.argv[2:]]
channel = (grpc.secure_channel(sys.argv[1], grpc.ssl_channel_credentials(*files), OPTIONS)
           if files else grpc.insecure_channel(sys.argv[1], OPTIONS))


def field(number, value):
    """A field of bytes, of any length."""
    length, size = b"", len(value)
    while size > 127:
        length += bytes([size & 127 | 128])
        size >>= 7
    return bytes([number << 3 | 2]) + length + bytes([size]) + value


def put(key, value):
    return channel.unary_unary(KV + "Put")(field(1, key) + field(2, value), timeout=20)


def get(key):
    return channel.unary_unary(KV + "Range")(field(1, key), timeout=20)


def fails(status, call, *arguments, **options):
    try:
        call(*arguments, **options)
    except grpc.RpcError as error:
        assert error.code() == status, error
        return error.details()
    raise AssertionError(f"no {status}")


put(b"k", b"v")
assert b"\x2a\x01v" in get(b"k")

# Several frames, and windows that have to open.
large = bytes(range(256)) * 7000
put(b"large", large)
assert large in get(b"large")

with concurrent.futures.ThreadPoolExecutor(32) as pool:
    assert all(b"\x2a\x01v" in answer for answer in pool.map(get, [b"k"] * 2000))

fails(grpc.StatusCode.RESOURCE_EXHAUSTED, put, b"k", bytes(3 << 20))
assert fails(grpc.StatusCode.RESOURCE_EXHAUSTED, put, b"k" * 65, b"") == "100% full: \u00e9"
fails(grpc.StatusCode.UNIMPLEMENTED, channel.unary_unary(KV + "Sing"), b"")
fails(grpc.StatusCode.DEADLINE_EXCEEDED, channel.unary_unary("/v3lockpb.Lock/Lock"), b"",
      timeout=0.2)
fails(grpc.StatusCode.UNIMPLEMENTED, channel.unary_unary(KV + "Range"), field(1, b"k" * 99),
      compression=grpc.Compression.Gzip)

# Three requests, and an answer to each.
asks = iter([b"\x08\x07", b"\x08\x08", b"\x08\x09"])
answers = list(channel.stream_stream("/etcdserverpb.Lease/LeaseKeepAlive")(asks, timeout=20))
assert answers == [b"\x10\x07\x18\x0a", b"\x10\x08\x18\x0a", b"\x10\x09\x18\x0a"], answers

watch = channel.stream_stream("/etcdserverpb.Watch/Watch")(iter([field(1, b"")]), timeout=20)
assert b"\x18\x01" in next(watch)
put(b"k", b"seen")
assert b"seen" in next(watch)
watch.cancel()

# Skip Python's finalization, which can deadlock: it stops grpcio's threads, perhaps while one
# holds a stream's lock, and the stream's destructor takes that lock.
os._exit(0)
