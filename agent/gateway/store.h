/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_STORE_H
#define _PAXOS_ETCD_STORE_H

/*
 * The group's store in the kernel, asked over one netlink socket without waiting:
 * any number of questions are under way, and each gets its answer through a
 * callback, in any order. Questions of one turn of the loop travel together.
 *
 * What certainly has not happened is tried again until the time of the question is
 * over. Writes whose outcome is unknown are not.
 */

#include <stdbool.h>
#include <stdint.h>
#include <libmnl/libmnl.h>
#include <linux/paxos_kv.h>

struct gateway;
struct group;
struct store;
struct store_call;

#define STORE_TIMEOUT	5000	/* ms, as etcd */

/**
 * struct store_answer - valid during the callback
 * @error: 0 or a negative errno. -ETIMEDOUT: the outcome is unknown, or there was no
 *         quorum for as long as the question could wait. -ENOTRECOVERABLE: this host
 *         cannot hold the store
 * @text: the kernel's words for it, or ""
 * @message: for attributes that are repeated
 * @attrs: by type
 */
struct store_answer {
	int error;
	const char *text;
	const struct nlmsghdr *message;
	const struct nlattr *attrs[PAXOS_KV_A_MAX + 1];
};

/**
 * struct store_call - a question, in memory of whoever asks, until it is answered
 * @cmd: PAXOS_KV_CMD_...
 * @read: may be asked again if its answer was lost
 * @past: it names a revision: -ESTALE if that was compacted
 * @write: adds the attributes but for the group, each time that it is sent
 * @part: takes each message of a dump; NULL: this is none
 * @done: takes the answer; @call may then be used again
 * The rest belongs to the store.
 */
struct store_call {
	uint8_t cmd;
	bool read;
	bool past;
	void (*write)(struct store_call *call, struct nlmsghdr *message);
	void (*part)(struct store_call *call, const struct store_answer *answer);
	void (*done)(struct store_call *call, const struct store_answer *answer);

	bool asked;
	int error;
	uint32_t seq;
	uint64_t until;
	struct store_call *next;
};

/* 0, or an exit status with a sentence in @error. */
int store_start(struct gateway *gateway, char *error, size_t size);
void store_stop(struct gateway *gateway);

/* Never calls @done before it returns. */
void store_ask(struct store *store, struct store_call *call);
/* Its answer is of no interest any more; nothing happens if it was not asked. */
void store_forget(struct store *store, struct store_call *call);
/* For @write, or all of it: PAXOS_KV_A_TIMEOUT, what is left of the question's time. */
void store_put_timeout(struct store_call *call, struct nlmsghdr *message);

/* The latest revision that any answer has named. */
uint64_t store_seen(const struct store *store);
/* The group, as it was within the last second. */
const struct group *store_group(struct store *store);

#endif
