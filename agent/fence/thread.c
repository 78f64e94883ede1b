// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "base/say.h"
#include "fence/lease.h"
#include "fence/thread.h"

#define LOOK_MS	 1000
#define POLLS	 (2 + 2 * FENCE_HOSTS)

/* A lease that is lost while nobody relies on it is replaced. */
static void look_after_lease(struct fence *fence)
{
	struct lease_state state;

	if (lease_state(&fence->store, &state) || state.armed ||
	    (fence->lease && state.lease == fence->lease && state.remaining))
		return;
	if (fence->lease)
		say_warning("this host's lease has ended, while it was not armed");
	if (!fence_renew(fence, &fence->store))
		say_notice("this host has a new lease");
}

static int take_mod(void *context, const struct store_pair *pair)
{
	*(uint64_t *)context = pair->mod;
	return 0;
}

/*
 * The kernel puts dlm/arm/LEASE, once a second, while it waits to be armed for a fenced
 * lock. It refuses to be disarmed until it has released the last one.
 */
static void follow_kernel(struct fence *fence)
{
	char key[FENCE_KEY_MAX], why[FENCE_WHY];
	uint64_t mod = 0;
	int result;

	snprintf(key, sizeof(key), PAXOS_KEYS_ARM "%" PRIu64, fence_lease(fence));
	store_get(&fence->store, key, false, take_mod, &mod);
	if (mod <= fence->rung) {
		if (fence->recorded && !fence->wanted)
			fence_change(fence, false);
		return;
	}
	fence->rung = mod;
	result = fence_change(fence, true);
	if (!result)
		return;
	fence_trouble(fence, why, sizeof(why));
	say_warning("cannot arm this host for a volume: %s", *why ? why : strerror(-result));
}

static void rest(struct fence *fence, int timeout)
{
	struct pollfd polls[POLLS] = {
		{ .fd = fence->wake, .events = POLLIN },
		{ .fd = store_fd(&fence->store), .events = POLLIN },
	};
	unsigned int i, n = 2;
	uint64_t count;

	for (i = 0; i < FENCE_HOSTS; i++) {
		const struct program *program = &fence->dead[i].program;

		if (!program->pid)
			continue;
		polls[n++] = (struct pollfd){ program->process, POLLIN, 0 };
		polls[n++] = (struct pollfd){ program->output, POLLIN, 0 };
	}
	poll(polls, n, timeout);
	if (polls[0].revents && read(fence->wake, &count, sizeof(count)) < 0)
		errno = 0;
	/* others may wait for what has just changed */
	if (store_changed(&fence->store) > 0)
		fence_tell(fence->news);
}

void *fence_run(void *context)
{
	struct fence *fence = context;

	while (!fence->ends) {
		pthread_mutex_lock(&fence->arming);
		look_after_lease(fence);
		follow_kernel(fence);
		/* if this fails, the next round does what is left */
		settle(fence, &fence->store);
		pthread_mutex_unlock(&fence->arming);
		evict_look(fence);
		rest(fence, dead_look(fence) ? 0 : LOOK_MS);
	}
	return NULL;
}
