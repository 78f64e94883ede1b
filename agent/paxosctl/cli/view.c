// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "lib/borrow.h"
#include "view.h"

int view_parse(struct nlmsghdr *message, struct group_state *state)
{
	group_decode(state, message);
	for (unsigned int i = 0; i < state->n_consumers; i++)
		if (!state->consumers[i].name[0])
			return -1;
	return state->id ? 0 : -1;
}

static int take_view(struct nlmsghdr *message, void *arg)
{
	return view_parse(message, arg);
}

int view_get(struct kernel *kernel, uint32_t group, struct group_state *state)
{
	struct nl_msg *request = kernel_request(kernel, PAXOS_CMD_GROUP_GET, group);

	return kernel_call(kernel, request, REPLY_ONE, take_view, state);
}

static int take_views(struct nlmsghdr *message, void *arg)
{
	struct views *views = arg;

	views->views = reallocarray(views->views, views->n + 1,
				    sizeof(*views->views));
	if (!views->views)
		abort();
	views->views[views->n] = (struct group_view){ 0 };
	return view_parse(message, &views->views[views->n++].state);
}

int views_get(struct kernel *kernel, struct views *views)
{
	struct nl_msg *request;
	int tries, result = -1;

	views->views = NULL;
	for (tries = 0; tries < 10 && result; tries++) {
		views->n = 0;
		request = kernel_request(kernel, PAXOS_CMD_GROUP_GET, 0);
		result = kernel_call(kernel, request, REPLY_DUMP, take_views,
				     views);
		if (result && kernel_failure(kernel)->error != EINTR)
			break;
	}
	if (result)
		views_free(views);
	return result;
}

void views_free(struct views *views)
{
	free(views->views);
	views->views = NULL;
	views->n = 0;
}

bool view_peek(uint32_t group, struct group_state *state)
{
	struct kernel *kernel = kernel_open();
	const bool found = kernel && !view_get(kernel, group, state);

	kernel_close(kernel);
	return found;
}

struct views views_peek(void)
{
	struct kernel *kernel = kernel_open();
	struct views views = { 0 };

	if (kernel)
		views_get(kernel, &views);
	kernel_close(kernel);
	return views;
}

/*
 * Other members may hear a leader, as in a chain of hosts. And only the agents'
 * configurations say whether they may elect one.
 */
static const char *next_leader(const struct group_state *state)
{
	if (state->agent)
		return "the agents elect one once a quorum has lost contact with the leader, unless they have Election = no";
	return "no agent elects one here; use paxosctl campaign to make this member the leader";
}

/* The member answers, but not what is larger than a heartbeat. */
static bool carries_no_values(const struct group_member *member)
{
	return member->numbers[PAXOS_A_MEMBER_NARROW] && !member->has[PAXOS_A_MEMBER_PATH];
}

static void say_path(const struct group_state *state, char *reason)
{
	const struct group_member *member;
	unsigned int i, n = 0;
	char ids[256];
	size_t at = 0;

	for (i = 0; i < state->n_members && at < sizeof(ids); i++) {
		member = &state->members[i];
		if (carries_no_values(member))
			at += snprintf(ids + at, sizeof(ids) - at, "%s%u",
				       n++ ? ", " : "", member->id);
	}
	snprintf(reason, VIEW_REASON_SIZE,
		 "member%s %s answer%s small datagrams, but none of 512 bytes, so values do not arrive: look for a firewall or an MTU below 576 on the way",
		 n > 1 ? "s" : "", n ? ids : "?", n > 1 ? "" : "s");
}

bool view_lost_link(const struct group_member *member, char text[VIEW_REASON_SIZE])
{
	const unsigned int link = member->links_up == 1 ? 2 : member->links_up == 2 ? 1 : 0;
	char name[ADDRESS_NAME_SIZE];

	if (link)
		snprintf(text, VIEW_REASON_SIZE, "link %u to member %u (%s) is down", link,
			 member->id, view_address(member, link, name));
	return link;
}

const char *view_address(const struct group_member *member, unsigned int link,
			 char name[ADDRESS_NAME_SIZE])
{
	const union address *address = link == 1 ? &member->address : &member->second;

	return address->any.sa_family ? address_name(address, name) : "";
}

