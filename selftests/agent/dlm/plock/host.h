/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_PLOCK_HOST_H
#define _SELFTESTS_PLOCK_HOST_H

/*
 * A host whose kernel is played here: as fs/dlm/plock.c does, it hands out requests
 * for locks and takes the answers. The server is the real one, in a process of its
 * own in the host's network namespace, and may be killed at any time.
 */

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>
#include <linux/dlm_plock.h>
#include "dlm/plock/plock.h"

#define HOST_OPS	256
#define WHOLE		INT64_MAX

/**
 * struct op - a request, until its process has seen the answer
 * @info: with the answer, once it is @done
 * @number: counts what was sent
 * @used: by a process; if not, nobody waits for the answer
 */
struct op {
	struct dlm_plock_info info;
	uint64_t number;
	bool used;
	bool done;
};

/**
 * struct host - a host
 * @id: of the member; its namespace is paxos-ID
 * @life: since it was started
 * @kernel: the device, as the kernel has it
 * @device: the same, as the server has it
 * @control: to the server's process
 * @server: that process, or 0
 * @sent: how many requests
 * @ignored: answers that nobody waited for
 */
struct host {
	uint8_t id;
	uint64_t life;
	int kernel;
	int device;
	int control;
	pid_t server;
	uint64_t sent;
	uint64_t ignored;
	struct op ops[HOST_OPS];
};

/* Whatever goes wrong in these ends the program with a sentence. */
void host_begin(struct host *host, uint8_t id);
void host_end(struct host *host);
void host_start(struct host *host);
void host_kill(struct host *host);
/* Returns what plocks_members() does. */
int host_members(struct host *host, const char *name, uint32_t space,
		 const uint64_t lives[PLOCKS_HOSTS]);
void host_gone(struct host *host, uint32_t space);
/* The last revision of the store. */
uint64_t host_revision(struct host *host);

struct op *host_ask(struct host *host, const struct dlm_plock_info *info);
/* Take answers that are there. */
void host_hear(struct host *host);
/* The process was killed while it waits: Linux 6.1 tells the server so. */
void host_abandon(struct host *host, struct op *op);

__attribute__((noreturn, format(printf, 1, 2)))
void die(const char *format, ...);

#endif
