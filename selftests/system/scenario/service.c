// SPDX-License-Identifier: GPL-2.0
/* Where paxos-failover runs a service, and when. The judge of copies watches over each of these. */

#include <stdlib.h>
#include "holder/wire.h"
#include "service.h"

static struct process *move_start(void)
{
	return command_start(NODE(3), "paxosctl failover move app");
}

/* All services of a host share the file that names their group. */
SCENARIO(two_services_record_their_group_together)
{
	struct process *a, *b;
	unsigned int i;

	found(1, "");
	tree_write(&hosts[1], "/etc/paxos/a.failover", "Address = 10.77.200.1/16\n");
	tree_write(&hosts[1], "/etc/paxos/b.failover", "Address = 10.77.200.2/16\n");
	for (i = 0; i < 10; i++) {
		tree_remove(&hosts[1], "/var/lib/paxos-failover");
		a = command_start(NODE(1), "paxos-failover /etc/paxos/a.failover");
		task_sleep(i * 200 * MICROSECOND);
		b = command_start(NODE(1), "paxos-failover /etc/paxos/b.failover");
		task_sleep(SECOND / 10);
		power_off(1);
		power_on(1);
		CHECK(!strstr(a->err.text, "cannot write") && !strstr(b->err.text, "cannot write"));
		CHECK(!strcmp(tree_read(&hosts[1], "/var/lib/paxos-failover/group"), "1\n"));
	}
}

SCENARIO(a_host_that_is_no_member_is_not_drained)
{
	define();
	REFUSED(1, "has no member 9", 3, "paxosctl failover drain 9");
	FAILOVER("drain --off 9");
}

SCENARIO(a_service_returns_to_a_preferred_host_that_has_settled)
{
	define();
	start();
	FAILOVER("prefer app host2");
	task_sleep(25 * SECOND);
	CHECK(RUNS(1));
	WITHIN(10, RUNS(2));
	settles_on(2);
	REFUSED(1, "which it prefers", 3, "paxosctl failover move app");
	FAILOVER("prefer app none");
	FAILOVER("move app");
	CHECK(RUNS(1));
}

SCENARIO(a_check_has_time_to_pass_at_first)
{
	struct process *move;

	define();
	app->checked = true;
	start();
	AIL(2, CHECK_FAILS);
	move = move_start();
	task_sleep(13 * SECOND);
	CHECK(listed(2, "starting*the check fails"));
	HEAL(2, CHECK_FAILS);
	CHECK(process_wait(move, PATIENCE) && !move->status && RUNS(2));
}

SCENARIO(a_unit_that_keeps_restarting_moves_once_a_standby_is_fit)
{
	define();
	app->apps[0].unit.restart = 100 * MILLISECOND;
	start();
	FAILOVER("drain 2");
	AIL(1, KEEPS_CRASHING);
	task_sleep(12 * SECOND);
	CHECK(listed(1, "failing*was restarted"));
	FAILOVER("drain --off 2");
	WITHIN(8, RUNS(2));
}

SCENARIO(a_service_that_fails_everywhere_slows_down_but_returns)
{
	define();
	start();
	AIL(1, START_FAILS);
	AIL(2, START_FAILS);
	process_signal(unit_main(NODE(1), app->apps[1].name), SIGKILL);
	task_sleep(300 * SECOND);
	/* After 10, 20 and 40 s, and then each minute. */
	CHECK(listed(1, "unfit+( )7") && listed(2, "unfit+( )7"));
	CHECK(warns("app is not running on any host: *app-1.service did not start"));
	node_reboot(NODE(1));
	task_sleep(30 * SECOND);
	CHECK(listed(1, "unfit+( )7"));
	HEAL(1, START_FAILS);
	HEAL(2, START_FAILS);
	WITHIN(62, RUNS(1) || RUNS(2));
	check_fine();
}

