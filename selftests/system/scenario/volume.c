// SPDX-License-Identifier: GPL-2.0
/* A volume and its fencing. The judges of writes and of resets watch over each of these. */

#include <stdlib.h>
#include "holder/volume.h"
#include "machine/lun.h"
#include "machine/snapshot.h"
#include "machine/watchdog.h"
#include "scenario.h"

/* Three hosts with softdog and @fencing. Host 3 has the volume, and the others stand by. */
static void found_with_volume(void)
{
	watchdog_model.identity = "Software Watchdog";
	watchdog_model.passes = 1;
	volume_use();
	found(3, "");
	volume_disable(NODE(1));
	volume_disable(NODE(2));
	UNTIL(last_write.node == NODE(3));
	volume_enable(NODE(1));
	volume_enable(NODE(2));
	check_fine();
	resets_await_calm();
}

SCENARIO(a_member_moves_while_its_old_machine_still_has_a_lease)
{
	found_with_volume();
	volume_disable(NODE(2));
	node_switch_on(NODE(4));
	service_stop(NODE(2));
	ON(2, "paxosctl group del 1");
	tree_copy(NODE(2)->host, CONFIG, NODE(4)->host, CONFIG);
	tree_copy(NODE(2)->host, STATE, NODE(4)->host, STATE);
	tree_remove(NODE(4)->host, STATE "/machine");
	NODE(4)->role = VOTER;
	NODE(4)->id = 2;
	node_retire(NODE(2));
	config_derive(NODE(4), NODE(4));
	service_start(NODE(4));
	UNTIL(logged(4, "waits to start: host 2 is already registered, under the name host2"));
	UNTIL(logged(4, "paxos-dlm: host 2 is ready"));
}

SCENARIO(a_daemon_gives_up_if_another_host_keeps_a_lease_under_its_id)
{
	char lease[24];

	found_with_volume();
	unit_stop(NODE(2), DLM_UNIT);
	CHECK(sscanf(strstr(look(NODE(1), "paxosctl -j kv lease grant 600s")->out.text, "\"lease\":"),
		     "\"lease\":%23[0-9]", lease) == 1);
	process_wait(process_start(NODE(1)->host, (const char *[]){
		"paxosctl", "kv", "put", "--reserved", "--lease", lease, "dlm/host/2",
		"id=2 life=22 lease=9000 watchdog=0 program=0 disks=0 name=twin", NULL,
	}), PATIENCE);
	REFUSED(3, "already registered, under the name twin", 2, "paxos-dlm");
}

/* A frozen host writes until it is off, and the disk may then take over a second for that write. */
SCENARIO(the_next_holder_waits_for_the_last_write_of_a_host_that_was_switched_off)
{
	struct node *holder;
	unsigned int round;

	fencing.command = true;
	fencing.freezes = true;
	found_with_volume();
	power_switch.delay = MILLISECOND;
	for (round = 0; round < 6; round++) {
		holder = volume_await_writer(NULL);
		lun.slow[NUMBER(holder)]++;
		holder->off = true;
		outage(holder, 15 * SECOND);
		CHECK(!holder->host->kernel && last_write.node != holder);
		lun.slow[NUMBER(holder)]--;
		node_switch_on(holder);
		check_fine();
	}
}

SCENARIO(a_holder_whose_stop_is_killed_keeps_the_volume_until_it_is_closed_by_hand)
{
	struct unit *unit;

	found_with_volume();
	unit = unit_find(NODE(3), VOLUME_UNIT);
	unit_request(unit, false);
	while (!unit_main(NODE(3), VOLUME_UNIT))
		task_sleep(MICROSECOND);
	process_signal(unit->main, SIGKILL);
	task_sleep(20 * SECOND);
	CHECK(unit->state == UNIT_FAILED && volume_await_writer(NULL) == NODE(3));
	volume_disable_unit(NODE(3));
	volume_await_writer(NODE(3));
}

SCENARIO(a_stall_of_all_log_disks_resets_no_host)
{
	const struct node *node;

	found_with_volume();
	resets_forbidden = "while the log disks stall";
	for_each_member(node)
		node->host->disk->frozen_until = world_now + 60 * SECOND;
	task_sleep(59 * SECOND);
	CHECK(last_write.node == NODE(3) && last_write.when + SECOND > world_now);
	check_fine();
	resets_await_calm();
	CHECK(last_write.node == NODE(3));
}

static void check_unharmed(void)
{
	check_fine();
	resets_await_calm();
	CHECK(volume_await_writer(NULL) == NODE(3) && !logged(1, "is fenced") && !logged(2, "is fenced"));
}

static unsigned int lease_age(unsigned int host)
{
	return atoi(strstr(look(NODE(host), "paxosctl -j fence")->out.text, "\"age_ms\":") + 9);
}

/* It begins just before a renewal is due. */
SCENARIO(a_blip_under_a_third_of_the_lease_changes_nothing)
{
	const struct node *const victims[] = { NODE(3), NODE(1), NULL };
	unsigned int i;

	fencing.command = true;
	found_with_volume();
	resets_forbidden = "after a blip";
	for (i = 0; i < COUNT(victims); i++) {
		lead(1);
		UNTIL(lease_age(3) >= 1050);
		outage(victims[i], 2950 * MILLISECOND);
		check_unharmed();
	}
}

