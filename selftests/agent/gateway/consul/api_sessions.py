#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Sessions and their locks: expiry, races, restarts and a full store."""
import json
import signal
import socket
import subprocess

from cases import cleanup, equal, main, start, until
from keys import QUIET, fixed_rights, get, op, overtaken, put, run_all, session
from servers import PATIENCE, exchange


def check(status):
    return "PUT", "/v1/catalog/register", {"Node": "db", "Address": "127.0.0.9",
                                           "Check": {"CheckID": "up", "Status": status}}


ON_CHECK = {"Node": "db", "NodeChecks": ["up"]}


def sessions(gateway):
    return gateway.ok("GET", "/v1/session/list")


def holders(gateway):
    return {entry.get("Session") for entry in gateway.ok("GET", "/v1/kv/?recurse")}


def stored(gateway):
    return gateway.paxosctl("kv", "get", "--prefix", "--json", "consul/").count('"key')


def test_only_renewal_keeps_a_session_with_a_ttl():
    gateway, other = start(2, "MinSessionTTL = 1s")
    kept, left = session(gateway, TTL="1500ms"), session(gateway, TTL="1600ms", Behavior="delete")
    run_all(gateway, [op("lock", "kept", Session=kept), op("lock", "left", Session=left)])
    gateway.kill()
    until(lambda: other.ok("PUT", f"/v1/session/renew/{kept}") and not get(other, "left"))
    equal(holders(other), {kept})
    equal(other.request("PUT", f"/v1/session/renew/{left}").status, 404)


def inherit(gateway, old):
    gateway.begin_history()
    until(lambda: gateway.request("PUT", f"/v1/session/renew/{old}").status == 404)


def test_no_session_goes_on_after_a_restore_but_its_locks_stay():
    gateway, = start(1, QUIET)
    gateway.ok(*check("passing"))
    old = [session(gateway, **kind) for kind in ({}, {"NodeChecks": []}, ON_CHECK, {"TTL": "1h"})]
    run_all(gateway, [op("lock", each, Session=each) for each in old])
    inherit(gateway, old[0])
    new = session(gateway)
    for each in old:
        equal(gateway.request("PUT", f"/v1/session/renew/{each}").status, 404)
        for verb, key in ("lock", "free"), ("lock", each), ("check-session", each):
            response = gateway.request("PUT", "/v1/txn", [op(verb, key, Session=each)])
            assert b"invalid session" in response.body, response
        assert not put(gateway, f"{each}?acquire={new}")
    gateway.restart()
    equal(gateway.request("PUT", f"/v1/session/renew/{old[1]}").status, 404)
    gateway.ok("PUT", f"/v1/session/renew/{new}")
    assert put(gateway, f"{old[0]}?release={old[0]}") and put(gateway, f"{old[0]}?acquire={new}")


def test_an_inherited_session_without_a_ttl_ends_and_its_node_lives_on():
    gateway, = start(1, "NodeTimeout = 2s")
    old, timed = session(gateway, NodeChecks=[]), session(gateway, NodeChecks=[], TTL="1h")
    run_all(gateway, [op("lock", each, Session=each) for each in (old, timed)])
    inherit(gateway, old)
    until(lambda: holders(gateway) == {None, timed})
    until(gateway.alive)


def test_a_session_that_expired_without_any_gateway_ends():
    gateway, = start(1, "MinSessionTTL = 100ms")
    session(gateway, TTL="300ms")
    gateway.kill()
    until(lambda: "consul/ttl/" not in gateway.paxosctl("kv", "get", "--prefix", "consul/"))
    gateway.start()
    until(lambda: not sessions(gateway))


def test_a_session_is_destroyed_even_if_the_client_does_not_wait():
    gateway, = start(1, *fixed_rights())
    holder, client = session(gateway), gateway.connect()
    gateway.fault("held barrier 100")
    client.request("PUT", f"/v1/session/destroy/{holder}")
    client.sock.shutdown(socket.SHUT_WR)
    equal(client.sock.recv(1), b"")
    gateway.fault("none", "release")
    until(lambda: not sessions(gateway))


