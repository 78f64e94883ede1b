/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_AGENT_H
#define _PAXOSD_AGENT_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include "common/config.h"
#include "common/netlink.h"
#include "common/say.h"
#include "control/control.h"
#include "control/metrics.h"
#include "membership/election/detector.h"
#include "peer/encryption.h"
#include "peer/heartbeat.h"
#include "peer/links.h"
#include "storage/state.h"
#include "storage/wal/index.h"
#include "storage/wal/wal.h"
#include "sync/gap.h"
#include "sync/quiet.h"
#include "sync/repair/repair.h"
#include "sync/snapshot/snapshot.h"
#include "threads.h"

/**
 * struct agent - everything that the threads share
 * @config: does not change, except for what config_take() copies: only the
 *          heart thread reads that once it runs
 * @path: of the configuration file
 * @filed: what the file says; @config differs if this host got another id
 * @fresh: the reloaded configuration; main's until it writes to @reload
 * @refusal: why the heart thread did not take it, or ""
 * @key_lock: other threads read the keys and Encryption in @config with it
 * @state: main's
 * @wal: main's, and the disk thread's while that runs
 * @index: of @wal, with a lock of its own
 * @attached: the netlink socket that is attached to the group; used like @wal
 * @space: another, the disk thread's
 * @heart: another, the heart thread's
 * @learn: another, the transfer thread's
 * @consumer: another, the snapshot thread's
 * @heart_socket: UDP, the heart thread's
 * @heart_place: where it is bound
 * @interfaces: by member, as in struct group_member: see route.h
 * @links: the sockets on the second link
 * @control: answers paxosctl; the heart thread's
 * @detector: which members are suspected; the heart thread's
 * @said: each member's last heartbeat, with "from" 0 if there was none; the
 *        heart thread's
 * @encryption: the heartbeats that were refused; the heart thread's
 * @penalty: of this member in elections; the heart thread's
 * @serve_socket: TCP, the serve thread's, or -1
 * @reload_socket: for `paxosd reload`, main's, or -1
 * @signals: a signalfd, main's
 * @leave: an eventfd that tells the heart thread to hand the lead over
 * @left: an eventfd: the lead was handed over, or cannot be
 * @reload: an eventfd that tells the heart thread to take @fresh
 * @reloaded: an eventfd: it has taken @fresh
 * @stirred: eventfds that tell the threads that rest that @quiet has ended
 * @stop: an eventfd that tells all threads to end
 * @failed: an eventfd that tells main that a thread has failed
 * @has_failed: a thread has failed
 * @refuses: it is useless to start again until a person has fixed something
 * @standby: the member may not run: see standby.h
 * @older_copy: it has lost votes, and has not voted since
 * @quiet: nothing has happened in the group for a while: see quiet.h
 * @gap_after: no record is written until a gap follows this slot; 0: none is due
 * @writing_since: when the current write to the disk began, 0: there is none
 * @disk: what the disk thread has done
 * @unreached: the voters whose agents and this one do not hear each other
 * @stored: for each member, 1 + the slot up to which its disk has everything
 *          that is chosen; 0: it was not heard yet
 * @held: for each member that is catching up from this one, the first slot that
 *        it needs; else 0
 * @heard: for each member, the highest lsn that it had on its disk, as it said
 * @heard_kept: when the disk thread last looked whether that must be stored
 * @heard_crc: of what it stored
 * @heard_of: for each member, the generation that @heard is about
 * @heard_reset: and the one for which the kernel's lsn was reset; the heart thread's
 * @epoch_heard: the latest epoch in an authentic heartbeat; the heart thread's
 * @contacts: the members in @config that the file lacks: see membership/admission/contacts.h
 * @generation: of this host
 * @generation_lost: its file does not say which that is, or its incarnations are used up
 * @wants: this host got a new id or generation, and wants to vote
 * @transfer_rate: TransferRate, 0: not set
 * @interval: Interval, in ms
 * @snapshots: what other threads see of the snapshot thread, and ask it for
 * @repair: the same of the scrub thread
 * @members: the members, by 1 << (id - 1): first the file's, then the chosen
 *           ones
 * @epoch: of @members; 0: they are the file's
 */
