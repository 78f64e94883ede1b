// SPDX-License-Identifier: GPL-2.0
/* The only place that knows when to warn: tools and alert rules follow it. */

#include <inttypes.h>
#include <pthread.h>
#include <stdarg.h>
#include "base/mutex.h"
#include "base/say.h"
#include "runtime/warnings.h"

#define WARN_PERCENT	80
/* A level ends this far below its threshold, so that it does not flap. */
#define SLACK_PERCENT	2

#define MIB (1024.0 * 1024)
#define GIB (1024 * MIB)

/**
 * struct kind - what there is to say about a kind of warning
 * @name: in JSON and in the metrics; never change one
 * @over: logged when it ends
 * @what: can run out
 * @bytes: it is measured in bytes
 * @remedy: what will happen, and what to do
 */
static const struct kind {
	const char *name;
	const char *over;
	const char *what;
	bool bytes;
	const char *remedy;
} kinds[WARNING_KINDS] = {
	[WARNING_STATE_DIRECTORY] = {
		.name = "state_directory",
		.over = "the state directory is back",
	},
	[WARNING_SUCCESSOR] = {
		.name = "successor",
		.over = "no successor of this cluster is heard any more, or it is ignored",
	},
	[WARNING_FORMER_CLUSTER] = {
		.name = "former_cluster",
		.over = "no host of a former cluster is heard any more",
	},
	[WARNING_DAMAGE] = {
		.name = "damage",
		.over = "the state directory is no longer damaged",
	},
	[WARNING_RECOVERY] = {
		.name = "recovery",
		.over = "the recovery is complete",
	},
	[WARNING_STATE_DIFFERS] = {
		.name = "state_differs",
		.over = "this member serves its state again",
	},
	[WARNING_NO_STORE] = {
		.name = "no_store",
		.over = "this member holds the store again",
	},
	[WARNING_VOTER_STATE] = {
		.name = "voter_state",
		.over = "no other voter reports missing state any more",
	},
	[WARNING_ENCRYPTION] = {
		.name = "encryption",
		.over = "the warning about encryption no longer applies",
	},
	[WARNING_SECOND_LINK] = {
		.name = "second_link",
		.over = "the warning about the second link no longer applies",
	},
	[WARNING_SECOND_HOST] = {
		.name = "second_host",
		.over = "no second host is heard any more",
	},
	[WARNING_DISK_STALLED] = {
		.name = "disk_stalled",
		.over = "no member reports a stalled or failing disk any more",
	},
	[WARNING_LINK_CUT] = {
		.name = "link_cut",
		.over = "no link between running members is cut any more",
	},
	[WARNING_VOTER_UNABLE] = {
		.name = "voter_unable",
		.over = "no running voter is unable to vote any more",
	},
	[WARNING_DISK_SLOW] = {
		.name = "disk_slow",
		.over = "no disk is much slower than the others any more",
	},
	[WARNING_LINK_LOSS] = {
		.name = "link_loss",
		.over = "no link loses many packets any more",
	},
	[WARNING_INERT] = {
		.name = "inert",
		.over = "this cluster may fence, open volumes and start services now",
	},
	[WARNING_COPY] = {
		.name = "copy",
		.over = "this copy may fence, open volumes and start services now",
	},
	[WARNING_UNFENCED] = {
		.name = "unfenced",
		.over = "no host waits to be fenced any more",
	},
	[WARNING_SERVICE_DOWN] = {
		.name = "service_down",
		.over = "no service or volume is down any more",
	},
	[WARNING_NO_STANDBY] = {
		.name = "no_standby",
		.over = "no running service or open volume lacks a standby any more",
	},
	[WARNING_UNPROTECTED] = {
		.name = "unprotected",
		.over = "this host's fencing is in order again",
	},
	[WARNING_SLOW_LEASE] = {
		.name = "slow_lease",
		.over = "this host's lease is renewed in time again",
	},
	[WARNING_MAINTENANCE] = {
		.name = "maintenance",
		.over = "maintenance mode has ended",
	},
	[WARNING_NO_SPARE] = {
		.name = "no_spare_voter",
		.over = "this host no longer depends on every voter",
	},
	[WARNING_NEXT_KERNEL] = {
		.name = "next_kernel",
		.over = "the warning about this host's next kernel no longer applies",
	},
	[WARNING_MEMBER_KERNEL] = {
		.name = "member_kernel",
		.over = "no other member warns about its next kernel any more",
	},
	[WARNING_RELOAD] = {
		.name = "reload",
		.over = "the configuration file is in force again",
	},
	[WARNING_STORE_RAM] = {
		.name = "store_ram",
		.over = "this host's RAM is no longer too small for the store's limit",
	},
	[WARNING_STORE_SPACE] = {
		.name = "store_space",
		.over = "the store is no longer short of space",
		.what = "the store",
		.bytes = true,
		.remedy = "writes fail when it is full. Delete keys, raise the limit (paxosctl kv limit) or, if you keep history, keep less (paxosctl kv history auto, kv compact)",
	},
	[WARNING_QUOTA] = {
		.name = "quota",
		.over = "no user or gateway is near a limit any more",
	},
	[WARNING_DISK_SPACE] = {
		.name = "disk_space",
		.over = "the log's disk is no longer short of space",
		.what = "the log's disk",
		.bytes = true,
		.remedy = "this member stops voting when it is full. Free space on the file system of StateDirectory, or set a lower LogSpace and restart the agent",
	},
	[WARNING_SNAPSHOT_SPACE] = {
		.name = "snapshot_space",
		.over = "the log's disk has room for the next snapshot again",
	},
	[WARNING_MEMBER_IDS] = {
		.name = "member_ids",
		.over = "the group is no longer short of member ids",
		.what = "the member ids",
		.remedy = "no host can join without an id: remove members",
	},
	[WARNING_BACKUP] = {
		.name = "backup",
		.over = "no backup is overdue any more",
	},
	[WARNING_PLAIN_TRAFFIC] = {
		.name = "plain_traffic",
		.over = "the warning about plain traffic no longer applies",
	},
	[WARNING_REVISION_AHEAD] = {
		.name = "revision_ahead",
		.over = "the store's revision is no longer ahead of the clock",
	},
};

