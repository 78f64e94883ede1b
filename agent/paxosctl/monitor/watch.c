// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/log/log.h"
#include "watch.h"

const struct option_spec watch_options[] = {
	{ "group", 'g', "GROUP", "this group only" },
	{ "log", 'l', NULL, "also print the values that are chosen" },
	OPTION_END
};

static unsigned int member_of(struct nlattr *nest)
{
	struct nlattr *attrs[PAXOS_A_MEMBER_MAX + 1];

	if (!nest || nla_parse_nested(attrs, PAXOS_A_MEMBER_MAX, nest, NULL))
		return 0;
	return kernel_number(attrs[PAXOS_A_MEMBER_ID]).value;
}

int event_words(struct nlmsghdr *message, char text[EVENT_SIZE])
{
	struct nlattr *attrs[PAXOS_A_MAX + 1];
	unsigned int leader, member, self, up, needed;
	uint64_t stalled;
	char word[DURATION_SIZE > BALLOT_SIZE ? DURATION_SIZE : BALLOT_SIZE];

	if (kernel_parse(message, attrs) || !attrs[PAXOS_A_EVENT])
		return -1;
	leader = kernel_number(attrs[PAXOS_A_LEADER]).value;
	member = member_of(attrs[PAXOS_A_MEMBER]);
	up = kernel_number(attrs[PAXOS_A_UP]).value;
	needed = kernel_number(attrs[PAXOS_A_NEEDED]).value;
	switch (kernel_number(attrs[PAXOS_A_EVENT]).value) {
	case PAXOS_NL_EVENT_LEADER:
		print_ballot(word, kernel_number(attrs[PAXOS_A_BALLOT]).value);
		if (leader)
			snprintf(text, EVENT_SIZE, "leader %u, ballot %s",
				 leader, word);
		else
			snprintf(text, EVENT_SIZE, "no leader, ballot %s",
				 word);
		break;
	case PAXOS_NL_EVENT_QUORUM_LOST:
		snprintf(text, EVENT_SIZE, "quorum lost: %u up, %u needed",
			 up, needed);
		break;
	case PAXOS_NL_EVENT_QUORUM_REGAINED:
		snprintf(text, EVENT_SIZE, "quorum regained: %u up, %u needed",
			 up, needed);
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
		stalled = kernel_number(attrs[PAXOS_A_STALLED]).value;
		snprintf(text, EVENT_SIZE,
			 "the disk stalls: the oldest record has waited %s",
			 print_duration(word, stalled * 1000000));
		break;
	case PAXOS_NL_EVENT_RESUMED:
		snprintf(text, EVENT_SIZE, "the disk resumed");
		break;
	case PAXOS_NL_EVENT_BEHIND:
		snprintf(text, EVENT_SIZE,
			 "behind: the others no longer hold slot %" PRIu64,
			 kernel_number(attrs[PAXOS_A_SLOT]).value);
		break;
	case PAXOS_NL_EVENT_EPOCH:
		snprintf(text, EVENT_SIZE, "epoch %u, after slot %" PRIu64,
			 (unsigned int)kernel_number(attrs[PAXOS_A_EPOCH]).value,
			 kernel_number(attrs[PAXOS_A_SLOT]).value);
		break;
	case PAXOS_NL_EVENT_SPACE:
		snprintf(text, EVENT_SIZE,
			 "the log nears its limit: when it is full, slots up to %" PRIu64
			 " will be deleted, and member %" PRIu64 " does not have them",
			 kernel_number(attrs[PAXOS_A_SPACE_GOES]).value,
			 kernel_number(attrs[PAXOS_A_SPACE_HELD]).value);
		break;
	case PAXOS_NL_EVENT_DIVERGED:
		self = kernel_number(attrs[PAXOS_A_SELF]).value;
		snprintf(text, EVENT_SIZE, "divergence at slot %" PRIu64
			 ": members %u and %u differ",
			 kernel_number(attrs[PAXOS_A_SLOT]).value,
			 self < member ? self : member,
			 self < member ? member : self);
		break;
	case PAXOS_NL_EVENT_HALTED:
		snprintf(text, EVENT_SIZE,
			 kernel_number(attrs[PAXOS_A_HALTED]).value ?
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
			 (unsigned int)kernel_number(attrs[PAXOS_A_EVENT]).value);
	}
	return 0;
}