SCENARIO(a_command_does_not_follow_slow_failures_for_ever)
{
	define();
	start();
	FAILOVER("stop app");
	app->apps[0].start_takes = 70 * SECOND;
	app->lines = "StartTimeout = 5m\n";
	for (unsigned int host = 1; host <= 2; host++) {
		AIL(host, START_FAILS);
		service_write(app, NODE(host));
		service_hang_up(app, NODE(host));
	}
	CHECK(process_wait(command_start(NODE(3), "paxosctl failover start app"), 300 * SECOND));
}

SCENARIO(retry_ends_the_pause_after_a_failure)
{
	define();
	start();
	app->troubled[1] = world_now;
	process_signal(unit_main(NODE(1), app->apps[1].name), SIGKILL);
	UNTIL(listed(1, "unfit+( )1"));
	FAILOVER("retry app");
	WITHIN(3, listed(1, "standby+( )0"));
}

SCENARIO(a_move_or_a_drain_that_fails_goes_back)
{
	define();
	app->checked = true;
	start();
	service_install(app, NODE(3));
	AIL(2, CHECK_FAILS);
	AIL(3, CHECK_FAILS);
	REFUSED(1, "It is back on host 1", 3, "paxosctl failover move app");
	CHECK(listed(1, "running+( )0+( )-"));
	REFUSED(1, "host 1 is not drained", 3, "paxosctl failover drain 1");
	task_sleep(30 * SECOND);
	CHECK(listed(1, "running+( )0+( )-"));
}

SCENARIO(a_move_goes_back_if_a_unit_dies_soon_after_its_start)
{
	struct process *move;

	define();
	start();
	move = move_start();
	UNTIL(RUNS(2));
	task_sleep(2 * SECOND);
	app->troubled[2] = world_now;
	process_signal(unit_main(NODE(2), app->apps[1].name), SIGKILL);
	CHECK(process_wait(move, PATIENCE) && ends_with(move, 1, "It is back on host 1"));
}

/* The command is cut off while it undoes the drain, so it cannot know. */
SCENARIO(a_drain_that_loses_the_quorum_does_not_guess_the_outcome)
{
	struct process *drain;
	struct node *node;

	define();
	start();
	lead(1);
	AIL(2, START_FAILS);
	for_each_member(node) {
		node->host->disk->latency = SECOND / 5;
		node->host->disk->steady = true;
	}
	drain = command_start(NODE(3), "paxosctl failover drain 1");
	UNTIL(strstr(drain->out.text, "failed on host 2"));
	task_sleep(SECOND / 20);
	cut(1, 3, TRAFFIC_ALL);
	cut(2, 3, TRAFFIC_ALL);
	CHECK(process_wait(drain, PATIENCE) && drain->status);
	CHECK(!look(NODE(1), "paxosctl kv get --prefix dlm/failover/*/")->out.length);
	CHECK(!strstr(drain->out.text, "takes no services") && !strstr(drain->err.text, "not drained"));
}

SCENARIO(a_host_that_may_reset_itself_waits_half_an_hour_at_most)
{
	define();
	app->lines = "OnStopFailure = reset\n";
	start();
	ON(3, "paxosctl kv put --reserved dlm/failover/app/failed/1 8");
	task_sleep(SECOND);
	app->troubled[1] = world_now;
	process_signal(unit_main(NODE(1), app->apps[1].name), SIGKILL);
	UNTIL(listed(1, "unfit+( )9"));
	CHECK(logged(1, "failure 9 on this host*again in 1800 s"));
	task_sleep(70 * SECOND);
	CHECK(listed(1, "unfit"));
}

/* After a boot, either may be the first to start. */
SCENARIO(a_host_takes_no_service_whose_unit_is_also_in_another)
{
	define();
	start();
	unit_stop(NODE(2), app->daemon_name);
	tree_write(&hosts[2], "/etc/paxos/other.failover", "Unit = app-2\n");
	command_start(NODE(2), "paxos-failover /etc/paxos/other.failover");
	task_sleep(5 * SECOND);
	CHECK(!apps_count(app, NODE(2)) && RUNS(1));
	CHECK(warns("other is not running*app-2.service is also part of app"));
	FAILOVER("stop other");
	tree_remove(&hosts[2], app->path);
	UNTIL(!strstr(look(NODE(3), "paxosctl failover list other")->out.text, "also part"));
}

