# SPDX-License-Identifier: GPL-2.0
"""The leader's host dies."""
import concurrent.futures
import http.client
import itertools
import json
import ssl
import time

import api
import hosts
import lists
import local
import page


def resources():
    """The paths of everything that can be watched."""
    groups = [f"/apis/{group['preferredVersion']['groupVersion']}"
              for group in api.get("/apis")["groups"]]
    return [f"{group}/{resource['name']}" for group in ["/api/v1"] + groups
            for resource in api.get(group)["resources"] if "watch" in resource["verbs"]]


def nothing_acknowledged_is_lost_when_the_leaders_host_dies():
    path = api.namespace("failover") + "/configmaps"
    acknowledged, watched, serial = {}, [], itertools.count()
    events = api.watch(path, f"resourceVersion={lists.plain(path)[0]}")

    def watch():
        for _, item in events:
            watched.append((item["metadata"]["name"], api.revision(item)))
            if watched[-1][0] == "last":
                break

    def write():
        name = f"f{next(serial)}"
        try:
            acknowledged[name] = api.revision(api.create(f"{path}?timeout=3s", name))
            return True
        except api.Refused as refused:
            # The outcome is unknown: the request went to the dead host, or met the election.
            assert refused.status >= 500, refused
        except (ConnectionError, ssl.SSLEOFError, http.client.HTTPException):
            pass  # The API server hangs up if the time-out strikes while it answers.
        time.sleep(0.1)
        return False

    watcher = concurrent.futures.ThreadPoolExecutor().submit(watch)
    with api.Repeat(write, 8):
        local.until(lambda: len(acknowledged) > 100)
        dead = local.until(hosts.leader)
        hosts.kill(dead)
        before = len(acknowledged)
        local.until(lambda: len(acknowledged) > before + 50)

    # The API server uses the hosts in turn, and gives up on one only while it has requests for it.
    local.until(lambda: all(write() for _ in range(10)))

    # A third of the caches were watching the dead host. All must move on without it.
    now = max(acknowledged.values())
    for resource in resources():
        local.until(lambda: api.get(f"{resource}?timeout=5s&fieldSelector=metadata.name=none"
                                    f"&resourceVersionMatch=NotOlderThan&resourceVersion={now}"))
    last = api.revision(api.create(path, "last"))
    watcher.result(local.PATIENCE)

    hosts.revive(dead)
    local.until(lambda: page.etcdctl("endpoint health", dead) is not None)
    for host in hosts.ALL:
        answer = json.loads(page.etcdctl("get --prefix /registry/configmaps/failover/ "
                                         f"--keys-only --rev={last} -w json", host))
        stored = sorted(pair["mod_revision"] for pair in answer["kvs"])
        assert stored == [revision for _, revision in watched], f"host {host} and the watch differ"
    assert acknowledged.items() <= set(watched), acknowledged.items() - set(watched)
