#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Script checks, and who may choose their commands."""
import json
import os
import re
import signal
import socket
import struct
import subprocess
import sys
from pathlib import Path

from cases import equal, main, start, until
from launch import children
from local import get, probes, put, reaches, stored
from servers import PATIENCE, SANITIZED, Gateway

AT_A_TIME = 32
CRITICAL = 2


def define(gateway: Gateway, **checks: str | dict[str, object]) -> Path:
    """A check that is a text runs in the shell. Each runs once, because its interval is long."""
    file = gateway.services / "scripts.hcl"
    with file.open("w") as out:
        for name, check in checks.items():
            fields = dict(check) if isinstance(check, dict) else {"sh": check}
            if "sh" in fields:
                fields["args"] = ["sh", "-c", fields.pop("sh")]
            print("check {", *(f"{key} = {json.dumps(value)}" for key, value in {
                "name": name, "interval": "1h", **fields}.items()), "}", file=out)
    file.chmod(0o644)
    gateway.services.chmod(0o755)
    return file


def outputs(gateway: Gateway, *names: str) -> dict[str, str]:
    def latest() -> dict[str, str]:
        return {name: check["Output"] for name, check in get(gateway, "checks").items()}
    until(lambda: all(latest().get(name) for name in names))
    return latest()


def has_ended(pid: int) -> bool:
    try:
        return ") Z " in Path(f"/proc/{pid}/stat").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return True


def test_results_and_what_a_script_inherits() -> None:
    gateway, = start(1, "ScriptChecks = yes")
    checks: dict[str, str | dict[str, object]] = {
        "good": "echo out; echo err >&2 # hidden", "warns": "echo w; exit 1",
        "fails": "printf 'a\\0\\377'; exit 2", "killed": "kill -HUP $$",
        "missing": {"args": ["/hidden"]}, "long": "seq 100000",
        "short": {"sh": "seq 100", "output_max_size": 40},
        "slow": {"sh": "sleep 999 & echo $!; wait", "timeout": "1s"},
        "leaves": "sleep 999 & echo $!", "env": {"args": ["env"]},
        "status": {"args": ["cat", "/proc/self/status", "-"]},
        "files": {"args": ["ls", "/proc/self/fd"]}}
    define(gateway, **checks)
    put(gateway, "reload")
    output = outputs(gateway, *checks)
    reaches(gateway, good="passing", warns="warning", fails="critical", killed="critical",
            missing="critical", slow="critical", leaves="passing", long="passing")
    equal(set(stored(gateway, "Type").values()), {"script"})
    equal([output[name] for name in ("good", "fails", "killed", "missing", "short")], [
        "out\nerr\n", "a??", "Killed by signal 1",
        "Cannot start the command: No such file or directory",
        "Captured 11 of 292 bytes\n...\n\n98\n99\n100\n"])
    assert len(output["long"]) == 4096 and output["long"].endswith("\n99999\n100000\n")
    assert output["slow"].startswith("Timed out (1s) running check\n")
    for name in "slow", "leaves":
        for pid in re.findall(r"^\d+$", output[name], re.MULTILINE):
            until(lambda: has_ended(int(pid)))

    equal(output["env"], "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\n")
    equal(output["files"].split(), ["0", "1", "2", "3"])       # the last is the directory
    status = dict(re.findall(r"(\w+):\t(\w+)", output["status"]))
    equal([int(status[key], 16) for key in ("SigIgn", "SigBlk", "CapPrm", "NoNewPrivs")],
          [0, 0, 0, 1])
    equal(int(status["Uid"]), os.geteuid() or 65534)
    store = gateway.paxosctl("kv", "get", "--prefix", "consul/")
    assert '"Timeout":30000000' in store and "hidden" not in store


