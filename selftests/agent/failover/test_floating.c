// SPDX-License-Identifier: GPL-2.0
/* Unit tests of the parser of floating addresses. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <cmocka.h>
#include "failover/floating.h"

static void an_address_gets_its_canonical_form(void **state)
{
	static const struct {
		const char *text;
		struct floating_spec spec;
	} cases[] = {
		{ "192.0.2.7/24", { AF_INET, { 192, 0, 2, 7 }, 24, "", "192.0.2.7" } },
		{ " 10.0.0.255/23\tbond0.7 ", { AF_INET, { 10, 0, 0, 255 }, 23, "bond0.7", "10.0.0.255" } },
		{ "10.0.0.0/31", { AF_INET, { 10 }, 31, "", "10.0.0.0" } },
		{ "10.0.0.0/32 fifteen-letters", { AF_INET, { 10 }, 32, "fifteen-letters", "10.0.0.0" } },
		{ "FD00:0:0::00A/64", { AF_INET6, { 0xfd, [15] = 10 }, 64, "", "fd00::a" } },
		{ "fd00::/128 lo", { AF_INET6, { 0xfd }, 128, "lo", "fd00::" } },
		{ "10.0.0.7/24 dev eth0", { AF_INET, { 10, 0, 0, 7 }, 24, "eth0", "10.0.0.7" } },
		{ "10.0.0.7 dev eth0", { AF_INET, { 10, 0, 0, 7 }, 32, "eth0", "10.0.0.7" } },
		{ "10.0.0.7/24 dev", { AF_INET, { 10, 0, 0, 7 }, 24, "dev", "10.0.0.7" } },
		{ "FE80::1/64 eth0", { AF_INET6, { 0xfe, 0x80, [15] = 1 }, 64, "eth0", "fe80::1" } },
		{ "fe80::1 dev eth0", { AF_INET6, { 0xfe, 0x80, [15] = 1 }, 128, "eth0", "fe80::1" } },
	};
	struct floating_spec spec;
	char why[FLOATING_TEXT];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		assert_int_equal(floating_parse(cases[i].text, &spec, why), 0);
		assert_memory_equal(&spec, &cases[i].spec, sizeof(spec));
	}
}

static void a_refusal_says_what_is_wrong(void **state)
{
	static const char *const cases[][2] = {
		{ "", "ADDRESS/PREFIX" },
		{ "10.0.0.7", "'10.0.0.7' is not ADDRESS/PREFIX" },
		{ "10.0.0.7/24 via eth0", "ADDRESS/PREFIX" },
		{ "10.0.0.7/24 dev eth0 label eth0:1", "ADDRESS/PREFIX" },
		{ "10.0.0.7/24 dev eth0:1", "'eth0:1' is not an interface" },
		{ "10.7/24", "'10.7' is not an IP address" },
		{ "fd00::7%eth0/64", "not an IP address" },
		{ "10.0.0.7/", "from 1 to 32, not ''" },
		{ "10.0.0.7/0", "from 1 to 32" },
		{ "10.0.0.7/33", "from 1 to 32" },
		{ "10.0.0.7/+8", "from 1 to 32" },
		{ "10.0.0.7/4294967320", "from 1 to 32" },
		{ "fd00::7/129", "from 1 to 128" },
		{ "10.0.0.7/32", "name an interface" },
		{ "10.0.0.0/24", "a network" },
		{ "fd00::/64", "a network" },
		{ "10.0.0.255/24", "broadcast" },
		{ "224.0.0.18/24", "multicast" },
		{ "ff02::1/64", "multicast" },
		{ "127.0.0.2/8", "loopback" },
		{ "::1/128 lo", "loopback" },
		{ "169.254.0.7/16", "link-local" },
		{ "fe80::7/64", "link-local: name its interface" },
		{ "febf::7/64", "link-local: name its interface" },
		{ "fe80::/64 dev eth0", "a network" },
		{ "0.0.0.0/32 lo", "reserved" },
		{ "255.255.255.255/32 lo", "reserved" },
		{ "::ffff:10.0.0.7/120", "reserved" },
		{ "10.0.0.7/24 eth0:1", "'eth0:1' is not an interface" },
		{ "10.0.0.7/24 ..", "not an interface" },
		{ "10.0.0.7/24 sixteen--letters", "not an interface" },
	};
	char why[FLOATING_TEXT], huge[1000] = "10.0.0.7/";
	struct floating_spec spec;

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		assert_int_equal(floating_parse(cases[i][0], &spec, why), -1);
		if (!strstr(why, cases[i][1]))
			fail_msg("%s: %s", cases[i][0], why);
	}
	memset(huge + strlen(huge), '1', 900);
	assert_int_equal(floating_parse(huge, &spec, why), -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_address_gets_its_canonical_form),
		cmocka_unit_test(a_refusal_says_what_is_wrong),
	};

	return cmocka_run_group_tests_name("failover: floating", tests, NULL, NULL);
}