/* List the members that have the attribute @type. */
static unsigned int list_foreign(const struct group_state *state, int type, char ids[256])
{
	unsigned int i, n = 0;
	size_t at = 0;

	for (i = 0; i < state->n_members && at < 256; i++)
		if (state->members[i].has[type])
			at += snprintf(ids + at, 256 - at, "%s%u",
				       n++ ? ", " : "", state->members[i].id);
	return n;
}

/* Anybody can fake another key, so this is only likely. */
const char *view_other_key(const struct group_state *state,
			   char text[VIEW_REASON_SIZE])
{
	unsigned int n;
	char ids[256];

	text[0] = '\0';
	n = list_foreign(state, PAXOS_A_MEMBER_OTHER_KEY, ids);
	if (n) {
		snprintf(text, VIEW_REASON_SIZE,
			 "member%s %s may have another Key or Cluster than this host: make them the same in all configurations, then restart the agents whose configuration you changed",
			 n > 1 ? "s" : "", ids);
		return text;
	}
	n = list_foreign(state, PAXOS_A_MEMBER_OTHER_MODE, ids);
	if (n)
		snprintf(text, VIEW_REASON_SIZE,
			 "member%s %s may have another Encryption than this host: make it the same in all configurations, then restart the agents whose configuration you changed",
			 n > 1 ? "s" : "", ids);
	return text;
}

static void say_reason(const struct group_state *state, char *reason)
{
	char quorum[96], stalled[DURATION_SIZE];

	snprintf(quorum, sizeof(quorum), "no quorum: %u of %u, %u needed",
		 state->up, view_voters(state),
		 standing_needed(state));
	reason[0] = '\0';
	switch (state->wait) {
	case PAXOS_NL_WAIT_NONE:
		if (standing_no_quorum(state))
			snprintf(reason, VIEW_REASON_SIZE, "%s", quorum);
		else if (standing_leader_is_down(state))
			snprintf(reason, VIEW_REASON_SIZE,
				 "leader %u is not heard: %s", state->leader,
				 next_leader(state));
		break;
	case PAXOS_NL_WAIT_AGENT:
		if (state->has[PAXOS_A_DISK_ERROR])
			snprintf(reason, VIEW_REASON_SIZE,
				 "no agent is attached, because the disk of member %u fails (%s): check df and dmesg, then run paxosd",
				 state->self, strerror(state->numbers[PAXOS_A_DISK_ERROR]));
		else
			snprintf(reason, VIEW_REASON_SIZE,
				 "no agent is attached, so this member cannot vote: run paxosd");
		break;
	case PAXOS_NL_WAIT_START:
		snprintf(reason, VIEW_REASON_SIZE,
			 state->durability == PAXOS_NL_DURABILITY_SYNC ?
			 "the agent has not restored and started the group yet" :
			 "not started: run paxosd, or paxosctl start if this member id has never voted");
		break;
	case PAXOS_NL_WAIT_LEADER:
		if (standing_no_quorum(state) && state->agent)
			snprintf(reason, VIEW_REASON_SIZE,
				 "%s; no leader is known", quorum);
		else if (standing_no_quorum(state))
			/*
			 * Without agents, followers have no reason to send
			 * anything.
			 */
			snprintf(reason, VIEW_REASON_SIZE,
				 "no leader is known here, %u of %u heard, %u needed: %s",
				 state->up, view_voters(state), standing_needed(state),
				 next_leader(state));
		else
			snprintf(reason, VIEW_REASON_SIZE,
				 "no leader is known here: %s",
				 next_leader(state));
		break;
	case PAXOS_NL_WAIT_QUORUM:
		/* Heard, but they do not answer: one direction may be cut. */
		if (state->up < standing_needed(state))
			snprintf(reason, VIEW_REASON_SIZE, "%s", quorum);
		else
			snprintf(reason, VIEW_REASON_SIZE,
				 "no quorum answers, though %u of %u are heard: is a link cut in one direction?",
				 state->up, view_voters(state));
		break;
	case PAXOS_NL_WAIT_PROMISES:
		snprintf(reason, VIEW_REASON_SIZE,
			 standing_no_quorum(state) ? "%s" : "promises from a quorum",
			 quorum);
		break;
	case PAXOS_NL_WAIT_DISK:
		snprintf(reason, VIEW_REASON_SIZE,
			 "the disk: the oldest record has waited %s",
			 print_duration(stalled,
					state->numbers[PAXOS_A_STALLED] * 1000000));
		break;
	case PAXOS_NL_WAIT_BEHIND:
		if (state->has[PAXOS_A_TRIMMED]) {
			snprintf(reason, VIEW_REASON_SIZE,
				 "behind: this member lacks slot %" PRIu64
				 ", and the others' logs begin at slot %" PRIu64
				 "; replace it: paxosctl member replace %u NEW ADDRESS, on another host",
				 state->commit + 1, state->numbers[PAXOS_A_TRIMMED],
				 state->self);
			break;
		}
		snprintf(reason, VIEW_REASON_SIZE,
			 state->durability == PAXOS_NL_DURABILITY_SYNC ?
			 "behind: the others' kernels no longer hold what this member lacks; the agents transfer it from a log" :
			 "behind: the others no longer hold what this member lacks, and with Durability = memory there is no log: replace it under a new id");
		break;
	case PAXOS_NL_WAIT_MEMBER:
	case PAXOS_NL_WAIT_WITNESS:
		view_say_standing(state, reason);
		break;
	case PAXOS_NL_WAIT_MEMORY:
		snprintf(reason, VIEW_REASON_SIZE,
			 "this member has lost its memory and its votes, so it cannot vote. With AutoReplace it returns by itself; otherwise run paxosd setup on this host, and start its agent");
		break;
	case PAXOS_NL_WAIT_FORGOT:
		snprintf(reason, VIEW_REASON_SIZE,
			 "the disk of this member went back in time, or a copy of another host has run ahead: that host knows of record %" PRIu64
			 ", which this disk lacks. If a copy was running, switch it off and run paxosctl resume on every host; otherwise see OLDER COPIES in paxosd(8), and run paxosctl rejoin",
			 state->forgot);
		break;
	case PAXOS_NL_WAIT_DOUBLE:
		snprintf(reason, VIEW_REASON_SIZE,
			 "another host takes part as member %u, so this one has stopped voting. Switch the copy off and, unless AutoReplace brings the original back, run paxosctl rejoin there, or paxosctl resume on every host if there is no quorum",
			 state->self);
		break;
	case PAXOS_NL_WAIT_PATH:
		say_path(state, reason);
		break;
	default:
		snprintf(reason, VIEW_REASON_SIZE,
			 "a reason that this paxosctl does not know: %u",
			 state->wait);
	}
}

