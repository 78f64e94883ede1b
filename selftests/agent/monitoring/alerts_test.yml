# SPDX-License-Identifier: GPL-2.0
# For promtool test rules. Each step lists all alerts that fire, so no other may.
rule_files:
  - ../../../agent/monitoring/alerts.yml
tests:
  - name: an agent that is killed leaves its file behind
    interval: 1m
    input_series:
      - series: paxos_written_timestamp_seconds
        values: 0+60x10 600x20
    promql_expr_test:
      - expr: &firing sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PaxosAgentDown"}', value: 1}

  - name: an agent that stops removes its file
    interval: 1m
    input_series:
      - series: paxos_written_timestamp_seconds
        values: 0+60x10 stale
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 120m
        exp_samples:
          - {labels: '{alertname="PaxosAgentDown"}', value: 1}

  - name: a lost quorum is one alert, and it ends
    interval: 1m
    input_series:
      - series: paxos_no_quorum
        values: 0x9 1x10 0x9
      - series: paxos_waits{for="witness"}
        values: 0x9 1x10 0x9
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PaxosNoQuorum"}', value: 1}
      - expr: *firing
        eval_time: 22m
        exp_samples: []

  - name: a member is blocked even if the reason keeps changing
    interval: 1m
    input_series:
      - series: paxos_no_quorum
        values: 0x20
      - series: paxos_waits{for="leader"}
        values: 0x9 1 0 1 0 1 0 1
      - series: paxos_waits{for="promises"}
        values: 0x9 0 1 0 1 0 1 0
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PaxosMemberBlocked"}', value: 1}

  - name: a joining host pages nobody
    interval: 1m
    input_series:
      - series: paxos_standing{is="joining"}
        values: 1x90
      - series: paxos_standing{is="member"}
        values: 0x90
      - series: paxos_waits{for="member"}
        values: 1x90
      - series: paxos_member_up{member="2"}
        values: 0x90
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="PaxosNotAMember",is="joining"}', value: 1}

  - name: a reboot is no alert, a dead host or agent is
    interval: 1m
    input_series:
      - series: paxos_standing{is="member"}
        values: 1x90
      - series: paxos_member_up{member="2"}
        values: 1x5 0x2 1 0x20
      - series: paxos_member_suspected{member="3"}
        values: 0x9 1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PaxosMemberDown",member="2"}', value: 1}
          - {labels: '{alertname="PaxosMemberDown",member="3"}', value: 1}

  - name: a link is down only if the other one is up
    interval: 1m
    input_series:
      - series: paxos_member_link_up{member="2",link="1"}
        values: 1x10
      - series: paxos_member_link_up{member="2",link="2"}
        values: 1 0x9
      - series: paxos_member_link_up{member="3",link="1"}
        values: 0x10
      - series: paxos_member_link_up{member="3",link="2"}
        values: 0x10
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="PaxosLinkDown",link="2",member="2"}', value: 1}

  - name: lost votes and divergence fire at once
    interval: 1m
    input_series:
      - series: paxos_member_lacks_record{member="2"}
        values: _ _ 43
      - series: paxos_member_diverged_slot{member="3"}
        values: 0 0 128
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="PaxosMemberLostVotes",member="2"}', value: 1}
          - {labels: '{alertname="PaxosDiverged",member="3"}', value: 1}

  - name: a short reload is reported, and a state that stays different is critical
    interval: 1m
    input_series:
      - series: paxos_consumer_reloads{consumer="kv"}
        values: 0x4 1x80
      - series: paxos_consumer_differs{consumer="kv"}
        values: 0x70 1x10
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="PaxosStateReloaded",consumer="kv"}', value: 1}
      - expr: *firing
        eval_time: 75m
        exp_samples:
          - {labels: '{alertname="PaxosStateDiffers",consumer="kv"}', value: 1}

  - name: a few elections are normal
    interval: 1m
    input_series:
      - series: paxos_ballot_round
        values: 1 2 3 4x20 5+1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="PaxosFrequentElections"}', value: 1}

  - name: a host has too little RAM for the store
    interval: 1m
    input_series:
      - series: paxos_warning{kind="store_ram"}
        values: 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="PaxosStoreExceedsRam",kind="store_ram"}', value: 1}

  - name: the next kernel lacks the modules for longer than a build takes
    interval: 1m
    input_series:
      - {series: 'paxos_warning{kind="next_kernel"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PaxosNextKernelLacksModules",kind="next_kernel"}', value: 1}

  - name: the store warns, becomes critical, and recovers
    interval: 1m
    input_series:
      - series: paxos_warning{kind="store_space"}
        values: 0x9 1x9 2x9 0x9
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PaxosStoreFillingUp",kind="store_space"}', value: 1}
      - expr: *firing
        eval_time: 22m
        exp_samples:
          - {labels: '{alertname="PaxosCritical",kind="store_space"}', value: 1}
      - expr: *firing
        eval_time: 31m
        exp_samples: []

  - name: the other warnings of the agent
    interval: 1m
    input_series:
      - series: paxos_warning{kind="disk_space"}
        values: 0x9 1x9
      - series: paxos_warning{kind="encryption"}
        values: 0x9 1x9
      - series: paxos_warning{kind="reload"}
        values: 0x9 1x9
      - series: paxos_warning{kind="voter_state"}
        values: 0x9 1x9
      - series: paxos_warning{kind="revision_ahead"}
        values: 0x9 1x9
      - series: paxos_warning{kind="second_host"}
        values: 0x9 1x9
      - series: paxos_warning{kind="successor"}
        values: 0x9 1x9
      - series: paxos_warning{kind="former_cluster"}
        values: 0x9 1x9
      - series: paxos_warning{kind="second_link"}
        values: 0x9 1x9
      - series: paxos_warning{kind="member_ids"}
        values: 0x9 1x9
      - series: paxos_warning{kind="damage"}
        values: 0x9 1x9
      - series: paxos_damage_found_total
        values: 0x9 1x9
      - series: paxos_warning{kind="state_directory"}
        values: 0x9 2x9
      - series: paxos_warning{kind="no_store"}
        values: 0x9 2x9
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PaxosDiskFillingUp",kind="disk_space"}', value: 1}
          - {labels: '{alertname="PaxosEncryptionMismatch",kind="encryption"}', value: 1}
          - {labels: '{alertname="PaxosReloadFailed",kind="reload"}', value: 1}
          - {labels: '{alertname="PaxosVoterLacksState",kind="voter_state"}', value: 1}
          - {labels: '{alertname="PaxosRevisionAhead",kind="revision_ahead"}', value: 1}
          - {labels: '{alertname="PaxosSecondHost",kind="second_host"}', value: 1}
          - {labels: '{alertname="PaxosTwoHistories",kind="successor"}', value: 1}
          - {labels: '{alertname="PaxosTwoHistories",kind="former_cluster"}', value: 1}
          - {labels: '{alertname="PaxosSecondLinkUnusable",kind="second_link"}', value: 1}
          - {labels: '{alertname="PaxosMemberIdsRunningOut",kind="member_ids"}', value: 1}
          - {labels: '{alertname="PaxosDiskDamaged",kind="damage"}', value: 1}
          - {labels: '{alertname="PaxosDiskDamaged"}', value: 1}
          - {labels: '{alertname="PaxosCritical",kind="state_directory"}', value: 1}
          - {labels: '{alertname="PaxosCritical",kind="no_store"}', value: 1}

  - name: a standby may reboot, but a service may not be down
    interval: 1m
    input_series:
      - series: paxos_warning{kind="service_down"}
        values: 0x9 1x30
      - series: paxos_warning{kind="no_standby"}
        values: 0x9 1x30
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="PaxosServiceDown",kind="service_down"}', value: 1}
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PaxosServiceDown",kind="service_down"}', value: 1}
          - {labels: '{alertname="PaxosNoStandby",kind="no_standby"}', value: 1}

  - name: fencing; maintenance mode may last a while
    interval: 1m
    input_series:
      - series: paxos_warning{kind="inert"}
        values: 0x9 1x150
      - series: paxos_warning{kind="copy"}
        values: 0x9 1x150
      - series: paxos_warning{kind="unfenced"}
        values: 0x9 1x150
      - series: paxos_warning{kind="unprotected"}
        values: 0x9 1x150
      - series: paxos_warning{kind="slow_lease"}
        values: 0x9 1x150
      - series: paxos_warning{kind="no_spare_voter"}
        values: 0x9 1x150
      - series: paxos_warning{kind="maintenance"}
        values: 0x9 1x150
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PaxosClusterInert",kind="inert"}', value: 1}
          - {labels: '{alertname="PaxosHostNotFenced",kind="unfenced"}', value: 1}
          - {labels: '{alertname="PaxosHostUnprotected",kind="unprotected"}', value: 1}
          - {labels: '{alertname="PaxosSlowLease",kind="slow_lease"}', value: 1}
          - {labels: '{alertname="PaxosNoSpareVoter",kind="no_spare_voter"}', value: 1}
      - expr: *firing
        eval_time: 140m
        exp_samples:
          - {labels: '{alertname="PaxosClusterInert",kind="inert"}', value: 1}
          - {labels: '{alertname="PaxosHostNotFenced",kind="unfenced"}', value: 1}
          - {labels: '{alertname="PaxosHostUnprotected",kind="unprotected"}', value: 1}
          - {labels: '{alertname="PaxosSlowLease",kind="slow_lease"}', value: 1}
          - {labels: '{alertname="PaxosNoSpareVoter",kind="no_spare_voter"}', value: 1}
          - {labels: '{alertname="PaxosMaintenanceLeftOn",kind="maintenance"}', value: 1}

  - name: a disk that keeps filling up becomes critical
    interval: 1m
    input_series:
      - series: paxos_disk_bytes
        values: 94x9 95x9
      - series: paxos_disk_limit_bytes
        values: 100x19
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PaxosDiskAlmostFull"}', value: 1}

  - name: a log may use all of LogSpace, but no more
    interval: 1m
    input_series:
      - series: paxos_log_bytes
        values: 100x19 110x19 75x30
      - series: paxos_log_limit_bytes
        values: 100x70
      - series: paxos_snapshot_failing
        values: 0x44 1x25
    promql_expr_test:
      - expr: *firing
        eval_time: 19m
        exp_samples: []
      - expr: *firing
        eval_time: 39m
        exp_samples:
          - {labels: '{alertname="PaxosLogNotTrimmed"}', value: 1}
      - expr: *firing
        eval_time: 44m
        exp_samples: []
      - expr: *firing
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="PaxosLogNotTrimmed"}', value: 1}

  - name: a disk becomes slow
    interval: 1m
    input_series:
      - series: paxos_wal_sync_seconds_bucket{le="0.3"}
        values: 0+100x20 2090+90x20
      - series: paxos_member_disk_seconds{member="1"}
        values: 0.4x41
      - series: paxos_member_disk_seconds{member="2"}
        values: 0.04x41
      - series: paxos_wal_sync_seconds_bucket{le="1"}
        values: 0+100x41
      - series: paxos_wal_sync_seconds_bucket{le="+Inf"}
        values: 0+100x41
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="PaxosSlowDisk"}', value: 1}

  - name: all disks take 80 ms, and just over 300 ms for every tenth sync
    interval: 1m
    input_series:
      - series: paxos_wal_sync_seconds_bucket{instance="a",le="0.3"}
        values: 0+90x30
      - series: paxos_wal_sync_seconds_bucket{instance="a",le="1"}
        values: 0+100x30
      - series: paxos_wal_sync_seconds_bucket{instance="a",le="+Inf"}
        values: 0+100x30
      - series: paxos_member_disk_seconds{instance="a",member="1"}
        values: 0.1x30
      - series: paxos_wal_sync_seconds_bucket{instance="b",le="0.3"}
        values: 0+90x30
      - series: paxos_wal_sync_seconds_bucket{instance="b",le="1"}
        values: 0+100x30
      - series: paxos_wal_sync_seconds_bucket{instance="b",le="+Inf"}
        values: 0+100x30
      - series: paxos_member_disk_seconds{instance="b",member="1"}
        values: 0.1x30
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []

  - name: consumers stop or stall
    interval: 1m
    input_series:
      - series: paxos_consumer_stopped{consumer="kv",n="1"}
        values: _x5 116x9
      - series: paxos_consumer_stalled_seconds{consumer="kv",n="2"}
        values: 2x5 62+60x9
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="PaxosConsumerStuck",consumer="kv",n="1"}', value: 1}
          - {labels: '{alertname="PaxosConsumerStuck",consumer="kv",n="2"}', value: 1}

  - name: a lockspace may recover, but not for long
    interval: 1m
    input_series:
      - series: paxos_dlm_lockspace_blocked{lockspace="data"}
        values: 0x4 1 0 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="PaxosLockspaceBlocked",lockspace="data"}', value: 1}

  - name: only the gateway's own failures count
    interval: 1m
    input_series:
      - series: paxos_etcd_calls_total{code="OK"}
        values: 0+100x41
      - series: paxos_etcd_calls_total{code="NotFound"}
        values: 0+50x41
      - series: paxos_etcd_calls_total{code="Unavailable"}
        values: 0+1x20 40+20x20
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="PaxosEtcdCallsFailing"}', value: 1}

  - name: one gateway is killed and leaves its file, one is gone, and one runs
    interval: 1m
    input_series:
      - series: paxos_etcd_written_timestamp_seconds{instance="killed"}
        values: 0+60x10 600x20
      - series: paxos_etcd_written_timestamp_seconds{instance="gone"}
        values: 0+60x10 stale
      - series: paxos_etcd_written_timestamp_seconds{instance="runs"}
        values: 0+60x30
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PaxosEtcdDown", instance="killed"}', value: 1}
          - {labels: '{alertname="PaxosEtcdDown", instance="gone"}', value: 1}

  - name: one certificate is about to expire, and one cannot be reloaded
    interval: 1m
    input_series:
      - series: paxos_etcd_tls_certificate_expiry_timestamp_seconds{instance="soon"}
        values: 605400x30
      - series: paxos_etcd_tls_certificate_expiry_timestamp_seconds{instance="later"}
        values: 700000x30
      - series: paxos_etcd_tls_reload_failed{instance="soon"}
        values: 0 1 1 0x27
      - series: paxos_etcd_tls_reload_failed{instance="later"}
        values: 0x10 1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PaxosEtcdCertificateExpiring", instance="soon"}', value: 1}
          - {labels: '{alertname="PaxosEtcdReloadFailed", instance="later"}', value: 1}

  - name: ZooKeeper's clients lose a leader once, let sessions expire, and then find an import
    interval: 1m
    input_series:
      - series: paxos_zookeeper_disconnects_total{cause="unavailable"}
        values: 0 0 500x38
      - series: paxos_zookeeper_disconnects_total{cause="expired"}
        values: 0+5x40
      - series: paxos_zookeeper_disconnects_total{cause="importing"}
        values: 0x20 1+1x19
      - series: paxos_zookeeper_disconnects_total{cause="rule"}
        values: 0x20 1+1x19
      - series: paxos_zookeeper_writes_no_space_total
        values: 0x35 1x4
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 38m
        exp_samples:
          - {labels: '{alertname="PaxosZooKeeperDisconnecting", cause="importing"}', value: 1}
          - {labels: '{alertname="PaxosZooKeeperDisconnecting", cause="rule"}', value: 1}
          - {labels: '{alertname="PaxosZooKeeperWritesRefused"}', value: 1}

  - name: of ZooKeeper's gateways one is killed, one has trouble with TLS, and one is well
    interval: 1m
    input_series:
      - series: paxos_zookeeper_written_timestamp_seconds{instance="killed"}
        values: 0+60x10 600x20
      - series: paxos_zookeeper_written_timestamp_seconds{instance="well"}
        values: 0+60x30
      - series: paxos_zookeeper_tls_certificate_expiry_timestamp_seconds{instance="tls"}
        values: 605400x30
      - series: paxos_zookeeper_tls_certificate_expiry_timestamp_seconds{instance="well"}
        values: 700000x30
      - series: paxos_zookeeper_tls_reload_failed{instance="tls"}
        values: 0x10 1x20
      - series: paxos_zookeeper_tls_reload_failed{instance="well"}
        values: 0 1 1 0x27
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PaxosZooKeeperDown", instance="killed"}', value: 1}
          - {labels: '{alertname="PaxosZooKeeperCertificateExpiring", instance="tls"}', value: 1}
          - {labels: '{alertname="PaxosZooKeeperReloadFailed", instance="tls"}', value: 1}

  - name: one of Consul's gateways has brief trouble with its node and probe, and one has it for good
    interval: 1m
    input_series:
      - series: paxos_consul_node_alive{instance="brief"}
        values: 1x9 0 0 0 1x17
      - series: paxos_consul_node_alive{instance="broken"}
        values: 1x10 0x20
      - series: paxos_consul_probe_starts_total{instance="brief"}
        values: 1x9 2x20
      - series: paxos_consul_probe_starts_total{instance="broken"}
        values: 1x10 2+5x20
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PaxosConsulNodeNotAlive", instance="broken"}', value: 1}
          - {labels: '{alertname="PaxosConsulProbeRestarting", instance="broken"}', value: 1}

  - name: of Consul's gateways one is killed, one has trouble with TLS, and one is well
    interval: 1m
    input_series:
      - series: paxos_consul_written_timestamp_seconds{instance="killed"}
        values: 0+60x10 600x20
      - series: paxos_consul_written_timestamp_seconds{instance="well"}
        values: 0+60x30
      - series: paxos_consul_tls_certificate_expiry_timestamp_seconds{instance="tls"}
        values: 605400x30
      - series: paxos_consul_tls_certificate_expiry_timestamp_seconds{instance="well"}
        values: 700000x30
      - series: paxos_consul_tls_reload_failed{instance="tls"}
        values: 0x10 1x20
      - series: paxos_consul_tls_reload_failed{instance="well"}
        values: 0 1 1 0x27
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PaxosConsulDown", instance="killed"}', value: 1}
          - {labels: '{alertname="PaxosConsulCertificateExpiring", instance="tls"}', value: 1}
          - {labels: '{alertname="PaxosConsulReloadFailed", instance="tls"}', value: 1}

  - name: a reboot is no alert, but lasting loss of redundancy is
    interval: 1m
    input_series:
      - series: paxos_survives_failures
        values: 1x3 2x5 1x9
      - series: paxos_should_survive_failures
        values: 2x19
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples: []
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PaxosRedundancyReduced"}', value: 1}

  - name: a host cannot commit, and then loses its quorum
    interval: 1m
    input_series:
      - series: paxos_blocked
        values: 0x4 1x19
      - series: paxos_no_quorum
        values: 0x9 1x14
      - series: paxos_survives_failures
        values: 1x9 -1x14
      - series: paxos_should_survive_failures
        values: 1x24
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="PaxosCannotCommit"}', value: 1}
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PaxosNoQuorum"}', value: 1}

  - name: the causes that the agent names
    interval: 1m
    input_series:
      - series: paxos_warning{kind="disk_stalled"}
        values: 0x9 1x9
      - series: paxos_warning{kind="link_cut"}
        values: 0x9 1x9
      - series: paxos_warning{kind="voter_unable"}
        values: 0x9 1x9
      - series: paxos_warning{kind="disk_slow"}
        values: 0x9 1x9
      - series: paxos_warning{kind="link_loss"}
        values: 0x9 1x9
      - series: paxos_warning{kind="quota"}
        values: 0x9 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PaxosDiskStalled",kind="disk_stalled"}', value: 1}
          - {labels: '{alertname="PaxosLinkCut",kind="link_cut"}', value: 1}
          - {labels: '{alertname="PaxosVoterUnable",kind="voter_unable"}', value: 1}
          - {labels: '{alertname="PaxosDiskSlowerThanOthers",kind="disk_slow"}', value: 1}
          - {labels: '{alertname="PaxosLinkLosingPackets",kind="link_loss"}', value: 1}
          - {labels: '{alertname="PaxosQuotaFillingUp",kind="quota"}', value: 1}

  - name: a queue falls behind, and then has dead letters
    interval: 1m
    input_series:
      - series: paxos_queue_age_seconds{queue="mail"}
        values: 3000+60x19 0x10
      - series: paxos_queue_dead_letters{queue="mail"}
        values: 0x19 2x10
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="PaxosQueueIsBehind",queue="mail"}', value: 1}
      - expr: *firing
        eval_time: 28m
        exp_samples:
          - {labels: '{alertname="PaxosQueueHasDeadLetters",queue="mail"}', value: 1}

  - name: a gateway warns before it refuses
    interval: 1m
    input_series:
      - series: paxos_etcd_limit_used_ratio{limit="quota"}
        values: 0.79x4 0.8x4 0x19
      - series: paxos_etcd_refusals_total{limit="key_size"}
        values: 0x11 1x17
      - series: paxos_zookeeper_limit_used_ratio{limit="connections"}
        values: 0.79x4 0.8x4 0x19
      - series: paxos_zookeeper_refusals_total{limit="key_size"}
        values: 0x11 1x17
      - series: paxos_consul_limit_used_ratio{limit="request_memory"}
        values: 0.79x4 0.8x4 0x19
      - series: paxos_consul_refusals_total{limit="key_size"}
        values: 0x11 1x17
      - series: paxos_consul_checks
        values: 79x4 80x4 0x19
      - series: paxos_consul_checks_limit
        values: 100x29
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="PaxosEtcdNearLimit",limit="quota"}', value: 1}
          - {labels: '{alertname="PaxosZooKeeperNearLimit",limit="connections"}', value: 1}
          - {labels: '{alertname="PaxosConsulNearLimit",limit="request_memory"}', value: 1}
          - {labels: '{alertname="PaxosConsulChecksRunningOut"}', value: 1}
      - expr: *firing
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="PaxosEtcdRefusing",limit="key_size"}', value: 1}
          - {labels: '{alertname="PaxosZooKeeperRefusing",limit="key_size"}', value: 1}
          - {labels: '{alertname="PaxosConsulRefusing",limit="key_size"}', value: 1}
      - expr: *firing
        eval_time: 20m
        exp_samples: []

  - name: a rolling upgrade has an hour to end plain traffic
    interval: 1m
    input_series:
      - {series: 'paxos_warning{kind="plain_traffic"}', values: 1x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 55m
        exp_samples: []
      - expr: *firing
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="PaxosPlainTraffic",kind="plain_traffic"}', value: 1}

  - name: a backup that is overdue after a boot has time to run
    interval: 1m
    input_series:
      - {series: 'paxos_warning{kind="backup"}', values: 1x5 0x3 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 26m
        exp_samples:
          - {labels: '{alertname="PaxosBackupOverdue",kind="backup"}', value: 1}

  - name: alerts on what fills up fire with the first sample
    interval: 1m
    input_series:
      - {series: 'paxos_warning{kind="store_space"}', values: 0 1}
      - {series: 'paxos_warning{kind="quota"}', values: 0 1}
      - {series: 'paxos_warning{kind="disk_space"}', values: 0 1}
      - {series: 'paxos_warning{kind="member_ids"}', values: 0 1}
      - {series: 'paxos_etcd_limit_used_ratio{limit="unread_responses"}', values: 0 0.8}
      - {series: 'paxos_zookeeper_limit_used_ratio{limit="handshakes"}', values: 0 0.8}
      - {series: 'paxos_consul_limit_used_ratio{limit="connections"}', values: 0 0.8}
      - {series: 'paxos_consul_checks', values: 0 80}
      - {series: 'paxos_consul_checks_limit', values: 0 100}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: [{labels: '{}', value: 8}]

  - name: a user may reach its limit of requests in a burst, but not stay near it
    interval: 1m
    input_series:
      - series: paxos_limit_used_ratio{limit="requests"}
        values: 1 1 1 0x6 1x5 0.2 1x9
      - series: paxos_limit_used_ratio{limit="sockets"}
        values: 0x9 1x15
      - series: paxos_warning{kind="quota"}
        values: 0x9 1x15
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PaxosUserOverloaded",limit="requests"}', value: 1}
          - {labels: '{alertname="PaxosQuotaFillingUp",limit="sockets"}', value: 1}

  - name: a burst of load is no alert, but lasting refusals are
    interval: 1m
    input_series:
      - series: paxos_etcd_refusals_total{limit="in_flight"}
        values: 0 50x9 50+50x15
      - series: paxos_zookeeper_refusals_total{limit="in_flight"}
        values: 0 50x9 50+50x15
      - series: paxos_consul_refusals_total{limit="in_flight"}
        values: 0 50x9 50+50x15
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples: []
      - expr: *firing
        eval_time: 24m
        exp_samples:
          - {labels: '{alertname="PaxosEtcdOverloaded",limit="in_flight"}', value: 1}
          - {labels: '{alertname="PaxosZooKeeperOverloaded",limit="in_flight"}', value: 1}
          - {labels: '{alertname="PaxosConsulOverloaded",limit="in_flight"}', value: 1}

  - name: two saturated voters on a WAN, whose disks take 400 ms, are healthy
    interval: 1m
    input_series:
      - series: paxos_survives_failures
        values: 0x30
      - series: paxos_should_survive_failures
        values: 0x30
      - series: paxos_blocked
        values: 0x30
      - series: paxos_pending_proposals
        values: 1024x30
      - series: paxos_member_round_trip_seconds{member="2"}
        values: 0.3x30
      - series: paxos_member_loss_ratio{member="2"}
        values: 0.01x30
      - series: paxos_member_disk_seconds{member="2"}
        values: 0.4x30
      - series: paxos_wal_sync_seconds_bucket{le="0.3"}
        values: 0x30
      - series: paxos_wal_sync_seconds_bucket{le="1"}
        values: 0+240x30
      - series: paxos_wal_sync_seconds_bucket{le="+Inf"}
        values: 0+240x30
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
