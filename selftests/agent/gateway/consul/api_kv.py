#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Keys and transactions: limits, races and faults. The differential test has their semantics."""
import base64
import json
import subprocess

from cases import draw, equal, main, start, together
from keys import QUIET, get, op, overtaken, put, revision, run_all, session


def test_the_largest_key_value_and_flags_come_back():
    gateway, other = start(2)
    key, value, flags = "k" * 4338, draw.randbytes(512 << 10), 2**64 - 1
    holder = session(gateway, LockDelay="1s")
    assert put(gateway, f"{key}?flags={flags}&acquire={holder}", value)
    entry = get(other, key)
    equal((entry["Value"], entry["Flags"], entry["Session"]), (value, flags, holder))
    gateway.ok("PUT", f"/v1/session/destroy/{holder}")
    equal(other.request("GET", f"/v1/kv/{key}?raw").body, value)
    results = other.ok("PUT", "/v1/txn", [op("set", f'"{flags}', Flags=flags), op("get-tree", key)])
    equal([(each["KV"]["Key"], each["KV"]["Flags"]) for each in results["Results"]],
          [(f'"{flags}', flags), (key, flags)])


def test_bare_numbers_are_exact_or_refused():
    gateway, = start()
    for flags in 2**53 + 1, 2**63 - 1, 2**63, 2**64 - 1:
        gateway.ok("PUT", "/v1/txn", [op("set", "a", Flags=flags)])
        equal(get(gateway, "a")["Flags"], flags)
    for flags in 2**64, -2**63, -2**63 - 1:
        equal(gateway.request("PUT", "/v1/txn", [op("set", "a", Flags=flags)]).status, 400)


def test_only_an_equal_put_keeps_the_index():
    gateway, = start()
    indexes = []
    for target, value in ("a", "x"), ("a", "x"), ("a", "xy"), ("a", "x"), ("a?flags=1", "x"):
        put(gateway, target, value)
        indexes.append(get(gateway, "a")["ModifyIndex"])
    assert indexes[0] == indexes[1] < indexes[2] < indexes[3] < indexes[4], indexes


def test_any_text_is_a_key_and_pretty_json_is_the_same():
    gateway, = start()
    keys = sorted(['a"{[,:', "a\\", "a\x01", "a\n\x1b\x9b", "a", "a\u00e9\U0001f600"])
    run_all(gateway, [op("lock", key, Session=session(gateway)) for key in keys])
    equal(gateway.ok("GET", "/v1/kv/?keys"), keys)
    equal(gateway.request("GET", "/v1/kv/a?recurse&pretty").json,
          gateway.ok("GET", "/v1/kv/a?recurse"))
    pretty = gateway.request("GET", "/v1/catalog/services?pretty")
    equal(pretty.body.decode(), json.dumps(pretty.json, indent=4) + "\n")
    gateway.ok("DELETE", "/v1/kv/a")
    equal(gateway.ok("GET", "/v1/kv/?keys"), keys[1:])


def test_a_tree_of_many_pages_keeps_its_holders():
    gateway, = start()
    holder, keys = session(gateway), [f"t/{n:04}" for n in range(1000)]
    run_all(gateway, [op("lock", key, bytes(draw.randrange(900)), Session=holder) for key in keys])
    equal([(entry["Key"], entry["Session"]) for entry in gateway.ok("GET", "/v1/kv/t/?recurse")],
          [(key, holder) for key in keys])


def test_the_number_of_operations_is_a_setting():
    gateway, = start(1, "MaxTxnOps = 700")
    sets = [op("set", str(n), b"x") for n in range(701)]
    equal(gateway.request("PUT", "/v1/txn", sets).status, 413)
    results = [each["KV"] for each in gateway.ok("PUT", "/v1/txn", sets[:700])["Results"]]
    equal([(entry["Key"], entry["ModifyIndex"]) for entry in results],
          [(str(n), get(gateway, "699")["ModifyIndex"]) for n in range(700)])


def test_sizes_can_be_raised_to_the_limit_of_the_store():
    gateway, other = start(2, "MaxValueSize = 1535K", "MaxTxnSize = 2M")
    key, value, holder = "k" * 4338, draw.randbytes(1535 << 10), session(gateway)
    assert put(gateway, key, value[1:]) and put(gateway, f"{key}?acquire={holder}", value)
    gateway.ok("PUT", f"/v1/session/destroy/{holder}")
    gateway.ok("PUT", "/v1/txn", [op("set", "a", value)])
    equal([get(other, name)["Value"] for name in (key, "a")], [value] * 2)
    equal(gateway.request("PUT", "/v1/kv/a", value + b"x").status, 413)
    equal(gateway.request("PUT", "/v1/txn", [op("set", "a", value + b"x")]).status, 413)
    gateway.ok("PUT", "/v1/txn", [op("set", str(n)) for n in range(128)])


def test_an_import_can_be_checked_first():
    gateway, = start(1, QUIET, "Quota = 2M")

    def check(sizes, status, *texts, end=None):
        export = json.dumps([{"key": key, "flags": 2**64 - 1,
                              "value": base64.b64encode(bytes(size)).decode()}
                             for key, size in sizes.items()])
        done = subprocess.run([gateway.program, "--check-import", gateway.config], text=True,
                              input=export[:end], env=gateway.env, capture_output=True)
        assert done.returncode == status and "Sanitizer" not in done.stderr, done
        assert all(text in done.stdout + done.stderr for text in texts), done

    gateway.paxosctl("kv", "limit", "3M")
    before = revision(gateway)
    check({"k" * 4338: 512 << 10, "a/.b/.../": 0}, 0, "2 keys can be")
    check({"k" * 4339: 0, "large": (512 << 10) + 1, "a//b": 0, "a/..": 0}, 1,
          "4339 bytes", "'large': the value has 524289", "'a//b'", "'a/..'")
    check(dict.fromkeys("abcde", 500000), 1, "raise Quota", "paxosctl kv limit 6M")
    check({"a": 0}, 1, "not the complete", end=-1)
    equal(revision(gateway), before)


