# SPDX-License-Identifier: GPL-2.0
"""Runs the tests in order, and prints TAP. usage: main.py KERNEL [STAGE...]"""
import sys

import clickhouse
import cluster
import failover
import hosts
import partition
import restart
import restore
import tap

STAGES = {
    "failover": (failover.the_clients_connect_and_one_contender_wins,
                 failover.sessions_move_when_the_leaders_host_dies,
                 failover.the_holder_keeps_its_lock_and_its_leadership,
                 failover.the_next_contender_wins_when_the_holder_dies_with_a_followers_host,
                 failover.zkcli_still_has_its_session_node_and_watches,
                 failover.the_c_client_still_has_its_session_node_and_watches,
                 failover.a_busy_lock_never_had_two_holders),
    "partition": (partition.a_host_that_is_cut_off_hangs_up_before_the_session_expires,),
    "restart": (restart.all_hosts_restart_from_their_logs,
                restart.all_hosts_restart_from_snapshots,
                restart.an_expiry_after_a_snapshot_updates_the_parent),
    "restore": (restore.no_session_outlives_a_restore,),
    # It leaves a host dead.
    "clickhouse": (clickhouse.two_replicas_share_their_inserts, clickhouse.an_alter_reaches_both,
                   clickhouse.inserts_go_on_when_the_leaders_host_dies,
                   clickhouse.restarts_alters_and_merges_work_without_that_host),
}
USUAL = "failover", "partition", "restart", "restore"


def the_kernel_has_not_complained():
    hosts.shut_down()


kernel, *stages = sys.argv[1:]
if unknown := set(stages) - set(STAGES):
    sys.exit(f"hosts: no such stage: {' '.join(unknown)}")
tests = [test for stage in stages or USUAL for test in STAGES[stage]]
with tap.run():
    hosts.boot(kernel, "one", {"paxos-zookeeper": 2181})
    # Each test relies on the state that the one before has left.
    for test in cluster.three_hosts_found_a_cluster, *tests, the_kernel_has_not_complained:
        if not tap.check(test, "zkcli", "holder", "waiter", *clickhouse.REPLICAS):
            break
