/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_ELECTION_ELECTION_H
#define _PAXOSD_ELECTION_ELECTION_H

/*
 * When this member should campaign, and when it should stop leading.
 *
 * A state machine without sockets, clocks and random numbers: the caller
 * provides them. Agreement does not depend on it, because phase 1 in the
 * kernels is safe whoever runs it. This only avoids needless campaigns, and
 * starts a needed one soon.
 *
 * A member that hears no leader which can commit asks all voters whether they
 * hear one (a vote before the vote: Ongaro 2014, 9.6). If a Prepare quorum
 * hears none, no leader can reach an Accept quorum, and the member campaigns.
 * Each voter lets one member at a time do so.
 *
 * Times are nanoseconds that only grow. In a set, a member has bit id - 1.
 */

#include <stdbool.h>
#include <stdint.h>
#include <linux/paxos.h>
#include "membership/election/round_trip.h"

/* What a heartbeat says, besides that its sender is alive. */
enum election_kind {
	ELECTION_BEAT,		/* nothing */
	ELECTION_ASK,		/* may I campaign? */
	ELECTION_GRANT,		/* I hear no leader: go ahead */
	ELECTION_REFUSE,	/* I hear one, or let another go first */
};

enum election_flag {
	ELECTION_LEADS = 1,	/* leads, and can commit */
	ELECTION_STUCK = 2,	/* leads, and cannot commit */
	ELECTION_RESIGNED = 4,	/* was the last leader, and stepped down */
	ELECTION_ABLE = 8,	/* would lead if asked to */
};

/**
 * struct election_word - what agents tell each other, in every heartbeat
 * @kind: enum election_kind
 * @leader: the leader that the sender hears and that can commit; 0: none
 * @flags: of enum election_flag
 * @priority: higher is preferred; 0: leads only while no other voter reaches as much
 * @round: in an Ask a number that the asker chose; in Grant and Refuse that of
 *	the Ask; else from round_trip_tell()
 * @ballot: of the leader that the sender's kernel follows, or its own
 * @hears: set of the agents that the sender hears
 * @kernels: set of the kernels that the sender's kernel hears
 * @deaf: set of the members that told the sender that they miss the receiver's kernel
 * @commit: as in the heartbeat
 * @writing: ms that the sender's disk has been busy with one write
 * @disk: us that a sync takes there, even while the log is idle; 0: this word does not say
 */
struct election_word {
	uint8_t kind;
	uint8_t leader;
	uint8_t flags;
	uint8_t priority;
	uint64_t round;
	uint64_t ballot;
	uint64_t hears;
	uint64_t kernels;
	uint64_t deaf;
	uint64_t commit;
	uint32_t writing;
	uint32_t disk;
};

/**
 * struct election_settings - what is configured
 * @self: this member
 * @priority: its own
 * @enabled: Election = yes; else it only answers
 * @sync: Durability = sync: a leader needs its agent
 * @interval: of the heartbeats
 * @silence: how long it only listens after the start, and after a sleep of that
 *	length
 * @timeout_max: TimeoutMax
 */
struct election_settings {
	uint8_t self;
	uint8_t priority;
	bool enabled;
	bool sync;
	uint64_t interval;
	uint64_t silence;
	uint64_t timeout_max;
};

/**
 * struct election_kernel - what the kernel says of this member
 * @state: enum paxos_nl_state
 * @phase: enum paxos_nl_phase
 * @wait: enum paxos_nl_wait
 * @leader: the leader that it follows, 0: none
 * @q1: how many promises make a leader
 * @q2: how many votes choose a value
 * @stalled: ms that the oldest record has waited for the disk
 * @writing: as in struct election_word; the agent knows this even while no record waits
 * @ballot: of @leader, or its own
 * @promised: the highest ballot that it promised
 * @commit: all slots up to this one are chosen, and known here
 * @first: the lowest slot held
 * @voters: set
 * @members: set of the voters and learners
 * @hears: set of the kernels that it has heard within election_kernel_silence()
 */
struct election_kernel {
	uint8_t state;
	uint8_t phase;
	uint8_t wait;
	uint8_t leader;
	uint8_t q1;
	uint8_t q2;
	uint32_t stalled;
	uint32_t writing;
	uint64_t ballot;
	uint64_t promised;
	uint64_t commit;
	uint64_t first;
	uint64_t voters;
	uint64_t members;
	uint64_t hears;
};

/**
 * struct election_peer - another member's agent
 * @word: the last one from it
 * @heard: when that came, 0: never
 * @round: of its last Ask
 * @asked: when that came, 0: none, or it was granted
 * @due: that Ask has no answer yet
 * @trip: round trip to it
 * @slowest: ns of a long write of its disk lately; see leadership_slowest()
 * @slowest_at: when that was heard
 * @disk: the last @word.disk that was not 0
 * @wider_since: since when it reaches more than this member, 0: it does not
 * @wider_at: when that was last seen
 * @narrower_at: when it last missed a member that this one reached as the leader
 */