struct agent {
	struct config config;
	const char *path;
	struct config filed;
	struct config fresh;
	char refusal[512];
	pthread_mutex_t key_lock;
	struct state state;
	struct wal wal;
	struct wal_index index;
	struct netlink attached;
	struct netlink space;
	struct netlink heart;
	struct netlink learn;
	struct netlink consumer;
	int heart_socket;
	union address heart_place;
	atomic_int interfaces[PAXOS_NL_MEMBERS_MAX + 1][LINKS];
	struct links links;
	struct control control;
	struct detector detector;
	struct heartbeat said[PAXOS_NL_MEMBERS_MAX + 1];
	struct encryption encryption;
	unsigned int penalty;
	int serve_socket;
	int reload_socket;
	int signals;
	int leave;
	int left;
	int reload;
	int reloaded;
	int stirred[QUIET_THREADS];
	int stop;
	int failed;
	uint32_t epoch_heard;
	uint64_t contacts;
	bool wants;
	uint32_t generation;
	bool generation_lost;
	bool refuses;
	bool standby;
	atomic_bool older_copy;
	atomic_bool has_failed;
	atomic_bool quiet;
	_Atomic uint64_t gap_after;
	_Atomic uint64_t writing_since;
	struct metrics_disk disk;
	_Atomic uint32_t transfer_rate;
	_Atomic uint32_t interval;
	struct snapshots snapshots;
	struct repair repair;
	_Atomic uint64_t members;
	_Atomic uint32_t epoch;
	_Atomic uint64_t unreached;
	_Atomic uint64_t stored[PAXOS_NL_MEMBERS_MAX + 1];
	_Atomic uint64_t held[PAXOS_NL_MEMBERS_MAX + 1];
	_Atomic uint64_t heard[PAXOS_NL_MEMBERS_MAX + 1];
	_Atomic uint32_t heard_of[PAXOS_NL_MEMBERS_MAX + 1];
	uint32_t heard_reset[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t heard_kept;
	uint32_t heard_crc;
	pthread_t threads[THREADS];
};

struct group_state;

/* Monotonic time in nanoseconds. */
uint64_t agent_now(void);
/* End the agent and say why. Only the first call prints its sentence. */
__attribute__((format(printf, 3, 4)))
void agent_fail_as(struct agent *agent, struct say_about about,
		   const char *format, ...);
#define agent_fail(agent, ...) \
	agent_fail_as(agent, SAY(.event = SAY_PLAIN), __VA_ARGS__)
/* What the sentence in agent->wal.error is about. */
struct say_about agent_wal_fault(const struct agent *agent);

static inline bool agent_log_is_damaged(const struct agent *agent)
{
	return agent->wal.damaged || agent->wal.unreadable;
}

/* Starting again is useless: see @refuses. Returns -1. */
static inline int agent_refuse(struct agent *agent)
{
	agent->refuses = true;
	return -1;
}

/*
 * The kernel says that this member must not vote again: end the agent, and say
 * what happened and how to replace the member. False: the kernel does not say so.
 */
bool agent_forgot(struct agent *agent, const struct group_state *state);
/* The same if a late witness has said so, also in a former life: see heard.h. */
bool agent_forgot_late(struct agent *agent);
/* The same if this member is the only voter of its log, and its cluster has gone on. */
bool agent_forked(struct agent *agent, const struct group_state *state);
/* Pass SnapshotAfter and SnapshotsKept on to the snapshot thread. */
void agent_take_snapshots(struct agent *agent);
/* Name the calling thread, and let the disk and heart threads go first. */
void agent_lower_priority(const char *name);

/* Set up signals, before any thread starts. 0, or -1 after saying why. */
int agent_open(struct agent *agent);
#define AGENT_REPAIRED 1
/*
 * Run until a signal comes (returns 0), a thread fails (returns -1), or a repaired log
 * is ready for repair_conclude().
 */
int agent_run(struct agent *agent);

#define START_LOST 1
/*
 * Attach to the kernel's group, restore it from the log, and bind the port for
 * heartbeats. Returns 0, or START_LOST if this member has lost its memory, or
 * -1; it says why.
 */
int start_group(struct agent *agent);

/*
 * The same for standby_enter(): the group is neither restored nor started. As a @placeholder,
 * it is added without a configuration.
 */
int start_mute(struct agent *agent, bool placeholder);
/* Give the kernel the file's settings. With @silent, its key is random, so nobody hears it. */
int start_set_key(struct agent *agent, bool silent);
void start_explain_foreign(const struct agent *agent);

/*
 * The same for `paxosd recover`, but without starting the group. A group that
 * is being restored stays mute, and so does a running one until something is
 * pulled.
 */
int start_examined(struct agent *agent, struct group_state *state);

/*
 * `paxosd recover`: the survivor of a cluster that lost its quorum for good
 * becomes a cluster of its own. @name: the id of that cluster as a person typed
 * it, or NULL: ask. Returns 0, or -1 after saying why.
 */
int recover(struct agent *agent, const char *path, const char *name,
	    enum gap gap, bool json);

/* A socket for heartbeats at @place, or -1. */
int heart_listen(const union address *place, enum link link);
int heart_open(struct agent *agent);
void *heart_run(void *agent);
/* ns that a kernel is silent, besides its agent, until the host is lost. */
uint64_t heart_kernel_silence(const struct config *config);
void *disk_run(void *agent);
/* For the disk thread: writing the log has failed, as agent->wal.error says. */
void disk_write_failed(struct agent *agent);
/* A listening socket at @place, or -1. */
int log_server_listen(const union address *place, enum link link);
int log_server_open(struct agent *agent);
/* Listen at @place from now on. Returns 0, or -1 with errno. */
int log_server_move(struct agent *agent, const union address *place);
void *log_server_run(void *agent);
void *realtime_run(void *agent);
void realtime_keep_io_class(void);
void *capacity_run(void *agent);
void *kv_quorum_run(void *agent);
void *relay_run(void *agent);
void *leases_run(void *agent);
void *log_client_run(void *agent);

#endif
