# SPDX-License-Identifier: GPL-2.0
"""A server of gRPC's health service, for checks."""
import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# It would log each handshake that a test makes fail.
os.environ["GRPC_VERBOSITY"] = "NONE"
import grpc

from cases import cleanup

LONG = "s" * 300
# Requests and responses, in protobuf.
ANSWERS = {b"": b"\x08\x01", b"\x0a\x02up": b"\x08\x01", b"\x0a\x04down": b"\x08\x02",
           b"\x0a\x06unsure": b"", b"\x0a\xac\x02" + LONG.encode(): b"\x08\x01"}


def check(request, context):
    if request not in ANSWERS:
        context.abort(grpc.StatusCode.NOT_FOUND, "unknown service")
    return ANSWERS[request]


def grpc_server(certificate=""):
    """Returns its address. With the name of a CERTIFICATE from pki.py, it uses TLS."""
    server = grpc.server(ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler(
        "grpc.health.v1.Health", {"Check": grpc.unary_unary_rpc_method_handler(check)})])
    if certificate:
        pair = tuple(Path(f"{certificate}.{kind}").read_bytes() for kind in ("key", "pem"))
        port = server.add_secure_port("127.0.0.1:0", grpc.ssl_server_credentials([pair]))
    else:
        port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    cleanup.callback(lambda: server.stop(None).wait())
    return f"127.0.0.1:{port}"