/* The heart thread takes this lock: hold it only to copy. */
static pthread_mutex_t lock;
static struct warning_state states[WARNING_KINDS];
static char texts[WARNING_KINDS][CONTROL_WARNING_SIZE];

__attribute__((constructor))
static void init_lock(void)
{
	mutex_init_inheriting(&lock);
}

static void warning_set(enum warning_kind kind, struct warning_state state,
			const char *text)
{
	enum warning_level was;

	pthread_mutex_lock(&lock);
	was = states[kind].level;
	states[kind] = state;
	snprintf(texts[kind], sizeof(texts[kind]), "%s", text);
	pthread_mutex_unlock(&lock);

	if (state.level > was)
		say_about(state.level == WARNING_EARLY ? LOG_WARNING : LOG_ERR,
			  SAY(.event = SAY_WARNING), "%s", text);
	else if (was && !state.level)
		say_about(LOG_NOTICE, SAY(.event = SAY_WARNING_OVER), "%s",
			  kinds[kind].over);
}

static void warning_format(enum warning_kind kind, enum warning_level level,
			   const char *format, va_list args)
{
	char text[CONTROL_WARNING_SIZE];

	vsnprintf(text, sizeof(text), format, args);
	warning_set(kind, (struct warning_state){ .level = level }, text);
}

void warning_raise(enum warning_kind kind, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	warning_format(kind, WARNING_CRITICAL, format, args);
	va_end(args);
}

void warning_caution(enum warning_kind kind, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	warning_format(kind, WARNING_EARLY, format, args);
	va_end(args);
}

void warning_clear(enum warning_kind kind)
{
	const struct warning_state was = warning_state(kind);

	/* Callers do this whenever they find all well, some in every beat. */
	if (was.level || was.used || was.limit)
		warning_set(kind, (struct warning_state){ .level = WARNING_NONE }, "");
}

void warning_measure(enum warning_kind kind, uint64_t used, uint64_t limit,
		     bool refuses)
{
	const enum warning_level was = warning_state(kind).level;
	const uint64_t percent = limit ? 100.0 * used / limit : 0;
	struct warning_state state = { .used = used, .limit = limit };
	const double unit = limit < GIB ? MIB : GIB;
	const struct kind *about = &kinds[kind];
	char text[CONTROL_WARNING_SIZE];

	if (refuses)
		state.level = WARNING_CRITICAL;
	else if (percent + (was ? SLACK_PERCENT : 0) >= WARN_PERCENT)
		state.level = WARNING_EARLY;
	if (about->bytes)
		snprintf(text, sizeof(text),
			 "%s is %" PRIu64 " %% full (%.1f of %.1f %s)%s: %s",
			 about->what, percent, used / unit, limit / unit,
			 limit < GIB ? "MiB" : "GiB",
			 refuses ? " and refuses writes" : "",
			 about->remedy);
	else
		snprintf(text, sizeof(text),
			 "%" PRIu64 " %% of %s are used (%" PRIu64 " of %" PRIu64
			 "): %s",
			 percent, about->what, used, limit, about->remedy);
	warning_set(kind, state, text);
}

void warning_age(enum warning_kind kind, uint64_t age, uint64_t limit, const char *text)
{
	warning_set(kind, (struct warning_state){ text ? WARNING_EARLY : WARNING_NONE, age, limit },
		    text ?: "");
}

const char *warning_name(enum warning_kind kind)
{
	return kinds[kind].name;
}

struct warning_state warning_state(enum warning_kind kind)
{
	struct warning_state state;

	pthread_mutex_lock(&lock);
	state = states[kind];
	pthread_mutex_unlock(&lock);
	return state;
}

enum warning_kind warning_worst(uint64_t except, char *text, size_t size)
{
	enum warning_kind kind, worst = WARNING_KINDS;
	enum warning_level level = WARNING_NONE;

	pthread_mutex_lock(&lock);
	for (kind = 0; kind < WARNING_KINDS; kind++) {
		if (states[kind].level <= level || except >> kind & 1)
			continue;
		worst = kind;
		level = states[kind].level;
	}
	if (level && snprintf(text, size, "%s", texts[worst]) >= (int)size)
		memcpy(text + size - sizeof("..."), "...", sizeof("..."));
	pthread_mutex_unlock(&lock);
	return worst;
}

void warnings_list(struct control_warnings *list)
{
	struct control_warning *warning;
	enum warning_kind kind;
	size_t length;

	memset(list, 0, sizeof(*list));
	list->version = CONTROL_VERSION;
	pthread_mutex_lock(&lock);
	for (kind = 0; kind < WARNING_KINDS; kind++) {
		if (!states[kind].level)
			continue;
		if (list->n < CONTROL_WARNINGS_MAX)
			snprintf(list->warnings[list->n++].kind, sizeof(warning->kind), "%s",
				 kinds[kind].name);
		warning = &list->warnings[list->n - 1];
		warning->critical |= states[kind].level == WARNING_CRITICAL;
		length = strlen(warning->text);
		snprintf(warning->text + length, sizeof(warning->text) - length, "%s%s",
			 length ? ". Also, " : "", texts[kind]);
	}
	pthread_mutex_unlock(&lock);
}