def test_a_restart_keeps_sessions_and_lock_delays():
    gateway, other = start(2, "NodeTimeout = 600s")
    first, second = session(gateway, LockDelay="60s", Behavior="delete"), session(gateway)
    assert put(gateway, f"a?acquire={first}") and put(gateway, f"b?acquire={second}")
    gateway.ok("PUT", f"/v1/session/destroy/{first}")
    gateway.restart()
    equal([put(each, f"a?acquire={second}") for each in (gateway, other)], [False, False])
    equal(holders(other), {second})


def test_a_lock_delay_ends():
    gateway, other = start(2)
    first, second = session(gateway, LockDelay="200ms"), session(other)
    assert put(gateway, f"a?acquire={first}")
    gateway.ok("PUT", f"/v1/session/destroy/{first}")
    until(lambda: put(other, f"a?acquire={second}"))
    equal(get(gateway, "a")["LockIndex"], 2)


def test_a_failing_check_frees_locks_in_its_own_revision():
    gateway, other = start(2)
    gateway.ok(*check("passing"))
    assert put(gateway, f"a?acquire={session(gateway, **ON_CHECK)}", "value")
    other.ok(*check("critical"))
    entry, (failed,) = get(gateway, "a"), gateway.ok("GET", "/v1/health/node/db")
    equal((entry.get("Session"), entry["Value"], entry["ModifyIndex"]),
          (None, b"value", failed["ModifyIndex"]))


def test_no_session_slips_past_a_failing_check():
    gateway, other = start(2)
    gateway.ok(*check("passing"))
    equal(overtaken(gateway, check("critical"), lambda: session(other, **ON_CHECK)).status, 200)
    gateway.ok(*check("passing"))
    equal(overtaken(gateway, ("PUT", "/v1/session/create", ON_CHECK),
                    lambda: other.ok(*check("critical"))).body, b"Check 'up' is in critical state")
    equal(sessions(gateway), [])


def test_no_lock_slips_past_the_end_of_its_session():
    gateway, other = start(2)
    first, second, heir = (session(gateway) for _ in range(3))
    equal(overtaken(gateway, ("PUT", f"/v1/kv/a?acquire={first}"),
                    lambda: other.ok("PUT", f"/v1/session/destroy/{first}")).status, 500)
    assert put(gateway, f"a?acquire={second}")
    overtaken(gateway, ("PUT", f"/v1/session/destroy/{second}"), lambda: run_all(other, [
        op("unlock", "a", Session=second), op("lock", "a", Session=heir),
        op("lock", "b", Session=second)]))
    equal([get(other, key).get("Session") for key in "ab"], [heir, None])


def test_no_lock_slips_past_a_lock_delay():
    gateway, other = start(2)
    brief = session(other, LockDelay="60s", Behavior="delete")

    def come_and_go():
        assert put(other, f"a?acquire={brief}")
        other.ok("PUT", f"/v1/session/destroy/{brief}")

    assert not overtaken(gateway, ("PUT", f"/v1/kv/a?acquire={session(gateway)}"), come_and_go).json


def test_many_sessions_and_locks_end_and_leave_nothing():
    gateway, = start()
    keys, leases = stored(gateway), gateway.paxosctl("kv", "lease", "list").count("\n")
    gateway.ok(*check("passing"))
    client = gateway.connect()
    for _ in range(1100):
        equal(exchange(client, "PUT", "/v1/session/create", {"TTL": "1h", **ON_CHECK}).status, 200)
    holder = session(gateway, LockDelay="1ms", **ON_CHECK)
    run_all(gateway, [op("lock", str(n), Session=holder) for n in range(600)])
    gateway.ok("PUT", "/v1/catalog/deregister", {"Node": "db"})
    equal(sessions(gateway), [])
    until(lambda: holders(gateway) == {None})
    gateway.ok("DELETE", "/v1/kv/?recurse")
    until(lambda: stored(gateway) == keys)
    until(lambda: gateway.paxosctl("kv", "lease", "list").count("\n") == leases)


