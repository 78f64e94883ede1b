// SPDX-License-Identifier: GPL-2.0
/* The page for Prometheus. No sockets, no files. */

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
	{ "lockspace_members", "gauge",
	  "Hosts that are in the lockspace.", members },
	{ "lockspace_joined", "gauge",
	  "Whether this host is in the lockspace.", here },
	{ "lockspace_blocked", "gauge",
	  "Whether locks wait here until members have changed.", blocked },
	{ "lockspace_changes_total", "counter",
	  "How often the lockspace went on here with new members.", changes },
	{ "lockspace_recoveries_total", "counter",
	  "How often it went on without a host that had died.", recoveries },
};

void status_page(FILE *out, const struct control_dlm *dlm,
		 const struct control_lockspace *lockspaces, uint32_t group)
{
	struct metrics_page page = {
		.out = out, .prefix = "paxos_dlm_", .group = group,
	};
	unsigned int i;
	uint32_t ls;

	metrics_single(&page, "armed", "gauge",
		       "Whether losing its lease restarts this host.", dlm->armed);
	for (i = 0; i < sizeof(families) / sizeof(families[0]); i++) {
		metrics_family(&page, families[i].name, families[i].type,
			       families[i].help);
		for (ls = 0; ls < dlm->n; ls++) {
			metrics_label(&page, "lockspace", "%s", lockspaces[ls].name);
			metrics_integer(&page, families[i].value(&lockspaces[ls]));
		}
	}
}