def test_bad_input_changes_nothing():
    gateway, = start(1, QUIET)
    before = revision(gateway)
    for status, method, path, body in (
            (400, "PUT", "kv/" + "k" * 4339, ""), (413, "PUT", "kv/a", bytes((512 << 10) + 1)),
            (400, "PUT", "kv/a%00b", ""), (400, "PUT", "kv/%ff", ""), (400, "PUT", "kv/a%2", ""),
            (400, "DELETE", "kv/", None), (500, "PUT", f"kv/a?flags={2**64}", ""),
            (500, "PUT", "kv/a?dc=other", ""), (400, "PUT", "kv/a?ns=other", ""),
            (405, "POST", "kv/a", ""), (413, "PUT", "txn", [op("set", "a")] * 129),
            (400, "PUT", "txn", [op("set", "a"), op("set", "a\0b")]),
            (400, "PUT", "txn", [op("set", "a", Flags=2**64)]),
            (400, "PUT", "txn", [op("set", "a", Namespace="other")]),
            (400, "PUT", "txn", [op("set", "a"), {"Node": {"Verb": "set"}}]),
            (409, "PUT", "txn", [op("set", "a"), op("get", "b")]),
            (400, "PUT", "txn", "[" * 100000), (400, "GET", "kv/a?filter=x", None),
            (401, "PUT", "acl/policy", {}), (501, "GET", "connect/ca/roots", None),
            (501, "PUT", "event/fire/a", ""), (404, "GET", "nothing", None)):
        response = gateway.request(method, f"/v1/{path}", body)
        assert response.status == status and response.body, (path[:40], response)
    equal(revision(gateway), before)


def test_an_untidy_path_is_redirected():
    gateway, = start()
    for path, clean in (("/v1/kv//a/?keys", "/v1/kv/a/?keys"), ("/v1/kv/a/./../b", "/v1/kv/b"),
                        ("/v1/kv?keys", "/v1/kv/?keys"), ("/../..", "/"), ("/v1/kv/.a", None)):
        equal(gateway.request("GET", path).headers["Location"], clean)


def test_a_transaction_sees_what_changed_before_its_commit():
    gateway, other = start(2)
    for verb, key, change in (("get", "t/a", op("set", "t/a", b"new")),
                              ("get-tree", "t/", op("set", "t/b")),
                              ("get-tree", "t/", op("delete", "t/a")),
                              ("check-not-exists", "t/c", op("set", "t/c"))):
        put(gateway, "t/a")
        response = overtaken(gateway, ("PUT", "/v1/txn", [op(verb, key), op("delete", "x")]),
                             lambda: run_all(other, [change]))
        equal(response.json["Results"],
              other.request("PUT", "/v1/txn", [op(verb, key)]).json["Results"])


def test_a_value_beyond_ascii_is_not_base64():
    gateway, = start()
    equal(gateway.request("PUT", "/v1/txn", [op("set", "k", Value="AA\u00e9")]).status, 400)


def test_later_operations_see_a_deleted_tree():
    gateway, = start()
    run_all(gateway, [op("lock", "t/a", Session=session(gateway)), op("set", "t/b")])
    results = gateway.ok("PUT", "/v1/txn", [
        op("set", "t/c"), op("delete-tree", "t/"), op("check-not-exists", "t/b"),
        op("cas", "t/a", b"new"), op("get-tree", "t/")])["Results"]
    entry, = gateway.ok("GET", "/v1/kv/?recurse")
    equal(results[2:], [{"KV": entry}])
    equal((entry["CreateIndex"], entry.get("Session")), (entry["ModifyIndex"], None))


def test_a_set_is_not_repeated_because_others_write_its_key():
    gateway, other = start(2, QUIET)
    holder, before = session(other), revision(other)
    response = overtaken(gateway, ("PUT", "/v1/txn", [op("check-not-exists", "b"), op("set", "a")]),
                         lambda: put(other, f"a?acquire={holder}"))
    equal([result["KV"] for result in response.json["Results"]], other.ok("GET", "/v1/kv/a"))
    equal(revision(other), before + 2)


def test_no_increment_is_lost():
    gateways = start(3)
    put(gateways[0], "n", "0")

    def count(gateway, with_txn):
        done = 0
        while done < 15:
            entry = get(gateway, "n")
            value, index = b"%d" % (int(entry["Value"]) + 1), entry["ModifyIndex"]
            if with_txn:
                change = [op("check-index", "n", Index=index), op("set", "n", value)]
                done += gateway.request("PUT", "/v1/txn", change).status == 200
            else:
                done += put(gateway, f"n?cas={index}", value)

    for gateway in gateways:
        gateway.fault("delayed txn 20")
    together(*(lambda n=n: count(gateways[n % 3], n > 1) for n in range(8)))
    equal(get(gateways[0], "n")["Value"], b"120")


def test_an_unknown_outcome_is_reported_and_not_repeated():
    gateway, = start()
    for path, body in ("kv/a", ""), ("txn", [op("set", "b")]), ("session/create", {}):
        hits = gateway.fault("none", "unknown txn 100")
        response = gateway.request("PUT", f"/v1/{path}", body)
        assert response.status == 500 and b"outcome is unknown" in response.body, response
        equal(gateway.fault(), hits + 1)


main(globals())