struct election_peer {
	struct election_word word;
	uint64_t heard;
	uint64_t round;
	uint64_t asked;
	bool due;
	struct round_trip trip;
	uint64_t slowest;
	uint64_t slowest_at;
	uint32_t disk;
	uint64_t wider_since;
	uint64_t wider_at;
	uint64_t narrower_at;
};

/**
 * struct election_out - what the caller is to do, in this order
 * @resign: RESIGN in the kernel
 * @client: TRANSFER in the kernel, to this member; 0: none
 * @why: the reason for that
 * @timeout: how long that may take
 * @campaign: CAMPAIGN in the kernel
 * @ask, @grant, @refuse: send these words now, to these sets
 * @tell: send a plain heartbeat to all others now: @leader has changed
 * @left: with election_leave(): this member does not lead, or cannot hand over
 * @wake: call election_step() again by this time
 */
struct election_out {
	bool resign;
	uint8_t client;
	const char *why;
	uint64_t timeout;
	bool campaign;
	uint64_t ask;
	uint64_t grant;
	uint64_t refuse;
	bool tell;
	bool left;
	uint64_t wake;
};

/**
 * struct election - all of its state
 * @silent_agents: members whose agent is suspected
 * @silent_hosts: members of which neither agent nor kernel is heard
 * @askers: members whose Ask may still need an answer
 * @stepped: when election_step() last ran
 * @blind_until: until then it does not know who is alive, after its start or a
 *	sleep
 * @leader: at the last step: the one that was heard and could commit
 * @lost: since when there is none, 0: there is one
 * @stand: when to ask the voters
 * @round: of the current Ask, or of the last one
 * @began: when that Ask was first sent
 * @asked: the same while the Ask is under way, else 0
 * @asked_again: when it was last sent
 * @grants: set of the members that granted it
 * @answers: set of the members that answered it
 * @campaigned: when CAMPAIGN was called, 0: no campaign is under way
 * @failures: how many rounds and campaigns in a row have failed
 * @penalty: for lost campaigns and short leads; lowers the priority
 * @penalty_at: when it last rose or fell
 * @held_for: the member whose turn it is to campaign, 0: nobody's
 * @held_at: since when
 * @round_trip: the longest to a voter that is heard, at the last step
 * @slow: how long a promise may wait for a voter's disk, as seen recently
 * @slow_at: when that was
 * @promised: the kernel's, at the last step
 * @promised_at: when that rose
 * @led: since when this member leads, 0: it does not
 * @no_quorum: since when it leads without a quorum, 0: it has one
 * @cut_off: it leads, but reaches no quorum in both directions
 * @needed: since when this tie-breaker alone could be elected, 0: that is not so
 * @transferred: when TRANSFER was called, 0: none is under way
 * @transfer_next: no TRANSFER before this time
 * @leaving: the agent ends
 * @leaving_at: since when
 * @handed_over: TRANSFER was called because the agent ends
 */
struct election {
	struct election_settings settings;
	struct election_kernel kernel;
	struct election_peer peers[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t silent_agents;
	uint64_t silent_hosts;
	uint64_t askers;
	uint64_t stepped;
	uint64_t blind_until;
	uint8_t leader;
	uint64_t lost;
	uint64_t stand;
	uint64_t round;
	uint64_t began;
	uint64_t asked;
	uint64_t asked_again;
	uint64_t grants;
	uint64_t answers;
	uint64_t campaigned;
	unsigned int failures;
	unsigned int penalty;
	uint64_t penalty_at;
	uint8_t held_for;
	uint64_t held_at;
	uint64_t round_trip;
	uint64_t slow;
	uint64_t slow_at;
	uint64_t promised;
	uint64_t promised_at;
	uint64_t led;
	uint64_t no_quorum;
	bool cut_off;
	uint64_t needed;
	uint64_t transferred;
	uint64_t transfer_next;
	bool leaving;
	uint64_t leaving_at;
	bool handed_over;
};

/* @round: a number that is higher in each life of this agent. */
void election_init(struct election *election,
		   const struct election_settings *settings, uint64_t round,
		   uint64_t now);

/* After this long a silence, another kernel no longer counts as heard. */
uint64_t election_kernel_silence(const struct election *election);

/* Inputs; call election_step() after them. */
void election_configure(struct election *election,
			const struct election_settings *settings);
void election_kernel(struct election *election,
		     const struct election_kernel *kernel);
void election_suspect(struct election *election, uint64_t agents,
		      uint64_t hosts);
void election_hear(struct election *election, uint8_t from,
		   const struct election_word *word, uint64_t now);
/* The agent is to end: hand the lead over, and do not campaign any more. */
void election_leave(struct election *election, uint64_t now);

/* Decide what to do at @now. @random: 64 fresh bits. */
void election_step(struct election *election, uint64_t now, uint64_t random,
		   struct election_out *out);

/*
 * Make the word of @kind for member @to, to be sent @now. The caller sets
 * @commit and @writing.
 */
void election_word(const struct election *election, uint8_t to, uint8_t kind,
		   uint64_t now, struct election_word *word);

#endif
