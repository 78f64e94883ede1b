// SPDX-License-Identifier: GPL-2.0
/* Unit tests of paxosctl: what it parses and what it prints, no kernel. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <arpa/inet.h>
#include <cmocka.h>
#include "base/config_lines.h"
#include "paxosctl/members/group.h"
#include "paxosctl/monitor/status.h"
#include "paxosctl/store/kv.h"
#include "test.h"

/* A stream into memory, and how much of it was already read. */
struct capture {
	FILE *stream;
	char *text;
	size_t size;
	size_t seen;
};

static struct capture printed, complained;

static int capture_open(struct capture *capture)
{
	capture->seen = 0;
	capture->stream = open_memstream(&capture->text, &capture->size);
	return capture->stream ? 0 : -1;
}

/* What came since the last call. */
static const char *capture_next(struct capture *capture)
{
	size_t seen = capture->seen;

	fflush(capture->stream);
	capture->seen = capture->size;
	return capture->text + seen;
}

int setup(void **state)
{
	(void)state;
	print_json = false;
	if (capture_open(&printed) || capture_open(&complained))
		return -1;
	print_to = printed.stream;
	complain_to = complained.stream;
	return 0;
}

int teardown(void **state)
{
	(void)state;
	fclose(printed.stream);
	fclose(complained.stream);
	free(printed.text);
	free(complained.text);
	return 0;
}

const char *output(void)
{
	return capture_next(&printed);
}

const char *complaint(void)
{
	return capture_next(&complained);
}
static void escapes_what_a_terminal_would_obey(void **state)
{
	static const struct {
		const char *bytes;
		size_t length;
		const char *text;
	} cases[] = {
		{ "Hello World", 11, "Hello World" },
		{ "a\nb\tc\rd\\e", 9, "a\\nb\\tc\\rd\\\\e" },
		{ "\0\x1b[2J", 5, "\\x00\\x1b[2J" },
		{ "gr\xc3\xbc\xc3\x9f", 6, "gr\xc3\xbc\xc3\x9f" },
		{ "\xff\xc3", 2, "\\xff\\xc3" },
		{ "\xc0\xaf", 2, "\\xc0\\xaf" },		/* overlong */
		{ "\xed\xa0\x80", 3, "\\xed\\xa0\\x80" },	/* surrogate */
		{ "\xc2\x9b", 2, "\\xc2\\x9b" },		/* C1 control */
		{ "\xf0\x9f\x90\xa7", 4, "\xf0\x9f\x90\xa7" },
		{ "", 0, "" },
	};
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		print_escaped(cases[i].bytes, cases[i].length);
		assert_string_equal(output(), cases[i].text);
	}
}

static void a_byte_is_escaped_alike_wherever_it_stands(void **state)
{
	static const char plain[] = " ~[]az ~[]az ~[]az.";
	char text[sizeof(plain)], wanted[3 * sizeof(plain)];
	int byte, at;

	(void)state;
	for (byte = 0; byte < 256; byte++) {
		for (at = 0; plain[at]; at++) {
			strcpy(text, plain);
			text[at] = byte;
			print_escaped(text + at, 1);
			snprintf(wanted, sizeof(wanted), "%.*s%.4s%s", at, plain, output(),
				 plain + at + 1);
			print_escaped(text, strlen(plain));
			assert_string_equal(output(), wanted);
		}
	}
}

static void json_is_json(void **state)
{
	(void)state;
	json_put_object(NULL);
	/* U+009B would drive a terminal as ESC [ does */
	json_put_string("a", "q\"b\\n\n\x7f\xc2\x9b\xc2\xa0");
	json_bytes("value", "\xff\x00", 2);
	json_put_array("list");
	json_signed(NULL, INT64_MIN);
	json_signed(NULL, INT64_MAX);
	json_number(NULL, 1ULL << 63);
	json_number(NULL, UINT64_MAX);
	json_put_object(NULL);
	json_end();
	json_end();
	json_maybe("no", (struct maybe){ false, 3 });
	json_bool("yes", true);
	json_end();
	assert_string_equal(output(),
			    "{\"a\":\"q\\\"b\\\\n\\n\\u007f\\u009b\xc2\xa0\","
			    "\"value_base64\":\"/wA=\","
			    "\"list\":[-9223372036854775808,9223372036854775807,"
			    "9223372036854775808,18446744073709551615,{}],"
			    "\"no\":null,\"yes\":true}\n");
}