SCENARIO(renewals_may_take_a_quarter_of_the_lease_and_are_warned_of)
{
	found_with_volume();
	resets_forbidden = "while renewals are slow";
	network.detour[3][1] = 2250 * MILLISECOND;
	network.detour[3][2] = 2250 * MILLISECOND;
	UNTIL(shows(3, "renewing this host's lease took"));
	task_sleep(30 * SECOND);
	network.detour[3][1] = 0;
	network.detour[3][2] = 0;
	check_unharmed();
}

SCENARIO(a_change_of_leader_costs_no_lease)
{
	unsigned int host;

	found_with_volume();
	resets_forbidden = "after a change of leader";
	for (host = 3; host; host--) {
		lead(host);
		check_unharmed();
	}
}

SCENARIO(a_leader_keeps_its_lease_without_its_agent_or_its_log_disk)
{
	found_with_volume();
	resets_forbidden = "though the others have a quorum";
	lead(3);
	process_signal(NODE(3)->agent, SIGKILL);
	NODE(3)->active = false;
	task_sleep(20 * SECOND);
	service_start(NODE(3));
	check_unharmed();
	lead(3);
	NODE(3)->host->disk->frozen_until = world_now + 20 * SECOND;
	task_sleep(20 * SECOND);
	check_unharmed();
}

SCENARIO(an_armed_host_is_not_removed)
{
	found_with_volume();
	/* The administrator would close the volume. */
	tree_remove(NODE(3)->host, ENABLED_UNITS "/" VOLUME_UNIT);
	REFUSED(1, "host 3 is armed", 1, "paxosctl member remove 3");
	REFUSED(1, "host 3 is armed", 2, "paxosctl member replace 3 4 10.77.0.4");
	REFUSED(1, "this host is armed", 3, "paxosctl leave --yes -c " CONFIG);
	check_unharmed();
}

SCENARIO(nor_by_a_member_that_lags)
{
	found_with_volume();
	lead(2);
	power_off(1);
	volume_disable(NODE(3));
	volume_await_writer(NODE(3));
	tree_remove(NODE(2)->host, ENABLED_UNITS "/" VOLUME_UNIT);
	fill(2, 5000, 100);
	power_on(1);
	UNTIL(state(1, "leader"));
	REFUSED(1, "host 2 is armed", 1, "paxosctl member remove 2");
}

/* As operate.md says. */
static void start_over(unsigned int host)
{
	NODE(host)->wounded = true;
	service_stop(NODE(host));
	node_wipe(NODE(host));
	node_set_up(&calm, NODE(host));
}

SCENARIO(a_standby_starts_over)
{
	watchdog_model.nowayout = true;
	found_with_volume();
	resets_forbidden = "while a standby starts over";
	start_over(2);
	UNTIL(logged(2, "group 1 was deleted: starting again"));
	node_await_vote(NODE(2));
	check_fine();
	CHECK(strstr(look(NODE(2), "paxosctl fence")->out.text, "the watchdog has reset it"));
}

/* The administrator of holder/volume.c follows that advice. */
SCENARIO(a_holder_that_starts_over_is_told_to_close_its_volume)
{
	found_with_volume();
	resets_forbidden = "while the holder starts over";
	start_over(3);
	UNTIL(logged(3, "this host is armed: first close its volumes"));
	volume_await_writer(NODE(3));
	node_await_vote(NODE(3));
	NODE(3)->wounded = false;
	check_fine();
}

SCENARIO(a_host_that_is_disarmed_without_its_agent_is_not_fenced)
{
	fencing.command = true;
	found_with_volume();
	resets_forbidden = "though it has closed its volume";
	NODE(3)->wounded = true;
	service_stop(NODE(3));
	volume_disable(NODE(3));
	UNTIL(!run(NULL, NODE(3), "paxosctl group del 1")->status);
	node_wipe(NODE(3));
	node_set_up(&calm, NODE(3));
	volume_await_writer(NODE(3));
	node_await_vote(NODE(3));
	task_sleep(20 * SECOND);
}

/* Its watchdog was no proof, and it cannot tell the others of its reboot before it is a member. */
SCENARIO(a_holder_with_a_new_mainboard_is_told_to_confirm_its_reboot)
{
	fencing.command = true;
	found_with_volume();
	power_switch.fails++;
	NODE(3)->wounded = true;
	node_switch_off(NODE(3));
	hosts[3].product++;
	node_switch_on(NODE(3));
	node_await_vote(NODE(3));
	CHECK(logged(3, "has rebooted*fence --off 3"));
}

/* This tests the simulator: the power switch runs on the host that fences. */
SCENARIO(a_snapshot_has_nothing_of_a_host_that_was_switched_off)
{
	hosts_are_virtual = true;
	fencing.command = true;
	hosts[1].revertible = true;
	hosts[2].revertible = true;
	found_with_volume();
	NODE(3)->off = true;
	clock_freeze(NODE(3)->host, 100 * SECOND);
	UNTIL(!NODE(3)->host->kernel);
	snapshot_free(node_snapshot(NODE(1)));
	snapshot_free(node_snapshot(NODE(2)));
}

