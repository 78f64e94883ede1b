# SPDX-License-Identifier: GPL-2.0
"""A backup is restored on host 1, which then is the only member."""
import contextlib

import cluster
import hosts
import raw


def no_session_outlives_a_restore():
    idle, away = cluster.connect(1), cluster.connect(1)
    away.ok(raw.create("/restored", b"saved"))
    hosts.on(1, "paxosctl snapshot save /tmp/backup")
    away.ok(raw.set_data("/restored", b"lost"))
    away.drop()
    assert idle.ok(raw.get_data("/restored"))
    hosts.guest("scripts/cluster kill 2 3")
    # The gateway goes on running.
    hosts.on(1, """conf=/etc/paxos/one.conf
        systemctl stop paxosd@one
        paxosctl group del 1
        rm -r /var/lib/paxos/* $conf
        paxosd config 10.77.0.1 >$conf
        paxosctl snapshot restore -c $conf /tmp/backup
        systemctl enable --now paxosd@one""")
    cluster.await_gateways(1)
    (data, _), = cluster.ask(1, raw.get_data("/restored"))
    assert data == b"saved", data
    with idle, contextlib.suppress(raw.Closed):
        assert not idle.call(raw.get_data("/restored")), "a connection has survived"
    for zk in idle, away:
        with cluster.resume(1, zk) as again:
            assert again.timeout == 0, "a session was resumed"
