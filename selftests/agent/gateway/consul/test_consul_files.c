// SPDX-License-Identifier: GPL-2.0
/* What no request can show of the service files: their tokens, and what the broker reads. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <cmocka.h>
#include "gateway/consul/agent.h"
#include "gateway/consul/agent/commands.h"
#include "gateway/consul/options.h"
#include "gateway/privsep/broker.h"

#define SCRIPT(id) "check { name = \"" id "\" args = [\"true\"] interval = \"1s\" }"

static const char *const files[][2] = {
	{ "a.hcl", "service { name = \"a\" token = \"1\" check { ttl = \"1s\" token = \"2\" } }\n"
		   "service { name = \"b\" token = \"\" }" SCRIPT("a") },
	{ "b.json", "{\"checks\": [{\"name\": \"b\", \"ttl\": \"1s\", \"token\": \"1\"},"
		    "{\"name\": \"c\", \"ttl\": \"1s\", \"Token\": \"3\"}]}" },
	{ ".hidden.hcl", SCRIPT("hidden") },
	{ "a.hcl.old", SCRIPT("old") },
};

#define FILES (sizeof(files) / sizeof(files[0]))

static int make_files(void **state)
{
	(void)state;
	umask(022);
	snprintf(options.services, sizeof(options.services), "%s/consul-XXXXXX",
		 getenv("TMPDIR") ?: "/tmp");
	if (!mkdtemp(options.services) || chdir(options.services))
		return -1;
	for (size_t i = 0; i < FILES; i++) {
		FILE *file = fopen(files[i][0], "w");

		if (!file)
			return -1;
		fputs(files[i][1], file);
		fclose(file);
	}
	strcpy(options.node, "node");
	options.script_checks = true;
	return 0;
}

static int remove_files(void **state)
{
	(void)state;
	for (size_t i = 0; i < FILES; i++)
		unlink(files[i][0]);
	return rmdir(options.services);
}

static void each_token_is_given_once(void **state)
{
	char text[64] = "";

	(void)state;
	assert_null(agent_configure());
	json_dumpb(json_object_get(files_current, "Tokens"), text, sizeof(text) - 1, JSON_COMPACT);
	assert_string_equal(text, "[\"1\",\"2\",\"3\"]");
}

/* Ask as the server does. @commands: what the next probe must get. */
static void ask(const char *names, int error, const char *commands)
{
	struct broker_answer answer = { 0 };
	char text[64] = "";
	int fd = -1;

	assert_int_equal(commands_serve(&(struct broker_request){ .bytes = names }, &answer), error);
	assert_int_equal(commands_open(&fd), 0);
	assert_true(fd < 0 || (read(fd, text, sizeof(text) - 1) > 0 && !close(fd)));
	assert_string_equal(text, commands);
}

static void the_broker_reads_only_service_files(void **state)
{
	(void)state;
	ask(".hidden.hcl/a.hcl.old/..//", 0, "");
	ask("a.hcl/", 0, "{\"a\":[\"true\"]}");
	ask("missing.hcl/", EBADMSG, "{\"a\":[\"true\"]}");
	ask("", 0, "");
	options.script_checks = false;
	ask("a.hcl/", EPERM, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_token_is_given_once),
		cmocka_unit_test(the_broker_reads_only_service_files),
	};

	return cmocka_run_group_tests(tests, make_files, remove_files);
}