static void json_escapes_a_byte_wherever_it_stands(void **state)
{
	static const char plain[] = " ~[]az!#[]az ~[]az.";
	char text[sizeof(plain)], wanted[3 * sizeof(plain)];
	const char *alone;
	int byte, at;

	(void)state;
	for (byte = 0; byte < 256; byte++) {
		for (at = 0; plain[at]; at++) {
			strcpy(text, plain);
			text[at] = byte;
			json_text(NULL, text + at, 1);
			alone = output();
			snprintf(wanted, sizeof(wanted), "\"%.*s%.*s%s\"", at, plain,
				 (int)strlen(alone) - 2, alone + 1, plain + at + 1);
			json_text(NULL, text, strlen(plain));
			assert_string_equal(output(), wanted);
		}
	}
	json_text(NULL, "\0\b\f\r\t\x1b\xff", 7);
	assert_string_equal(output(), "\"\\u0000\\b\\f\\r\\t\\u001B\\ufffd\"");
}

static ssize_t count_write(void *writes, const char *bytes, size_t length)
{
	++*(unsigned int *)writes;
	return fwrite(bytes, 1, length, printed.stream);
}

/* Each write to a stream costs as much as a field. */
static void json_is_written_in_few_pieces(void **state)
{
	static char value[9000];
	struct paxos_pair pair = { .key = paxos_string("k"), .value = { value, 100 } };
	unsigned int writes = 0;

	(void)state;
	memset(value, '"', sizeof(value) / 3);
	memset(value + sizeof(value) / 3, 'x', sizeof(value) / 3 * 2);
	print_json = true;
	print_to = fopencookie(&writes, "w", (cookie_io_functions_t){ .write = count_write });
	setbuf(print_to, NULL);
	pair_print(&pair);
	assert_int_equal(writes, 1);
	assert_int_equal(strlen(output()), 264);
	pair.value.length = sizeof(value);
	pair_print(&pair);
	assert_in_range(writes, 2, 10);
	assert_int_equal(strlen(output()), 64 + sizeof(value) / 3 * 4);
	fclose(print_to);
}

static void numbers_in_words(void **state)
{
	char text[DURATION_SIZE], ballot[BALLOT_SIZE];

	(void)state;
	assert_string_equal(print_duration(text, 412345), "412 us");
	assert_string_equal(print_duration(text, 3214567), "3.21 ms");
	assert_string_equal(print_duration(text, 999600000), "1.0 s");
	assert_string_equal(print_duration(text, 1240000000), "1.2 s");
	assert_string_equal(print_ballot(ballot, 7 << 8 | 2), "7.2");
	assert_string_equal(print_ballot(ballot, 0), "none");
}

static void parses_times(void **state)
{
	static const struct {
		const char *text;
		uint32_t ms;
	} times[] = {
		{ "2", 2000 }, { "0.25", 250 }, { "1e1", 10000 }, { "1.5s", 1500 }, { "1.1s", 1100 },
		{ "4.35s", 4350 }, { ".5s", 500 }, { "200ms", 200 }, { "2m", 120000 },
		{ "2 MIN", 120000 }, { "+1h30m", 5400000 }, { "1h 1ms", 3600001 },
		{ "0.5d", 43200000 }, { "1d", 86400000 }, { "3000us", 3 }, { "2000000ns", 2 },
	};
	static const char *const wrongs[] = {
		"", "0", "s", "-1", " 1", "nan", "inf", "1e99", "1e999s", "1d1ms", "50d", "4294967297ms",
		"1h30", "1w", "1ss", "1,5s", "1.2.3s", "1s-1s",
	};
	static const char *const too_fine[] = { "1.5ms", "0.3333", "1500us", "1.000000001s" };
	const struct arguments arguments = { .command = commands };
	char said[100];
	uint32_t ms;

	(void)state;
	for (size_t i = 0; i < sizeof(times) / sizeof(*times); i++)
		if (parse_time(&arguments, "it", times[i].text, 1, CONFIG_DAY, &ms) || ms != times[i].ms)
			fail_msg("%s: %s", times[i].text, complaint());
	for (size_t i = 0; i < sizeof(wrongs) / sizeof(*wrongs); i++) {
		assert_int_equal(parse_time(&arguments, "it", wrongs[i], 1, CONFIG_DAY, &ms), EXIT_ERROR);
		snprintf(said, sizeof(said), "from 1ms to 1d, such as 10s or 1m, not '%s'", wrongs[i]);
		assert_non_null(strstr(complaint(), said));
	}
	for (size_t i = 0; i < sizeof(too_fine) / sizeof(*too_fine); i++) {
		assert_int_equal(parse_time(&arguments, "it", too_fine[i], 1, CONFIG_DAY, &ms), EXIT_ERROR);
		snprintf(said, sizeof(said), "a whole number of milliseconds, not '%s'", too_fine[i]);
		assert_non_null(strstr(complaint(), said));
	}
}