def test_commands_change_only_with_a_good_reload() -> None:
    gateway, = start(1, "ScriptChecks = yes")
    gateway.stop()
    define(gateway, c={"sh": "echo one $$", "interval": "100ms"})
    gateway.start()
    reaches(gateway, c="passing")
    probe, = probes(gateway)
    put(gateway, "reload")

    file = define(gateway, c={"sh": "echo two; exit 1", "interval": "100ms"})

    def refused(why: str) -> None:
        answer = gateway.request("PUT", "/v1/agent/reload")
        assert answer.status == 500 and why in answer.body.decode(), answer
        checked = subprocess.run([gateway.program, "--check", gateway.config],
                                 capture_output=True, text=True)
        assert checked.returncode == 1 and why in checked.stderr, checked

    for path, mode, why in (file, 0o664, "so it must"), (gateway.services, 0o757, "directory"):
        path.chmod(mode)
        refused(why)
        path.chmod(0o755)
    if not os.geteuid():
        os.chown(file, 1, 1)
        refused("belong to root")
        os.chown(file, 0, 0)
    target = file.rename(file.with_suffix(".txt"))
    file.symlink_to(target)
    refused("symbolic link")
    target.rename(file)

    equal(probes(gateway), [probe])
    os.kill(probe, signal.SIGKILL)
    until(lambda: set(probes(gateway)) - {probe})
    last = outputs(gateway)["c"]
    until(lambda: outputs(gateway)["c"] != last)
    assert outputs(gateway)["c"].startswith("one")
    put(gateway, "reload")
    reaches(gateway, c="warning")


def test_requests_and_the_store_cannot_give_a_command() -> None:
    gateway, = start(1, "ScriptChecks = yes")
    for field in "Args", "ScriptArgs", "script_args":
        check = {"Name": "x", field: ["true"], "Interval": "1s"}
        for path, body in ("check", check), ("service", {"Name": "x", "Checks": [check]}):
            answer = gateway.request("PUT", f"/v1/agent/{path}/register", body)
            assert answer.status == 400 and b"local files" in answer.body, answer
    define(gateway, c="echo file")
    put(gateway, "reload")
    reaches(gateway, c="passing")
    key = "consul/check/node1/c"
    record = json.loads(gateway.paxosctl("kv", "get", key).removeprefix(key))
    record["Agent"]["Args"] = ["echo", "store"]
    for name in "c", "d":
        gateway.paxosctl("kv", "put", "--reserved", key[:-1] + name,
                         json.dumps(dict(record, CheckID=name, Status="warning", Output="")))
    reaches(gateway, c="passing", d="critical")
    equal(stored(gateway, "Output"), {"c": "file\n", "d": "No local file defines this script"})


def refusal_of(name: bytes, *wrapper: str) -> bytes:
    """Act as the broker, which has a script called c, and as a server that sends a command."""
    Path("commands").write_text('{"c": ["true"]}')
    ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
    with theirs, subprocess.Popen([*wrapper, "sh", "-c", 'exec "$0" --scripts 3<commands',
                                   SANITIZED.with_name("paxos-consul-probe")], stdin=theirs), ours:
        ours.settimeout(PATIENCE)
        ours.send(struct.pack("8x256s", name) +
                  b'{"Script": true, "Args": ["true"], "Timeout": 99000000}')
        verdict, output = struct.unpack_from("264xI99s", ours.recv(8192))
    equal(verdict, CRITICAL)
    return bytes(output)


def test_an_order_cannot_give_a_command_and_root_runs_none() -> None:
    assert refusal_of(b"d").startswith(b"No local file")
    if not subprocess.run(["unshare", "-r", "true"], stderr=subprocess.DEVNULL).returncode:
        assert refusal_of(b"c", "unshare", "-r").startswith(b"Scripts do not run as root")


def test_only_so_many_run_at_once_and_none_outlives_the_gateway() -> None:
    gateway, = start(1, "ScriptChecks = yes")
    define(gateway, **{f"c{i}": {"sh": "sleep 999 & wait", "timeout": "1h"}
                       for i in range(AT_A_TIME + 4)})
    put(gateway, "reload")
    until(lambda: probes(gateway))
    probe, = probes(gateway)
    until(lambda: len(children(probe)) >= AT_A_TIME)
    # Other checks do not wait for them.
    put(gateway, "check/register", Name="tcp", TCP=gateway.address, Interval="1h")
    reaches(gateway, tcp="passing")
    first = children(probe)
    equal(len(first), AT_A_TIME)
    for pid in first[:4]:
        os.kill(pid, signal.SIGKILL)
    until(lambda: len(set(children(probe)) - set(first)) == 4)
    until(lambda: all(map(children, children(probe))))
    sleepers = [pid for shell in children(probe) for pid in children(shell)]
    gateway.kill()
    until(lambda: all(map(has_ended, sleepers)))
    gateway.start()


if not os.geteuid() and Path("/proc/self/uid_map").read_text().split()[2:] == ["1"]:
    print("1..0 # SKIP this user namespace has only root, and scripts do not run as root")
    sys.exit(4)
main(globals())
