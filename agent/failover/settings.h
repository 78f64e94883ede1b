/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_SETTINGS_H
#define _PAXOS_FAILOVER_SETTINGS_H

/* The definition of a service: see paxos-failover(8). */

#include <stdbool.h>
#include <stddef.h>
#include "floating.h"

#define PARTS_MAX	32
/* The only commands that a shared definition can name are programs in here. */
#define SETTINGS_CHECKS	"/etc/paxos/checks/"

enum part_kind {
	PART_VOLUME,
	PART_ADDRESS,
	PART_UNIT,
	PART_CHECK,	/* from here on, they are commands */
	PART_CONDITION,
	PART_FOLLOW,
};

/* @name: of a volume or unit; an address as text; or a command. */
struct part_spec {
	enum part_kind kind;
	char name[1024];
	char device[512];
	struct floating_spec address;
};

/**
 * struct settings - times are in ms
 * @shared: it comes from the store
 * @group: 0: the default
 * @kill_after: how long units may outlast a lost lease, unless there are volumes
 * @policy: what a reload changes even while the service runs here
 * @parts: in the order in which they start: the volumes, then the rest as listed
 * @hosts: the words of Hosts, each with a blank after it
 * @text: the file, as plain text; the caller frees it
 */
struct settings {
	bool shared;
	uint32_t group;
	uint32_t lease, kill_after;
	struct {
		uint32_t tolerance, start, stop;
		bool reset, start_given;
	} policy;
	unsigned int n_parts, n_volumes, n_conditions;
	struct part_spec parts[PARTS_MAX];
	char hosts[1024];
	char *text;
};

/*
 * Returns 0, or -1 with a message that quotes the line. @lenient: an ambiguous comment is no
 * error, because an earlier release may have started these parts, and they must still stop.
 */
int settings_read(struct settings *settings, const char *path, bool lenient, char *error,
		  size_t size);
/* The same for a shared definition in @fd, which it closes. Messages call it @name. */
int settings_read_shared(struct settings *settings, const char *name, int fd, char *error,
			 size_t size);
/* Is @command just a program in SETTINGS_CHECKS? */
bool settings_is_program(const char *command);
/* Is the service for the host @name, which is member @id? */
bool settings_name_host(const struct settings *settings, const char *name, uint8_t id);
/* Could a host have both? A name and an id are taken for different hosts. */
bool settings_share_a_host(const struct settings *a, const struct settings *b);
/* The name of a volume or address that is in both, or with @units also of a unit; or NULL. */
const char *settings_common_part(const struct settings *a, const struct settings *b, bool units);
/* How much longer than the lease a successor must wait for a silent owner; often 0. */
uint32_t settings_stop_time(const struct settings *settings);
/* Equal on hosts that list the same volumes, addresses and units. */
uint32_t settings_digest(const struct settings *settings);

#endif
