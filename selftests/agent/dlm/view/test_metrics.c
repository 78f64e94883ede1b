// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <cmocka.h>
#include <stdlib.h>
#include <string.h>
#include "dlm/status.h"

static void the_page_has_each_lockspace(void **state)
{
	static const struct control_dlm dlm = { .n = 3, .armed = 1 };
	static const struct control_lockspace lockspaces[] = {
		{ .state = LOCKSPACE_RUNS, .members = 0x7, .changes = 4,
		  .recoveries = 1, .name = "one" },
		{ .state = LOCKSPACE_CHANGES, .members = 0x3,
		  .name = "a\"b\\c\nd" },
		/* Prometheus refuses a whole page that is not UTF-8. */
		{ .state = LOCKSPACE_RUNS, .members = 0x1, .name = "\xc3\xa9\xe9" },
	};
	static const char *const lines[] = {
		"paxos_dlm_armed{group=\"7\"} 1\n",
		"# TYPE paxos_dlm_lockspace_members gauge\n"
		"paxos_dlm_lockspace_members{group=\"7\",lockspace=\"one\"} 3\n"
		"paxos_dlm_lockspace_members{group=\"7\",lockspace=\"a\\\"b\\\\c\\nd\"} 2\n",
		"paxos_dlm_lockspace_members{group=\"7\",lockspace=\"\xc3\xa9\\\\xe9\"} 1\n",
		"blocked{group=\"7\",lockspace=\"one\"} 0\n",
		"blocked{group=\"7\",lockspace=\"a\\\"b\\\\c\\nd\"} 1\n",
		"changes_total{group=\"7\",lockspace=\"one\"} 4\n",
		"recoveries_total{group=\"7\",lockspace=\"one\"} 1\n",
	};
	size_t size, i;
	char *page;
	FILE *out = open_memstream(&page, &size);

	(void)state;
	assert_non_null(out);
	status_page(out, &dlm, lockspaces, 7);
	assert_int_equal(fclose(out), 0);
	assert_int_equal(strlen(page), size);
	for (i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
		if (!strstr(page, lines[i]))
			fail_msg("no %sin\n%s", lines[i], page);
	free(page);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_page_has_each_lockspace),
	};

	return cmocka_run_group_tests_name("metrics of paxos-dlm", tests, NULL,
					   NULL);
}