const char *view_reason(const struct group_state *state,
			char reason[VIEW_REASON_SIZE])
{
	char other_key[VIEW_REASON_SIZE];
	size_t length;

	/* Nothing else is worth repairing on such a host. */
	if (standing_of(state) == STANDING_REMOVED) {
		view_say_standing(state, reason);
		return reason;
	}
	say_reason(state, reason);
	length = strlen(reason);
	if (length && *view_other_key(state, other_key))
		snprintf(reason + length, VIEW_REASON_SIZE - length, "; %s",
			 other_key);
	return reason;
}

const char *view_agent_reason(const struct group_view *view, char reason[VIEW_REASON_SIZE])
{
	const struct group_state *state = &view->state;

	for (unsigned int i = 0; i < view->warnings.list.n; i++)
		if (state->state == PAXOS_NL_STATE_RESTORING &&
		    standing_of(state) != STANDING_REMOVED &&
		    !strcmp(view->warnings.list.warnings[i].kind, "successor"))
			return strcpy(reason, "this member takes no part, because its cluster has a successor");
	return view_reason(state, reason);
}

bool view_disk_is_only_slow(const struct group_view *view)
{
	const struct group_state *state = &view->state;
	const struct control_health *health = &view->warnings.health;

	/* The kernel gives only its first reason, which may hide a path that carries no values. */
	for (unsigned int i = 0; i < state->n_members; i++)
		if (carries_no_values(&state->members[i]))
			return false;
	for (unsigned int i = 0; i < health->n_members; i++)
		if (health->members[i].id == state->self)
			return state->wait == PAXOS_NL_WAIT_DISK && health->members[i].able;
	return false;
}

const char *view_build(const struct group_member *member)
{
	return *member->build ? member->build : "-";
}

void view_json_build(const struct group_member *member)
{
	json_maybe_string("build", member->build);
	json_maybe("knows_level", REPORTED(member, PAXOS_A_MEMBER_LEVEL));
}

