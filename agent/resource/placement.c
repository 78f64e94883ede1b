// SPDX-License-Identifier: GPL-2.0
/* The rules of placement. Every host derives the same answers from the same keys. No I/O. */
#include <stdarg.h>
#include <stdio.h>
#include "placement.h"

const char *placement_volume(const struct placement *placement)
{
	const size_t length = strlen(PAXOS_VOLUME_LOCK);

	return strncmp(placement->name, PAXOS_VOLUME_LOCK, length) ? NULL :
								     placement->name + length;
}

bool placement_is_drained(const struct placement *placement, uint8_t id)
{
	return id && placement->drained >> (id - 1) & 1 && !placement_volume(placement);
}

const char *placement_hold(const struct placement *placement)
{
	if (placement->mode == PLACEMENT_STOPPED)
		return "it is stopped until paxosctl failover start";
	if (placement->mode == PLACEMENT_PAUSED)
		return "it is paused until paxosctl failover start";
	return placement->maintenance && !placement_volume(placement) ?
	       "it is paused until paxosctl maintenance off" : NULL;
}

static const char *unfitness(const struct placement *placement, uint8_t id)
{
	const struct host_report *report = &placement->hosts[id].report;

	if (report->role != ROLE_STANDBY || id == placement->owner)
		return "it is not a standby";
	if (*report->trouble)
		return report->trouble;
	return placement_is_drained(placement, id) ? "it is drained" : NULL;
}

unsigned int placement_standbys(const struct placement *placement)
{
	unsigned int n = 0;

	for_each_host(id)
		n += !unfitness(placement, id) || (!strcmp(unfitness(placement, id), PLACEMENT_FOLLOW) &&
						   !placement_is_drained(placement, id));
	return n;
}

const char *placement_obstacle(const struct placement *placement, uint8_t id,
			       char text[PLACEMENT_LINE])
{
	/* A paused service that has ended, as after a lost quorum, starts again where it was. */
	const bool returns = placement->mode != PLACEMENT_STOPPED && !placement->owner &&
			     (!placement->last.host || id == placement->last.host);
	const char *why = unfitness(placement, id) ?: returns ? NULL : placement_hold(placement);

	return why ? strcpy(text, why) : NULL;
}

uint8_t placement_holder(const struct placement *placement)
{
	const uint8_t last = placement->stop.host;

	/* A host stands by only after it has stopped everything. */
	return placement->owner ?: placement->hosts[last].report.role == ROLE_STANDBY ? 0 : last;
}

const char *placement_delay(const struct placement *placement, uint8_t id,
			    char text[PLACEMENT_LINE])
{
	if (!id || id != placement_holder(placement) || id != placement->stop.host ||
	    placement->hosts[id].report.role)
		return NULL;
	if (placement->stop.ms == PLACEMENT_NEVER)
		snprintf(text, PLACEMENT_LINE, "it could not stop its units, and is silent. Start paxos-failover@%s there, or power it off and run paxosctl failover retry --stopped %s",
			 placement->name, placement->name);
	else
		snprintf(text, PLACEMENT_LINE, "it is silent, and its units may run for up to %g s more",
			 placement->stop.ms / 1000.0);
	return text;
}

/* Lower is better. */
static unsigned int rank(const struct placement *placement, uint8_t id)
{
	if (id == placement->move)
		return 0;
	return 1 + 2 * placement->hosts[id].failures + (id != placement->prefer);
}

uint8_t placement_successor(const struct placement *placement)
{
	char text[PLACEMENT_LINE];
	uint8_t best = 0;

	for_each_host(id)
		if (!placement_obstacle(placement, id, text) &&
		    (!best || rank(placement, id) < rank(placement, best)))
			best = id;
	return best;
}

