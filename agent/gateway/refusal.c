// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include "base/clock.h"
#include "base/say.h"
#include "refusal.h"

#define QUIET_S 60

static const struct {
	const char *name, *text;
} limits[LIMITS] = {
	[LIMIT_CONNECTIONS] = { "connections", "there are too many connections" },
	[LIMIT_HANDSHAKES] = { "handshakes",
		"too many connections have yet to finish their handshake, or one sent too much" },
	[LIMIT_REQUEST_SIZE] = { "request_size", "a request or transaction is too large" },
	[LIMIT_REQUEST_MEMORY] = { "request_memory", "requests in progress take too much memory" },
	[LIMIT_RESPONSE_SIZE] = { "response_size", "a result is too large: read it in parts" },
	[LIMIT_UNREAD] = { "unread_responses", "clients do not read their responses or events" },
	[LIMIT_KEY_SIZE] = { "key_size", "a key, path or name is too long" },
	[LIMIT_VALUE_SIZE] = { "value_size", "a value, definition or ACL is too large" },
	[LIMIT_OPERATIONS] = { "operations", "a transaction has too many operations" },
	[LIMIT_LEASE_TTL] = { "lease_ttl", "the TTL of a lease is too long" },
	[LIMIT_WATCHES] = { "watches", "a client has too many watches" },
	[LIMIT_HOST_WATCHES] = { "host_watches",
		"other programs on this host hold all of the kernel's watches, so events are delayed" },
	[LIMIT_CHECKS] = { "checks", "this node runs too many checks" },
	[LIMIT_JOBS] = { "jobs", "too many logins, snapshots or reloads are in progress" },
	[LIMIT_IN_FLIGHT] = { "in_flight", "too many requests are waiting for the store" },
	[LIMIT_STORE_SIZE] = { "store_size",
		"the store is full: delete data, or raise its limit with paxosctl kv limit" },
	[LIMIT_QUOTA] = { "quota", "this gateway's keys take too much room: delete some, or raise Quota" },
};

static struct {
	_Atomic uint64_t count;
	_Atomic time_t quiet_until;
	struct gauge *_Atomic gauges;
} refusals[LIMITS];

void refusal_explain(enum limit limit, const char *text)
{
	const uint64_t count = ++refusals[limit].count;
	const time_t now = clock_s(CLOCK_MONOTONIC);

	if (now < refusals[limit].quiet_until)
		return;
	refusals[limit].quiet_until = now + QUIET_S;
	say_warning("refused a client at the limit %s (%" PRIu64 " so far): %s",
		    limits[limit].name, count, text);
}

void refusal_note(enum limit limit)
{
	refusal_explain(limit, limits[limit].text);
}

void refusal_note_error(int error)
{
	switch (-error) {
	case EAGAIN:
		refusal_note(LIMIT_IN_FLIGHT);
		break;
	case ENOMEM:
		refusal_note(LIMIT_REQUEST_MEMORY);
		break;
	case EMSGSIZE:
		refusal_note(LIMIT_REQUEST_SIZE);
		break;
	case EOVERFLOW:
		refusal_note(LIMIT_RESPONSE_SIZE);
		break;
	case ENAMETOOLONG:
		refusal_note(LIMIT_KEY_SIZE);
		break;
	case E2BIG:
		refusal_note(LIMIT_OPERATIONS);
		break;
	}
}

struct gauge *refusal_gauge(struct gauge *gauge, enum limit limit)
{
	const struct gauge *known;

	for (known = refusals[limit].gauges; known; known = known->next)
		if (known == gauge)
			return gauge;
	gauge->next = refusals[limit].gauges;
	refusals[limit].gauges = gauge;
	return gauge;
}

double refusal_used(enum limit limit, double least)
{
	const struct gauge *gauge;

	for (gauge = refusals[limit].gauges; gauge; gauge = gauge->next)
		if (gauge->used > least)
			least = gauge->used;
	return least;
}

const char *refusal_name(enum limit limit)
{
	return limits[limit].name;
}

uint64_t refusal_count(enum limit limit)
{
	return refusals[limit].count;
}
