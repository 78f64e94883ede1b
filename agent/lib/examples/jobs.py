#!/usr/bin/env python3
# SPDX-License-Identifier: LGPL-2.1-or-later
"""usage: jobs.py QUEUE ID TEXT

Push an item, then print and acknowledge items until none is free. See paxosclient(3).
"""
import errno
import sys
from ctypes import (CDLL, POINTER, Structure, c_bool, c_char_p, c_int, c_size_t,
                    c_uint32, c_uint64, c_void_p, cast, get_errno, string_at)
from typing import Any

PUSH, POP, ACK = 17, 18, 19  # enum paxos_op


class Bytes(Structure):
    _fields_ = [("at", c_void_p), ("length", c_size_t)]


class Request(Structure):
    _fields_ = [("op", c_int), ("flags", c_uint32), ("timeout", c_uint32), ("sub", c_uint32),
                *((name, Bytes) for name in ("space", "key", "end", "after", "id", "value")),
                ("items", c_void_p), ("n_items", c_size_t),
                *((name, c_uint64) for name in ("revision", "limit", "lease", "ttl", "number")),
                ("reserved", c_uint64 * 4)]


class Pair(Structure):
    _fields_ = [("key", Bytes), ("value", Bytes),
                *((name, c_uint64) for name in ("create", "mod", "version", "lease")),
                ("before", c_void_p), ("operation", c_uint32), ("reserved", c_uint32 * 3)]


class Result(Structure):  # The library allocates it, so its start is enough.
    _fields_ = [("error", c_int), ("text", c_char_p),
                ("partial", c_bool), ("succeeded", c_bool), ("more", c_bool), ("sub", c_uint32),
                ("revision", c_uint64), ("count", c_uint64), ("claimed", c_uint64),
                ("pairs", POINTER(Pair)), ("n_pairs", c_size_t)]


lib = CDLL("libpaxosclient.so.1", use_errno=True)
lib.paxos_client_open.restype = c_void_p
lib.paxos_call.argtypes = c_void_p, POINTER(Request)
lib.paxos_call.restype = POINTER(Result)


def call(client: int, op: int, **fields: int | bytes) -> Any:
    """The result is valid until the next call."""
    request = Request(op, **{
        name: Bytes(cast(c_char_p(value), c_void_p), len(value)) if isinstance(value, bytes) else value
        for name, value in fields.items()})
    result = lib.paxos_call(client, request).contents
    if result.error:
        raise OSError(-result.error, result.text.decode(errors="replace"))
    return result


def main(queue: bytes, name: bytes, text: bytes) -> None:
    client = lib.paxos_client_open(0)
    if not client:
        raise OSError(get_errno(), "cannot open a client")
    call(client, PUSH, key=queue, id=name, value=text)
    try:
        while True:
            popped = call(client, POP, key=queue, ttl=30000)
            item = popped.pairs[0]
            name = string_at(item.key.at, item.key.length)
            print(name, string_at(item.value.at, item.value.length))
            call(client, ACK, key=queue, id=name, revision=popped.revision)
    except OSError as error:
        if error.errno not in (errno.ENODATA, errno.EBUSY):
            raise


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(*(word.encode(errors="surrogateescape") for word in sys.argv[1:]))
