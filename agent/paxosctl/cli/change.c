// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <time.h>
#include "change.h"
#include "names.h"
#include "view.h"

#define LOOK_EVERY_MS	100

void change_nap(void)
{
	const struct timespec time = { .tv_nsec = LOOK_EVERY_MS * 1000000 };

	nanosleep(&time, NULL);
}

int change_begin(struct asking *asking, const struct arguments *arguments)
{
	asking->arguments = arguments;
	if (argument_timeout(arguments, &asking->timeout))
		return -1;
	asking->kernel = view_open(arguments, &asking->group);
	return asking->kernel ? 0 : -1;
}

void change_settle(const struct asking *asking, uint64_t epoch)
{
	uint64_t end = now_ms() + asking->timeout;
	struct group_state state;

	while (now_ms() < end) {
		if (view_get(asking->kernel, asking->group, &state) ||
		    (state.epoch >= epoch && state.leader))
			return;
		change_nap();
	}
}

void change_json(const struct change *change)
{
	json_put_string("outcome", name_outcome(change->outcome));
	json_maybe("slot", change->slot);
	json_maybe("epoch", change->epoch);
	json_maybe("elapsed_ns", change->elapsed);
}

static bool lacks_quorum(const struct asking *asking)
{
	struct group_state state;

	return !view_get(asking->kernel, asking->group, &state) &&
	       standing_no_quorum(&state);
}

int change_refused(const struct asking *asking)
{
	int error = kernel_failure(asking->kernel)->error;
	int result = view_complain(asking->arguments, asking->kernel,
				   asking->group);

	return error == EHOSTDOWN ||
	       ((error == ENOLINK || error == EREMOTE) && lacks_quorum(asking)) ?
	       EXIT_NO_QUORUM : result;
}

int change_missed(const struct asking *asking, const struct change *change)
{
	if (change->outcome == PAXOS_NL_OUTCOME_CHOSEN)
		wrong(asking->arguments,
		      "a concurrent change came first: this one was not made");
	else if (change->outcome == PAXOS_NL_OUTCOME_UNKNOWN)
		wrong(asking->arguments, "unknown: no answer in time, the change may still be made. Check paxosctl status");
	else
		wrong(asking->arguments, "the change was not made, and never will be: the leader lost its leadership or its quorum");
	return lacks_quorum(asking) ? EXIT_NO_QUORUM : EXIT_ERROR;
}
