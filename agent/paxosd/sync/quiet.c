// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <sys/eventfd.h>
#include "runtime/wait.h"
#include "sync/quiet.h"
#include "sync/replica.h"

bool quiet_look(struct quiet *quiet, const struct group_state *state, uint64_t now)
{
	if (!quiet->since || state->commit != quiet->commit ||
	    state->n_consumers != quiet->consumers ||
	    state->applied != state->commit || state->halted ||
	    state->wait != PAXOS_NL_WAIT_NONE)
		*quiet = (struct quiet){
			.commit = state->commit,
			.consumers = state->n_consumers,
			.since = now,
		};
	return now - quiet->since >= QUIET_AFTER_NS;
}

int quiet_open(void)
{
	unsigned int i;

	for (i = 0; i < QUIET_THREADS; i++) {
		replica.stirred[i] = eventfd(0, EFD_CLOEXEC);
		if (replica.stirred[i] < 0)
			return -1;
	}
	return 0;
}

void quiet_wake(enum quiet_thread thread)
{
	if (eventfd_write(replica.stirred[thread], 1))
		abort();
}

void quiet_tell(bool quiet)
{
	const struct snapshots *snapshots = &replica.snapshots;
	unsigned int i;

	if (atomic_load(&snapshots->wanted) || atomic_load(&snapshots->fetched))
		quiet = false;
	if (!atomic_exchange(&replica.quiet, quiet) || quiet)
		return;
	for (i = 0; i < QUIET_THREADS; i++)
		quiet_wake(i);
}

bool quiet_wait(enum quiet_thread thread, int ms)
{
	struct pollfd stirred = { .fd = replica.stirred[thread], .events = POLLIN };
	const bool stops = agent_wait(&stirred, 1, ms);
	eventfd_t count;

	if (stirred.revents && eventfd_read(stirred.fd, &count))
		abort();
	return stops;
}