SCENARIO(a_killed_daemon_is_taken_over_without_its_lease_running_out)
{
	uint64_t killed;

	define();
	app->address = "10.77.200.1";
	start();
	killed = world_now;
	process_signal(DAEMON(1), SIGKILL);
	UNTIL(RUNS(2) && wire_sender(app->address) == &hosts[2]);
	CHECK(world_now - killed < SECOND / 2);
}

/* Its former report must not outlast that, or the others wait for a host that is gone. */
SCENARIO(a_standby_gets_another_id_within_its_lease)
{
	define();
	app->lease = 60;
	start();
	service_stop(NODE(2));
	ON(2, "paxosctl group del 1");
	ON(1, "paxosctl member remove 2");
	node_wipe(NODE(2));
	node_set_up_new(&calm, NODE(2));
	node_await_vote(NODE(2));
	task_sleep(3 * SECOND);
	unit_disable(NODE(1), app->daemon_name);
	WITHIN(5, RUNS(2));
}

SCENARIO(a_start_that_hangs_moves_but_the_last_host_waits)
{
	define();
	start();
	AIL(1, START_HANGS);
	AIL(2, START_HANGS);
	move_start();
	WITHIN(20, listed(1, "starting"));
	task_sleep(30 * SECOND);
	CHECK(listed(1, "starting+( )0+( )app-1.service is slow"));
	HEAL(1, START_HANGS);
	settles_on(1);
}

SCENARIO(a_shutdown_during_the_start_is_no_failure)
{
	define();
	start();
	app->apps[0].start_takes = 3 * SECOND;
	app->apps[0].stop_takes = SECOND;
	/* So the daemon gets its SIGTERM only when that unit has stopped. */
	app->apps[0].unit.after = app->daemon_name;
	move_start();
	UNTIL(apps_count(app, NODE(2)));
	node_reboot(NODE(2));
	settles_on(1);
	CHECK(listed(2, "standby+( )0"));
}

SCENARIO(a_service_is_missed_until_it_is_forgotten)
{
	define();
	start();
	unit_disable(NODE(1), app->daemon_name);
	WITHIN(3, RUNS(2));
	REFUSED(1, "stop paxos-failover@app on host 2", 3, "paxosctl failover forget app");
	unit_disable(NODE(2), app->daemon_name);
	WITHIN(10, warns("app is not running on any host: waiting for paxos-failover@app"));
	FAILOVER("forget app");
	check_fine();
	CHECK(!look(NODE(3), "paxosctl kv get --prefix dlm/failover/")->out.length);
}

/* The stop outlasts Lease and KillAfter, and leaves a child that outlasts StopTimeout. */
SCENARIO(a_handover_takes_as_long_as_the_stop)
{
	struct app *last;

	define();
	app->lease = 2;
	app->kill_after = 2;
	app->lines = "StopTimeout = 10s\n";
	last = &app->apps[1];
	last->unit.kill_mode = KILL_PROCESS;
	last->stop_takes = 7 * SECOND;
	last->child_takes = 60 * SECOND;
	start();
	move_start();
	task_sleep(6 * SECOND);
	CHECK(apps_count(app, NODE(1)) == 3);
	task_sleep(3 * SECOND);
	CHECK(apps_count(app, NODE(1)) == 2 && unit_is_active(NODE(1), app->apps[0].name));
	WITHIN(3, RUNS(2));
}

SCENARIO(a_leftover_process_gets_sigterm_first)
{
	define();
	app->apps[1].unit.kill_mode = KILL_PROCESS;
	app->apps[1].child_takes = 2 * SECOND;
	start();
	move_start();
	task_sleep(3 * SECOND / 2);
	CHECK(apps_count(app, NODE(1)) == 2);
	WITHIN(3, RUNS(2));
}

SCENARIO(systemd_steps_in_if_the_guard_hangs_too)
{
	define();
	start();
	AIL(1, STOP_HANGS);
	process_signal(service_guard(DAEMON(1)), SIGSTOP);
	process_signal(DAEMON(1), SIGSTOP);
	WITHIN(9, !apps_count(app, NODE(1)));
	UNTIL(RUNS(1) || RUNS(2));
}

