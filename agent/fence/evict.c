// SPDX-License-Identifier: GPL-2.0
/* Closes this host's volumes once another cluster has taken over, whoever has opened them. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <systemd/sd-daemon.h>
#include "base/child.h"
#include "base/clock.h"
#include "base/say.h"
#include "fence/thread.h"

#define AGAIN_S		10
#define VOLUMES_MAX	64	/* at a time */
#define WORDS		4	/* before the names */

/*
 * This unit has a mount namespace of its own, so systemd has to run the unmount. The restart
 * makes a holder's paxos-volume@ a standby, which opens the volume again when it may.
 */
#define EACH(command) "for name; do " command " & done; wait"
#define CLOSE "paxosctl volume close --force -- \"$name\""
#define WITH_SYSTEMD EACH("systemd-run --quiet --collect --wait " CLOSE \
			  " && systemctl try-restart --no-block \"paxos-volume@$name.service\"")

struct held {
	uint64_t lease;
	unsigned int n;
	char names[VOLUMES_MAX][PAXOS_VOLUME_NAME_MAX + 1];
};

static int take_lock(void *context, const struct store_pair *pair)
{
	const char *name = pair->key + strlen(PAXOS_KEYS_VOLUME);
	struct held *held = context;
	char own[32];
	const size_t length = snprintf(own, sizeof(own), "lease=%" PRIu64 " ", held->lease);

	if (held->n < VOLUMES_MAX && pair->length >= length && !memcmp(pair->value, own, length) &&
	    !name[strspn(name, PAXOS_VOLUME_LETTERS)])
		snprintf(held->names[held->n++], sizeof(*held->names), "%s", name);
	return 0;
}

static void close_all(struct fence *fence, const struct held *held)
{
	const char *words[WORDS + VOLUMES_MAX + 1] = {
		"/bin/sh", "-c", sd_booted() > 0 ? WITH_SYSTEMD : EACH(CLOSE), "sh",
	};
	const struct child_setup setup = { .flags = CHILD_UNBLOCKED, .fds = { 0, 1, 2 } };

	for (unsigned int i = 0; i < held->n; i++) {
		say_warning("another cluster has taken over: closing the volume %s", held->names[i]);
		words[WORDS + i] = held->names[i];
	}
	fence->closer = child_spawn(&setup, words);
	if (fence->closer < 0) {
		say_error("cannot run /bin/sh: %m");
		fence->closer = 0;
	}
}

void evict_look(struct fence *fence)
{
	const time_t now = clock_s(CLOCK_MONOTONIC);
	struct held held = { .lease = fence->lease };
	struct inert inert;

	if (fence->closer && waitpid(fence->closer, NULL, WNOHANG))
		fence->closer = 0;
	if (fence->closer || !fence->recorded || now < fence->close_at ||
	    roster_read_inert(&inert, &fence->store, false) || !inert.cause ||
	    store_list(&fence->store, PAXOS_KEYS_VOLUME, false, take_lock, &held) || !held.n)
		return;
	fence->close_at = now + AGAIN_S;
	close_all(fence, &held);
}
