#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
"""Users and roles over JSON. usage: auth.py TEST ADMIN-PORT CLIENT-PORT

Authentication is on, and root's password is "root".
"""
import base64
import http.client
import json
import sys
from concurrent.futures import ThreadPoolExecutor

ONE, TWO = map(int, sys.argv[2:4])
DENIED = "etcdserver: permission denied"
BAD_TOKEN = "etcdserver: invalid auth token"
# "secret", at bcrypt's lowest cost
HASH = "$2a$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW"


def b(text):
    return base64.b64encode(text.encode()).decode()


def span(key, end=""):
    return {"key": b(key), "range_end": b(end)}


def send(port, token, path, *bodies):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    connection.request("POST", "/v3/" + path, "".join(map(json.dumps, bodies)),
                       {"Authorization": token} if token else {})
    return connection.getresponse()


def ask(port, token, path, **body):
    """The response, or the text of the error."""
    answer = json.loads(send(port, token, path, body).readline())
    error = answer.get("error") or answer.get("message")
    return error["message"] if isinstance(error, dict) else error or answer


def login(name, password="secret"):
    return ask(ONE, None, "auth/authenticate", name=name, password=password)["token"]


ROOT = login("root", "root")


def root(path, **body):
    answer = ask(ONE, ROOT, path, **body)
    assert isinstance(answer, dict), (path, body, answer)
    return answer


def grant(role, kind, key, end=""):
    root("auth/role/grant", name=role, perm={"permType": kind, **span(key, end)})


def user(name):
    """Reads [a, e) and writes [c, g). Returns a token."""
    root("auth/user/add", name=name, password="secret")
    root("auth/role/add", name=name)
    root("auth/user/grant", user=name, role=name)
    grant(name, "READ", "a", "c")
    grant(name, "READWRITE", "c", "e")
    grant(name, "WRITE", "e", "g")
    return login(name)


def expect(token, error, path, **body):
    answer = ask(TWO, token, path, **body)
    assert isinstance(answer, dict) if error is None else answer == error, (path, body, answer)


def keys():
    token = user("keys")
    for error, op, path, body in [
        (None, "range", "range", span("a", "e")),
        (DENIED, "range", "range", span("a", "e\0")),
        (DENIED, "range", "range", span("a", "\0")),
        (DENIED, "range", "range", {**span("f"), "serializable": True}),
        (None, "put", "put", {"key": b("f")}),
        (DENIED, "put", "put", {"key": b("a")}),
        (None, "put", "put", {"key": b("c"), "prev_kv": True}),
        (DENIED, "put", "put", {"key": b("f"), "prev_kv": True}),
        (None, "delete_range", "deleterange", span("c", "g")),
        (DENIED, "delete_range", "deleterange", span("b", "g")),
        (DENIED, "delete_range", "deleterange", {**span("c", "g"), "prev_kv": True}),
    ]:
        ops = [{"request_" + op: body}]
        expect(token, error, "kv/" + path, **body)
        expect(token, error, "kv/txn", success=ops)
        expect(token, error, "kv/txn", failure=ops)
        expect(token, error, "kv/txn", failure=[{"request_txn": {"failure": ops}}])
    expect(token, None, "kv/txn", compare=[span("a", "e")])
    expect(token, DENIED, "kv/txn", compare=[span("a", "f")])
    expect(token, DENIED, "kv/compaction", revision=1)
    expect(None, "etcdserver: user name is empty", "kv/range", **span("a"))
    expect("nonsense", BAD_TOKEN, "kv/range", **span("a"))


def leases():
    token = user("leases")
    mine, theirs, large = (root("lease/grant", TTL=600)["ID"] for _ in range(3))
    root("kv/put", key=b("c"), lease=mine)
    expect(token, None, "lease/leases")
    root("kv/put", key=b("z"), lease=theirs)
    expect(token, DENIED, "lease/leases")
    # More keys than the store lists in one answer.
    for i in range(4):
        root("kv/txn", success=[{"request_put": {"key": b(f"d{i}{j:900}"), "lease": large}}
                                for j in range(30)])
    expect(token, None, "lease/keepalive", ID=large)
    root("kv/put", key=b("y"), lease=large)
    for error, lease in (DENIED, theirs), (DENIED, large), (None, mine):
        puts = [{"request_put": {"key": b(key), "lease": each}}
                for key, each in (("c1", mine), ("c2", lease))]
        expect(token, error, "kv/put", key=b("d"), lease=lease)
        expect(token, error, "kv/txn", success=puts)
        expect(token, error, "lock/lock", name=b("c"), lease=lease)
        expect(token, error, "lease/keepalive", ID=lease)
        expect(token, None, "lease/timetolive", ID=lease)
        expect(token, error, "lease/timetolive", ID=lease, keys=True)
        expect(token, error, "lease/revoke", ID=lease)
    expect(None, "etcdserver: user name is empty", "lease/grant", TTL=5)
    root("lease/revoke", ID=theirs)
    root("lease/revoke", ID=large)


