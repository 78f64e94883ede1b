# SPDX-License-Identifier: GPL-2.0
"""Many hosts in client mode. usage: fleet.py --fake|KERNEL CLIENTS"""
import contextlib
import http.client
import re
import socket
import sys
import threading
import time
from pathlib import Path

import dns.message
import dns.query

import cluster
import hosts
import local
import tap
from launch import children

CLIENTS = range(4, 4 + int(sys.argv[2]))
SERVICES = [f"s{i}" for i in range(5)]
CHECKED = 23000
SECONDS = 30
sessions, errors = {}, []


def accept():
    listener = socket.create_server(("127.0.0.1", CHECKED), backlog=1024)
    while True:
        listener.accept()[0].close()


def watch(host):
    """As the holder of a lock does. It gives the lock up at the first error or change."""
    index = 0
    with contextlib.closing(http.client.HTTPConnection(cluster.address(host))) as connection:
        try:
            while True:
                connection.request("GET", f"/v1/kv/lock/{host}?index={index}&consistent")
                answer = connection.getresponse()
                body = answer.read()
                assert sessions[host].encode() in body, body
                index = answer.headers["X-Consul-Index"]
        except Exception as error:
            errors.append((host, error))


def instances():
    """With the index of their last change."""
    return {(entry["Node"]["Node"], name): max(check["ModifyIndex"] for check in entry["Checks"])
            for name in SERVICES for entry in cluster.consul(f"health/service/{name}?passing")}


def locks():
    return {int(entry["Key"][5:]): entry.get("Session") for entry in cluster.consul("kv/lock/?recurse")}


def every_host_registers_its_services_and_takes_a_lock():
    threading.Thread(target=accept, daemon=True).start()
    (local.work / "fleet").mkdir()
    cluster.configure("fleet/all.json", {"services": [
        {"name": name, "port": 80,
         "checks": [{"tcp": f"127.0.0.1:{CHECKED}", "interval": "10s"}] * (name == SERVICES[0])}
        for name in SERVICES]})
    for host in CLIENTS:
        cluster.start_client(host, f"ServiceDirectory = {local.work}/fleet\n"
                                   f"NodeAddress = 127.1.{host // 256}.{host % 256}")
        while "serving" not in local.log(f"client{host}"):
            assert local.daemons[f"client{host}"].poll() is None, local.log(f"client{host}")
            time.sleep(0.01)
    local.until(lambda: len(instances()) == len(CLIENTS) * len(SERVICES))
    for host in CLIENTS:
        sessions[host] = cluster.ask(cluster.port(host), "/v1/session/create", {})["ID"]
        assert cluster.ask(cluster.port(host), f"/v1/kv/lock/{host}?acquire={sessions[host]}", 1)
        threading.Thread(target=watch, args=(host,), daemon=True).start()


def kib(pid, field):
    return int(re.search(rf"^{field}: +(\d+)", Path(f"/proc/{pid}/smaps_rollup").read_text(), re.M)[1])


def family(pid):
    return [pid, *(each for child in children(pid) for each in family(child))]


def no_process_of_a_client_takes_10_mib():
    pids = family(local.daemons[f"client{CLIENTS[-1]}"].pid)
    assert len(pids) == 3, pids
    own, shares = (sum(kib(pid, field) for pid in pids) for field in ("Pss_Anon", "Pss"))
    resident = [kib(pid, "Rss") for pid in pids]
    print(f"# a client: {own} KiB of its own, {shares} KiB of PSS; resident, with shared libraries:",
          *(f"{each} KiB" for each in resident))
    assert max(shares, *resident) < 10 << 10
    # PSS divides the libraries among all clients here, but a real host has only one.
    local.stop(*(f"client{host}" for host in CLIENTS[:-1]))
    time.sleep(1)   # for their brokers and probes to end
    print(f"# as the only client: {sum(kib(pid, 'Pss') for pid in pids)} KiB of PSS")


def cost():
    """So far: the processor seconds of the three gateways; with the module, the slots."""
    if cluster.FAKE:
        return sum(int(task.read_text().split()[0]) for host in hosts.ALL for task in
                   Path(f"/proc/{local.daemons[f'gateway{host}'].pid}/task").glob("*/schedstat")) / 1e9
    return hosts.status(3)["commit"]


def the_members_keep_up():
    known, start = instances(), time.monotonic()
    before = cost()
    time.sleep(SECONDS)
    rate = (cost() - before) / (time.monotonic() - start)
    if cluster.FAKE:
        memory = [kib(local.daemons[f"gateway{host}"].pid, "Pss_Anon") for host in hosts.ALL]
        print(f"# {len(CLIENTS)} clients: the three gateways take {100 * rate:.2f} % of a processor",
              f"together, and {max(memory)} KiB each")
    else:
        print(f"# {len(CLIENTS)} clients: {rate:.1f} slots a second; the store:",
              hosts.on(3, "paxosctl -j kv status").strip())
    assert instances() == known and not errors, errors


def the_death_of_a_member_costs_no_instance_or_lock():
    known = instances()
    orphans = [host for host in CLIENTS if cluster.member_of(host) == 1]
    print(f"# {len(orphans)} clients use the member that dies")
    assert orphans
    cluster.kill(1)
    local.until(lambda: cluster.healthy("consul") == ["host2", "host3"])
    # By then, a lease that was last renewed through that member would have ended, too.
    time.sleep(5)
    assert instances() == known and locks() == sessions and not errors, errors
    assert all(cluster.member_of(host) != 1 for host in orphans)


def a_dead_host_leaves_dns_and_loses_its_lock():
    victim, witness = CLIENTS[:2]

    def resolves():
        answer = dns.query.tcp(dns.message.make_query("s1.service.consul", "A"), "127.0.0.1",
                               local.PATIENCE, cluster.port(witness + 1000)).answer
        return {str(record) for record in answer[0]}

    known = resolves()
    assert len(known) == len(CLIENTS)
    local.stop(f"client{victim}")
    start = time.monotonic()
    local.until(lambda: resolves() == known - {f"127.1.0.{victim}"})
    print(f"# it has left DNS after {time.monotonic() - start:.1f} s")
    local.until(lambda: locks() == {**sessions, victim: None})


def the_kernel_has_not_complained():
    local.stop(*(f"client{host}" for host in CLIENTS))
    hosts.shut_down()


with tap.run():
    for test in (cluster.three_gateways_serve,
                 every_host_registers_its_services_and_takes_a_lock,
                 the_members_keep_up,
                 the_death_of_a_member_costs_no_instance_or_lock,
                 a_dead_host_leaves_dns_and_loses_its_lock,
                 no_process_of_a_client_takes_10_mib,
                 *([] if cluster.FAKE else [the_kernel_has_not_complained])):
        if not tap.check(test, "client4"):
            print(*(f"# {line}\n" for host, _ in errors[:3]
                    for line in local.log(f"client{host}").splitlines()[-12:]), sep="", end="")
            break
