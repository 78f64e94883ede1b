/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CATCHUP_LOG_CLIENT_H
#define _PAXOSD_CATCHUP_LOG_CLIENT_H

/*
 * Shared by log_client.c, log_connection.c and sync/snapshot/fetch.c, which run in
 * the transfer thread, and by other threads. Each has its own struct log_client.
 */

#include <stdbool.h>
#include <stdint.h>
#include "kernel/group.h"
#include "kernel/kernel_learn.h"
#include "peer/frame.h"

/* Why a transfer ended. */
enum end {
	END_DONE,
	END_STOP,	/* the agent ends */
	END_SOURCE,	/* the other side failed: try another */
	END_KERNEL,	/* this kernel refused: look again later */
	END_TRIMMED,	/* its log does not go back that far */
	END_YIELD,	/* a snapshot must be copied first */
};

#define CLIENT_ERROR_SIZE	256

/**
 * struct log_client - the state of a thread that asks others
 * @failures: of each member since it last sent a value
 * @tells: when a failed transfer from each was last reported
 * @first: slot that each member's log begins with, from its last TRIMMED; 0:
 *         there was none, or it is old
 * @trimmed: when the last TRIMMED came
 * @started: when the transfer thread began
 * @stuck: times in a row that nobody was left to ask
 * @told: when that was last reported
 * @alone: times in a row that no member of this epoch knew more
 * @failed: members that were asked in vain since, by 1 << (id - 1)
 * @address: where the other agent is; NULL: where the kernel says
 * @link: on which @fd is connected
 * @place: where the other agent is; NULL: ask the kernel
 * @state_least: slot of the snapshot that is being looked for
 * @state_round: members that were asked for it in this round, by 1 << (id - 1)
 * @state_failed: one of them gave no proper answer
 * @state_asked: when the last one was asked
 * @state_pause: ns from then to the next round
 * @state_yielded: when a transfer of the log last gave way to that
 * @leap_due: when to try again to continue after a snapshot
 * @values: received in this transfer
 * @pause: ms until the next look whether this member is behind
 * @patience: ms to wait for a connection, or for bytes
 * @deadline: when everything must be finished, 0: no limit
 * @error: gets the reason of a failure, CLIENT_ERROR_SIZE bytes; NULL: it is
 *         logged
 * @buffer: for one frame, in either direction
 */
struct log_client {
	struct frame_party party;
	unsigned int failures[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t tells[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t first[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t trimmed;
	uint64_t started;
	unsigned int stuck;
	uint64_t told;
	unsigned int alone;
	uint64_t failed;
	struct kernel_learn learn;
	struct frame_way asks;
	struct frame_way answers;
	int fd;
	const union address *address;
	enum link link;
	const union address *place;
	uint64_t state_least;
	uint64_t state_round;
	bool state_failed;
	uint64_t state_asked;
	uint64_t state_pause;
	uint64_t state_yielded;
	uint64_t leap_due;
	uint64_t values;
	int pause;
	int patience;
	uint64_t deadline;
	char *error;
	uint8_t *buffer;
};

/* log_connection.c. The other side failed. Logged once a minute. Returns END_SOURCE. */
__attribute__((format(printf, 2, 3)))
enum end connection_fails(struct log_client *client, const char *format, ...);
/* Connect to learn.from, and greet it. Then always call connection_close(). */
enum end connection_open(struct log_client *client);
enum end connection_greet(struct log_client *client);
void connection_close(struct log_client *client);
/* Send the payload that is in the buffer. Receive a frame into the buffer. */
enum end connection_send(struct log_client *client, uint8_t type,
			 uint32_t length);
enum end connection_receive(struct log_client *client, struct frame *frame);

/*
 * sync/snapshot/fetch.c. Copy the newest snapshot of learn.from, which was greeted,
 * into the state directory, if it is at slot @least or later. @slot: of the
 * copy, 0: there is none.
 */
enum end snapshot_fetch(struct log_client *client, uint64_t least,
			uint64_t *slot);
/* If a consumer lacks values that are not on this disk, ask another member. */
enum end snapshot_look(struct log_client *client,
		       const struct kernel_learn_state *state);
/* Must a transfer of the log give way to snapshot_look() now? */
bool snapshot_interrupts(struct log_client *client);
/*
 * Nobody's log holds what this member lacks: go on after a snapshot. Not before
 * client->leap_due, nor before the consumers are known.
 */
enum end snapshot_leap(struct log_client *client,
		       const struct kernel_learn_state *state, uint64_t first);

#endif