static void json_event(struct nlattr **attrs, const struct timespec *now)
{
	char ballot[BALLOT_SIZE];
	unsigned int member = member_of(attrs[PAXOS_A_MEMBER]);

	json_put_object(NULL);
	json_number("time_ms", now->tv_sec * 1000ULL + now->tv_nsec / 1000000);
	json_maybe("group", kernel_number(attrs[PAXOS_A_GROUP]));
	json_put_string("event", name_event(kernel_number(attrs[PAXOS_A_EVENT]).value));
	if (attrs[PAXOS_A_LEADER])
		json_number("leader", kernel_number(attrs[PAXOS_A_LEADER]).value);
	if (attrs[PAXOS_A_BALLOT])
		json_put_string("ballot",
				print_ballot(ballot,
					     kernel_number(attrs[PAXOS_A_BALLOT]).value));
	if (attrs[PAXOS_A_EPOCH])
		json_number("epoch", kernel_number(attrs[PAXOS_A_EPOCH]).value);
	if (attrs[PAXOS_A_SLOT])
		json_number("slot", kernel_number(attrs[PAXOS_A_SLOT]).value);
	if (attrs[PAXOS_A_UP])
		json_number("up", kernel_number(attrs[PAXOS_A_UP]).value);
	if (attrs[PAXOS_A_NEEDED])
		json_number("needed", kernel_number(attrs[PAXOS_A_NEEDED]).value);
	if (attrs[PAXOS_A_STALLED])
		json_number("stalled_ms", kernel_number(attrs[PAXOS_A_STALLED]).value);
	if (member)
		json_number("member", member);
	if (attrs[PAXOS_A_SELF])
		json_number("self", kernel_number(attrs[PAXOS_A_SELF]).value);
	if (attrs[PAXOS_A_HALTED])
		json_bool("halted", kernel_number(attrs[PAXOS_A_HALTED]).value);
	if (attrs[PAXOS_A_SPACE_GOES]) {
		json_maybe("log_bytes", kernel_number(attrs[PAXOS_A_SPACE_USED]));
		json_maybe("log_space", kernel_number(attrs[PAXOS_A_SPACE]));
		json_maybe("log_first", kernel_number(attrs[PAXOS_A_SPACE_FIRST]));
		json_maybe("log_goes", kernel_number(attrs[PAXOS_A_SPACE_GOES]));
		json_maybe("log_held_by", kernel_number(attrs[PAXOS_A_SPACE_HELD]));
	}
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
	struct nlattr *attrs[PAXOS_A_MAX + 1];
	struct genlmsghdr *header = nlmsg_data(message);
	const uint64_t *wanted = arg;
	char text[EVENT_SIZE];
	struct timespec now;
	struct entry entry;
	uint32_t group;

	if (kernel_parse(message, attrs) || !attrs[PAXOS_A_GROUP])
		return 0;
	group = kernel_number(attrs[PAXOS_A_GROUP]).value;
	if (*wanted && *wanted != group)
		return 0;
	clock_gettime(CLOCK_REALTIME, &now);
	if (header->cmd == PAXOS_CMD_CHOSEN && !entry_parse(message, &entry)) {
		if (print_json) {
			entry_print_json(&entry);
		} else {
			print_time(&now);
			print("group %u: slot ", group);
			entry_print(&entry);
		}
	} else if (header->cmd == PAXOS_CMD_EVENT &&
		   !event_words(message, text)) {
		if (print_json) {
			json_event(attrs, &now);
		} else {
			print_time(&now);
			print("group %u: %s\n", group, text);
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
