# SPDX-License-Identifier: GPL-2.0
"""What a file of test cases needs:

    from cases import equal, main, start

    def test_a_missing_key_is_not_found() -> None:
        gateway, = start()
        equal(gateway.request("GET", "/v1/kv/missing").status, 404)

    main(globals())

usage: FILE [--consul] [WORD...]     only the tests whose names contain a WORD

With --consul, one real Consul stands in for all gateways, to check what a test expects.
"""
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any, cast

from servers import SANITIZED, Consul, Gateway, Gateways, isolate
import testing
from testing import SEED, cleanup, draw, equal, together, until

__all__ = ["REAL", "SEED", "cleanup", "draw", "equal", "main", "start", "together", "until"]

REAL = "--consul" in sys.argv


def start(count: int = 1, *lines: str, program: Path = SANITIZED) -> list[Gateway]:
    """Gateways that stop after the test, and must then exit with status 0."""
    if REAL:
        return [cast(Gateway, cleanup.enter_context(Consul(session_ttl_min="1ms")))] * count
    gateways = list(cleanup.enter_context(Gateways(count, *lines, program=program)))
    testing.started.extend(gateways)
    return gateways


def main(names: Mapping[str, Any], isolated: bool = False) -> None:
    """ISOLATED tests get a network namespace. The others may use only free ports of loopback."""
    if isolated or REAL:
        isolate()
    if REAL:
        sys.argv.remove("--consul")
    testing.main(names)