/* The owner has news for the store meanwhile, and cannot write it. */
SCENARIO(a_service_outlasts_a_stall_of_all_log_disks)
{
	const struct process *process;
	unsigned int host;

	define();
	app->checked = true;
	start();
	process = unit_main(NODE(1), app->apps[0].name);
	/* The first renewal of a lease is logged. */
	task_sleep(3 * SECOND);
	for (host = 1; host <= 3; host++)
		NODE(host)->host->disk->frozen_until = world_now + 60 * SECOND;
	AIL(1, CHECK_FAILS);
	task_sleep(3 * SECOND);
	HEAL(1, CHECK_FAILS);
	task_sleep(60 * SECOND);
	check_fine();
	CHECK(!process->ended && !logged(1, "must stop"));
}

static void revoke_leases(void)
{
	const char *at = look(NODE(3), "paxosctl -j kv get --prefix dlm/failover/app/")->out.text;
	unsigned long long lease;
	unsigned int revoked = 0;

	while ((at = strstr(at, "\"lease\":"))) {
		at += strspn(at, "\"lease:");
		lease = strtoull(at, NULL, 10);
		revoked += lease && !run(NULL, NODE(3), "paxosctl kv lease revoke --reserved %llu", lease)->status;
	}
	CHECK(revoked >= 4);
}

SCENARIO(revoked_leases_do_not_let_two_standbys_start_early)
{
	struct process *daemon;

	define();
	start();
	service_install(app, NODE(3));
	UNTIL(listed(3, "standby"));
	app->apps[1].stop_takes = 3 * SECOND;
	daemon = DAEMON(1);
	process_signal(daemon, SIGSTOP);
	revoke_leases();
	task_sleep(SECOND);
	process_signal(daemon, SIGCONT);
	UNTIL(listed(1, "stopping"));
	ON(3, "paxosctl kv put --reserved dlm/failover/*/drain/1 1");
	UNTIL(RUNS(2) || RUNS(3));
	task_sleep(10 * SECOND);
}

SCENARIO(a_failed_stop_blocks_the_takeover_even_after_the_process_has_ended)
{
	define();
	app->lease = 2;
	app->kill_after = 2;
	app->lines = "StopTimeout = 2s\n";
	start();
	AIL(1, SURVIVES_KILL);
	REFUSED(1, "cannot be stopped", 3, "paxosctl failover move app");
	REFUSED(1, "is not waiting", 3, "paxosctl failover retry --stopped app");
	unit_disable(NODE(1), app->daemon_name);
	WITHIN(12, warns("app waits for host 1: it could not stop*retry --stopped app"));
	FAILOVER("retry app");
	REFUSED(1, "could not stop", 3, "paxosctl failover move app");
	power_off(1);
	task_sleep(20 * SECOND);
	CHECK(!service_host(app));
	FAILOVER("retry --stopped app");
	WITHIN(5, RUNS(2));
}

/* Each of its writes is chosen only after it has given up waiting. */
SCENARIO(an_owner_records_a_failure_however_slow_the_disks_are)
{
	struct node *node;

	define();
	app->checked = true;
	start();
	task_sleep(SECOND);
	for_each_member(node) {
		node->host->disk->latency = 3 * SECOND;
		node->host->disk->steady = true;
	}
	AIL(1, CHECK_FAILS);
	UNTIL(logged(1, "failure 1 on"));
	UNTIL(!look(NODE(3), "paxosctl kv get -s dlm/failover/app/failed/1")->status);
}

/* It keeps the lease of its report, and believes that it has sent the last one. */
SCENARIO(an_owner_that_is_reverted_to_a_standby_corrects_its_report)
{
	struct snapshot *snapshot;

	hosts[2].revertible = true;
	define();
	start();
	snapshot = node_snapshot(NODE(2));
	FAILOVER("move app");
	settles_on(2);
	NODE(2)->wounded = true;
	node_resume(NODE(2), snapshot, false);
	UNTIL(NODE(2)->renewed && (RUNS(1) || RUNS(2)));
}
