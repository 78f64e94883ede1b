/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_CONTROL_H
#define _PAXOS_MEMBER_CONTROL_H

/*
 * How paxosctl asks the agent: over a unix socket of sequenced packets. Its
 * name is abstract, so it exists in the agent's network namespace, as the group
 * does, and ends with the agent. A client sends one struct control_request and
 * gets one packet back. Anybody may see the answers; only root and the user
 * that the agent runs as may have a snapshot taken, or decide a dispute.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <linux/paxos.h>
#include <linux/paxos_kv.h>
#include "member/detector_settings.h"

#define CONTROL_VERSION		2
#define CONTROL_PACKET_MAX	65536
#define CONTROL_GAPS		128
#define CONTROL_PATIENCE_MS	5000

enum {
	CONTROL_DETECTOR = 1,
	CONTROL_SNAPSHOT,
	CONTROL_SNAPSHOT_TAKE,	/* take one; same answer */
	CONTROL_GROUP_KEYS,
	CONTROL_WARNINGS,
	CONTROL_RAM,
	CONTROL_PROGRESS,
	CONTROL_TRUST,		/* decide a dispute for this member */
	CONTROL_DAMAGE,
	CONTROL_ENCRYPTION,
	CONTROL_LIFECYCLE,
	CONTROL_HEALTH,
};

struct control_request {
	uint32_t version;
	uint32_t what;
};

#define KV_HELD_ERROR_MAX	4095

/**
 * struct kv_held - what a host's store holds under a key
 * @applied: slot up to which it has applied the log
 * @create, @mod, @version, @lease: of the key's entry, if @found
 * @error: errno: why there is no answer; 0: there is one
 * @found: the key exists
 * @length: of @value
 */
struct kv_held {
	uint64_t applied;
	uint64_t create;
	uint64_t mod;
	uint64_t version;
	uint64_t lease;
	uint32_t error;
	bool found;
	uint32_t length;
	uint8_t value[PAXOS_NL_VALUE_MAX];
};

/**
 * struct control_peer - a peer as the detector sees it
 * @heard: it was heard at least once
 * @silence: us since it was last heard, or, if it never was, since the agent
 *	started
 * @timeout: us of silence from which on it is suspected; includes local health
 * @n: number of gaps in the window
 * @gaps: the last of them in us, at most CONTROL_GAPS, the oldest first
 * @agent_late, @applied, @epoch: from its last heartbeat, see struct heartbeat
 *
 * The rest is as in struct detector_peer.
 */
struct control_peer {
	uint8_t id;
	uint8_t suspected;
	uint8_t heard;
	uint32_t timeout;
	uint32_t n;
	uint64_t silence;
	uint64_t arrivals;
	uint64_t mistakes;
	uint64_t failures;
	uint64_t late;
	double phi;
	double threshold;
	double mean;
	double deviation;
	uint64_t applied;
	uint32_t epoch;
	uint32_t agent_late;
	uint32_t gaps[CONTROL_GAPS];
};

/**
 * struct control_detector - the answer to CONTROL_DETECTOR, with @n peers
 * @kernel_silence: us without a sign of its kernel, besides its agent, after
 *	which a host is lost
 * @penalty: for lost campaigns, short leads and stalls while it led
 *
 * The rest is as in struct detector.
 */
struct control_detector {
	uint32_t version;
	uint32_t n;
	uint32_t health;
	uint32_t late;
	uint32_t kernel_silence;
	uint32_t penalty;
	struct detector_settings settings;
	struct control_peer peers[PAXOS_NL_MEMBERS_MAX];
};
_Static_assert(sizeof(struct control_detector) <= CONTROL_PACKET_MAX, "packet");

/**
 * struct control_snapshot - the answer to CONTROL_SNAPSHOT
 * @asked: how often a snapshot was asked for; in the answer to TAKE, this
 *	request included
 * @done: how many of these requests are finished
 * @refused: this user must not TAKE
 * @kept: SnapshotsKept
 * @lost: the state directory is gone
 * @slot: of the newest snapshot, 0: there is none
 * @directory: where the snapshots are
 * @error: why the last request got no snapshot, or ""
 */
struct control_snapshot {
	uint32_t version;
	uint32_t asked;
	uint32_t done;
	uint8_t refused;
	uint8_t kept;
	uint8_t lost;
	uint64_t slot;
	char directory[4096];
	char error[512];
};

/**
 * struct control_group_key - which keys of the group a member has
 * @uses, @also: numbers for the key that it uses, and for another one that it
 *	accepts, or 0; both are 0 if that is not known
 * @heard: its agent was heard
 */
struct control_group_key {
	uint8_t id;
	uint8_t heard;
	uint32_t uses;
	uint32_t also;
};

/* The answer to CONTROL_GROUP_KEYS, with @n members, this one included. */
struct control_group_keys {
	uint32_t version;
	uint32_t n;
	struct control_group_key members[PAXOS_NL_MEMBERS_MAX];
};

/* Another member, which may be @heard. @mib: its RAM; 0: it has not said. */
struct control_member_ram {
	uint8_t id;
	uint8_t heard;
	uint32_t mib;
};

/* The answer to CONTROL_RAM, with @n members. */
struct control_ram {
	uint32_t version;
	uint32_t n;
	struct control_member_ram members[PAXOS_NL_MEMBERS_MAX];
};

/* The answer to CONTROL_TRUST. It is done if a state is @disputed, unless @refused. */
struct control_trust {
	uint32_t version;
	uint16_t refused;
	uint16_t disputed;
};

/* The answer to CONTROL_DAMAGE: places in the state directory, since the agent started. */
struct control_damage {
	uint32_t version;
	uint32_t found;
	uint32_t repaired;
};