static void parses_numbers_and_sizes(void **state)
{
	uint64_t number;
	uint32_t bytes;

	(void)state;
	assert_true(parse_number("64", 1, 64, &number) && number == 64);
	assert_false(parse_number("65", 1, 64, &number));
	assert_false(parse_number("-1", 0, UINT64_MAX, &number));
	assert_false(parse_number(" 1", 0, 64, &number));
	assert_false(parse_number("1x", 0, 64, &number));
	assert_false(parse_number("", 0, 64, &number));
	assert_false(parse_number("18446744073709551616", 0, UINT64_MAX,
				  &number));
	assert_true(parse_size("64M", &bytes) && bytes == 64 << 20);
	assert_true(parse_size("1048576", &bytes) && bytes == 1 << 20);
	assert_false(parse_size("4G", &bytes));
	assert_true(parse_size("64MB", &bytes) && bytes == 64 << 20);
	assert_false(parse_size("18446744073709551615K", &bytes));
}

static void parses_members(void **state)
{
	struct config_member member;
	char name[ADDRESS_NAME_SIZE];

	(void)state;
	assert_null(parse_member("3,10.0.0.3:7400", &member));
	assert_int_equal(member.id, 3);
	assert_int_equal(member.role, PAXOS_NL_ROLE_VOTER);
	assert_string_equal(address_name(&member.address, name),
			    "10.0.0.3:7400");
	assert_null(parse_member("64,[fd00::3]:7400,learner", &member));
	assert_int_equal(member.role, PAXOS_NL_ROLE_LEARNER);
	assert_string_equal(address_name(&member.address, name),
			    "[fd00::3]:7400");
	assert_non_null(parse_member("65,10.0.0.3:7400", &member));
	assert_non_null(parse_member("3", &member));
	assert_null(parse_member("3,10.0.0.3", &member));
	assert_int_equal(address_port(&member.address), 7400);
	assert_non_null(parse_member("3,10.0.0.3:7400,boss", &member));
}

/* Parse as main() does; returns what arguments_parse() did. */
static int parse(struct arguments *arguments, int argc, char **argv)
{
	const struct command *command;
	int words;

	command = command_find(argc, argv, &words);
	assert_non_null(command);
	return arguments_parse(arguments, command, argc - words + 1,
			       argv + words - 1);
}

#define PARSE(arguments, ...) \
	parse(arguments, sizeof((char *[]){ __VA_ARGS__ }) / sizeof(char *), \
	      (char *[]){ __VA_ARGS__, NULL })

static void parses_options(void **state)
{
	struct arguments arguments;
	uint64_t number = 0;
	uint32_t ms;

	(void)state;
	assert_int_equal(PARSE(&arguments, "propose", "-g", "7", "value",
			       "--timeout=200ms", "-j"), 0);
	assert_string_equal(argument(&arguments, "group"), "7");
	assert_int_equal(argument_number(&arguments, "group", 1, 9, &number),
			 0);
	assert_int_equal(number, 7);
	assert_int_equal(argument_timeout(&arguments, &ms), 0);
	assert_int_equal(ms, 200);
	assert_null(argument(&arguments, "file"));
	assert_int_equal(arguments.n_operands, 1);
	assert_string_equal(arguments.operands[0], "value");
	assert_true(print_json);

	assert_int_equal(PARSE(&arguments, "propose", "--", "-x"), 0);
	assert_string_equal(arguments.operands[0], "-x");
	assert_int_equal(PARSE(&arguments, "propose", "-"), 0);
	assert_string_equal(arguments.operands[0], "-");
	/* no option is a digit */
	assert_int_equal(PARSE(&arguments, "kv", "put", "temperature", "-5"),
			 0);
	assert_int_equal(arguments.n_operands, 2);
	assert_string_equal(arguments.operands[1], "-5");
	assert_int_equal(PARSE(&arguments, "elect", "a", "-v", "-0.5", "--",
			       "true", "-1"), 0);
	assert_string_equal(argument(&arguments, "value"), "-0.5");
	assert_string_equal(arguments.operands[2], "-1");
	assert_int_equal(PARSE(&arguments, "group", "del", "--help"), 0);
	assert_true(arguments.help);
}

