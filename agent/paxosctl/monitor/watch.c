// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>
#include <time.h>
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/log/log.h"
#include "status.h"
#include "watch.h"

const struct option_spec watch_options[] = {
	{ "group", 'g', "GROUP", "this group only" },
	{ "log", 'l', NULL, "also print the values that are chosen" },
	OPTION_END
};

/* An event has some of the attributes of a group's state, and one member at most. */
static unsigned int member_of(const struct group_state *event)
{
	return event->n_members ? event->members[0].id : 0;
}

int event_words(struct nlmsghdr *message, char text[EVENT_SIZE])
{
	char word[DURATION_SIZE > BALLOT_SIZE ? DURATION_SIZE : BALLOT_SIZE];
	struct group_state event;
	unsigned int member, needed;

	group_decode(&event, message);
	if (!event.has[PAXOS_A_EVENT])
		return -1;
	member = member_of(&event);
	needed = event.numbers[PAXOS_A_NEEDED];
	switch (event.numbers[PAXOS_A_EVENT]) {
	case PAXOS_NL_EVENT_LEADER:
		print_ballot(word, event.numbers[PAXOS_A_BALLOT]);
		if (event.leader)
			snprintf(text, EVENT_SIZE, "leader %u, ballot %s",
				 event.leader, word);
		else
			snprintf(text, EVENT_SIZE, "no leader, ballot %s",
				 word);
		break;
	case PAXOS_NL_EVENT_QUORUM_LOST:
		snprintf(text, EVENT_SIZE, "quorum lost: %u up, %u needed",
			 event.up, needed);
		break;
	case PAXOS_NL_EVENT_QUORUM_REGAINED:
		snprintf(text, EVENT_SIZE, "quorum regained: %u up, %u needed",
			 event.up, needed);
		break;
	case PAXOS_NL_EVENT_MEMBER_UP:
		snprintf(text, EVENT_SIZE, "member %u up", member);
		break;
	case PAXOS_NL_EVENT_MEMBER_DOWN:
		snprintf(text, EVENT_SIZE, "member %u down", member);
		break;
	case PAXOS_NL_EVENT_AGENT_ATTACHED:
		snprintf(text, EVENT_SIZE, "the agent attached");
		break;
	case PAXOS_NL_EVENT_AGENT_DETACHED:
		snprintf(text, EVENT_SIZE,
			 "the agent detached; this member cannot vote");
		break;
	case PAXOS_NL_EVENT_STALLED:
		snprintf(text, EVENT_SIZE,
			 "the disk stalls: the oldest record has waited %s",
			 print_duration(word, event.stalled * 1000000ULL));
		break;
	case PAXOS_NL_EVENT_RESUMED:
		snprintf(text, EVENT_SIZE, "the disk resumed");
		break;
	case PAXOS_NL_EVENT_BEHIND:
		snprintf(text, EVENT_SIZE,
			 "behind: the others no longer hold slot %" PRIu64,
			 event.numbers[PAXOS_A_SLOT]);
		break;
	case PAXOS_NL_EVENT_EPOCH:
		snprintf(text, EVENT_SIZE, "epoch %u, after slot %" PRIu64,
			 event.epoch,
			 event.numbers[PAXOS_A_SLOT]);
		break;
	case PAXOS_NL_EVENT_SPACE:
		snprintf(text, EVENT_SIZE,
			 "the log nears its limit: when it is full, slots up to %" PRIu64
			 " will be deleted, and member %" PRIu64 " does not have them",
			 event.numbers[PAXOS_A_SPACE_GOES],
			 event.numbers[PAXOS_A_SPACE_HELD]);
		break;
	case PAXOS_NL_EVENT_DIVERGED:
		snprintf(text, EVENT_SIZE, "divergence at slot %" PRIu64
			 ": members %u and %u differ",
			 event.numbers[PAXOS_A_SLOT],
			 MIN(event.self, member), MAX(event.self, member));
		break;
	case PAXOS_NL_EVENT_HALTED:
		snprintf(text, EVENT_SIZE,
			 event.numbers[PAXOS_A_HALTED] ?
			 "this log differs from a majority's: nothing is applied here" :
			 "values are applied here again");
		break;
	case PAXOS_NL_EVENT_CONVERGED:
		snprintf(text, EVENT_SIZE, "no member differs any more");
		break;
	case PAXOS_NL_EVENT_FORGOT:
		snprintf(text, EVENT_SIZE,
			 "the disk of member %u went back in time: it no longer votes",
			 member);
		break;
	case PAXOS_NL_EVENT_DOUBLE:
		snprintf(text, EVENT_SIZE,
			 "two hosts take part as member %u: neither votes any more",
			 member);
		break;
	case PAXOS_NL_EVENT_GROUP_DELETED:
		snprintf(text, EVENT_SIZE, "deleted");
		break;
	default:
		snprintf(text, EVENT_SIZE, "event %u, unknown to this paxosctl",
			 (unsigned int)event.numbers[PAXOS_A_EVENT]);
	}
	return 0;
}

