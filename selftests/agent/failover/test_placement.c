// SPDX-License-Identifier: GPL-2.0
/* The keys of services, and the rules that follow from them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <cmocka.h>
#include "resource/placement.h"

#define PAIR(name, text) { .key = paxos_string(PLACEMENT_KEYS name), .value = paxos_string(text) }

static struct placement service;
static char text[PLACEMENT_LINE];

static void keys_are_grouped_and_strange_ones_are_harmless(void **state)
{
	const struct paxos_pair pairs[] = {
		PAIR("*/drain/2", "2"),
		PAIR("*/drain/65", ""),
		PAIR("a-b/host/1", "standby settled=1 digest=f name=\x1b[H later=1 trouble=no\ndisk"),
		PAIR("a-b/host/2", "standby"),
		PAIR("a-b/host/999", "standby settled=1 digest=f name=x trouble="),
		PAIR("a-b/mine", "a user's key"),
		PAIR("a-b/owner/0", "200"),
		PAIR("a/failed/64", "2 it broke"),
		PAIR("a/later/0", ""),
	};
	const struct paxos_result list = { .pairs = pairs, .n_pairs = sizeof(pairs) / sizeof(*pairs) };
	size_t at = 0;

	(void)state;
	assert_true(placement_next(&service, &list, &at));
	assert_string_equal(service.hosts[1].report.name, "?[H");
	assert_string_equal(service.hosts[1].report.trouble, "no?disk");
	assert_false(service.owner || service.hosts[0].report.role || service.hosts[2].report.role);
	assert_true(placement_next(&service, &list, &at));
	assert_string_equal(service.name, "a");
	assert_int_equal(service.drained, 2);
	assert_int_equal(service.hosts[1].report.role, ROLE_ABSENT);
	assert_int_equal(service.hosts[64].failures, 2);
	assert_false(placement_next(&service, &list, &at));
}

static void the_output_of_a_check_is_not_read_from_the_store(void **state)
{
	const struct paxos_pair pairs[] = {
		PAIR("a/failed/1", "3 the check fails: hunter2"),
		PAIR("a/host/2", "running settled=0 digest=f name=x trouble=the check fails: hunter2"),
	};
	const struct paxos_result list = { .pairs = pairs, .n_pairs = 2 };

	(void)state;
	assert_true(placement_next(&service, &list, &(size_t){ 0 }));
	assert_string_equal(service.hosts[1].failure, "the check fails");
	assert_string_equal(service.hosts[2].report.trouble, "the check fails");
}

static void draw_service(void)
{
	service = (struct placement){ .name = "a", .known = true, .owner = 1 };
	service.prefer = rand() % 5;
	service.move = rand() % 2 ? 0 : 2 + rand() % 3;
	service.drained = rand() % 16 & rand();
	for (int id = 1; id <= 4; id++) {
		struct placement_host *host = &service.hosts[id];

		host->report.role = id == 1 ? ROLE_RUNNING : rand() % 4 ? ROLE_STANDBY : ROLE_ABSENT;
		host->report.settled = true;
		host->report.trouble[0] = id == 1 || rand() % 4 ? 0 : '!';
		host->failures = rand() % 2 ? 0 : rand() % 5;
	}
}

/* At most a requested move, and the return to the preferred host. */
static void a_healthy_service_comes_to_rest_on_a_fit_host(void **state)
{
	(void)state;
	srand(1);
	for (int round = 0; round < 5000; round++) {
		draw_service();
		assert_int_equal(placement_judge(&service, 0, text),
				 placement_successor(&service) ? PLACEMENT_FINE : PLACEMENT_NO_STANDBY);
		for (int moves = 0; placement_handover(&service); moves++) {
			const uint8_t next = placement_successor(&service);
			struct placement_host *host = &service.hosts[next];

			assert_true(moves < 2);
			assert_int_equal(host->report.role, ROLE_STANDBY);
			assert_false(*host->report.trouble || service.drained & 1 << (next - 1));
			/* The old owner must not win it back. */
			service.hosts[service.owner].report.role = ROLE_STANDBY;
			service.owner = 0;
			assert_int_equal(placement_successor(&service), next);
			host->report.role = ROLE_RUNNING;
			service.owner = next;
			service.move = 0;
		}
	}
}

static void a_volume_is_stuck_only_with_the_holder_that_said_so(void **state)
{
	(void)state;
	service = (struct placement){ .name = "volume:a", .stuck = 7 };
	assert_int_equal(placement_judge(&service, 7, text), PLACEMENT_DOWN);
	assert_int_equal(placement_judge(&service, 8, text), PLACEMENT_FINE);
	assert_int_equal(placement_judge(&service, 0, text), PLACEMENT_FINE);
}

static void a_host_holds_the_service_until_its_units_have_stopped(void **state)
{
	const struct paxos_pair pairs[] = { PAIR("a/stop/0", "2 5000"), PAIR("b/stop/0", "2") };
	const struct paxos_result list = { .pairs = pairs, .n_pairs = 2 };
	size_t at = 0;

	(void)state;
	assert_true(placement_next(&service, &list, &at));
	assert_int_equal(placement_judge(&service, 0, text), PLACEMENT_DOWN);
	assert_string_equal(text, "service a waits for host 2: it is silent, and its units may run for up to 5 s more");
	service.hosts[2].report.role = ROLE_STOPPING;
	assert_int_equal(placement_holder(&service), 2);
	assert_null(placement_delay(&service, 2, text));
	service.hosts[2].report.role = ROLE_STANDBY;
	assert_int_equal(placement_holder(&service), 0);

	/* Version 1.6 leaves the key as it is when it claims the service. */
	service.hosts[2].report.role = ROLE_ABSENT;
	service.owner = 1;
	assert_int_equal(placement_holder(&service), 1);
	assert_null(placement_delay(&service, 2, text));

	assert_true(placement_next(&service, &list, &at));
	assert_int_equal(placement_holder(&service), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(keys_are_grouped_and_strange_ones_are_harmless),
		cmocka_unit_test(the_output_of_a_check_is_not_read_from_the_store),
		cmocka_unit_test(a_healthy_service_comes_to_rest_on_a_fit_host),
		cmocka_unit_test(a_volume_is_stuck_only_with_the_holder_that_said_so),
		cmocka_unit_test(a_host_holds_the_service_until_its_units_have_stopped),
	};

	return cmocka_run_group_tests_name("failover: placement", tests, NULL, NULL);
}