static void quotes_what_is_wrong(void **state)
{
	struct arguments arguments;
	uint64_t number;

	(void)state;
	assert_int_equal(PARSE(&arguments, "propose", "--foo"), -1);
	assert_non_null(strstr(complaint(), "unknown option '--foo'"));
	assert_int_equal(PARSE(&arguments, "kv", "put", "a", "-cold"), -1);
	assert_non_null(strstr(complaint(), "Put -- before an argument"));
	assert_int_equal(PARSE(&arguments, "campaign", "-wx"), -1);
	assert_non_null(strstr(complaint(), "unknown option '-x'"));
	assert_int_equal(PARSE(&arguments, "read", "--timeout"), -1);
	assert_non_null(strstr(complaint(), "'--timeout' needs a value"));
	assert_int_equal(PARSE(&arguments, "group", "del"), -1);
	assert_non_null(strstr(complaint(), "group del: needs GROUP"));
	assert_int_equal(PARSE(&arguments, "log", "7"), -1);
	assert_non_null(strstr(complaint(), "unexpected argument '7'"));
	assert_int_equal(PARSE(&arguments, "log", "--from", "x"), 0);
	assert_int_equal(argument_number(&arguments, "from", 1, 9, &number),
			 -1);
	assert_non_null(strstr(complaint(),
			       "--from must be a number from 1 to 9, not 'x'"));
}

static void help_fits_a_terminal(void **state)
{
	const struct command *command;
	const char *line;
	size_t length;

	(void)state;
	help_print(NULL);
	help_all();
	for (command = commands; command->name; command++) {
		assert_true(!command->run != !command->on_store);
		assert_non_null(command->operands);
		help_print(command);
	}
	for (line = output(); *line; line += length + 1) {
		length = strcspn(line, "\n");
		assert_in_range(length, 0, 80);
	}
}

static void help_fits_one_screen_and_all_has_the_rest(void **state)
{
	unsigned int lines = 0;
	const char *text;
	char usage[64];

	(void)state;
	help_print(NULL);
	text = output();
	assert_non_null(strstr(text, "\n  member remove "));
	assert_non_null(strstr(text, "paxosctl help --all"));
	assert_null(strstr(text, "group add"));
	for (; *text; text++)
		lines += *text == '\n';
	assert_in_range(lines, 15, 23);	/* the prompt needs one, too */
	help_all();
	text = output();
	for (const struct command *command = commands; command->name; command++) {
		snprintf(usage, sizeof(usage), "\n  %s %s", command->name, command->operands);
		assert_non_null(strstr(text, usage));
	}
}

static void help_knows_families(void **state)
{
	const char *text;

	(void)state;
	assert_true(help_family("queue"));
	text = output();
	assert_non_null(strstr(text, "queue push NAME [VALUE]"));
	assert_non_null(strstr(text, "queue len NAME"));
	assert_null(strstr(text, "kv put"));
	assert_false(help_family("que"));
	assert_false(help_family("status"));
	assert_string_equal(output(), "");
}

#define COMPLETE(...) \
	complete(sizeof((char *[]){ __VA_ARGS__ }) / sizeof(char *), \
		 (char *[]){ __VA_ARGS__ })

static void completes(void **state)
{
	(void)state;
	COMPLETE("s");
	assert_string_equal(output(), "status\nstats\nservice\nsnapshot\nstart\n");
	COMPLETE("gr");
	assert_string_equal(output(), "group\n");
	COMPLETE("-j", "group", "");
	assert_string_equal(output(), "list\nadd\nset\ndel\n");
	COMPLETE("group", "add", "--durability", "m");
	assert_string_equal(output(), "memory\n");
	COMPLETE("group", "add", "-c", "");
	assert_string_equal(output(), ":file\n");
	COMPLETE("campaign", "--w");
	assert_string_equal(output(), "--wait\n");
	COMPLETE("lock", "disk", "--", "");
	assert_string_equal(output(), ":command\n");
	COMPLETE("lock", "disk", "--", "cat", "");
	assert_string_equal(output(), ":file\n");
	COMPLETE("hel");
	assert_string_equal(output(), "help\n");
	COMPLETE("help", "-");
	assert_string_equal(output(), "--all\n");
	COMPLETE("help", "kv", "p");
	assert_string_equal(output(), "put\n");
	COMPLETE("nonsense", "", "");
	assert_string_equal(output(), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(escapes_what_a_terminal_would_obey),
		TEST(a_byte_is_escaped_alike_wherever_it_stands),
		TEST(json_is_json),
		TEST(json_escapes_a_byte_wherever_it_stands),
		TEST(json_is_written_in_few_pieces),
		TEST(numbers_in_words),
		TEST(parses_numbers_and_sizes),
		TEST(parses_times),
		TEST(parses_members),
		TEST(parses_options),
		TEST(quotes_what_is_wrong),
		TEST(help_fits_a_terminal),
		TEST(help_fits_one_screen_and_all_has_the_rest),
		TEST(help_knows_families),
		TEST(completes),
	};
	int failed;

	failed = cmocka_run_group_tests_name("paxosctl: words", tests, NULL,
					     NULL);
	failed += test_reserved() + test_retention();
	return failed + test_messages() + test_quorum() + test_child() +
	       test_entry() + test_fence() + test_dlm() + test_lock() +
	       test_snapshot() + test_standing() + test_sizes() + test_volume();
}
