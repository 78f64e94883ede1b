// SPDX-License-Identifier: GPL-2.0
/*
 * The fence of paxos-dlm alone, for hosts whose kernel has no DLM.
 *
 * usage: fencing GROUP SELF LIFE LEASE_MS [watchdog=PATH|command=PATH|disk=PATH|
 *                option=TEXT|loss=freeze]...
 *
 * Each line of its input is a command: arm, disarm, lease, done HOST LIFE, end. It
 * answers with a line: "ok", a number, or why not.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "base/say.h"
#include "fence/fence.h"

static void set(struct fence_settings *settings, char *text, const char **options,
		const char **disks)
{
	char *value = strchr(text, '=');

	if (!value)
		exit(64);
	*value++ = '\0';
	if (!strcmp(text, "watchdog"))
		settings->watchdog = value;
	else if (!strcmp(text, "command"))
		settings->command = value;
	else if (!strcmp(text, "option"))
		options[settings->n_options++] = value;
	else if (!strcmp(text, "loss"))
		settings->freezes = true;
	else if (!strcmp(text, "disk"))
		disks[settings->n_disks++] = value;
	else
		exit(64);
}

static void answer(struct fence *fence, const char *line)
{
	char why[256] = "";
	uint64_t life;
	unsigned int host;
	int result;

	if (!strncmp(line, "arm", 3) || !strncmp(line, "disarm", 6)) {
		result = fence_arm(fence, *line == 'a');
		fence_trouble(fence, why, sizeof(why));
		puts(!result ? "ok" : *why ? why : strerror(-result));
	} else if (!strncmp(line, "lease", 5)) {
		printf("%" PRIu64 "\n", fence_lease(fence));
	} else if (sscanf(line, "done %u %" SCNx64, &host, &life) == 2) {
		result = fence_done(fence, host, life, why, sizeof(why));
		puts(result ? "ok" : why);
	} else {
		puts("?");
	}
}

int main(int argc, char **argv)
{
	const char *options[16], *disks[16];
	struct fence_settings settings = {
		.options = options, .disks = disks,
	};
	struct fence *fence;
	char line[256];
	int i;

	if (argc < 5 || argc > 16)
		return 64;
	settings.group = strtoul(argv[1], NULL, 10);
	settings.self = strtoul(argv[2], NULL, 10);
	settings.life = strtoull(argv[3], NULL, 16);
	settings.lease_ms = strtoul(argv[4], NULL, 10);
	for (i = 5; i < argc; i++)
		set(&settings, argv[i], options, disks);
	setvbuf(stdout, NULL, _IOLBF, 0);
	if (fence_start(&fence, &settings, line, sizeof(line))) {
		puts(line);
		return 1;
	}
	puts("ready");
	while (fgets(line, sizeof(line), stdin) && strcmp(line, "end\n"))
		answer(fence, line);
	fence_end(fence);
	puts("ended");
	return 0;
}
