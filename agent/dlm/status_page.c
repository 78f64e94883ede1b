// SPDX-License-Identifier: GPL-2.0
/* The page for Prometheus, in its text format 0.0.4. No sockets, no files. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include "common/plain_text.h"
#include "status.h"

static uint64_t members(const struct control_lockspace *ls)
{
	return __builtin_popcountll(ls->members);
}

static uint64_t here(const struct control_lockspace *ls)
{
	return ls->state != LOCKSPACE_ELSEWHERE;
}

static uint64_t blocked(const struct control_lockspace *ls)
{
	return ls->recovers || ls->waits || ls->state == LOCKSPACE_CHANGES;
}

static uint64_t changes(const struct control_lockspace *ls)
{
	return ls->changes;
}

static uint64_t recoveries(const struct control_lockspace *ls)
{
	return ls->recoveries;
}

static const struct {
	const char *name;
	const char *type;
	const char *help;
	uint64_t (*value)(const struct control_lockspace *ls);
} families[] = {
	{ "members", "gauge", "Hosts that are in the lockspace.", members },
	{ "joined", "gauge", "Whether this host is in the lockspace.", here },
	{ "blocked", "gauge",
	  "Whether locks wait here until members have changed.", blocked },
	{ "changes_total", "counter",
	  "How often the lockspace went on here with new members.", changes },
	{ "recoveries_total", "counter",
	  "How often it went on without a host that had died.", recoveries },
};

/*
 * Names come from users; in a label, these have to be escaped. One byte that is not
 * UTF-8 would cost Prometheus the whole page.
 */
static void label(FILE *out, const char *name)
{
	size_t length;

	for (; *name; name += length ? length : 1) {
		length = plain_character(name);
		if (!length)
			fprintf(out, "\\\\x%02x", (uint8_t)*name);
		else if (*name == '\n')
			fputs("\\n", out);
		else
			fprintf(out, "%s%.*s",
				*name == '"' || *name == '\\' ? "\\" : "",
				(int)length, name);
	}
}

char *status_page(const struct control_dlm *dlm,
		  const struct control_lockspace *lockspaces, uint32_t group,
		  size_t *size)
{
	char *text = NULL;
	FILE *out = open_memstream(&text, size);
	unsigned int i;
	uint32_t ls;

	if (!out)
		return NULL;
	fprintf(out, "# HELP paxos_dlm_armed Whether losing its lease restarts this host.\n"
		"# TYPE paxos_dlm_armed gauge\n"
		"paxos_dlm_armed{group=\"%" PRIu32 "\"} %u\n",
		group, dlm->armed);
	for (i = 0; i < sizeof(families) / sizeof(families[0]); i++) {
		fprintf(out, "# HELP paxos_dlm_lockspace_%s %s\n"
			"# TYPE paxos_dlm_lockspace_%s %s\n", families[i].name,
			families[i].help, families[i].name, families[i].type);
		for (ls = 0; ls < dlm->n; ls++) {
			fprintf(out, "paxos_dlm_lockspace_%s{group=\"%" PRIu32
				"\",lockspace=\"", families[i].name, group);
			label(out, lockspaces[ls].name);
			fprintf(out, "\"} %" PRIu64 "\n",
				families[i].value(&lockspaces[ls]));
		}
	}
	if (fclose(out)) {
		free(text);
		return NULL;
	}
	return text;
}
