/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_CLIENT_OWN_H
#define _PAXOS_CONSUL_CLIENT_OWN_H

/*
 * A client's own services and checks. The mirror has them, and the disk and the catalog follow:
 *
 *	update -> local -> mirror -> state            -> disk
 *	                          -> changes -> sync  -> a member
 */

#include "gateway/consul/agent/define.h"
#include "remote.h"

/* A caller raises @wanted, and its work has been tried once @done has reached that number. */
struct progress {
	uint64_t wanted, done;
};

/* state.c. What was last saved, for json_decref(); or NULL. */
json_t *state_read(void);
/* From now on, save what @collect returns, which another thread reads. @tried follows each time. */
void state_start(json_t *(*collect)(void), void (*tried)(void));
void state_save(void);
/* Will the next start find a state? */
bool state_exists(void);
/* Has a write succeeded that covers this much of state_progress? */
bool state_has(uint64_t progress);
extern struct progress state_progress;

/* local.c. Fill the mirror from the disk, if there is a state. */
void local_load(void);
/* The catalog has these @records of the node (fleet.h). Take over what it may decide. */
void local_follow(json_t *records);
/* The token that the service at @key was registered with, or NULL. */
json_t *local_token(const char *key);
/* Answer the requests that have waited long enough for the disk and the catalog. */
void local_wake(void);

enum departure { STAYS, STOPS, LEAVES };

/**
 * struct catalog_view - what a client knows of its node in the catalog
 * @records: as in fleet.h; NULL until a member has sent them
 * @unproven: the keys of services that no member has accepted from this process yet
 * @suspects: the units that were part of a refused commit, each with the last reason that was logged
 * @resting: those of them that are not to be tried again yet
 * @backlog, @retries: the units that the last survey has left for later commits, each with its
 *	records. The second has the suspects
 * @surveyed: nothing has outdated these two, and the catalog needs nothing else first
 *
 * A unit is what may be refused by itself: a service with its checks, or a check of the node. It
 * has the key of that service or check. A survey compares all records with the mirror.
 */
struct catalog_view {
	json_t *records, *unproven, *suspects, *resting, *backlog, *retries;
	bool surveyed;
};

/**
 * struct changes - one commit
 * @careful: the last commit has failed, so this one tries no suspect
 * @json: a record or null for each key; NULL: out of memory
 * @units: those in @json, each with its records. With @alone, it is one suspect
 * @more: another commit must follow
 * @surveys: it was planned by a survey, which has found that the catalog lacks @pending units
 * @mixed: @json has more than the units
 */
struct changes {
	enum departure departure;
	bool careful;

	json_t *json, *units;
	size_t bytes, pending;
	bool alone, more, surveys, mixed;
};

/* The record at @key among @records of fleet.h, or NULL. */
static inline json_t *listed(const json_t *records, const char *key)
{
	return json_array_get(json_object_get(records, key), 2);
}

/* changes.c. Set the first two fields of @changes, and clear the others. */
void changes_plan(struct changes *changes, struct catalog_view *view);
/* Has the catalog another definition than @record of the mirror, or none? */
bool changes_lacks(const struct catalog_view *view, const struct record *record);

/* sync.c. @ended is called after each commit, unless only its units may be at fault. */
void sync_start(void (*ended)(const struct fault *fault));
/* A member has answered a renewal with @digest. */
void sync_renewed(json_int_t digest);
/* The mirror has changed. With @request, ask a member even if no change is known to be due. */
void sync_changed(bool request);
/* Try the suspects again with the next change. */
void sync_forgive(void);
/* From now on, commit nothing but this. */
void sync_depart(enum departure departure);
/* Is the node registered and alive, as far as is known? */
bool sync_registered(void);
/* Has the last commit failed? */
bool sync_failed(void);
/* Have the members accepted this much of sync_progress, with the keys of @records, if any? */
bool sync_has(uint64_t progress, json_t *records);
extern struct progress sync_progress;

/* rights.c: the last known rights of tokens, by their hashes. */
json_t *tokens_describe(void);
void tokens_restore(json_t *described);
/* Learn those of requests without a token, before an outage makes that impossible. */
void tokens_prefetch(void);

#endif