def elections():
    token = user("elections")
    lease = root("lease/grant", TTL=600)["ID"]
    theirs = root("election/campaign", name=b("b"), lease=lease)["leader"]
    expect(token, None, "election/leader", name=b("b"))
    expect(token, DENIED, "election/leader", name=b("f"))
    expect(token, DENIED, "election/observe", name=b("f"))
    expect(token, DENIED, "election/campaign", name=b("a"))
    expect(token, DENIED, "election/campaign", name=b("f"))
    expect(token, DENIED, "election/proclaim", leader=theirs)
    expect(token, DENIED, "election/resign", leader=theirs)
    expect(token, DENIED, "lock/unlock", key=theirs["key"])
    mine = ask(TWO, token, "election/campaign", name=b("d"))["leader"]
    expect(token, None, "election/proclaim", leader=mine)
    expect(token, None, "election/resign", leader=mine)
    root("lease/revoke", ID=lease)


def management():
    token = user("plain")
    for error, path, body in [
        ("user name is empty", "user/add", {"password": "x"}),
        ("user name already exists", "user/add", {"name": "plain"}),
        ("user name not found", "user/get", {"name": "nobody"}),
        ("user name not found", "user/delete", {"name": "nobody"}),
        ("user name not found", "user/changepw", {"name": "nobody", "password": "x"}),
        ("role name not found", "user/grant", {"user": "plain", "role": "none"}),
        ("role is not granted to the user", "user/revoke", {"name": "plain", "role": "root"}),
        ("invalid auth management", "user/delete", {"name": "root"}),
        ("invalid auth management", "user/revoke", {"name": "root", "role": "root"}),
        ("invalid auth management", "role/delete", {"role": "root"}),
        ("invalid auth management", "role/grant", {"name": "plain", "perm": span("b", "a")}),
        ("permission not given", "role/grant", {"name": "plain"}),
        ("role name is empty", "role/add", {}),
        ("role name already exists", "role/add", {"name": "plain"}),
        ("permission is not granted to the role", "role/revoke", {"role": "plain", **span("a")}),
    ]:
        expect(ROOT, "etcdserver: " + error, "auth/" + path, **body)
        expect(token, DENIED, "auth/" + path, **body)
    for name, password in ("plain", "wrong"), ("plain", "secret\0"), ("nobody", "secret"):
        expect(None, "etcdserver: authentication failed, invalid user ID or password",
               "auth/authenticate", name=name, password=password)
    expect(ROOT, "bcrypt: password length exceeds 72 bytes", "auth/user/add", name="long",
           password="x" * 73)
    expect(token, None, "auth/user/get", name="plain")
    expect(token, None, "auth/role/get", role="plain")
    expect(token, DENIED, "auth/role/get", role="root")
    expect(token, DENIED, "auth/disable")
    # A new role of the same name has no users.
    root("auth/role/delete", role="plain")
    root("auth/role/add", name="plain")
    grant("plain", "READ", "a")
    expect(token, DENIED, "kv/range", **span("a"))
    root("auth/user/changepw", name="plain", hashedPassword=b(HASH))
    expect(token, BAD_TOKEN, "kv/range", **span("a"))
    assert "roles" not in root("auth/user/get", name="plain")
    token = login("plain")
    root("auth/user/delete", name="plain")
    root("auth/user/add", name="plain", password="secret")
    expect(token, BAD_TOKEN, "kv/range", **span("a"))


def maintenance():
    token = user("maintenance")
    for path in "defragment", "hash", "snapshot", "transfer-leadership":
        expect(token, DENIED, "maintenance/" + path)
    expect(token, DENIED, "maintenance/alarm", action="DEACTIVATE")
    for path in "alarm", "status":
        expect(token, None, "maintenance/" + path)
        expect(None, "etcdserver: user name is empty", "maintenance/" + path)
    expect(None, None, "cluster/member/list")


def watches():
    token = user("watches")
    reason = "rpc error: code = PermissionDenied desc = " + DENIED
    stream = send(TWO, token, "watch", *({"create_request": span(key)} for key in "acz"))
    root("election/campaign", name=b("a"))
    observer = send(TWO, token, "election/observe", {"name": b("a")})

    def more():
        return json.loads(stream.readline())["result"]

    assert sorted(more().get("cancel_reason", "") for _ in range(3)) == ["", "", reason]
    root("auth/role/revoke", role="watches", **span("a", "c"))
    answer = more()
    assert answer["cancel_reason"] == reason and "watch_id" not in answer, answer
    assert DENIED in observer.read().decode()
    root("kv/put", key=b("a"))
    root("kv/put", key=b("c"))
    assert more()["events"][0]["kv"]["key"] == b("c")
    root("auth/user/delete", name="watches")
    assert json.loads(stream.readline())["error"]["grpc_code"] == 14


def many_users():
    """Added at both gateways at once, and more than the store reads in one page."""
    def add(i):
        answer = ask((ONE, TWO)[i % 2], ROOT, "auth/user/add", name=f"many{i:0100}",
                     hashedPassword=b(HASH))
        assert isinstance(answer, dict), answer

    before = int(root("auth/status")["authRevision"])
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(add, range(2000)))
    assert int(root("auth/status")["authRevision"]) == before + 2000
    assert ask(TWO, ROOT, "auth/user/list")["users"] == root("auth/user/list")["users"]
    login(f"many{1999:0100}")


globals()[sys.argv[1]]()
