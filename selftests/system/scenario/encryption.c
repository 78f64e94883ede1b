// SPDX-License-Identifier: GPL-2.0
/* Without an Encryption line, hosts encrypt as far as all members can, and cut nobody off. */

#include "scenario.h"

static void found_by_default(unsigned int count)
{
	settings.one_file = true;
	settings.default_encryption = true;
	found(count, "");
}

static bool has_mode(unsigned int host, const char *mode)
{
	return is(host, "kernel_encryption", mode) && is(host, "agent_encryption", mode);
}

static bool warns(unsigned int host, const char *does, const char *why)
{
	char pattern[160];

	snprintf(pattern, sizeof(pattern), "warning: this host %s plain traffic, because %s", does, why);
	return shows(host, pattern);
}

static void all_refuse_plain(void)
{
	const struct node *node;

	for_each_member(node)
		UNTIL(has_mode(NUMBER(node), "yes") && !shows(NUMBER(node), "plain traffic"));
	check_fine();
}

static void all_commit(void)
{
	const struct node *node;

	check_fine();
	for_each_member(node)
		ON(NUMBER(node), "paxosctl kv put still here");
}

static void reload_with(unsigned int host, const char *mode)
{
	config_set(NODE(host), "Encryption", mode);
	UNTIL(service_reload(NULL, NODE(host)));
}

static void restart(unsigned int host)
{
	service_stop(NODE(host));
	service_start(NODE(host));
	UNTIL(NODE(host)->agent && NODE(host)->agent->ready);
}

static void reboot_into(unsigned int host, bool cipher)
{
	power_off(host);
	hosts[host].lacks_cipher = !cipher;
	power_on(host);
}

/* As a cluster of 1.6 without the line. */
static void found_plain(void)
{
	found(3, "Encryption = no\n");
}

SCENARIO(a_new_cluster_refuses_plain_traffic_without_a_warning)
{
	unsigned int said;

	found_by_default(3);
	all_refuse_plain();
	said = logged(1, "plain traffic");
	cluster_reboot_in_turn(&calm);
	all_refuse_plain();
	restart(1);
	CHECK(has_mode(1, "yes") && logged(1, "plain traffic") == said);
}

SCENARIO(plain_traffic_is_accepted_until_the_last_member_encrypts)
{
	found_plain();
	config_set(NODE(1), "Encryption", NULL);
	restart(1);
	UNTIL(has_mode(1, "send") && warns(1, "accepts", "member 2 does not encrypt"));
	CHECK(!logged(1, "is not in force"));
	all_commit();
	power_off(3);
	reload_with(2, NULL);
	restart(1);
	task_sleep(20 * SECOND);
	CHECK(has_mode(1, "send") && warns(1, "accepts", "member 3 is not known to encrypt"));
	CHECK(has_mode(2, "send"));
	power_on(3);
	all_commit();
	CHECK(has_mode(3, "no") && !shows(3, "warning"));
	reload_with(3, NULL);
	all_refuse_plain();
}

SCENARIO(a_silent_member_does_not_end_the_refusal)
{
	found_by_default(3);
	all_refuse_plain();
	power_off(3);
	restart(1);
	reload_with(2, NULL);
	task_sleep(20 * SECOND);
	CHECK(has_mode(1, "yes") && has_mode(2, "yes") && !shows(1, "plain traffic"));
}

static void join_with(unsigned int host, const char *mode)
{
	node_switch_on(NODE(host));
	NODE(host)->role = VOTER;
	NODE(host)->id = host;
	config_derive(NODE(host), NODE(1));
	config_set(NODE(host), "Encryption", mode);
	node_set_up(&calm, NODE(host));
	all_commit();
}

SCENARIO(hosts_that_send_plain_traffic_can_join)
{
	found_by_default(1);
	all_refuse_plain();
	join_with(2, "no");
	CHECK(has_mode(1, "send") && warns(1, "accepts", "member 2 does not encrypt"));
	reload_with(2, NULL);
	all_refuse_plain();
	hosts[3].lacks_cipher = true;
	join_with(3, NULL);
	CHECK(has_mode(1, "no") && has_mode(2, "no"));
}

SCENARIO(a_kernel_without_the_cipher_stays_a_member)
{
	found_by_default(3);
	all_refuse_plain();
	reboot_into(3, false);
	all_commit();
	CHECK(has_mode(3, "no") && warns(3, "sends", "its module cannot encrypt"));
	CHECK(has_mode(1, "no") && warns(1, "sends", "the module of member 3 cannot encrypt"));
	/* Nothing tells the next agent of host 1 what that kernel can do. */
	service_stop(NODE(3));
	restart(1);
	task_sleep(20 * SECOND);
	CHECK(has_mode(1, "no") && warns(1, "sends", "member 3 is not known to encrypt"));
	CHECK(state(3, "up") == 3);
	service_start(NODE(3));
	reboot_into(3, true);
	all_refuse_plain();
}

/* The record in /run still says what the first start found. */
SCENARIO(a_restart_keeps_the_mode_that_the_default_has_reached)
{
	found_plain();
	config_set(NODE(3), "Encryption", NULL);
	restart(3);
	reload_with(1, "send");
	reload_with(2, "send");
	reload_with(1, "yes");
	reload_with(2, "yes");
	all_refuse_plain();
	config_set(NODE(3), "Encryption", "no");
	restart(3);
	UNTIL(logged(3, "member 1 refuses plain traffic"));
	CHECK(has_mode(3, "yes"));
	ON(3, "paxosctl kv put still here");
}
