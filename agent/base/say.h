/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_SAY_H
#define _PAXOS_BASE_SAY_H

/*
 * The agent's messages to people: one sentence per line on standard error. If
 * that is systemd's journal, each becomes an entry with additional fields,
 * which paxosd.8 lists. The caller does not wait for readers: messages that
 * cannot be written are counted, and the next one that can be written says how
 * many are missing.
 */

#include <stdatomic.h>
#include <stdint.h>
#include <syslog.h>

/* Events that a program may wait for in the journal: each has a MESSAGE_ID. */
enum say_event {
	SAY_PLAIN,		/* none of these */
	SAY_READY,
	SAY_STOPPING,
	SAY_RELOADED,
	SAY_NOT_RELOADED,
	SAY_SUSPECTED,
	SAY_HEARD_AGAIN,
	SAY_LEADER,
	SAY_NO_LEADER,
	SAY_MEMBER_ADDED,
	SAY_MEMBER_REMOVED,
	SAY_LOG_DAMAGED,
	SAY_DISK_FAILED,
	SAY_DIVERGED,
	SAY_HALTED,
	SAY_FORGOT,
	SAY_DOUBLE,
	SAY_TOO_OLD,
	SAY_WARNING,
	SAY_WARNING_OVER,
	SAY_REPAIRED,
	SAY_EVENTS
};

/**
 * struct say_about - what a sentence is about
 * @event: or SAY_PLAIN
 * @peer: another member, or 0
 * @slot: or 0
 */
struct say_about {
	enum say_event event;
	uint8_t peer;
	uint64_t slot;
};

/* Which program speaks, if it is not paxosd; at most 15 letters. */
void say_as(const char *program);
/* Set the group and member that messages name, before any thread starts. */
void say_of(uint32_t group, uint8_t member);
/*
 * What follows is a log: where the journal does not add the time, each line begins
 * with it. To be called before any thread is created.
 */
void say_with_times(void);

/*
 * Start a thread that writes to standard error, which may be a file on a slow
 * disk, or a pipe that nobody reads. Without that thread, as while there is
 * only one, the caller of say() waits. Returns 0, or an errno: then callers
 * still wait.
 */
int say_apart(void);
/* Wait until all messages are written, for a second at most. */
void say_end(void);
/* While *@flag is set, only errors are said. NULL ends that. */
void say_hush_if(const atomic_bool *flag);

__attribute__((format(printf, 3, 4)))
void say_about(int level, struct say_about about, const char *format, ...);

#define SAY(...)	((struct say_about){ __VA_ARGS__ })
#define say(level, ...)	say_about(level, SAY(.event = SAY_PLAIN), __VA_ARGS__)

#define say_error(...)		say(LOG_ERR, __VA_ARGS__)
#define say_warning(...)	say(LOG_WARNING, __VA_ARGS__)
#define say_notice(...)		say(LOG_NOTICE, __VA_ARGS__)
/* Say an error, and yield -1 for the caller to return. */
#define say_failed(...)		(say_error(__VA_ARGS__), -1)
/* The same, but yields @result. */
#define say_failed_with(result, ...)	(say_error(__VA_ARGS__), (result))

#endif
