/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RESOURCE_PLACEMENT_H
#define _PAXOS_RESOURCE_PLACEMENT_H

/*
 * Where a service runs, and where it should. Its keys are dlm/failover/NAME/FIELD/HOST:
 *
 *	host	the host's report, with its lease
 *	owner	the id of the host that may run the service. Its lease outlasts that of the
 *		report by the stop time
 *	stop	"HOST MS": the stop time of an owner that has units and no open volume. It has
 *		no lease, and stays until they have stopped or another host claims the service
 *	failed	"COUNT REASON": how often the service has failed on the host
 *	prefer	the id of the host to return to
 *	move	the id of the next owner; deleted by whichever host claims the service
 *	last	"HOST MOVES": who claimed it last, and how often that has been another host
 *	mode	"stopped" or "paused"
 *	define	the text of a shared definition
 *	known	the service should be running, even if no host reports
 *	stuck	the token of a volume's holder that could not close it
 *	drain	below the name PLACEMENT_ALL: the host takes no service
 *
 * HOST is 0 for a field of the whole service. The standbys of a volume that is not
 * part of a service report under the name of its lock, volume:NAME.
 */

#include <linux/paxos.h>
#include <linux/paxos_keys.h>
#include "lib/paxosclient.h"

#define PLACEMENT_KEYS	PAXOS_KEYS_DLM "failover/"
#define PLACEMENT_ALL	"*"	/* sorts before all names */
#define PLACEMENT_NAME	(sizeof(PAXOS_VOLUME_LOCK) + PAXOS_VOLUME_NAME_MAX)
#define PLACEMENT_KEY	128
#define PLACEMENT_TEXT	256
#define PLACEMENT_LINE	512
#define PLACEMENT_CHECK	"the check fails"	/* after this and a colon, text is private */
#define PLACEMENT_FOLLOW "Follow does not succeed here"	/* the trouble of a standby that is fine */
#define PLACEMENT_DEFINITION 4096	/* bytes of a shared one */
#define PLACEMENT_NEVER	UINT32_MAX	/* the stop time of a host whose stop has failed */

enum role {
	ROLE_ABSENT,
	ROLE_STANDBY,
	ROLE_STARTING,
	ROLE_RUNNING,
	ROLE_STOPPING,
	ROLES
};

extern const char *const role_names[ROLES];

enum placement_mode {
	PLACEMENT_NORMAL,
	PLACEMENT_PAUSED,
	PLACEMENT_STOPPED,
	PLACEMENT_MODES
};

extern const char *const placement_modes[PLACEMENT_MODES];

/**
 * struct host_report - what a host says about itself
 * @settled: it has been a fit standby for long enough to take the service back
 * @digest: of the parts that its definition lists
 * @name: its host name
 * @trouble: why a standby is unfit, or what is wrong with the service there; or ""
 */
struct host_report {
	enum role role;
	bool settled;
	uint32_t digest;
	char name[65];
	char trouble[PLACEMENT_TEXT];
};

/**
 * struct placement - the keys of one service; all text is printable ASCII
 * @shared: it has a shared definition
 * @maintenance: the group is in that mode; like @drained, it is the same for all services
 * @mode_mod: the mod revision of that key, or 0
 * @drained: set of hosts, by 1 << (id - 1)
 * @stop, @last: that key, and its mod revision; or zeroes
 * @hosts: by member id
 */
struct placement {
	char name[PLACEMENT_NAME];
	bool known, shared, maintenance;
	enum placement_mode mode;
	uint8_t owner, prefer, move;
	uint64_t mode_mod, owner_lease, drained, stuck;
	struct {
		uint8_t host;
		uint64_t moves, mod;
	} last;
	struct {
		uint8_t host;
		uint32_t ms;
		uint64_t mod;
	} stop;
	struct placement_host {
		struct host_report report;
		unsigned int failures;
		char failure[PLACEMENT_TEXT];
	} hosts[PAXOS_NL_MEMBERS_MAX + 1];
};

#define for_each_host(id) for (uint8_t id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)

/* Can a service or a volume be called @name? */
bool placement_name_fits(const char *name);
/* With a NULL @field, this is the prefix of all keys of @name. */
struct paxos_bytes placement_key(char key[PLACEMENT_KEY], const char *name,
				 const char *field, uint8_t host);
/* Is @pair a definition? Then this is the @name of its service. */
bool placement_is_definition(const struct paxos_pair *pair, char name[PLACEMENT_NAME]);
void placement_write_report(char text[PLACEMENT_LINE], const struct host_report *report);

/* The request for the keys of @name, or of all services if that is NULL. */
const struct paxos_result *placement_list(struct paxos_client *client, const char *name,
					  uint32_t flags);
/* Set @placement->maintenance, which placement_next() leaves alone. */
const struct paxos_result *placement_read_maintenance(struct paxos_client *client, uint32_t flags,
						      struct placement *placement);
/* Decode the next service of such a list. *@at begins as 0. False: there is none. */
bool placement_next(struct placement *placement, const struct paxos_result *list, size_t *at);
/* Read one service. After an error, which is in the result, its keys are as before. */
const struct paxos_result *placement_read(struct paxos_client *client, const char *name,
					  uint32_t flags, struct placement *placement);

/* The volume's name if these are its standbys, else NULL. */
const char *placement_volume(const struct placement *placement);
bool placement_is_drained(const struct placement *placement, uint8_t id);
/* Why the service does not move, whatever the hosts say; or NULL. */
const char *placement_hold(const struct placement *placement);
/* How many standbys could take over if nothing held it, or once their Follow succeeds. */
unsigned int placement_standbys(const struct placement *placement);
/* Why host @id cannot take over, in @text; NULL: it can. */
const char *placement_obstacle(const struct placement *placement, uint8_t id,
			       char text[PLACEMENT_LINE]);
/* The host that owns the service, or whose units may still run; or 0. */
uint8_t placement_holder(const struct placement *placement);
/* If host @id is that one, but does not report: what the takeover waits for. Else NULL. */
const char *placement_delay(const struct placement *placement, uint8_t id,
			    char text[PLACEMENT_LINE]);
/* The standby that should take over next, or 0. */
uint8_t placement_successor(const struct placement *placement);
/* Why the owner should hand over a healthy service, or NULL. */
const char *placement_handover(const struct placement *placement);

enum placement_health {
	PLACEMENT_FINE,
	PLACEMENT_NO_STANDBY,
	PLACEMENT_DOWN,
	PLACEMENT_HEALTHS
};

/* @token: of a volume's lock, if a live host holds it; else 0. @text says what is wrong. */
enum placement_health placement_judge(const struct placement *placement, uint64_t token,
				      char text[PLACEMENT_LINE]);

#endif
