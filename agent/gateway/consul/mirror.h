/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_MIRROR_H
#define _PAXOS_CONSUL_MIRROR_H

/*
 * This gateway's copy of the catalog, sessions, locks and ACLs, which follows the store one
 * revision at a time. A large one takes several turns of the event loop: feed_await() waits for
 * its end. Keep no record across a turn, unless a snapshot holds it.
 */

#include <jansson.h>
#include <sys/queue.h>
#include "gateway/store/store.h"
#include "kv/core/tree.h"
#include "layout.h"

/* Some records are also listed by one of their fields: KEY(BY_NAME, "web", "") is a prefix. */
#define BY_NAME		"~name/"	/* services, in the order of node and ID */
#define BY_NODE		"~node/"	/* sessions */
#define BY_SESSION	"~session/"	/* locks */
#define BY_SERVICE	"~service/"	/* checks; see mirror_checks_of() */
#define BY_POLICY	"~policy/"	/* policies, by their names */
#define BY_SECRET	"~secret/"	/* tokens; see mirror_credential() */

struct listing {
	struct kv_node node;
	const char *key;
	struct record *record;
};

/*
 * @json must not be changed. @seen: when this gateway learned of it, by timer_now().
 * @born, @died: in the count of the mirror's changes. A snapshot may keep it after it has died.
 */
struct record {
	json_t *json;
	uint64_t create, mod, lease, seen, born, died;
	STAILQ_ENTRY(record) among_dead;
	struct listing listings[2];
	char key[];
};

const struct record *mirror_get(const char *key);
/* The record below @prefix that follows @after; if that is NULL, the first. */
const struct record *mirror_next(const char *prefix, const struct record *after);
/* Write the prefix that lists the checks of a service, or with "" those of the node itself. */
char *mirror_checks_of(char prefix[KEY_SIZE], const char *node, const char *service_id);
/* Write the prefix that lists the token with @secret. It has a hash, so timing reveals nothing. */
char *mirror_credential(char prefix[CREDENTIAL_SIZE], const char *secret);

#define mirror_for_each(record, prefix)						\
	for (const char *record##_below = (record = NULL, prefix);		\
	     (record = mirror_next(record##_below, record));)

/* The mirror as it was after so many @changes. */
struct snapshot {
	TAILQ_ENTRY(snapshot) link;
	uint64_t changes;
};

/* Keep the mirror's present state, and all its records, until it is released. */
void mirror_hold(struct snapshot *snapshot);
void mirror_release(struct snapshot *snapshot);
/* Have the functions above read @snapshot; with NULL, the present again. */
void mirror_view(const struct snapshot *snapshot);
/* The mirror before the revision or load that it is in the middle of. NULL: there is none. */
const struct snapshot *mirror_before(void);

/* A string in a record, or "". */
static inline const char *record_text(const struct record *record, const char *name)
{
	return json_string_value(json_object_get(record->json, name)) ?: "";
}

/**
 * struct observer - follows the mirror. It may submit updates
 * @changed: a record has changed in @revision; @was or @is may be NULL. The mirror has @is
 *	already, but perhaps not the rest of that revision. A load reports all records
 * @settled: the mirror has all of a revision or load. May be NULL
 * @loaded: the mirror was read whole, at the start or after it lost track. May be NULL
 */
struct observer {
	void (*changed)(const struct record *was, const struct record *is, uint64_t revision);
	void (*settled)(void);
	void (*loaded)(void);
	struct observer *next;
};

void mirror_observe(struct observer *observer);

/*
 * For feed.c. mirror_apply() applies one change, or returns false without memory. Until
 * mirror_settle(), the changes belong together.
 */
bool mirror_apply(const struct paxos_pair *pair);
void mirror_settle(void);

/* Makes the mirror equal to @n sorted @pairs of @revision. The rest is private, and 0 at first. */
struct loading {
	const struct paxos_pair *pairs;
	size_t n;
	uint64_t revision;
	const struct record *next;
	size_t passed, taken;
	bool begun;
};

/* Go on for one turn. Returns 1 if more is left, 0 if it is done, or -ENOMEM. */
int mirror_load(struct loading *loading);

#endif