const char *placement_handover(const struct placement *placement)
{
	const uint8_t next = placement_successor(placement);
	const struct placement_host *host = &placement->hosts[next];

	if (placement->mode == PLACEMENT_STOPPED)
		return "it was stopped for all hosts";
	if (!next)
		return NULL;
	if (next == placement->move)
		return "it was asked to move";
	if (placement_is_drained(placement, placement->owner))
		return "this host is drained";
	if (next == placement->prefer && host->report.settled && !host->failures)
		return "the preferred host is ready";
	return NULL;
}

__attribute__((format(printf, 2, 3)))
static void append(char text[PLACEMENT_LINE], const char *format, ...)
{
	const size_t at = strlen(text);
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text + at, PLACEMENT_LINE - at, format, arguments);
	va_end(arguments);
}

static bool append_obstacle(const struct placement *placement, char text[PLACEMENT_LINE])
{
	char why[PLACEMENT_LINE];

	for_each_host(id) {
		const struct host_report *report = &placement->hosts[id].report;

		if (report->role == ROLE_STANDBY && placement_obstacle(placement, id, why)) {
			append(text, ": host %u (%s): %s", id, report->name, why);
			return true;
		}
	}
	return false;
}

static bool is_down(const struct placement *placement, uint64_t token, char text[PLACEMENT_LINE])
{
	const uint8_t holder = placement_holder(placement);
	const struct host_report *owner = &placement->hosts[holder].report;
	const char *volume = placement_volume(placement);
	char why[PLACEMENT_LINE];

	if (token) {
		if (placement->stuck != token)
			return false;
		append(text, " is being stopped, but its holder has not closed it");
	} else if (placement_delay(placement, holder, why)) {
		append(text, " waits for host %u: %s", holder, why);
	} else if (holder) {
		if (owner->role == ROLE_RUNNING && !*owner->trouble)
			return false;
		append(text, " is %s on host %u (%s)%s%s",
		       owner->role == ROLE_RUNNING ? "failing" : role_names[owner->role],
		       holder, owner->name, *owner->trouble ? ": " : "", owner->trouble);
	} else {
		if (!placement->known || placement->mode == PLACEMENT_STOPPED)
			return false;
		append(text, " is not %s on any host", volume ? "open" : "running");
		if (placement_successor(placement) || append_obstacle(placement, text))
			return true;
		if (placement->shared)
			append(text, ": run systemctl enable --now paxos-failover on its hosts, or correct its Hosts");
		else
			append(text, ": waiting for paxos-%s@%s to start; see %s.md",
			       volume ? "volume" : "failover", volume ?: placement->name,
			       volume ? "volumes" : "failover");
	}
	return true;
}

enum placement_health placement_judge(const struct placement *placement, uint64_t token,
				      char text[PLACEMENT_LINE])
{
	const char *volume = placement_volume(placement);

	snprintf(text, PLACEMENT_LINE, "%s %s", volume ? "volume" : "service",
		 volume ?: placement->name);
	if (is_down(placement, token, text))
		return PLACEMENT_DOWN;
	if (placement->mode == PLACEMENT_STOPPED)
		return PLACEMENT_FINE;
	if (placement->mode == PLACEMENT_PAUSED) {
		append(text, " does not fail over: %s", placement_hold(placement));
		return PLACEMENT_NO_STANDBY;
	}
	if (placement->known && !placement_standbys(placement)) {
		append(text, " has no fit standby");
		append_obstacle(placement, text);
		return PLACEMENT_NO_STANDBY;
	}
	for_each_host(id) {
		const struct host_report *report = &placement->hosts[id].report;

		if (report->role &&
		    report->digest != placement->hosts[placement->owner].report.digest &&
		    placement->owner) {
			append(text, " has different parts on hosts %u and %u: %s", placement->owner, id,
			       placement->shared ? "move it, or stop and start it. A local file overrides its definition" :
						   "make their files equal, reload, and move it");
			return PLACEMENT_NO_STANDBY;
		}
	}
	return PLACEMENT_FINE;
}
