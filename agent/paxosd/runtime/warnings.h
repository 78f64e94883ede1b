/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RUNTIME_WARNINGS_H
#define _PAXOSD_RUNTIME_WARNINGS_H

/*
 * Conditions that need an operator, and that only the agent knows of. Each is
 * logged when it begins and when it is over; meanwhile paxosctl and the metrics
 * show it. Any thread may call these functions, as often as it likes: none of
 * them waits for I/O.
 */

#include <stdbool.h>
#include <stdint.h>
#include "member/control.h"

/* The most serious comes first. */
enum warning_kind {
	WARNING_STATE_DIRECTORY,
	WARNING_SUCCESSOR,
	WARNING_FORMER_CLUSTER,
	WARNING_DAMAGE,
	WARNING_RECOVERY,
	WARNING_STATE_DIFFERS,
	WARNING_NO_STORE,
	WARNING_VOTER_STATE,
	WARNING_ENCRYPTION,
	WARNING_SECOND_LINK,
	WARNING_SECOND_HOST,
	WARNING_DISK_STALLED,
	WARNING_LINK_CUT,
	WARNING_DISK_SLOW,
	WARNING_LINK_LOSS,
	WARNING_VOTER_UNABLE,
	WARNING_INERT,
	WARNING_COPY,
	WARNING_UNFENCED,
	WARNING_SERVICE_DOWN,
	WARNING_UNPROTECTED,
	WARNING_SLOW_LEASE,
	WARNING_MAINTENANCE,
	WARNING_NO_SPARE,
	WARNING_NO_STANDBY,
	WARNING_NEXT_KERNEL,
	WARNING_MEMBER_KERNEL,
	WARNING_RELOAD,
	WARNING_STORE_RAM,
	WARNING_STORE_SPACE,
	WARNING_QUOTA,
	WARNING_DISK_SPACE,
	WARNING_SNAPSHOT_SPACE,
	WARNING_MEMBER_IDS,
	WARNING_BACKUP,
	WARNING_PLAIN_TRAFFIC,
	WARNING_REVISION_AHEAD,
	WARNING_KINDS
};

/* The values of the metric paxos_warning. */
enum warning_level {
	WARNING_NONE,
	WARNING_EARLY,		/* everything still works */
	WARNING_CRITICAL,
};

/* @used, @limit: as given to warning_measure(); @limit is 0 without that. */
struct warning_state {
	enum warning_level level;
	uint64_t used;
	uint64_t limit;
};

/* Something is broken: say what, and what to do. This is always critical. */
__attribute__((format(printf, 2, 3)))
void warning_raise(enum warning_kind kind, const char *format, ...);
/* The same for a danger while everything still works. */
__attribute__((format(printf, 2, 3)))
void warning_caution(enum warning_kind kind, const char *format, ...);
void warning_clear(enum warning_kind kind);
/*
 * Report the use of something that can run out; this raises or clears @kind.
 * @refuses: requests fail for lack of it, whatever the figures say.
 */
void warning_measure(enum warning_kind kind, uint64_t used, uint64_t limit,
		     bool refuses);
/* Report an @age and its @limit, in seconds. @text raises @kind, and NULL clears it. */
void warning_age(enum warning_kind kind, uint64_t age, uint64_t limit, const char *text);

const char *warning_name(enum warning_kind kind);
struct warning_state warning_state(enum warning_kind kind);
/* The most serious raised one that has no bit in @except, with its text; or WARNING_KINDS. */
enum warning_kind warning_worst(uint64_t except, char *text, size_t size);
/* Those that are raised, for paxosctl. If not all fit, the last entry has the rest, too. */
void warnings_list(struct control_warnings *list);

#endif
