#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
"""Check that the daemons' metrics, their table and the alert rules agree.

usage: check.py PAGES [--write]

PAGES is the directory of the *_page programs. --write renews the table instead.
"""
import difflib
import re
import subprocess
import sys
from pathlib import Path

import yaml

TOP = Path(__file__).resolve().parents[3]
TABLE = TOP / "agent/docs/metrics.md"
RULES = TOP / "agent/monitoring/alerts.yml"
TESTS = TOP / "selftests/agent/monitoring/alerts_test.yml"
MARK = "<!-- make metrics-table writes the rest of this file -->\n"
SELECTOR = re.compile(r"\b((?:paxos|etcd|grpc|process)_\w+)(?:\{(.*?)\})?")
MATCHER = re.compile(r'(\w+)[=!~]+"(.*?)"')
GATEWAYS = "paxos-etcd", "paxos-zookeeper", "paxos-consul"
# Labels whose values depend on the cluster.
FREE = {"group", "member", "consumer", "n", "lockspace"}
# What paxosd_page.c says of the group's health.
HEALTH = """paxos_survives_failures{group="1"} -1
paxos_should_survive_failures{group="1"} 2
paxos_blocked{group="1"} 1
paxos_member_able{group="1",member="1"} 1
paxos_member_able{group="1",member="7"} 0
paxos_member_disk_seconds{group="1",member="1"} 0.0025
paxos_member_loss_ratio{group="1",member="1"} 0
paxos_member_loss_ratio{group="1",member="7"} 0.15
"""


def pages(directory):
    stats = (TOP / "kmod/group/stats.c").read_text()
    counters = re.findall(r'\[PAXOS_COUNT_\w+\] = "(.*)"', stats)
    return {daemon: subprocess.check_output([f"{directory}/{program}", *args], text=True)
            for daemon, program, args in (("paxosd", "paxosd_page", counters),
                                          ("paxos-dlm", "dlm_page", []),
                                          ("paxos-etcd", "etcd_page", []),
                                          ("paxos-zookeeper", "zookeeper_page", []),
                                          ("paxos-consul", "consul_page", []))}


def series(text):
    """{name: {label: values}} of all samples or selectors in text."""
    found = {}
    for name, matchers in SELECTOR.findall(re.sub(r"(?m)^#.*", "", text)):
        labels = found.setdefault(name, {})
        for label, values in MATCHER.findall(matchers):
            labels.setdefault(label, set()).update(values.split("|"))
    return found


def rows(daemon, page):
    """Each metric's table row: first with * for the daemon's name, then as it is."""
    written = series(page)
    for name, meaning, kind in sorted(re.findall(r"# HELP (\S+) (.*)\n# TYPE \1 (.*)", page)):
        labels = written[name + "_count" if kind == "histogram" else name]
        shown = ",".join(label for label in labels if label != "group")
        selector = f"{name}{{{shown}}}" if shown else name
        row = f"| `{selector}` | {kind} | {meaning} |\n"
        yield row.replace(f"`{daemon.replace('-', '_')}_", "`paxos_*_"), row


def tables(found):
    """A table for each daemon, and one for the metrics that all gateways have."""
    own = {daemon: dict(rows(daemon, page)) for daemon, page in found.items()}
    shared = set.intersection(*(set(own[daemon]) for daemon in GATEWAYS))
    sections = {daemon: [row for key, row in own[daemon].items() if key not in shared]
                for daemon in own}
    sections["All gateways"] = sorted(shared)
    return "".join(f"\n## {title}\n\n| metric | type | meaning |\n|---|---|---|\n{''.join(lines)}"
                   for title, lines in sections.items())


def unwritten(path, written):
    """What path selects, though no daemon writes it."""
    for name, labels in series(path.read_text()).items():
        if name not in written:
            yield f"{path.name}: no daemon writes {name}"
            continue
        for label, values in labels.items():
            if label == "instance":  # Prometheus adds it
                continue
            if label not in written[name]:
                yield f"{path.name}: {name} has no label {label}"
            elif label not in FREE:
                for value in values - written[name][label]:
                    yield f'{path.name}: {name} never has {label}="{value}"'


def promtool(*args, page=""):
    done = subprocess.run([TOP / "scripts/promtool", *args], input=page, text=True,
                          capture_output=True, check=False)
    if done.returncode:
        yield f"promtool {args[0]} {args[1]}:\n{done.stdout}{done.stderr}"


def problems(page, manual):
    written = series(page)
    diff = list(difflib.unified_diff(TABLE.read_text().splitlines(), manual.splitlines(),
                                     TABLE.name, "the daemons", n=0, lineterm=""))
    if diff:
        yield "\n".join([*diff, "run make metrics-table"])
    if HEALTH not in re.sub(r"(?m)^#.*\n", "", page):
        yield f"paxosd does not write:\n{HEALTH}"
    if 'round_trip_sampled_seconds_count{group="1",member="1"} 0' not in page:
        yield "paxosd samples round trips though it does not lead"
    for kind in written["paxos_warning"]["kind"]:
        if f"| `{kind}` |" not in manual:
            yield f"{TABLE.name}: the warning {kind} is not described"
    for path in RULES, TESTS:
        yield from unwritten(path, written)
    for group in yaml.safe_load(RULES.read_text())["groups"]:
        for rule in group["rules"]:
            if f'alertname="{rule["alert"]}"' not in TESTS.read_text():
                yield f"{TESTS.name}: {rule['alert']} never fires"
    yield from promtool("check", "metrics", page=page)
    yield from promtool("check", "rules", "--lint-fatal", RULES)
    yield from promtool("test", "rules", TESTS)
    yield from promtool("test", "rules", TESTS.with_name("compatibility_test.yml"))


def main():
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--write"]):
        return __doc__
    found = pages(sys.argv[1])
    manual = TABLE.read_text().split(MARK)[0] + MARK
    manual += tables(found)
    if sys.argv[2:]:
        TABLE.write_text(manual)
        return None
    return "\n".join(problems("".join(found.values()), manual)) or None


if __name__ == "__main__":
    sys.exit(main())