struct maybe view_lag(const struct group_state *state,
		      const struct group_member *member)
{
	struct maybe commit = REPORTED(member, PAXOS_A_MEMBER_COMMIT);
	uint64_t highest = state->commit;
	unsigned int i;

	if (member->id == state->self)
		commit = REPORTED(state, PAXOS_A_COMMIT);
	for (i = 0; i < state->n_members; i++)
		if (state->members[i].commit > highest)
			highest = state->members[i].commit;
	commit.value = highest - commit.value;
	return commit;
}

/* "1, 7" */
static void list_groups(struct kernel *kernel, char *text, size_t size)
{
	struct views views;
	unsigned int i;
	size_t n = 0;

	text[0] = '\0';
	if (views_get(kernel, &views))
		return;
	for (i = 0; i < views.n && n < size; i++)
		n += snprintf(text + n, size - n, "%s%u", i ? ", " : "",
			      views.views[i].state.id);
	views_free(&views);
}

static int choose(const struct arguments *arguments, struct kernel *kernel, uint32_t *group)
{
	const char *value = argument(arguments, "group");
	uint64_t number = 0;
	struct views views;
	unsigned int n;
	char ids[256];

	if (value) {
		if (argument_number(arguments, "group", 1, UINT32_MAX, &number))
			return -1;
		*group = number;
		return 0;
	}
	if (views_get(kernel, &views)) {
		view_complain(arguments, kernel, 0);
		return -1;
	}
	n = views.n;
	if (n == 1)
		*group = views.views[0].state.id;
	views_free(&views);
	if (n == 1)
		return 0;
	list_groups(kernel, ids, sizeof(ids));
	if (n)
		wrong(arguments, "there are groups %s: choose one with -g", ids);
	else
		wrong(arguments, "there is no group in this network namespace: start paxosd; on a new host, run paxosd setup first. " BORROW_HINT);
	return -1;
}

struct kernel *view_connect(const struct arguments *arguments)
{
	struct kernel *kernel = kernel_open();

	if (!kernel)
		view_complain(arguments, NULL, 0);
	return kernel;
}

struct kernel *view_open(const struct arguments *arguments, uint32_t *group)
{
	struct kernel *kernel = view_connect(arguments);

	if (kernel && (*group || !choose(arguments, kernel, group)))
		return kernel;
	kernel_close(kernel);
	return NULL;
}

struct kernel *view_listen(const struct arguments *arguments, const char *messages)
{
	struct kernel *kernel = view_connect(arguments);

	if (!kernel || !kernel_join(kernel, messages))
		return kernel;
	view_complain(arguments, kernel, 0);
	kernel_close(kernel);
	return NULL;
}

int view_choose(const struct arguments *arguments, uint32_t *group)
{
	struct kernel *kernel = view_open(arguments, group);

	if (!kernel)
		return EXIT_ERROR;
	kernel_close(kernel);
	return EXIT_FINE;
}

int view_read(const struct arguments *arguments, uint32_t *group, struct group_state *state)
{
	struct kernel *kernel = view_open(arguments, group);
	int result = kernel ? EXIT_FINE : EXIT_ERROR;

	if (kernel && view_get(kernel, *group, state))
		result = view_complain(arguments, kernel, *group);
	kernel_close(kernel);
	return result;
}

int view_ask_agent(const struct arguments *arguments, uint32_t *group, uint32_t what,
		   void *answer, size_t size)
{
	char error[256];

	if (view_choose(arguments, group))
		return EXIT_ERROR;
	if (control_ask(*group, what, CONTROL_PATIENCE_MS, answer, size, error, sizeof(error)))
		return wrong(arguments, "%s", error);
	return EXIT_FINE;
}