/**
 * struct control_encryption - the answer to CONTROL_ENCRYPTION
 * @mode: the agent's, enum paxos_nl_encryption
 * @plain: members whose last accepted heartbeat was not encrypted, by 1 << (id - 1)
 * @refused: plain heartbeats since the agent started
 */
struct control_encryption {
	uint32_t version;
	uint32_t mode;
	uint64_t plain;
	uint64_t refused;
};

#define CONTROL_LIFECYCLE_SIZE 1024

/* The answer to CONTROL_LIFECYCLE. @text: what the member waits for in that @state, or "". */
struct control_lifecycle {
	uint32_t version;
	char state[16];
	char text[CONTROL_LIFECYCLE_SIZE];
};

#define CONTROL_WARNINGS_MAX	16
#define CONTROL_WARNING_SIZE	768

/**
 * struct control_warning - a condition that needs an operator
 * @kind: its name, for programs
 * @critical: something fails already, or is about to
 * @text: what is wrong, and what to do
 */
struct control_warning {
	char kind[31];
	uint8_t critical;
	char text[CONTROL_WARNING_SIZE];
};

/* The answer to CONTROL_WARNINGS: @n of them, the most serious first. */
struct control_warnings {
	uint32_t version;
	uint32_t n;
	struct control_warning warnings[CONTROL_WARNINGS_MAX];
};

#define CONTROL_CAUSES_MAX	8

/**
 * struct control_vitals - a member, as its heartbeats describe it
 * @able: it can vote, or could if it were a voter
 * @stoppable: all other able members could still commit without it
 * @loss: percent of its recent heartbeats that did not arrive here
 * @disk: us that its disk takes for a sync; 0: not known
 */
struct control_vitals {
	uint8_t id;
	uint8_t able;
	uint8_t stoppable;
	uint8_t loss;
	uint32_t disk;
};

/**
 * struct control_health - the answer to CONTROL_HEALTH: the agent's judgement of the group
 * @survives: how many more voters may fail; -1: too many have
 * @should_survive: the same if all were well
 * @blocked: this host has been unable to commit for some seconds
 * @n_faults: so many of @causes are faults; the others only explain why it may be slow
 * @causes: on any host, the most serious first; none is critical
 */
struct control_health {
	uint32_t version;
	int8_t survives;
	int8_t should_survive;
	uint8_t blocked;
	uint8_t n_members, n_causes, n_faults;
	struct control_vitals members[PAXOS_NL_MEMBERS_MAX];
	struct control_warning causes[CONTROL_CAUSES_MAX];
};

#define CONTROL_WORKS_MAX	8

/**
 * struct control_work - something long that the agent is doing
 * @name: for programs
 * @unit: of @done and @total: "bytes" or "slots"
 * @total: 0: not known; it may grow
 * @text: all of that, for people
 */
struct control_work {
	char name[24];
	char unit[8];
	uint64_t done;
	uint64_t total;
	char text[128];
};

/* The answer to CONTROL_PROGRESS: @n of them. */
struct control_progress {
	uint32_t version;
	uint32_t n;
	struct control_work works[CONTROL_WORKS_MAX];
};

/*
 * A question for kv_quorum.c: what does each member hold under a key? It has a
 * socket of its own, and only root and the user that the agent runs as may ask.
 * One packet for each member comes back.
 */
struct control_question {
	uint32_t version;
	uint32_t length;
	uint8_t key[PAXOS_KV_KEY_MAX];
};

/**
 * struct control_held - what one member's store holds under the key
 * @of: number of members; there is one such answer for each
 * @voter: the member votes
 * @error: why there is no answer, or ""
 */
struct control_held {
	uint32_t version;
	uint8_t of;
	uint8_t member;
	uint8_t voter;
	uint8_t zero;
	char error[256];
	struct kv_held held;
};

/* The socket's address; returns its length. */
static inline socklen_t control_address(struct sockaddr_un *address,
					uint32_t group, const char *what)
{
	memset(address, 0, sizeof(*address));
	address->sun_family = AF_UNIX;
	/* Abstract: the name begins with a 0. */
	return offsetof(struct sockaddr_un, sun_path) + 1 +
	       snprintf(address->sun_path + 1, sizeof(address->sun_path) - 1,
			"paxosd/%u%s", group, what);
}

#define CONTROL_AGENT	""
#define CONTROL_KEYS	"/keys"
/* Named by process id instead of group, which a broken file may not tell. To connect is to ask. */
#define CONTROL_RELOAD	"/reload"

/* The verdict on a reload. @text: why it has @failed; otherwise a warning, or "". */
struct control_reload {
	uint32_t version;
	uint32_t failed;
	char text[2048];
};

/**
 * control_ask - ask the agent of @group; not from that agent's own heart thread
 * @what: CONTROL_DETECTOR or another request
 * @ms: how long to wait
 * @answer: the struct that answers @what, of @size bytes; undefined after an error
 * @error: has @room bytes, which may be 0
 *
 * Returns 0, or a negative errno with a sentence in @error: -ECONNREFUSED if no agent
 * listens, -ETIMEDOUT if it is silent. So do the other control_ask functions.
 */
int control_ask(uint32_t group, uint32_t what, unsigned int ms, void *answer, size_t size,
		char *error, size_t room);

/* Have the agent with process id @pid reload its file. */
int control_ask_reload(uint32_t pid, struct control_reload *answer, char *error, size_t size);

/* Has its work on snapshot files got on since the last call? @mark begins as 0. */
bool control_has_moved(uint32_t group, uint64_t *mark);

/* Ask what all members hold under @key; @take gets one answer at a time. */
int control_ask_key(uint32_t group, const void *key, size_t length,
		    void (*take)(void *context, const struct control_held *held),
		    void *context, char *error, size_t size);

#endif
