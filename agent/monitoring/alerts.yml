# SPDX-License-Identifier: GPL-2.0
# Prometheus alert rules for paxosd, paxos-dlm and the gateways: list this file under
# rule_files. The agent decides when space is short, so these rules and
# paxosctl status --check agree. /usr/share/doc/paxos/metrics.md describes the metrics.
groups:
  - name: paxos
    rules:
      - alert: PaxosAgentDown
        expr: time() - max_over_time(paxos_written_timestamp_seconds[1d]) > 180
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: paxosd has stopped writing its metrics
          description: See systemctl status paxosd@NAME and the journal.

      - alert: PaxosNoQuorum
        expr: paxos_no_quorum == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Too few voters are reachable
          description: Bring back the members that paxosctl status shows as down.

      - alert: PaxosMemberBlocked
        expr: |
          sum without (for) (paxos_waits) > 0
          unless paxos_no_quorum == 1
          unless ignoring (is) paxos_standing{is=~"joining|removed"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: This member cannot serve requests
          description: paxosctl status says what it is waiting for.

      - alert: PaxosCannotCommit
        expr: paxos_blocked == 1 unless paxos_no_quorum == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: This host cannot commit
          description: paxosctl health names the cause.

      - alert: PaxosRedundancyReduced
        expr: paxos_survives_failures < paxos_should_survive_failures unless paxos_no_quorum == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The group survives fewer failures than its size suggests
          description: paxosctl health names the cause. Fix it before you stop a host.

      - alert: PaxosDiskStalled
        expr: paxos_warning{kind="disk_stalled"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A member's disk is stalled or failing
          description: paxosctl health names the member.

      - alert: PaxosLinkCut
        expr: paxos_warning{kind="link_cut"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The link between two running members is cut
          description: paxosctl health names the members and the direction.

      - alert: PaxosVoterUnable
        expr: paxos_warning{kind="voter_unable"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A running voter or its replacement cannot vote
          description: paxosctl health names the member and the cause.

      - alert: PaxosDiskSlowerThanOthers
        expr: paxos_warning{kind="disk_slow"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A member's disk is much slower than the others
          description: paxosctl health names the member.

      - alert: PaxosLinkLosingPackets
        expr: paxos_warning{kind="link_loss"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A link between members loses many packets
          description: paxosctl health names the members and the direction.

      - alert: PaxosQuotaFillingUp
        expr: |
          paxos_limit_used_ratio{limit!~"requests|renewals|request_bytes"} >= 0.8
          or ignoring (kind, limit) paxos_warning{kind="quota"} == 1
        labels:
          severity: warning
        annotations:
          summary: A user or a gateway is near a limit
          description: paxosctl health names the user or gateway, and the limit.

      - alert: PaxosUserOverloaded
        expr: avg_over_time(paxos_limit_used_ratio{limit=~"requests|renewals|request_bytes"}[5m]) >= 0.8
        for: 5m
        labels:
          severity: info
        annotations:
          summary: A user with grants stays near its limit of work under way ({{ $labels.limit }})
          description: Further requests have to wait. paxosctl health names the busiest writer.

      - alert: PaxosQueueHasDeadLetters
        expr: paxos_queue_dead_letters > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A queue has dead letters
          description: >-
            paxosctl queue list names the queue, and queue show --dead gives the reasons.
            Then use queue retry or queue purge --dead.

      - alert: PaxosQueueIsBehind
        expr: paxos_queue_age_seconds > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: An item has been in a queue for over an hour
          description: paxosctl queue list names the queue. Check that its workers run, and what they log.

      - alert: PaxosNotAMember
        expr: paxos_standing{is=~"joining|removed"} == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: This host runs an agent but is not a member
          description: Add the host or stop its agent; paxosctl status says how.

      - alert: PaxosMemberDown
        expr: |
          (paxos_member_up == 0 or paxos_member_suspected == 1)
          and ignoring (member, is) paxos_standing{is="member"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.member }} is down
          description: Start its host and agent, or run paxosctl member replace.

      - alert: PaxosLinkDown
        expr: |
          paxos_member_link_up == 0
          and ignoring (link) max without (link) (paxos_member_link_up) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Link {{ $labels.link }} to member {{ $labels.member }} is down
          description: The other link has no backup. paxosctl status shows the address.

      - alert: PaxosSecondLinkUnusable
        expr: paxos_warning{kind="second_link"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: This host would not survive the loss of a network
          description: paxosctl status has the cause and the remedy.

      - alert: PaxosMemberLostVotes
        expr: paxos_member_lacks_record > 0
        labels:
          severity: critical
        annotations:
          summary: Member {{ $labels.member }} has lost votes
          description: Its disk was rolled back, or a copy of it runs. paxosctl status there says what to do.

      - alert: PaxosDiverged
        expr: paxos_member_diverged_slot > 0
        labels:
          severity: critical
        annotations:
          summary: Member {{ $labels.member }} holds a different log
          description: See paxosctl(8), DIVERGENCE.

      - alert: PaxosStateDiffers
        expr: paxos_consumer_differs > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.consumer }} differs from other members, and is not served"
          description: paxosctl status says whether it needs paxosctl trust.

      - alert: PaxosStateReloaded
        expr: delta(paxos_consumer_reloads[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.consumer }} differed from other members, and was reloaded"
          description: Test this host's memory. See paxosctl(8), DIVERGENCE.

      - alert: PaxosFrequentElections
        expr: changes(paxos_ballot_round[15m]) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader keeps changing
          description: Look for packet loss or overload with paxosctl detector.

      - alert: PaxosStoreFillingUp
        expr: paxos_warning{kind="store_space"} == 1
        labels:
          severity: warning
        annotations:
          summary: The store is running out of space
          description: Delete keys, run paxosctl kv limit, or keep less history.

      - alert: PaxosStoreExceedsRam
        expr: paxos_warning{kind="store_ram"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: This host's RAM cannot hold a full store
          description: Add RAM, or lower the limit with paxosctl kv limit.

      - alert: PaxosNextKernelLacksModules
        expr: paxos_warning{kind="next_kernel"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: This host would not return from a reboot
          description: Its newest kernel cannot load the modules. paxosd --check-kernel names the remedy.

      - alert: PaxosDiskFillingUp
        expr: paxos_warning{kind="disk_space"} == 1 or paxos_warning{kind="snapshot_space"} == 1
        labels:
          severity: warning
        annotations:
          summary: The log's disk is running out of space
          description: Free space on it, or set a lower LogSpace.

      - alert: PaxosDiskDamaged
        expr: paxos_warning{kind="damage"} == 1 or increase(paxos_damage_found_total[1h]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The log's disk has damaged a file
          description: Check the disk. paxosctl status says whether the file is repaired.

      - alert: PaxosDiskAlmostFull
        expr: paxos_disk_bytes / paxos_disk_limit_bytes >= 0.95
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The log's disk is almost full, and the member will stop voting
          description: Free space on it, or set a lower LogSpace.

      - alert: PaxosEncryptionMismatch
        expr: paxos_warning{kind="encryption"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A member is cut off, because only one side encrypts
          description: paxosctl status names the member and the remedy.

      - alert: PaxosPlainTraffic
        expr: paxos_warning{kind="plain_traffic"} == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Traffic between members may be unencrypted
          description: paxosctl status names the member and the remedy.

      - alert: PaxosRevisionAhead
        expr: paxos_warning{kind="revision_ahead"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A restore could repeat fencing tokens
          description: The store's revision is ahead of the clock. Restore only with --after.

      - alert: PaxosSecondHost
        expr: paxos_warning{kind="second_host"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Another host uses a member's id and key
          description: Stop the copy. paxosctl status has its address.

      - alert: PaxosTwoHistories
        expr: paxos_warning{kind=~"successor|former_cluster"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Hosts of both an old cluster and its restored successor are up
          description: paxosctl status names the other cluster, and the command to run.

      - alert: PaxosReloadFailed
        expr: paxos_warning{kind="reload"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The agent has refused its configuration file
          description: Earlier settings and grants still apply. The journal says why.

      - alert: PaxosVoterLacksState
        expr: paxos_warning{kind="voter_state"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The store has fewer copies than the group has voters
          description: paxosctl status names the voters that lack it.

      - alert: PaxosClusterInert
        expr: paxos_warning{kind="inert"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The cluster fences, opens and starts nothing
          description: paxosctl status says why. After a restore, run paxosctl confirm.

      - alert: PaxosHostNotFenced
        expr: paxos_warning{kind="unfenced"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A dead host is not fenced, and its lockspaces and volumes wait
          description: See paxosctl dlm. If the host is off, run paxosctl fence --off.

      - alert: PaxosServiceDown
        expr: paxos_warning{kind="service_down"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A service or volume that should fail over is down
          description: See paxosctl failover list.

      - alert: PaxosNoStandby
        expr: paxos_warning{kind="no_standby"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A service or volume has no fit standby
          description: See paxosctl failover list.

      - alert: PaxosHostUnprotected
        expr: paxos_warning{kind="unprotected"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: This host's watchdog has failed, or nothing could fence the host
          description: See paxosctl status, and the log of paxos-dlm.

      - alert: PaxosSlowLease
        expr: paxos_warning{kind="slow_lease"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: This host's lease is renewed slowly
          description: Check the log disks and the network, or raise Lease in dlm.conf.

      - alert: PaxosNoSpareVoter
        expr: paxos_warning{kind="no_spare_voter"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: This host loses its lease if any voter stops
          description: Add a tie-breaker.

      - alert: PaxosMaintenanceLeftOn
        expr: paxos_warning{kind="maintenance"} == 1
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: Fencing has been suspended for two hours
          description: Run paxosctl maintenance off.

      - alert: PaxosBackupOverdue
        expr: paxos_warning{kind="backup"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: This host's scheduled backups fail, or have stopped
          description: paxosctl status gives their age, and the journal of paxos-backup@NAME the cause.

      - alert: PaxosMemberIdsRunningOut
        expr: paxos_warning{kind="member_ids"} == 1
        labels:
          severity: warning
        annotations:
          summary: The group is running out of member ids
          description: Remove members.

      - alert: PaxosCritical
        expr: paxos_warning == 2
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The agent reports a critical problem ({{ $labels.kind }})
          description: paxosctl status has the cause and the remedy.

      - alert: PaxosLogNotTrimmed
        expr: paxos_snapshot_failing == 1 or paxos_log_bytes > paxos_log_limit_bytes
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The log cannot be kept within LogSpace
          description: The agent's journal says why.

      - alert: PaxosSlowDisk
        expr: |
          histogram_quantile(0.99, rate(paxos_wal_sync_seconds_bucket[5m])) > 0.3
          unless histogram_quantile(0.99, rate(paxos_wal_sync_seconds_bucket[5m]))
            < 8 * min without (member) (avg_over_time(paxos_member_disk_seconds[5m]))
          unless (
            histogram_quantile(0.99, rate(paxos_wal_sync_seconds_bucket[5m]))
              < 4 * scalar(min(histogram_quantile(0.99, rate(paxos_wal_sync_seconds_bucket[5m]))))
            and on () min(histogram_quantile(0.99, rate(paxos_wal_sync_seconds_bucket[5m]))) > 0.3
            and on () count(histogram_quantile(0.99, rate(paxos_wal_sync_seconds_bucket[5m])) > 0) > 1
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Syncing the log is slow
          description: Put StateDirectory on a faster or less busy disk.

      - alert: PaxosConsumerStuck
        expr: paxos_consumer_stopped > 0 or paxos_consumer_stalled_seconds > 60
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.consumer }} no longer applies the log"
          description: See paxosctl status and the kernel's log.

      - alert: PaxosLockspaceBlocked
        expr: paxos_dlm_lockspace_blocked == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Lockspace {{ $labels.lockspace }} is blocked
          description: paxosctl dlm says what it is waiting for.

      - alert: PaxosEtcdCallsFailing
        expr: |
          sum without (method, code) (rate(paxos_etcd_calls_total{code=~"Internal|Unavailable|ResourceExhausted|DataLoss"}[5m]))
          > 0.05 * sum without (method, code) (rate(paxos_etcd_calls_total[5m]))
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Over 5 % of the calls to paxos-etcd fail
          description: See paxosctl status --check and the journal of paxos-etcd.

      - alert: PaxosEtcdNearLimit
        expr: paxos_etcd_limit_used_ratio >= 0.8
        labels:
          severity: warning
        annotations:
          summary: paxos-etcd is near a limit ({{ $labels.limit }})
          description: See Refusals in /usr/share/doc/paxos/limits.md.

      - alert: PaxosEtcdRefusing
        expr: increase(paxos_etcd_refusals_total{limit!="in_flight"}[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: paxos-etcd has refused clients at a limit ({{ $labels.limit }})
          description: The journal of paxos-etcd has the details.

      - alert: PaxosEtcdOverloaded
        expr: rate(paxos_etcd_refusals_total{limit="in_flight"}[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: paxos-etcd keeps refusing requests because too many wait for the store
          description: See paxosctl health, or reduce the load.

      - alert: PaxosEtcdDown
        expr: time() - max_over_time(paxos_etcd_written_timestamp_seconds[1d]) > 180
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: paxos-etcd has stopped reporting its metrics
          description: See systemctl status paxos-etcd and the journal.

      - alert: PaxosEtcdCertificateExpiring
        expr: paxos_etcd_tls_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The TLS certificate of paxos-etcd expires within a week
          description: Replace the file. paxos-etcd reloads it without a restart.

      - alert: PaxosEtcdReloadFailed
        expr: paxos_etcd_tls_reload_failed == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: paxos-etcd cannot load its TLS files and still uses the previous ones
          description: paxos-etcd --check says what is wrong.

      - alert: PaxosZooKeeperDisconnecting
        expr: |
          rate(paxos_zookeeper_disconnects_total{cause=~"unavailable|unknown_outcome|full|compacted|importing|rule|ahead|memory|surplus|watches|slow"}[5m])
          > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: paxos-zookeeper keeps disconnecting clients ({{ $labels.cause }})
          description: The journal of paxos-zookeeper names a client and the cause.

      - alert: PaxosZooKeeperWritesRefused
        expr: rate(paxos_zookeeper_writes_no_space_total[5m]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: paxos-zookeeper refuses writes because the store is full
          description: Delete nodes, or raise the limit with paxosctl kv limit.

      - alert: PaxosZooKeeperNearLimit
        expr: paxos_zookeeper_limit_used_ratio >= 0.8
        labels:
          severity: warning
        annotations:
          summary: paxos-zookeeper is near a limit ({{ $labels.limit }})
          description: See Refusals in /usr/share/doc/paxos/limits.md.

      - alert: PaxosZooKeeperRefusing
        expr: increase(paxos_zookeeper_refusals_total{limit!="in_flight"}[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: paxos-zookeeper has refused clients at a limit ({{ $labels.limit }})
          description: The journal of paxos-zookeeper has the details.

      - alert: PaxosZooKeeperOverloaded
        expr: rate(paxos_zookeeper_refusals_total{limit="in_flight"}[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: paxos-zookeeper keeps refusing requests because too many wait for the store
          description: See paxosctl health, or reduce the load.

      - alert: PaxosZooKeeperDown
        expr: time() - max_over_time(paxos_zookeeper_written_timestamp_seconds[1d]) > 180
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: paxos-zookeeper has stopped reporting its metrics
          description: See systemctl status paxos-zookeeper and the journal.

      - alert: PaxosZooKeeperCertificateExpiring
        expr: paxos_zookeeper_tls_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The TLS certificate of paxos-zookeeper expires within a week
          description: Replace the file. paxos-zookeeper reloads it without a restart.

      - alert: PaxosZooKeeperReloadFailed
        expr: paxos_zookeeper_tls_reload_failed == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: paxos-zookeeper cannot load its TLS files and still uses the previous ones
          description: paxos-zookeeper --check says what is wrong.

      - alert: PaxosConsulNodeNotAlive
        expr: paxos_consul_node_alive == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: paxos-consul cannot keep its node alive, so its services count as critical
          description: See paxosctl health and the journal of paxos-consul.

      - alert: PaxosConsulProbeRestarting
        expr: rate(paxos_consul_probe_starts_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: paxos-consul-probe keeps ending, which disrupts TCP and HTTP checks
          description: The journal of paxos-consul says why.

      - alert: PaxosConsulChecksRunningOut
        expr: paxos_consul_checks / paxos_consul_checks_limit >= 0.8
        labels:
          severity: warning
        annotations:
          summary: This node is near its limit of checks
          description: Register services with other members.

      - alert: PaxosConsulNearLimit
        expr: paxos_consul_limit_used_ratio >= 0.8
        labels:
          severity: warning
        annotations:
          summary: paxos-consul is near a limit ({{ $labels.limit }})
          description: See Refusals in /usr/share/doc/paxos/limits.md.

      - alert: PaxosConsulRefusing
        expr: increase(paxos_consul_refusals_total{limit!="in_flight"}[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: paxos-consul has refused clients at a limit ({{ $labels.limit }})
          description: The journal of paxos-consul has the details.

      - alert: PaxosConsulOverloaded
        expr: rate(paxos_consul_refusals_total{limit="in_flight"}[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: paxos-consul keeps refusing requests because too many wait for the store
          description: See paxosctl health, or reduce the load.

      - alert: PaxosConsulDown
        expr: time() - max_over_time(paxos_consul_written_timestamp_seconds[1d]) > 180
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: paxos-consul has stopped reporting its metrics
          description: See systemctl status paxos-consul and the journal.

      - alert: PaxosConsulCertificateExpiring
        expr: paxos_consul_tls_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The TLS certificate of paxos-consul expires within a week
          description: Replace the file. paxos-consul reloads it without a restart.

      - alert: PaxosConsulReloadFailed
        expr: paxos_consul_tls_reload_failed == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: paxos-consul cannot load its TLS files and still uses the previous ones
          description: paxos-consul --check says what is wrong.
