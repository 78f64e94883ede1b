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
# Consul 1.7.3 makes the same of this.
HCL = """# The shop
service {
  name = "web"  // its ID, too
  port = 0x50
  token = "hidden-1"
  tags = ["é", "${var.a["b"]}",]
  meta = { "a-b" = "c", d = "\\u00e9\\t" }
  weights { passing = 5 }
  tagged_addresses {
    lan { address = "127.0.0.1", port = 1 }
    wan = { address = "127.0.0.2", port = 2 }
  }
  check = {
    ttl = "1h"
    notes = <<-EOT
      last
        # of all
      EOT
  }
  checks = [{ ttl = "1h", notes = "first" }, /* { ttl = "1s" }, */]
  checks { TTL = "1h", Notes = "second", Token = "hidden-2" }
}
services { name = "db" tagged_addresses "lan" { address = "127.0.0.3" } meta = [] }
services = [{ name = "cache", enable_tag_override = true }]
"""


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
            (b'{"check": {"name": "x", "args": ["true"]}}', "ScriptChecks = yes"),
            (b'{"check": {"name": "x", "script": "true"}}', "give as args"),
            (b'{"check": {"name": "x", "ttl": "1s", "service_id": "no"}}', 'service "no"')):
        (gateway.services / "b.json").write_bytes(content)
        refused("b.json", why)
    os.mkfifo(gateway.services / "pipe.json")
    refused("pipe.json", "regular")
    for content, why in (
            (b'\nservice { token = hidden }', "line 2: invalid HCL at column 19"),
            (b'\r\n\r\nservice { token = "hidden }', "line 3"), (b"\nservice {\n", "line 2"),
            (b'service { name = "\xe9" }', "UTF-8"), ("a = \u201cb\u201d".encode(), "quotes"),
            (b"a = " + b"[" * 33, "32 levels"), (b"a " * 34 + b"{}", "32 levels"),
            (b"a = [" + b"1," * 100000, "100000 values"), (b"server = true", "server"),
            (b'service { name = "x" }\n\nservice { name = "y" prot = 1 }', 'line 3: "prot"'),
            (b'checks = [{ name = "x" ttl = "1h" },\n{ name = "y" }]', "line 2: Invalid check"),
            (b'{"service": }', "invalid JSON"), (b"service { name = 1 }", "must be a string")):
        (gateway.services / "b.hcl").write_bytes(content)
        refused("b.hcl", why)
    (gateway.services / "b.hcl").write_text("}")
    checked = check(gateway)
    assert checked.returncode == 1 and "b.hcl: line 1" in checked.stderr, checked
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


def test_hcl_as_people_write_and_save_it() -> None:
    gateway, = start()
    file = gateway.services / "a.hcl"
    file.write_text(HCL, "utf-8")
    put(gateway, "reload")
    services = get(gateway, "services")
    equal({key: services["web"][key] for key in ("Port", "Tags", "Meta", "Weights")}, {
        "Port": 80, "Tags": ["é", '${var.a["b"]}'], "Meta": {"a-b": "c", "d": "é\t"},
        "Weights": {"Passing": 5, "Warning": 1}})
    equal(services["web"]["TaggedAddresses"], {"lan": {"Address": "127.0.0.1", "Port": 1},
                                               "wan": {"Address": "127.0.0.2", "Port": 2}})
    equal(services["db"]["TaggedAddresses"]["lan"]["Address"], "127.0.0.3")
    assert services["cache"]["EnableTagOverride"]
    equal(stored(gateway, "Notes"), {"service:web:1": "first", "service:web:2": "second",
                                     "service:web:3": "last\n  # of all\n"})
    before = contents(gateway)
    assert "hidden" not in gateway.paxosctl("kv", "get", "--prefix", "consul/")
    for encoding, newline, blank in ("utf-8-sig", "\r\n", " "), ("utf-16", "\r\n", " "), \
                                    ("utf-8", "\r", " "), ("utf-8", "\n", "\u00a0"):
        file.write_text(HCL.replace(" ", blank), encoding, newline=newline)
        put(gateway, "reload")
        equal(contents(gateway), before)


def test_any_block_may_be_repeated() -> None:
    """Consul 1.7.3 crashes on these."""
    gateway, = start()
    (gateway.services / "a.hcl").write_text(f"""
        service {{ name = "a" meta {{ x = "\u00a0" }} meta {{ y = "2" }} }}
        service {{ name = "b" check {{ ttl = "1h" }} check {{ ttl = "1h" }} }}
        check {{ name = "c" ttl = "1h" }}
        check {{ name = "d" http = "http://{gateway.address}/v1/agent/self" interval = "1h"
                header {{ One = ["1"] }} header = {{ Two = ["2", "3"] }} }}""", "utf-8")
    (gateway.services / "empty.hcl").write_text("# nothing yet")
    write(gateway, "json.hcl", service={"name": "json"})
    put(gateway, "reload")
    equal({name: service["Meta"] for name, service in get(gateway, "services").items()},
          {"a": {"x": "\u00a0", "y": "2"}, "b": {}, "json": {}})
    equal(set(stored(gateway)), {"service:b:1", "service:b:2", "c", "d"})
    assert '{"One":["1"],"Two":["2","3"]}' in gateway.paxosctl("kv", "get", "--prefix", "consul/")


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
