/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RUNTIME_PROCESS_H
#define _PAXOSD_RUNTIME_PROCESS_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include "base/say.h"
#include "member/config.h"

/**
 * struct process - the settings, and how the threads end
 * @config: does not change, except for what config_take() copies: only the
 *          heart thread reads that once it runs
 * @filed: what the file says; @config differs if this host got another id
 * @key_lock: other threads read the keys and Encryption in @config with it
 * @interval: Interval, in ms
 * @transfer_rate: TransferRate, 0: not set
 * @standby: the member may not run: see standby.h
 * @stop: an eventfd that tells all threads to end
 * @failed: an eventfd that tells main that a thread has failed
 * @has_failed: a thread has failed
 * @refuses: it is useless to start again until a person has fixed something
 */
struct process {
	struct config config;
	struct config filed;
	pthread_mutex_t key_lock;
	_Atomic uint32_t interval;
	_Atomic uint32_t transfer_rate;
	bool standby;
	int stop;
	int failed;
	atomic_bool has_failed;
	bool refuses;
};

extern struct process process;

/* Monotonic time in nanoseconds. */
uint64_t agent_now(void);
/* End the agent and say why. Only the first call prints its sentence. Returns -1. */
__attribute__((format(printf, 2, 3)))
int agent_fail_as(struct say_about about, const char *format, ...);
#define agent_fail(...) \
	agent_fail_as(SAY(.event = SAY_PLAIN), __VA_ARGS__)
/* Starting again is useless: see @refuses. Returns -1. */
static inline int agent_refuse(void)
{
	process.refuses = true;
	return -1;
}

/* Name the calling thread, and let the disk and heart threads go first. */
void agent_lower_priority(const char *name);
/* Only for the disk: a transfer must outrun the clients, even if they saturate the CPUs. */
void agent_lower_io_priority(const char *name);

#endif
