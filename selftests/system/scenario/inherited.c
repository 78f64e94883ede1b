// SPDX-License-Identifier: GPL-2.0
/* What a client that knew the former cluster meets after a restore or a recovery. */

#include <inttypes.h>
#include <stdlib.h>
#include "scenario.h"

#define CHOSEN	"9223372036854775815"	/* --id 7 */
#define ENDED	"no such lease"

static uint64_t number_of(const struct process *process)
{
	CHECK(!process->status);
	return strtoull(strpbrk(process->out.text, "123456789"), NULL, 10);
}

static unsigned int renewers;
static bool renewing;

/* So some renewal reaches each host before that has applied the new cluster's first entry. */
static void renew_continuously(void *context)
{
	struct node *node = context;

	for (; renewing; task_sleep(20 * MILLISECOND))
		if (node->host->kernel)
			look(node, "paxosctl kv lease keep -t 3s " CHOSEN);
	renewers--;
}

static void holders_are_told(bool (*runbook)(struct step *step))
{
	uint64_t lease, seen;
	struct node *node;

	found(2, "");
	lease = number_of(run(NULL, NODE(1), "paxosctl kv lease grant 600s"));
	ON(1, "paxosctl kv lease grant --id 7 600s");
	ON(1, "paxosctl kv put --lease %" PRIu64 " held value", lease);
	CHECK(runbook_back_up(&calm));
	seen = number_of(run(NULL, NODE(1), "paxosctl -j kv put primary db2"));
	renewing = true;
	for_each_member(node) {
		renewers++;
		task_start(NULL, renew_continuously, node);
	}
	CHECK(runbook(&calm));
	renewing = false;
	UNTIL(!renewers);
	for_each_member(node) {
		const unsigned int host = NUMBER(node);

		REFUSED(1, ENDED, host, "paxosctl kv lease keep " CHOSEN);
		REFUSED(1, ENDED, host, "paxosctl kv lease keep %" PRIu64, lease);
		REFUSED(1, ENDED, host, "paxosctl kv put --lease " CHOSEN " new value");
		REFUSED(1, ENDED, host, "paxosctl kv put --lease %" PRIu64 " new value", lease);
		REFUSED(1, "compacted", host, "paxosctl kv watch primary --from %" PRIu64, seen + 1);
		ON(host, "paxosctl kv get held");
	}
}

SCENARIO(no_lease_or_watch_goes_on_after_a_restore)
{
	holders_are_told(runbook_restore);
}

SCENARIO(nor_after_a_recovery)
{
	holders_are_told(runbook_recover);
}

/* It cannot know yet that the lease is a new one. */
SCENARIO(a_host_that_has_just_booted_renews_only_new_leases)
{
	struct process *put;
	uint64_t old, new;
	char *command;

	found(3, "");
	old = number_of(run(NULL, NODE(1), "paxosctl kv lease grant 30s"));
	ON(1, "paxosctl kv put --lease %" PRIu64 " held value", old);
	power_off(2);
	ON(1, "paxosctl kv put --reserved dlm/history/start restore");
	new = number_of(run(NULL, NODE(1), "paxosctl kv lease grant 600s"));
	ON(1, "paxosctl kv lease grant --id 7 600s");
	power_on(2);
	UNTIL(is(2, "phase", "follower"));
	REFUSED(1, ENDED, 2, "paxosctl kv lease keep %" PRIu64, old);
	ON(2, "paxosctl kv lease keep " CHOSEN);
	power_off(2);
	power_on(2);
	UNTIL(is(2, "phase", "follower"));
	/* Its value takes several fragments. */
	CHECK(asprintf(&command, "paxosctl kv put --lease %" PRIu64 " new %050000u", new, 0) > 0);
	put = command_start(NODE(2), command);
	free(command);
	CHECK(process_wait(put, PATIENCE) && !put->status);
	UNTIL(look(NODE(1), "paxosctl kv get held")->status);
	ON(1, "paxosctl kv get new");
}