def test_a_full_store_still_frees_locks():
    gateway, = start()
    gateway.paxosctl("kv", "limit", "4M")
    gateway.ok(*check("passing"))
    holder = session(gateway, **ON_CHECK)
    for n in range(20):
        response = gateway.request("PUT", f"/v1/kv/{n}?acquire={holder}", bytes(400000))
        if response.status != 200:
            break
    assert n > 4 and b"store is full" in response.body, response
    assert put(gateway, f"0?release={holder}", bytes(400000))
    gateway.ok(*check("critical"))
    equal(holders(gateway), {None})
    gateway.ok("DELETE", "/v1/kv/0")
    assert put(gateway, "new", bytes(300000))


def test_services_that_grow_leave_room_to_free_locks():
    gateway, = start()
    gateway.paxosctl("kv", "limit", "1536K")
    holder = session(gateway)
    assert put(gateway, f"a?acquire={holder}", bytes(100000))
    for tag in "", "x" * 19000:
        for n in range(80):
            response = gateway.request("PUT", "/v1/agent/service/register",
                                       {"Name": f"s{n}", "Tags": [tag]})
    assert b"store is full" in response.body, response
    gateway.ok("PUT", f"/v1/session/destroy/{holder}")


def test_two_hosts_cannot_be_one_node():
    gateway, other = start(2)
    (gateway.services / "web.json").write_text('{"service": {"name": "web"}}')
    gateway.ok("PUT", "/v1/agent/reload")
    other.stop()
    other.config.write_text(other.config.read_text().replace("node2", "NODE1"))
    done = subprocess.run([other.program, other.config], env=other.env, capture_output=True,
                          text=True, timeout=PATIENCE)
    assert done.returncode == 1 and "its own NodeName" in done.stderr, done
    equal([each["Address"] for each in gateway.ok("GET", "/v1/catalog/service/web")], ["127.0.0.1"])


def test_a_gateway_stops_if_its_name_was_taken_while_it_was_away():
    gateway, other = start(2, "NodeTimeout = 1s")
    other.stop()
    other.config.write_text(other.config.read_text().replace("node2", "node1"))
    process, gateway.process = gateway.process, None
    cleanup.callback(process.kill)
    process.send_signal(signal.SIGSTOP)
    until(lambda: "alive/node1" not in other.paxosctl("kv", "get", "--prefix", "consul/"))
    other.start()
    process.send_signal(signal.SIGCONT)
    equal(process.wait(PATIENCE), 1)


def test_a_new_member_takes_the_name_of_the_one_that_it_replaces():
    gateway, = start()
    gateway.stop()
    gateway.paxosctl("kv", "put", "--reserved", "consul/alive/node1", '{"Member": 7}')
    gateway.start()
    until(lambda: "TTL" in gateway.paxosctl("kv", "get", "consul/alive/node1"))


def test_records_that_no_gateway_has_written_hold_up_nothing():
    gateway, = start()
    for key, value in (("guard/node1", "junk"), ("delay/k", "junk"),
                       ("delay/l", json.dumps({"Node": "x" * 300})),
                       ("session/a", '{"ID": "b", "Node": "node1", "TTL": "1s"}')):
        gateway.paxosctl("kv", "put", "--reserved", f"consul/{key}", value)
    until(lambda: "consul/delay/" not in gateway.paxosctl("kv", "get", "--prefix", "consul/"))
    equal(sessions(gateway), [])
    equal(gateway.ok("PUT", f"/v1/kv/k?acquire={session(gateway)}"), True)


main(globals())
