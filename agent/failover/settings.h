/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_SETTINGS_H
#define _PAXOS_FAILOVER_SETTINGS_H

/* The definition of a service: see paxos-failover(8). */

#include <stdbool.h>
#include <stddef.h>
#include "floating.h"

#define PARTS_MAX	32

enum part_kind {
	PART_VOLUME,
	PART_ADDRESS,
	PART_UNIT,
	PART_CHECK,
};

/* @name: of a volume or unit; an address as text; the command of a check. */
struct part_spec {
	enum part_kind kind;
	char name[1024];
	char device[512];
	struct floating_spec address;
};

/**
 * struct settings - times are in ms
 * @group: 0: the default
 * @kill_after: how long units may outlast a lost lease, unless there are volumes
 * @policy: what a reload changes even while the service runs here
 * @parts: in the order in which they start: the volumes, then the rest as listed
 * @text: the file, as plain text; the caller frees it
 */
struct settings {
	uint32_t group;
	uint32_t lease, kill_after;
	struct {
		uint32_t tolerance, start, stop;
		bool reset, start_given;
	} policy;
	unsigned int n_parts, n_volumes;
	struct part_spec parts[PARTS_MAX];
	char *text;
};

/*
 * Returns 0, or -1 with a message that quotes the line. @lenient: an ambiguous comment is no
 * error, because an earlier release may have started these parts, and they must still stop.
 */
int settings_read(struct settings *settings, const char *path, bool lenient, char *error,
		  size_t size);
/* How much longer than the lease a successor must wait for a silent owner; often 0. */
uint32_t settings_stop_time(const struct settings *settings);
/* Equal on hosts that list the same volumes, addresses and units. */
uint32_t settings_digest(const struct settings *settings);

#endif
