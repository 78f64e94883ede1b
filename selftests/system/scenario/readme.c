// SPDX-License-Identifier: GPL-2.0
/*
 * The session in README.md, from its first paxosctl on. Each command must succeed, and print
 * what follows it there, if anything does. It reads the file from the current directory.
 */

#include "holder/service.h"
#include "holder/wire.h"
#include "scenario.h"

#define ADDRESS	"10.77.200.1"
#define SESSION	"sed -n 's|192.0.2.20/24|" ADDRESS "/16|; /^host.# paxosctl/,/^```/p' README.md"

static bool prints(unsigned int host, const char *command, const char *output)
{
	const struct process *process = look(NODE(host), "%s", command);

	return !process->status && !strcmp(process->out.text, output);
}

SCENARIO(the_session_in_the_readme_ends_in_a_failover)
{
	FILE *session = popen(SESSION, "r");
	char line[200], command[200] = "", output[1000] = "";
	unsigned int host, outputs = 0;
	struct service *web;

	found(3, "");
	web = service_new("web");
	web->address = ADDRESS;
	web->n_apps = 0;
	web->shared = true;
	wire_watch(ADDRESS, web->lease * SECOND);
	for (host = 1; host <= 3; host++)
		service_install(web, NODE(host));
	while (fgets(line, sizeof(line), session)) {
		if (strncmp(line, "host", 4) && !strchr("\n#`", line[0])) {
			CHECK(strlen(output) + strlen(line) < sizeof(output));
			strcat(output, line);
			continue;
		}
		if (*output) {
			UNTIL(prints(host, command, output));
			outputs++;
		} else if (*command) {
			ON(host, "%s", command);
		}
		*command = *output = '\0';
		sscanf(line, "host%u# %199[^\n]", &host, command);
		if (strstr(line, "# Switch host1 off")) {
			UNTIL(wire_answerer(ADDRESS) == NODE(1)->host);
			power_off(1);
		}
	}
	CHECK(!pclose(session) && outputs == 2);
	UNTIL(wire_answerer(ADDRESS) && wire_answerer(ADDRESS) != NODE(1)->host);
	power_on(1);
	UNTIL(wire_answerer(ADDRESS) == NODE(1)->host);
}
