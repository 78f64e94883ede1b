// SPDX-License-Identifier: GPL-2.0
/* Undoes a stop that another host has caused. Only a person can know that it was wrong. */

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include "agent.h"
#include "kernel/group.h"
#include "membership/admission/heard.h"
#include "membership/succession/succeeded.h"
#include "offline/resume.h"
#include "offline/unit.h"
#include "open.h"

/**
 * struct stop - one reason for which a member may have stopped
 * @explain: if it applies, print why, and what resuming risks. The agent may still be running.
 *	@state is all zeros if the kernel has no group.
 * @undo: with the state directory locked. Until its last step, @explain must still apply.
 *	Returns 0, or -1 after saying why.
 */
struct stop {
	bool (*explain)(const struct group_state *state);
	int (*undo)(const struct group_state *state);
};

static bool copy_explain(const struct group_state *state)
{
	const unsigned int self = process.config.self;

	heard_load();
	if (membership.heard[self] || state->forgot)
		printf("Member %u has stopped, because another host knows of votes that this disk lacks.\n",
		       self);
	else if (!state->leader && (state->lacks || state->doubles))
		printf("Member %u has no leader, and stops other members, because it knows of votes that their disks lack.\n",
		       self);
	else
		return false;
	puts("Resume only if those votes came from copies of the hosts, and all copies are off now.\n"
	     "If a disk really went back in time, resuming can lose acknowledged writes.");
	return true;
}

/* The kernel's verdict, and what it has heard from the copies, end with its group. */
static int copy_undo(const struct group_state *state)
{
	const struct config *config = &process.config;
	const bool sync = config->durability == PAXOS_NL_DURABILITY_SYNC;

	heard_load();
	if ((sync && state_write(&storage.state, HEARD_RESUMED, "", 0)) || heard_forget())
		return say_failed("%s: cannot write: %s", config->state_directory, strerror(errno));
	/* Without a log, the group has the only copy of the votes. */
	if (!state->instance || !sync || !group_del_temporarily(&netlinks.attached, config))
		return 0;
	return say_failed("cannot delete group %u: %s", config->group, netlinks.attached.error);
}

static bool successor_explain(const struct group_state *state __attribute__((unused)))
{
	return succeeded_explain();
}

static int successor_undo(const struct group_state *state __attribute__((unused)))
{
	return succeeded_resume();
}

static const struct stop stops[] = {
	{ successor_explain, successor_undo },
	{ copy_explain, copy_undo },
};

#define STOPS (sizeof(stops) / sizeof(stops[0]))

/* Read the kernel's group, and open the state directory without its lock. */
static int look(struct group_state *state)
{
	const struct config *config = &process.config;
	int error;

	if (open_kernel())
		return -1;
	error = group_get(&netlinks.attached, config->group, state);
	if (error && error != -ENOENT)
		return say_failed("cannot read the state of group %u: %s", config->group,
				  netlinks.attached.error);
	if (error)
		*state = (struct group_state){ 0 };
	storage.state.directory = open(config->state_directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (storage.state.directory >= 0)
		return 0;
	return say_failed("%s: cannot open: %s", config->state_directory, strerror(errno));
}

int resume(const struct request *request)
{
	const unsigned int self = process.config.self;
	struct group_state state;
	unsigned int i, due = 0;

	if (look(&state))
		return -1;
	if (state.superseded)
		return say_failed("a later generation has taken the place of this host as member %u, which cannot be undone. Switch that host off, and run paxosctl rejoin -c %s",
				  self, agent.path);
	for (i = 0; i < STOPS; i++)
		due |= stops[i].explain(&state) << i;
	if (!due) {
		printf("no other host has stopped member %u: there is nothing to undo\n", self);
		/* An earlier run may have been interrupted just before this. */
		if (state_has(&storage.state, SUCCEEDED_FILE))
			return unit_enable();
		return state_has(&storage.state, HEARD_RESUMED) ? unit_enable() : 0;
	}
	state_close(&storage.state);
	if (request_consent(request) || unit_stop() || open_directory())
		return -1;
	for (i = 0; i < STOPS; i++)
		if (due >> i & 1 && stops[i].undo(&state))
			return -1;
	state_close(&storage.state);
	if (unit_enable())
		return -1;
	printf("member %u resumes%s\n", self, unit_exists() ? "" : " when you start its agent");
	return 0;
}
