# SPDX-License-Identifier: GPL-2.0
"""Runs the tests in order, and prints TAP. usage: main.py --fake|KERNEL"""
import cluster
import hosts
import local
import nomad
import tap
import traefik
import vault

PROGRAMS = "vault1", "vault2", "nomad1", "nomad4", "nomad5", "client4", "client5", "traefik"


def a_host_dies_and_its_services_turn_critical():
    cluster.kill(1)
    local.stop("vault1", "nomad1")
    local.until(lambda: cluster.healthy("consul") == ["host2", "host3"])
    assert "host1" not in cluster.healthy("web") + cluster.healthy("vault")


def the_kernel_has_not_complained():
    local.stop(*PROGRAMS)
    hosts.shut_down()


with tap.run():
    # Each test relies on the state that the one before has left.
    for test in (cluster.three_gateways_serve,
                 vault.vault_elects_an_active_server_and_stores_a_secret,
                 nomad.a_nomad_client_finds_its_server_and_runs_a_job_with_a_service,
                 traefik.traefik_routes_to_the_job_which_follows_a_key,
                 traefik.traefik_notices_that_an_instance_without_checks_has_moved,
                 nomad.the_server_of_nomad_uses_the_member_that_will_die,
                 a_host_dies_and_its_services_turn_critical,
                 vault.the_standby_vault_takes_over_with_the_secret,
                 nomad.nomad_moves_the_job_to_a_client,
                 traefik.traefik_routes_to_the_new_instance_only,
                 *([] if cluster.FAKE else [the_kernel_has_not_complained])):
        if not tap.check(test, *PROGRAMS):
            break
