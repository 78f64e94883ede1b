/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_THREADS_H
#define _PAXOSD_THREADS_H

/*
 * An agent has several threads, so that a slow disk does not make its member look dead. They
 * start in this order, and are joined in reverse. storage/wal/zero.c and base/say.h have one more each.
 */
enum thread {
	THREAD_DISK,		/* PULL, write, sync, PULL */
	THREAD_TRANSFER,	/* fetches the log when this member is behind */
	THREAD_QUESTION,	/* asks all members' stores about a key */
	THREAD_HEART,		/* exchanges heartbeats, and drives elections */
	THREAD_STANDBY,		/* answers in its place while the member may not run */
	THREAD_REALTIME,	/* gives disk and heart real-time priority, within limits */
	THREAD_SNAPSHOT,	/* saves and restores kernel subsystems */
	THREAD_CAPACITY,	/* measures what can run out */
	THREAD_SUCCESSION,	/* follows former clusters and successors in the store */
	THREAD_SERVE,		/* answers other agents over TCP */
	THREAD_RELAY,		/* forwards commands to the leader */
	THREAD_LEASES,		/* asks the leader how long leases have left */
	THREAD_SCRUB,		/* reads the state directory back, and repairs it */
	THREAD_PROBE,		/* times the disk, also while the log is idle */
	THREAD_METRICS,
	THREADS
};

/* Start those that the settings and process.standby call for. 0, or -1 after agent_fail(). */
int threads_start(void);
/* Always call this afterwards. It may be repeated. */
void threads_stop(void);

#endif