SCENARIO(a_fence_command_that_fails_is_retried)
{
	hosts_are_virtual = true;
	fencing.command = true;
	found_with_volume();
	power_switch.fails++;
	clock_freeze(NODE(3)->host, 100 * SECOND);
	UNTIL(logged(1, "FenceCommand ended with status 1") >= 2);
	UNTIL(logged(2, "FenceCommand ended with status 1") >= 2);
	UNTIL(shows(1, "host 3 (host3) has lost its lease and is not fenced"));
	CHECK(last_write.node == NODE(3) && NODE(3)->host->boots == 1);
	NODE(3)->off = true;
	power_switch.fails--;
	volume_await_writer(NODE(3));
	CHECK(!NODE(3)->host->kernel);
	node_switch_on(NODE(3));
	check_fine();
}

SCENARIO(a_person_can_confirm_that_a_host_is_off)
{
	fencing.command = true;
	found_with_volume();
	power_switch.hangs++;
	power_off(3);
	REFUSED(1, "still has its lease", 1, "paxosctl fence --off 3");
	UNTIL(logged(1, "did not finish within 60 s") || logged(2, "did not finish within 60 s"));
	REFUSED(1, "need not be fenced", 1, "paxosctl fence --off 2");
	CHECK(strstr(look(NODE(1), "paxosctl fence")->out.text, "to be fenced"));
	CHECK(last_write.node == NODE(3));
	ON(1, "paxosctl fence --off 3");
	volume_await_writer(NODE(3));
}

SCENARIO(frozen_hosts_wait_for_the_quorum)
{
	fencing.command = true;
	fencing.freezes = true;
	found_with_volume();
	resets_forbidden = "with OnQuorumLoss = freeze";
	link_block(1, 3, TRAFFIC_ALL, 1);
	link_block(2, 3, TRAFFIC_ALL, 1);
	outage(NULL, 25 * SECOND);
	task_sleep(3 * SECOND);
	link_block(1, 3, TRAFFIC_ALL, -1);
	link_block(2, 3, TRAFFIC_ALL, -1);
	check_fine();
	resets_await_calm();
	CHECK(last_write.node == NODE(3));
}

/* It is far away, so the others could run the command between any two of its commits. */
static void slow_down(unsigned int host)
{
	power_switch.delay = MILLISECOND;
	network.detour[host][1] = 100 * MILLISECOND;
	network.detour[host][2] = 100 * MILLISECOND;
}

SCENARIO(a_host_that_returns_within_its_lease_is_not_switched_off)
{
	fencing.command = true;
	fencing.lease = 20;
	found_with_volume();
	slow_down(3);
	host_cut_power(NODE(3)->host);
	UNTIL(logged(3, "paxos-dlm: host 3 is ready") == 2);
	check_fine();
	CHECK(NODE(3)->host->boots == 2);
}

SCENARIO(a_daemon_that_cannot_start_still_disarms_its_host)
{
	fencing.command = true;
	found_with_volume();
	slow_down(3);
	resets_forbidden = "without its agent";
	service_stop(NODE(3));
	process_signal(unit_main(NODE(3), DLM_UNIT), SIGKILL);
	task_sleep(10 * SECOND);
	CHECK(strstr(look(NODE(3), "paxosctl -j fence")->out.text, "\"armed\":true"));
	volume_disable(NODE(3));
	UNTIL(strstr(look(NODE(3), "paxosctl -j fence")->out.text, "\"armed\":false"));
	service_start(NODE(3));
	volume_await_writer(NODE(3));
	volume_enable(NODE(3));
	check_fine();
}

SCENARIO(maintenance_mode_may_end_as_soon_as_the_network_is_back)
{
	uint64_t duration;

	found_with_volume();
	resets_forbidden = "as maintenance mode ends";
	/* One of these ends just before the lease would. */
	for (duration = 8700 * MILLISECOND; duration < 9 * SECOND; duration += 50 * MILLISECOND) {
		ON(1, "paxosctl maintenance on");
		UNTIL(lease_age(3) < 50);
		outage(NODE(3), duration);
		insist(NULL, NODE(1), "paxosctl maintenance off");
		check_unharmed();
	}
}

SCENARIO(a_power_cut_leaves_no_empty_record_of_the_group)
{
	unsigned int turn;

	found_with_volume();
	for (turn = 0; turn < 24; turn++) {
		unit_stop(NODE(2), DLM_UNIT);
		tree_remove(NODE(2)->host, "/var/lib/paxos-dlm/group");
		NODE(2)->host->disk->cut_at_names = false;
		NODE(2)->host->disk->cut_in = 5 + turn % 2;
		unit_start(NODE(2), DLM_UNIT);
		task_sleep(SECOND);
		NODE(2)->host->disk->cut_in = 0;
		host_cut_power(NODE(2)->host);
		UNTIL(unit_is_active(NODE(2), DLM_UNIT));
	}
}