static void json_if_reported(const char *name, const struct group_state *event, int type)
{
	if (event->has[type])
		json_number(name, event->numbers[type]);
}

static void json_event(const struct group_state *event, const struct timespec *now)
{
	char ballot[BALLOT_SIZE];

	json_put_object(NULL);
	json_number("time_ms", now->tv_sec * 1000ULL + now->tv_nsec / 1000000);
	json_number("group", event->id);
	json_put_string("event", name_event(event->numbers[PAXOS_A_EVENT]));
	json_if_reported("leader", event, PAXOS_A_LEADER);
	if (event->has[PAXOS_A_BALLOT])
		json_put_string("ballot", print_ballot(ballot, event->ballot));
	json_if_reported("epoch", event, PAXOS_A_EPOCH);
	json_if_reported("slot", event, PAXOS_A_SLOT);
	json_if_reported("up", event, PAXOS_A_UP);
	json_if_reported("needed", event, PAXOS_A_NEEDED);
	json_if_reported("stalled_ms", event, PAXOS_A_STALLED);
	if (member_of(event))
		json_number("member", member_of(event));
	json_if_reported("self", event, PAXOS_A_SELF);
	if (event->has[PAXOS_A_HALTED])
		json_bool("halted", event->halted);
	if (event->has[PAXOS_A_SPACE_GOES])
		status_json_space(event);
	json_end();
}

static void print_time(const struct timespec *now)
{
	char text[16];
	struct tm tm;

	localtime_r(&now->tv_sec, &tm);
	strftime(text, sizeof(text), "%T", &tm);
	print("%s.%03ld  ", text, now->tv_nsec / 1000000);
}

static int take_event(struct nlmsghdr *message, void *arg)
{
	struct genlmsghdr *header = nlmsg_data(message);
	const uint64_t *wanted = arg;
	char text[EVENT_SIZE];
	struct timespec now;
	struct entry entry;
	struct group_state event;

	group_decode(&event, message);
	if (!event.id || (*wanted && *wanted != event.id))
		return 0;
	clock_gettime(CLOCK_REALTIME, &now);
	if (header->cmd == PAXOS_CMD_CHOSEN && !entry_parse(message, &entry)) {
		if (print_json) {
			entry_print_json(&entry);
		} else {
			print_time(&now);
			print("group %u: slot ", event.id);
			entry_print(&entry);
		}
	} else if (header->cmd == PAXOS_CMD_EVENT &&
		   !event_words(message, text)) {
		if (print_json) {
			json_event(&event, &now);
		} else {
			print_time(&now);
			print("group %u: %s\n", event.id, text);
		}
	}
	return 0;
}

int run_watch(const struct arguments *arguments)
{
	struct kernel *kernel;
	uint64_t group = 0;

	if (argument_number(arguments, "group", 1, UINT32_MAX, &group))
		return EXIT_ERROR;
	kernel = view_listen(arguments, PAXOS_MCGRP_EVENTS);
	if (!kernel)
		return EXIT_ERROR;
	if (argument(arguments, "log") && kernel_join(kernel, PAXOS_MCGRP_LOG)) {
		view_complain(arguments, kernel, 0);
		kernel_close(kernel);
		return EXIT_ERROR;
	}
	while (!print_flush()) {
		if (!kernel_listen(kernel, -1, take_event, &group))
			continue;
		if (kernel_failure(kernel)->error != ENOBUFS) {
			view_complain(arguments, kernel, 0);
			break;
		}
		complain("events came faster than they could be read: some are missing here");
	}
	kernel_close(kernel);
	return EXIT_ERROR;
}
