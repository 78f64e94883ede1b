/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SUCCESSION_SUCCEEDED_H
#define _PAXOSD_SUCCESSION_SUCCEEDED_H

/* A former member's side: what it has heard of a successor, and its record of that on the disk. */

#include "kernel/members.h"
#include "membership/succession/history.h"
#include "peer/notice.h"

#define SUCCEEDED_FILE "succeeded"

/* These are on the disk. */
enum succeeded_stage {
	SUCCEEDED_NO,
	SUCCEEDED_HEARD,	/* of an unconfirmed successor */
	SUCCEEDED_CLOSING,	/* of a confirmed one; it may vote until no host is armed */
	SUCCEEDED_STOPPED,
};

/* Those that return int give 0, or -1 after saying why. */
int succeeded_load(void);
/* Bring the file and the warning up to date. One thread at a time. @stop: it votes no more. */
int succeeded_record(bool stop);
enum succeeded_stage succeeded_stage(void);
/* For paxosctl resume: print what the file says, if anything; ignore that successor from now on. */
bool succeeded_explain(void);
int succeeded_resume(void);

/* For whoever reads the heartbeat socket. @runs: this member takes part. */
void succeeded_receive(struct notice *notice, const union address *from, bool runs);
/* Pass the notice on. */
void succeeded_send(const struct members *members);
/* Has any offer come that is not to be ignored? It may be a recording. */
bool succeeded_is_offered(void);

/* Have the holders let go, or undo that. True: it is too early to stop voting. */
bool succeeded_follow(const struct history *history);

#endif
