#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""Send the same random requests to Debian's ZooKeeper and to paxos-zookeeper, and compare."""
import argparse
import os
import random
import re
import sys
import time
import traceback
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1]))
sys.path.append(str(Path(__file__).resolve().parents[4] / "lib"))
import raw
import selftest
from compare import Mismatch
from generate import SUPER
from rounds import Rounds
from servers import Gateways, ZooKeeper
from session import TIMEOUT

PROGRESS = 100000
HOUR = 3600


def say(text):
    """Print a TAP comment, with enums reduced to their names."""
    for line in text.splitlines():
        print("#", re.sub(r"<\w+\.(\w+): -?\d+>", r"\1", line), flush=True)


def explain(rounds, seed, error):
    for number, session, call, *sides in rounds.history:
        say(f"{number}: {session}: {call}")
        for side, (reply, events) in zip(("ZooKeeper", "gateway"), sides):
            if events:
                say(f"    {side:9} events {[event[:2] for event in events]!r:.1000}")
            say(f"    {side:9} zxid {reply.zxid} {reply.err!r} {reply.value!r:.400}")
    if not isinstance(error, Mismatch):
        say("".join(traceback.format_exception(error)) + f"in flight: {rounds.in_flight}")
    say(f"PAXOS_SEED={seed}, request {rounds.requests}: {error}")


def compare(rounds, seed, requests):
    start, reported = time.monotonic(), 0
    try:
        for done in rounds.run(requests):
            if done - reported >= PROGRESS:
                reported += PROGRESS
                say(f"{done} requests")
    except (Mismatch, raw.Malformed, OSError) as error:
        explain(rounds, seed, error)
        return False
    say("\n".join(rounds.outcomes.lines()))
    say(f"{rounds.requests} requests in {time.monotonic() - start:.0f} s")
    return True


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("requests", type=int, nargs="?", default=40000)
    requests = parser.parse_args().requests
    seed = int(os.environ.get("PAXOS_SEED") or "1", 0)
    selftest.plan(2)
    say(f"PAXOS_SEED={seed}")
    # Neither server removes containers and TTL nodes in its first hour.
    with (Gateways(3, f"SuperDigest = {raw.digest(SUPER)}", f"MaxSessionTimeout = {TIMEOUT}ms",
                   f"ReapInterval = {HOUR}s") as gateways,
          ZooKeeper(f"maxSessionTimeout={TIMEOUT}", properties={
              "zookeeper.DigestAuthenticationProvider.superDigest": raw.digest(SUPER),
              "zookeeper.authProvider.x509":
                  "org.apache.zookeeper.server.auth.X509AuthenticationProvider",
              "zookeeper.nio.numWorkerThreads": "0", "zookeeper.digest.enabled": "false",
              "znode.container.checkIntervalMs": str(HOUR * 1000),
              "org.slf4j.simpleLogger.defaultLogLevel": "off"}) as zookeeper):
        rounds = Rounds(random.Random(seed), zookeeper, list(gateways))
        equal = compare(rounds, seed, requests)
    selftest.report(equal, "answers and events are ZooKeeper's")
    missing = rounds.outcomes.missing()
    if equal and missing:
        say("never seen: " + "; ".join(missing))
    selftest.report(not missing, "every expected outcome occurred")
    selftest.finish()


if __name__ == "__main__":
    main()
