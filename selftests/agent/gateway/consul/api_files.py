#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Services and checks from the files in ServiceDirectory."""
import json
import os
import signal
import subprocess

from cases import equal, main, start, until
from local import contents, get, put, stored
from servers import Gateway

WEB = {"name": "web", "port": 80, "enable_tag_override": True, "check": {"id": "c", "ttl": "1h"}}


def write(gateway: Gateway, name: str, **content: object) -> None:
    (gateway.services / name).write_text(json.dumps(content))


def check(gateway: Gateway) -> subprocess.CompletedProcess[str]:
    return subprocess.run([gateway.program, "--check", gateway.config], capture_output=True,
                          text=True)


def test_reloads_and_restarts_follow_the_files() -> None:
    gateway, = start()
    put(gateway, "service/register", Name="api")
    write(gateway, "a.json", check={"name": "extra", "service_id": "db", "ttl": "1h"},
          checks=[{"name": "node", "ttl": "1h", "status": "warning"}])
    write(gateway, "b.json", service=WEB, services=[{"name": "db"}])
    for ignored in "README", ".#b.json", "b.json.dpkg-old":
        write(gateway, ignored, nonsense=1)
    equal(check(gateway).returncode, 0)
    assert gateway.process
    gateway.process.send_signal(signal.SIGHUP)
    until(lambda: set(get(gateway, "services")) == {"api", "db", "web"})
    assert get(gateway, "service/web")["EnableTagOverride"]
    put(gateway, "check/pass/c")
    equal(stored(gateway), {"c": "passing", "extra": "critical", "node": "warning"})
    put(gateway, "service/maintenance/db?enable=true")
    before = contents(gateway)
    put(gateway, "reload")
    equal(contents(gateway), before)

    gateway.stop()
    (gateway.services / "a.json").unlink()
    write(gateway, "b.json", service=WEB)
    gateway.start()
    until(lambda: set(get(gateway, "services")) == {"api", "web"})
    equal(stored(gateway), {"c": "passing"})

    write(gateway, "b.json", service=dict(WEB, name="www"))
    put(gateway, "reload")
    equal(stored(gateway, "ServiceID"), {"c": "www"})
    gateway.ok("PUT", "/v1/catalog/deregister", {"Node": gateway.node})
    until(lambda: set(get(gateway, "services")) == {"www"})


def test_a_bad_file_is_named_and_changes_nothing() -> None:
    gateway, = start()
    write(gateway, "a.json", service=WEB)
    put(gateway, "reload")
    before = contents(gateway)
    write(gateway, "a.json", service=dict(WEB, port=81))

    def refused(name: str, why: str) -> None:
        answer = gateway.request("PUT", "/v1/agent/reload")
        text = answer.body.decode()
        assert answer.status == 500 and f"/{name}: " in text and why in text, (why, answer)
        assert "hidden" not in text
        (gateway.services / name).unlink()

    for content, why in (
            (b'{\n"service": {,}}', "line 2"), (b"", "end of file"), (b"[]", "object"),
            (b'{"token" "hidden"}', "column 17"),
            (b"// web\n{}", "comments"), (b'{"service": {"name": "\xe9"}}', "UTF-8"),
            ("{}".encode("utf-16-le"), "UTF-16"), (b" " * 2**21, "larger"),
            (b'{"service": {}, "service": {}}', "duplicate"), (b'{"server": true}', "server"),
            (b'{"service": {"name": "web"}}', "also defined in a.json"),
            (b'{"service": {"name": ""}}', "Missing service name"),
            (b'{"service": {"name": "x", "port": "80"}}', "Port"),
            (b'{"service": {"name": "x", "a\\u001b": 1}}', "a\\x1b"),
            (b'{"check": {"name": "x", "ttl": 30}}', "unit"),
            (b'{"check": {"name": "x", "args": ["true"]}}', "only TTL, TCP, HTTP and gRPC"),
            (b'{"check": {"name": "x", "ttl": "1s", "service_id": "no"}}', 'service "no"')):
        (gateway.services / "b.json").write_bytes(content)
        refused("b.json", why)
    os.mkfifo(gateway.services / "pipe.json")
    refused("pipe.json", "regular")
    write(gateway, "b.hcl")
    checked = check(gateway)
    assert checked.returncode == 1 and "b.hcl: HCL" in checked.stderr, checked
    refused("b.hcl", "HCL")
    gateway.services.rename("elsewhere")
    equal(gateway.request("PUT", "/v1/agent/reload").status, 500)
    equal(contents(gateway), before)


def test_files_as_editors_save_them() -> None:
    gateway, = start()
    encodings = "utf-8", "utf-8-sig", "utf-16"
    for encoding in encodings:
        text = json.dumps({"service": {"name": encoding, "tags": ["é"]}}, indent="\u00a0",
                          ensure_ascii=False)
        (gateway.services / f"{encoding}.JSON").write_text(text, encoding, newline="\r\n")
    put(gateway, "reload")
    equal({name: service["Tags"] for name, service in get(gateway, "services").items()},
          dict.fromkeys(encodings, ["é"]))


def test_files_have_other_rules_than_requests() -> None:
    """Consul 1.7.3 reads them this way. Converters from HCL put each block into a list."""
    gateway, = start()
    write(gateway, "a.json", services=[{"name": "db", "weights": {"warning": 0}}], service=[{
        "name": "web", "meta": [{"a": "b"}], "weights": [{"passing": 5}],
        "check": [{"ttl": "1h", "notes": "last"}], "checks": [{"ttl": "1h", "notes": "first"}]}])
    put(gateway, "reload")
    equal(get(gateway, "service/web")["Meta"], {"a": "b"})
    equal(get(gateway, "service/web")["Weights"], {"Passing": 5, "Warning": 1})
    equal(get(gateway, "service/db")["Weights"], {"Passing": 1, "Warning": 0})
    equal(stored(gateway, "Notes"), {"service:web:1": "first", "service:web:2": "last"})


def test_overridden_tags_stay_until_the_file_has_others() -> None:
    gateway, = start()
    for tag, override, expected in ("a", True, "a"), ("a", True, "set"), ("b", True, "b"), \
                                   ("b", False, "b"):
        write(gateway, "a.json", service=dict(WEB, tags=[tag], enable_tag_override=override))
        put(gateway, "reload")
        equal(get(gateway, "service/web")["Tags"], [expected])
        gateway.ok("PUT", "/v1/catalog/register", {
            "Node": gateway.node, "SkipNodeUpdate": True,
            "Service": {"Service": "web", "Tags": ["set"]}})


main(globals())