static void advise(char *advice, size_t size, struct kernel *kernel,
		   const struct failure *failure, uint32_t group)
{
	char ids[256];

	advice[0] = '\0';
	switch (failure->error) {
	case EPERM:
		/* If the kernel says more, it is not about privileges. */
		if (*failure->sentence)
			break;
		snprintf(advice, size,
			 "this needs CAP_NET_ADMIN in this network namespace: run it as root");
		break;
	case ENOENT:
		/* It may be a member that does not exist; or the module is gone, too. */
		if (*failure->blame || !kernel)
			break;
		list_groups(kernel, ids, sizeof(ids));
		snprintf(advice, size,
			 *ids ? "the groups here: %s" :
				"there are no groups here%s. " BORROW_HINT,
			 ids);
		break;
	case EEXIST:
		snprintf(advice, size,
			 "paxosctl group set changes it, paxosctl group del %u removes it",
			 group);
		break;
	case EADDRNOTAVAIL:
		snprintf(advice, size,
			 "the address of this host's own member must be on one of its interfaces (ip address)");
		break;
	case EADDRINUSE:
		snprintf(advice, size,
			 "ss -lun shows which process has the port");
		break;
	case EUNATCH:
		snprintf(advice, size,
			 "run paxosd; paxosctl status -g %u says what it waits for",
			 group);
		break;
	case EBADMSG:
		snprintf(advice, size,
			 "ask another host, and see paxosctl(8), DIVERGENCE");
		break;
	case EAGAIN:
		snprintf(advice, size, "try again when some have completed");
		break;
	}
}

/* What strerror() calls "Link has been severed" says nothing about a group. */
static const char *error_text(int error)
{
	switch (error) {
	case ENOLINK:
		return "no leader is known, or there is no quorum";
	case EUNATCH:
		return "no agent is attached, or the group is not started";
	case ETIMEDOUT:
		return "no answer in time";
	case ESHUTDOWN:
		return "the group is being deleted";
	default:
		return strerror(error);
	}
}

static int complain_of(const struct arguments *arguments,
		       struct kernel *kernel, struct failure failure,
		       uint32_t group)
{
	char advice[320], about[32] = "";

	advise(advice, sizeof(advice), kernel, &failure, group);
	if (failure.error == ENOENT && strstr(failure.sentence, failure.blame))
		*failure.blame = '\0';
	if (group)
		snprintf(about, sizeof(about), "group %u: ", group);
	return wrong(arguments, "%s%s%s%s%s%s%s", about,
		     *failure.sentence ? failure.sentence :
					 error_text(failure.error),
		     *failure.blame ? " (" : "", failure.blame,
		     *failure.blame ? ")" : "", *advice ? "; " : "", advice);
}

/* Was it refused because this host takes no part, or has no quorum? */
static bool standing_explains(const struct failure *failure, uint32_t group,
			      struct group_state *state)
{
	/* With a sentence, EPERM is about the member's role. */
	const bool role = failure->error == EPERM && *failure->sentence;

	if (!group || (!role && failure->error != ENOLINK &&
		       failure->error != EUNATCH))
		return false;
	/* The caller's connection has to keep its failure. */
	if (!view_peek(group, state))
		return false;
	if (failure->error != ENOLINK)
		return !standing_is_member(standing_of(state));
	return standing_of(state) != STANDING_MEMBER || standing_no_quorum(state);
}

int view_complain(const struct arguments *arguments, struct kernel *kernel,
		  uint32_t group)
{
	const struct failure failure = *kernel_failure(kernel);
	char reason[VIEW_REASON_SIZE];
	struct group_state state;

	if (!standing_explains(&failure, group, &state))
		return complain_of(arguments, kernel, failure, group);
	wrong(arguments, "group %u: %s", group, view_reason(&state, reason));
	return standing_no_quorum(&state) ? EXIT_NO_QUORUM : EXIT_ERROR;
}

int view_explain(const struct arguments *arguments,
		 const struct failure *failure, uint32_t group)
{
	const struct failure kept = *failure;
	struct kernel *kernel = kernel_open();
	char reason[VIEW_REASON_SIZE];
	struct group_state state;
	int result;

	/* What the group waits for explains more than that this failed. */
	if (kernel &&
	    (kept.error == ENOLINK || kept.error == EUNATCH ||
	     kept.error == ETIMEDOUT || !kept.error) &&
	    !view_get(kernel, group, &state) && *view_reason(&state, reason)) {
		wrong(arguments, "group %u: %s", group, reason);
		result = standing_no_quorum(&state) ? EXIT_NO_QUORUM : EXIT_ERROR;
	} else {
		result = kept.error ?
			 complain_of(arguments, kernel, kept, group) :
			 EXIT_FINE;
	}
	kernel_close(kernel);
	return result;
}
