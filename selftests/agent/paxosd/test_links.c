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
#include "runtime/warnings.h"

static int module_says;

typeof(group_links) __wrap_group_links;
int __wrap_group_links(struct netlink *netlink, const struct config *config)
{
	(void)netlink;
	(void)config;
	return module_says;
}

typeof(heart_listen) __wrap_heart_listen;
int __wrap_heart_listen(const union address *place, enum link link, int old)
{
	(void)old;
	(void)place;
	(void)link;
	return eventfd(0, 0);
}

typeof(server_listen) __wrap_server_listen;
int __wrap_server_listen(const union address *place, enum link link, int old)
{
	return __wrap_heart_listen(place, link, old);
}

static bool warns(void)
{
	return warning_state(WARNING_SECOND_LINK).level == WARNING_EARLY;
}

static void an_old_module_is_a_warning_while_the_key_is_set(void **state)
{
	static const struct group_state kernel;
	struct config_member *self = &process.config.members[0];

	(void)state;
	process.config.self = 1;
	process.config.n_members = 1;
	self->id = 1;
	self->second.in.sin_family = AF_INET;
	self->second.in.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	module_says = -EOPNOTSUPP;
	assert_int_equal(links_open(), 0);
	links_follow(&kernel, 0);
	assert_true(warns());
	module_says = 0;
	assert_true(links_reload(&process.config));
	assert_false(warns());
	module_says = -EOPNOTSUPP;
	assert_true(links_reload(&process.config));
	assert_true(warns());
	self->second = (union address){ 0 };
	assert_true(links_reload(&process.config));
	assert_false(warns());
}

/* Member 2 sends @n heartbeats, one every @ms. @up, @arrive: sets of links. */
static void beats(unsigned int n, uint64_t ms, uint8_t up, uint8_t arrive)
{
	static struct group_state kernel = { .n_members = 1, .members[0].id = 2 };
	static uint64_t now;
	enum link link;

	kernel.members[0].links_up = up;
	while (n--) {
		now += ms * 1000000;
		for (link = 0; link < LINKS; link++)
			if (arrive & 1 << link)
				links_hear(&transport.links, 2, link, now);
		links_follow(&kernel, arrive ? 0 : 1 << 1);
	}
}

static void a_link_that_is_up_must_carry_heartbeats(void **state)
{
	(void)state;
	beats(60, 100, 3, 1);
	assert_true(warns());
	beats(1, 100, 3, 3);
	assert_false(warns());
	beats(60, 100, 3, 2);
	assert_true(warns());
	beats(1, 100, 3, 0);	/* its agent has stopped */
	assert_false(warns());
}

static void failures_and_older_members_raise_no_warning(void **state)
{
	(void)state;
	beats(600, 100, 1, 1);	/* link 2 is down, or the member has none */
	assert_false(warns());
	beats(20, 100, 3, 1);	/* the kernel notices a change first, or last */
	assert_false(warns());
	beats(1, 100, 3, 3);
	beats(3, 10000, 3, 1);	/* a few of rare heartbeats are lost */
	assert_false(warns());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_old_module_is_a_warning_while_the_key_is_set),
		cmocka_unit_test(a_link_that_is_up_must_carry_heartbeats),
		cmocka_unit_test(failures_and_older_members_raise_no_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
