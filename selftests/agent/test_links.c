// SPDX-License-Identifier: GPL-2.0
/* When the agent warns that the second link would not help. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/eventfd.h>
#include <cmocka.h>
#include "agent.h"
#include "warnings.h"

static struct agent agent;
static int module_says;

typeof(group_links) __wrap_group_links;
int __wrap_group_links(struct netlink *netlink, const struct config *config)
{
	(void)netlink;
	(void)config;
	return module_says;
}

typeof(heart_listen) __wrap_heart_listen;
int __wrap_heart_listen(const union address *place, enum link link)
{
	(void)place;
	(void)link;
	return eventfd(0, 0);
}

typeof(log_server_listen) __wrap_log_server_listen;
int __wrap_log_server_listen(const union address *place, enum link link)
{
	return __wrap_heart_listen(place, link);
}

static bool warns(void)
{
	return warning_state(WARNING_SECOND_LINK).level == WARNING_EARLY;
}

static void an_old_module_is_a_warning_while_the_key_is_set(void **state)
{
	static const struct group_state kernel;
	struct config_member *self = &agent.config.members[0];

	(void)state;
	agent.config.self = 1;
	agent.config.n_members = 1;
	self->id = 1;
	self->second.in.sin_family = AF_INET;
	self->second.in.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	module_says = -EOPNOTSUPP;
	assert_int_equal(links_open(&agent), 0);
	links_follow(&agent, &kernel);
	assert_true(warns());
	module_says = 0;
	assert_true(links_reload(&agent, &agent.config));
	assert_false(warns());
	module_says = -EOPNOTSUPP;
	assert_true(links_reload(&agent, &agent.config));
	assert_true(warns());
	self->second = (union address){ 0 };
	assert_true(links_reload(&agent, &agent.config));
	assert_false(warns());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_old_module_is_a_warning_while_the_key_is_set),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
