/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_AGENT_H
#define _PAXOSD_AGENT_H

#include "applied.h"
#include "control/control.h"
#include "control/metrics.h"
#include "sync/replica.h"
#include "threads.h"

/**
 * struct agent - what the main thread keeps
 * @path: of the configuration file
 * @fresh: the reloaded configuration; main's until it writes to @reload
 * @ignored: members whose keys need not be known for @fresh; passed with it
 * @held: see applied.h
 * @reload_socket: for `paxosd reload`, main's, or -1
 * @signals: a signalfd, main's
 * @leave: an eventfd that tells the heart thread to hand the lead over
 * @reload: an eventfd that tells the heart thread to take @fresh
 * @reloaded: an eventfd: it has taken @fresh
 * @older_copy: it has lost votes, and has not voted since
 * @displaced: another host has taken part as this member
 * @threads: by enum thread
 */
struct agent {
	const char *path;
	struct config fresh;
	uint64_t ignored;
	struct held held;
	int reload_socket;
	int signals;
	int leave;
	int reload;
	int reloaded;
	atomic_bool older_copy;
	atomic_bool displaced;
	pthread_t threads[THREADS];
};

extern struct agent agent;

/*
 * The kernel says that this member must not vote again: end the agent, and say
 * what happened and how to replace the member. False: the kernel does not say so.
 */
bool agent_forgot(const struct group_state *state);
/* The same if a late witness has said so, also in a former life: see heard.h. */
bool agent_forgot_late(void);
/* The same if this member is the only voter of its log, and its cluster has gone on. */
bool agent_forked(const struct group_state *state);
/* Pass SnapshotAfter and SnapshotsKept on to the snapshot thread. */
void agent_take_snapshots(void);
/* Set up signals, before any thread starts. 0, or -1 after saying why. */
int agent_open(void);
#define AGENT_REPAIRED 1
/*
 * Run until a signal comes (returns 0), a thread fails (returns -1), or a repaired log
 * is ready for repair_conclude().
 */
int agent_run(void);

#define START_LOST 1
#define START_HELD 2	/* by a successor: see succession.h */
/*
 * Attach to the kernel's group, restore it from the log, and bind the port for
 * heartbeats. Returns 0, or START_LOST if this member has lost its memory, or
 * -1; it says why.
 */
int start_group(void);

/*
 * The same for standby_enter(): the group is neither restored nor started. As a @placeholder,
 * it is added without a configuration.
 */
int start_mute(bool placeholder);
/* Give the kernel the file's settings. With @silent, its key is random, so nobody hears it. */
int start_set_key(bool silent);
void start_explain_foreign(void);

/*
 * The same for `paxosd recover`, but without starting the group. A group that
 * is being restored stays mute, and so does a running one until something is
 * pulled.
 */
int start_examined(struct group_state *state);

/*
 * `paxosd recover`: the survivor of a cluster that lost its quorum for good
 * becomes a cluster of its own. Returns 0, or -1 after saying why.
 */
struct request;
int recover(const struct request *request);

int heart_open(void);
void *heart_run(void *unused);
void *serve_run(void *unused);
void *disk_run(void *unused);
void *realtime_run(void *unused);
void realtime_keep_io_class(void);

#endif
