#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The commands of the store on the fake kernel: reserved keys, a cut-off host, and odd names."""
import json
import signal
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "gateway"))
from launch import BUILD, PATIENCE, Gateway, Server
from testing import cleanup, equal, main, together

STATE, CLAIM = "/etcd-auth/5/etcd/state", "/gateways/consul/apps/consul/"
GATEWAYS = [STATE, "/gateways/", CLAIM, "apps/consul/acl/a", "consul/a", "etcd-urls/1", "etcd/a",
            "zookeeper/a"]


class Host(Gateway):
    """A host whose gateway is never started."""

    def spawn(self, words, *more):
        process = cleanup.enter_context(subprocess.Popen(
            [self.program, *words.split(), *more], env=self.env, text=True,
            errors="surrogateescape", stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        cleanup.callback(process.kill)
        return process

    def run(self, words, *more, status=0, says=""):
        return ends(self.spawn(words, *more), status, says)

    def keys(self):
        return [json.loads(line)["key"] for line in self.run("-j kv get --prefix").splitlines()]


def ends(process, status, says=""):
    output, errors = process.communicate(timeout=PATIENCE)
    assert process.returncode == status and says in errors, (process, output, errors)
    assert all(line.isprintable() for line in (output + errors).split("\n")), (output, errors)
    return output


def start():
    work = Path.cwd()
    kernel = Server(work)
    cleanup.callback(kernel.end, signal.SIGKILL)
    kernel.launch([BUILD / "fake/paxos-fake", work], lambda: "ready" in kernel.log())
    return [Host(work, member, BUILD / "paxosctl", []) for member in (1, 2)]


def start_with_gateways():
    host, lagging = start()
    lagging.fault("lag")
    host.run("kv txn --reserved then", *(word for key in GATEWAYS for word in ("put", key, "")))
    return host, lagging


def test_plain_commands_leave_the_keys_of_gateways():
    host, lagging = start_with_gateways()
    lagging.run("kv del apps/consul/acl/a", status=1, says="a key of a gateway")
    for key in GATEWAYS:
        for words in f"put {key} x", f"del {key}", f"del --prefix {key}", f"del {key} --to ~":
            host.run(f"kv {words}", status=1, says="--reserved")
    for words in "del-prefix /", "del-range a b", "put apps/consul/b x":
        host.run(f"kv txn then {words}", status=1, says="--reserved")
    for prefix in "/", "apps/", "e", "c", "z":
        host.run(f"kv put {prefix}mine x")
        assert host.run(f"kv del --prefix {prefix}", says="kept").startswith("1 deleted")
    equal(host.keys(), GATEWAYS)
    host.run("kv put --reserved /gateways/etcd/bench/ x")
    host.run("bench -n 1", status=1, says="a key of a gateway")


def test_a_lease_with_reserved_keys_is_not_revoked_unasked():
    host, _ = start_with_gateways()
    for keys, status in (("apps/consul/session", 1), ("mine lock/a/x1", 1), ("mine", 0),
                         ("service/web/one consul/copy", 0)):
        lease = host.run("kv lease grant 600s").split()[1]
        for key in keys.split():
            host.run(f"kv put --reserved --lease {lease} {key} x")
        host.run(f"kv lease revoke {lease}", status=status, says="--reserved" * status)
        host.run(f"kv lease revoke --reserved {lease}", status=1 - status)


def test_a_lease_is_not_revoked_before_all_its_keys_were_seen():
    host, _ = start_with_gateways()
    for last, status in ("zookeeper/session", 1), ("zz", 0):
        lease = host.run("kv lease grant 600s").split()[1]
        for first in range(0, 1000, 100):
            host.run("kv txn then", *(word for n in range(first, first + 100)
                                      for word in ("put", f"mine/{n:0200}", "", "lease", lease)))
        host.run(f"kv put --reserved --lease {lease} {last} x")
        host.fault("refused leases 100")
        host.run(f"kv lease revoke {lease}", status=1)
        host.fault("none")
        assert last in host.keys()
        host.run(f"kv lease revoke {lease}", status=status, says="--reserved" * status)


def test_the_kernel_lets_no_program_delete_a_gateways_keys_in_passing():
    host, _ = start_with_gateways()
    for words in "--prefix /", "--prefix /e", "--prefix /g", "--prefix apps/", "a --to b":
        host.run(f"kv del --reserved {words}", status=1, says="a gateway's keys")
    host.run("kv del --reserved --prefix", "", status=1, says="a gateway's keys")
    host.run("kv del --reserved a --to apps/consul/")
    equal(host.keys(), GATEWAYS)
    for prefix in "apps/consul/", "apps/", "/etcd-auth/", "/gateways/", "":
        host.run("kv del --reserved --prefix", prefix)
    equal(host.keys(), [])


def test_a_lease_shows_the_time_that_remains():
    host, _ = start()
    lease = host.run("kv lease grant 600s").split()[1]
    shown = json.loads(host.run(f"-j kv lease show {lease}"))
    assert 0 < shown.pop("remaining_ms") <= 600000
    equal(shown, json.loads(host.run("-j kv lease list")))
    assert host.run(f"kv lease show {lease}").startswith(f"{lease}  600000 ms, of which ")
    host.run(f"kv lease revoke {lease}")
    equal(host.run(f"kv lease show {lease}", status=1, says="there is no lease"), "")


def test_no_read_answers_on_a_cut_off_host_unasked():
    host, other = start()
    lease = host.run("kv lease grant 600s").split()[1]
    host.run("kv put a 1")
    host.run("queue push jobs x")
    other.fault("cut")
    for output in together(*(lambda words=words: other.run(f"{words} -t 200ms", status=2) for words in (
            "kv get a", "kv lease list", f"kv lease show {lease}", "kv watch a", "kv watch a -r 1", "service watch",
            "service list", "queue list", "queue list jobs", "queue len jobs", "queue pop none",
            "queue pop -w 100ms none", "queue retry jobs", "volume list", "failover list",
            "maintenance"))):
        equal(output, "")
    assert other.run("kv lease list -s").startswith(lease)
    assert "put  a  1" in other.run("kv watch -s a -r 1 -n 1")


def test_a_watch_ends_with_the_quorum_but_not_with_an_election():
    host, other = start()
    host.run("kv put service/web/a 1")
    hasty, patient, stale = watches = [other.spawn(f"{words} -r 1 -n 2") for words in (
        "kv watch service/web/a -t 200ms", "service watch -t 600s", "service watch -s -t 200ms")]
    for watch in watches:
        assert "service/web/a" in watch.stdout.readline()
    other.fault("cut")
    ends(hasty, 2, "1 of 3")
    other.fault("heal")
    host.run("kv put service/web/a 2")
    for watch in patient, stale:
        assert ends(watch, 0).endswith("2\n")


def test_ids_are_printed_as_text_and_accepted_in_both_forms():
    host, _ = start()
    for raw, printed in (("a\033[2J\nb", r"a\x1b[2J\nb"), (r"a\nb\x2f", r"a\\nb\\x2f"),
                         (r"a\tb", r"a\\tb"), ("\udcff" * 255, r"\xff" * 255), ("é b", "é b")):
        for given in raw, printed:
            equal(host.run("queue push jobs body --id", raw), printed + "\n")
            shown, token, _ = host.run("queue pop jobs").split("  ")
            equal(shown, printed)
            for verb in "extend", "release":
                host.run(f"queue {verb} jobs", given, token)
            output, errors = host.spawn("queue pop --raw jobs").communicate(timeout=PATIENCE)
            shown, token = errors.rsplit(maxsplit=1)
            equal((output, shown), ("body", printed))
            host.run("queue ack jobs", given, token)
            host.run("queue ack jobs", given, token, status=1, says="not yours")


def test_complaints_and_listings_are_text():
    host, _ = start()
    host.run("kv del", "lock/\033[2J\n/x1", status=1, says=r"'lock/\x1b[2J\x0a/x1'")
    odd = "a\033[2J\nb"
    host.run("queue push", odd, odd, "--id", odd)
    for key in f"service/{odd}/{odd}", "dlm/history/ousted/1", f"dlm/lock/volume:{odd}":
        host.run("kv put --reserved", key, odd)
    for words in ("queue list", "service list", "service watch -r 1 -n 1", "kv get --prefix",
                  "volume list", "log"):
        assert "[2J" in host.run(words)


main(globals())
