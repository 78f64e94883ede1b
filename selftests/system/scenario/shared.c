// SPDX-License-Identifier: GPL-2.0
/* Services that are defined once, in the store. */

#include "service.h"

#define COPIES	"/var/lib/paxos-failover"
#define ADD	"paxosctl failover add app "

static void opt_in(unsigned int hosts_in)
{
	define();
	app->shared = true;
	for (unsigned int host = 1; host <= hosts_in; host++)
		service_install(app, NODE(host));
}

static void start_shared(void)
{
	opt_in(2);
	CHECK(!service_share(app, NULL, NODE(3))->status && service_host(app));
	UNTIL(listed(1, "@(running|standby)") && listed(2, "@(running|standby)"));
	FAILOVER("move app 1");
	settles_on(1);
}

SCENARIO(one_command_defines_changes_and_removes_a_service)
{
	start_shared();
	CHECK(!DAEMON(3));
	REFUSED(0, "once it has moved", 2, ADD "Unit=app-1");
	WITHIN(10, warns("different parts*move it"));
	FAILOVER("move app");
	CHECK(apps_count(app, NODE(2)) == 1);
	CHECK(!strcmp(look(NODE(1), "paxosctl failover show app")->out.text, "Unit=app-1\n"));
	node_reboot(NODE(1));
	UNTIL(listed(1, "standby"));
	REFUSED(1, "use paxosctl failover remove", 3, "paxosctl failover forget app");
	FAILOVER("remove app");
	CHECK(!service_host(app));
	task_sleep(5 * SECOND);
	CHECK(!DAEMON(1) && !DAEMON(2) && !tree_has(&hosts[1], COPIES, "*.failover"));
	CHECK(!look(NODE(3), "paxosctl kv get --prefix dlm/failover/")->out.length);
}

SCENARIO(a_definition_waits_for_hosts_and_may_name_them)
{
	opt_in(0);
	REFUSED(1, "enable --now paxos-failover on its hosts, or correct its Hosts", 3, ADD "Unit=app-1 Unit=app-2 Hosts=HOST2.example,3");
	for (unsigned int host = 1; host <= 3; host++)
		service_install(app, NODE(host));
	task_sleep(5 * SECOND);
	CHECK(!DAEMON(1) && DAEMON(2) && DAEMON(3));
	REFUSED(1, "'dev' is not KEY=VALUE: put quotes", 3, ADD "Address=10.77.200.1/16 dev eth0");
	REFUSED(1, "none of its present hosts", 3, ADD "Unit=app-1 Unit=app-2 Hosts=host1");
	ON(3, ADD "Unit=app-1 Unit=app-2 Hosts=host1,host2");
	UNTIL(listed(1, "standby"));
	ON(3, ADD "Unit=app-1 Unit=app-2 Hosts=host1");
	UNTIL(RUNS(1) && !DAEMON(2) && !DAEMON(3));
}

SCENARIO(two_definitions_share_no_address_and_no_unit_of_one_host)
{
	opt_in(0);
	REFUSED(1, "on its hosts", 3, ADD "Unit=app-1 Address=10.77.200.1/16 Hosts=host1,2");
	REFUSED(1, "app-1.service is also part of app", 3, "paxosctl failover add b Unit=app-1.service");
	REFUSED(1, "app-1.service is also part of app", 3, "paxosctl failover add b Unit=app-1 Hosts=2,3");
	REFUSED(1, "10.77.200.1 is also part of app", 3, "paxosctl failover add b Address=10.77.200.1/24 Hosts=3");
	REFUSED(1, "no service is called", 3, "paxosctl failover show b");
	REFUSED(1, "on its hosts", 3, "paxosctl failover add b Unit=app-1 Hosts=host3");
	REFUSED(1, "also part of b", 3, ADD "Unit=app-1");
}

SCENARIO(the_store_cannot_give_a_host_a_command)
{
	start_shared();
	REFUSED(1, "contains no commands", 3, ADD "Unit=app-1 Check=/bin/true");
	REFUSED(1, "contains no commands", 3, ADD "Unit=app-1 Follow=/etc/paxos/checks/../../../bin/sh");
	REFUSED(1, "cannot name a console", 3, ADD "Unit=debug-shell");
	REFUSED(1, "cannot name a console", 3, ADD "Unit=paxosd@one");
	tree_write(&hosts[3], "/srv/forged", "Unit = app-1\nCondition = fit 0\n");
	ON(3, "paxosctl kv put --reserved --file /srv/forged dlm/failover/app/define/0");
	UNTIL(logged(2, "definition of app is ignored: *no commands"));
	CHECK(!strstr(tree_read(&hosts[2], COPIES "/app.failover"), "Condition") && RUNS(1));
	ON(3, ADD "Unit=app-1 Unit=app-2 Check=/etc/paxos/checks/other-0");
	UNTIL(listed(2, "unfit+( )0+( )/etc/paxos/checks/other-0: No such file"));
	tree_write(&hosts[2], "/etc/paxos/checks/other-0", "");
	UNTIL(listed(2, "standby"));
	tree_find(&hosts[2], "/etc/paxos/checks/other-0")->mode |= 020;
	UNTIL(listed(2, "unfit*only root may write"));
}

SCENARIO(a_host_that_has_missed_the_removal_does_not_start_it)
{
	start_shared();
	unit_stop(NODE(2), SHARED_UNIT);
	REFUSED(1, "stop paxos-failover@app on host 2", 3, "paxosctl failover remove app");
	task_sleep(20 * SECOND);
	CHECK(!service_host(app) && listed(2, "unfit*was removed"));
	unit_start(NODE(2), SHARED_UNIT);
	FAILOVER("remove app");
	check_fine();
}

SCENARIO(a_removal_waits_for_an_owner_that_is_cut_off_even_if_it_is_repeated)
{
	struct process *first;

	start_shared();
	AIL(1, STOP_HANGS);
	cut(1, 2, TRAFFIC_ALL);
	cut(1, 3, TRAFFIC_ALL);
	first = command_start(NODE(3), "paxosctl failover remove app");
	task_sleep(6 * SECOND);
	process_signal(first, SIGKILL);
	CHECK(service_host(app));
	FAILOVER("remove app");
	CHECK(!service_host(app));
}

SCENARIO(a_local_file_overrides_the_definition_until_it_is_deleted)
{
	define();
	start();
	app->shared = true;
	app->n_apps = 1;
	for (unsigned int host = 1; host <= 2; host++)
		service_install(app, NODE(host));
	CHECK(ends_with(service_share(app, NULL, NODE(3)), 0, "goes on using that"));
	FAILOVER("move app");
	CHECK(apps_count(app, NODE(2)) == 2);
	tree_remove(&hosts[1], app->path);
	unit_stop(NODE(1), SHARED_UNIT);
	unit_start(NODE(1), SHARED_UNIT);
	task_sleep(5 * SECOND);
	FAILOVER("move app");
	CHECK(apps_count(app, NODE(1)) == 1);
}

SCENARIO(a_restored_cluster_has_its_definitions)
{
	start_shared();
	ON(1, "paxosctl snapshot save /etc/paxos/backup");
	FAILOVER("remove app");
	power_off(2);
	power_off(3);
	service_stop(NODE(1));
	ON(1, "paxosctl snapshot restore --yes -c " CONFIG " /etc/paxos/backup");
	service_start(NODE(1));
	UNTIL(DAEMON(1));
	task_sleep(10 * SECOND);
	CHECK(!service_host(app));
	insist(NULL, NODE(1), "paxosctl confirm --yes");
	UNTIL(RUNS(1));
}
