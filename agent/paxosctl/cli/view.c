// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "lib/borrow.h"
#include "names.h"
#include "view.h"

static void parse_address(struct nlattr *ip, struct nlattr *port,
			  struct nlattr *scope, char *name)
{
	union address address;

	if (!ip || !port)
		return;
	memset(&address, 0, sizeof(address));
	if (nla_len(ip) == 4) {
		address.in.sin_family = AF_INET;
		nla_memcpy(&address.in.sin_addr, ip, 4);
	} else if (nla_len(ip) == 16) {
		address.in6.sin6_family = AF_INET6;
		nla_memcpy(&address.in6.sin6_addr, ip, 16);
		address.in6.sin6_scope_id = kernel_number(scope).value;
	} else {
		return;
	}
	address_set_port(&address, ntohs(kernel_number(port).value));
	address_name(&address, name);
}

static int parse_member(struct nlattr *nest, struct member_view *member)
{
	struct nlattr *attrs[PAXOS_A_MEMBER_MAX + 1];

	if (nla_parse_nested(attrs, PAXOS_A_MEMBER_MAX, nest, NULL) || !attrs[PAXOS_A_MEMBER_ID])
		return -1;
	memset(member, 0, sizeof(*member));
	member->id = kernel_number(attrs[PAXOS_A_MEMBER_ID]).value;
	member->role = kernel_number(attrs[PAXOS_A_MEMBER_ROLE]).value;
	parse_address(attrs[PAXOS_A_MEMBER_ADDRESS], attrs[PAXOS_A_MEMBER_PORT],
		      attrs[PAXOS_A_MEMBER_SCOPE], member->address);
	parse_address(attrs[PAXOS_A_MEMBER_SECOND_ADDRESS],
		      attrs[PAXOS_A_MEMBER_SECOND_PORT], NULL, member->second);
	member->link = kernel_number(attrs[PAXOS_A_MEMBER_LINK]);
	member->links_up = kernel_number(attrs[PAXOS_A_MEMBER_LINKS_UP]).value;
	member->up = kernel_number(attrs[PAXOS_A_MEMBER_UP]);
	member->heard = kernel_number(attrs[PAXOS_A_MEMBER_HEARD]);
	member->agent_heard = kernel_number(attrs[PAXOS_A_MEMBER_AGENT_HEARD]);
	member->rtt = kernel_number(attrs[PAXOS_A_MEMBER_RTT]);
	member->response = kernel_number(attrs[PAXOS_A_MEMBER_RESPONSE]);
	member->commit = kernel_number(attrs[PAXOS_A_MEMBER_COMMIT]);
	member->durable = kernel_number(attrs[PAXOS_A_MEMBER_DURABLE]);
	member->incarnation = kernel_number(attrs[PAXOS_A_MEMBER_INCARNATION]);
	member->generation = kernel_number(attrs[PAXOS_A_MEMBER_GENERATION]).value;
	member->suspected = kernel_number(attrs[PAXOS_A_MEMBER_SUSPECTED]);
	member->same = kernel_number(attrs[PAXOS_A_MEMBER_SAME]);
	member->differs = kernel_number(attrs[PAXOS_A_MEMBER_DIFFERS]);
	member->other_mode = kernel_number(attrs[PAXOS_A_MEMBER_OTHER_MODE]);
	member->other_key = kernel_number(attrs[PAXOS_A_MEMBER_OTHER_KEY]);
	member->path = kernel_number(attrs[PAXOS_A_MEMBER_PATH]);
	member->narrow = kernel_number(attrs[PAXOS_A_MEMBER_NARROW]).value;
	member->lacks = kernel_number(attrs[PAXOS_A_MEMBER_LACKS]);
	member->level = kernel_number(attrs[PAXOS_A_MEMBER_LEVEL]);
	if (attrs[PAXOS_A_MEMBER_BUILD])
		nla_strlcpy(member->build, attrs[PAXOS_A_MEMBER_BUILD],
			    sizeof(member->build));
	return 0;
}

static int parse_consumer(struct nlattr *nest, struct consumer_view *consumer)
{
	struct nlattr *attrs[PAXOS_A_CONSUMER_MAX + 1];

	if (nla_parse_nested(attrs, PAXOS_A_CONSUMER_MAX, nest, NULL) ||
	    !attrs[PAXOS_A_CONSUMER_NAME])
		return -1;
	memset(consumer, 0, sizeof(*consumer));
	nla_strlcpy(consumer->name, attrs[PAXOS_A_CONSUMER_NAME],
		    sizeof(consumer->name));
	consumer->applied = kernel_number(attrs[PAXOS_A_CONSUMER_APPLIED]);
	consumer->stalled = kernel_number(attrs[PAXOS_A_CONSUMER_STALLED]);
	consumer->stopped = kernel_number(attrs[PAXOS_A_CONSUMER_STOPPED]);
	consumer->agreed = kernel_number(attrs[PAXOS_A_CONSUMER_AGREED]);
	consumer->reloads = kernel_number(attrs[PAXOS_A_CONSUMER_RELOADS]);
	consumer->differs = kernel_number(attrs[PAXOS_A_CONSUMER_DIFFERS]).value;
	return 0;
}

int view_parse(struct nlmsghdr *message, struct group_view *view)
{
	struct nlattr *attrs[PAXOS_A_MAX + 1], *attr;
	struct genlmsghdr *header = nlmsg_data(message);
	int left;

	memset(view, 0, sizeof(*view));
	if (kernel_parse(message, attrs) || !attrs[PAXOS_A_GROUP])
		return -1;
	view->id = kernel_number(attrs[PAXOS_A_GROUP]).value;
	if (attrs[PAXOS_A_CLUSTER] && nla_len(attrs[PAXOS_A_CLUSTER]) >= PAXOS_CLUSTER_SIZE)
		sodium_bin2hex(view->cluster, sizeof(view->cluster),
			       nla_data(attrs[PAXOS_A_CLUSTER]),
			       PAXOS_CLUSTER_SIZE);
	view->self = kernel_number(attrs[PAXOS_A_SELF]).value;
	view->durability = kernel_number(attrs[PAXOS_A_DURABILITY]).value;
	view->state = kernel_number(attrs[PAXOS_A_STATE]).value;
	view->phase = kernel_number(attrs[PAXOS_A_PHASE]).value;
	view->wait = kernel_number(attrs[PAXOS_A_WAIT]).value;
	view->leader = kernel_number(attrs[PAXOS_A_LEADER]).value;
	view->epoch = kernel_number(attrs[PAXOS_A_EPOCH]);
	view->level = kernel_number(attrs[PAXOS_A_LEVEL]);
	view->encryption = kernel_number(attrs[PAXOS_A_ENCRYPTION]);
	view->q1 = kernel_number(attrs[PAXOS_A_Q1]);
	view->q2 = kernel_number(attrs[PAXOS_A_Q2]);
	view->window = kernel_number(attrs[PAXOS_A_WINDOW]);
	view->log_size = kernel_number(attrs[PAXOS_A_LOG_SIZE]);
	view->bytes = kernel_number(attrs[PAXOS_A_BYTES]);
	view->instance = kernel_number(attrs[PAXOS_A_INSTANCE]);
	view->incarnation = kernel_number(attrs[PAXOS_A_INCARNATION]);
	view->ballot = kernel_number(attrs[PAXOS_A_BALLOT]);
	view->promised = kernel_number(attrs[PAXOS_A_PROMISED]);
	view->slot = kernel_number(attrs[PAXOS_A_SLOT]);
	view->first = kernel_number(attrs[PAXOS_A_FIRST]);
	view->commit = kernel_number(attrs[PAXOS_A_COMMIT]);
	view->lsn = kernel_number(attrs[PAXOS_A_LSN]);
	view->durable = kernel_number(attrs[PAXOS_A_DURABLE]);
	view->pending = kernel_number(attrs[PAXOS_A_PENDING]);
	view->bytes_used = kernel_number(attrs[PAXOS_A_BYTES_USED]);
	view->up = kernel_number(attrs[PAXOS_A_UP]);
	view->agent = kernel_number(attrs[PAXOS_A_AGENT]);
	view->stalled = kernel_number(attrs[PAXOS_A_STALLED]);
	view->from = kernel_number(attrs[PAXOS_A_FROM]);
	view->goal = kernel_number(attrs[PAXOS_A_GOAL]);
	view->space_used = kernel_number(attrs[PAXOS_A_SPACE_USED]);
	view->space = kernel_number(attrs[PAXOS_A_SPACE]);
	view->space_first = kernel_number(attrs[PAXOS_A_SPACE_FIRST]);
	view->space_goes = kernel_number(attrs[PAXOS_A_SPACE_GOES]);
	view->space_held = kernel_number(attrs[PAXOS_A_SPACE_HELD]);
	view->snapshot = kernel_number(attrs[PAXOS_A_SNAPSHOT]);
	view->disk_error = kernel_number(attrs[PAXOS_A_DISK_ERROR]);
	view->unsaved = kernel_number(attrs[PAXOS_A_UNSAVED]);
	if (attrs[PAXOS_A_MISSING])
		nla_strlcpy(view->missing, attrs[PAXOS_A_MISSING],
			    sizeof(view->missing));
	view->trimmed = kernel_number(attrs[PAXOS_A_TRIMMED]);
	view->checksum = kernel_number(attrs[PAXOS_A_CHECKSUM]);
	view->diverged = kernel_number(attrs[PAXOS_A_DIVERGED]);
	view->halted = kernel_number(attrs[PAXOS_A_HALTED]).value;
	view->forgot = kernel_number(attrs[PAXOS_A_FORGOT]);
	view->removed = kernel_number(attrs[PAXOS_A_REMOVED]);
	view->twin = kernel_number(attrs[PAXOS_A_TWIN]);
	view->away = kernel_number(attrs[PAXOS_A_AWAY]);

	attr = genlmsg_attrdata(header, 0);
	left = genlmsg_attrlen(header, 0);
	nla_for_each_attr(attr, attr, left, left) {
		if (nla_type(attr) == PAXOS_A_CONSUMER &&
		    view->n_consumers < PAXOS_NL_CONSUMERS_MAX &&
		    parse_consumer(attr,
				   &view->consumers[view->n_consumers++]))
			return -1;
		if (nla_type(attr) != PAXOS_A_MEMBER ||
		    view->n_members == PAXOS_NL_MEMBERS_MAX)
			continue;
		if (parse_member(attr, &view->members[view->n_members]))
			return -1;
		view->n_members++;
	}
	return 0;
}

static int take_view(struct nlmsghdr *message, void *arg)
{
	return view_parse(message, arg);
}

int view_get(struct kernel *kernel, uint32_t group, struct group_view *view)
{
	struct nl_msg *request = kernel_request(kernel, PAXOS_CMD_GROUP_GET, group);

	return kernel_call(kernel, request, REPLY_ONE, take_view, view);
}

static int take_views(struct nlmsghdr *message, void *arg)
{
	struct views *views = arg;

	views->views = reallocarray(views->views, views->n + 1,
				    sizeof(*views->views));
	if (!views->views)
		abort();
	return view_parse(message, &views->views[views->n++]);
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

bool view_peek(uint32_t group, struct group_view *view)
{
	struct kernel *kernel = kernel_open();
	const bool found = kernel && !view_get(kernel, group, view);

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

unsigned int view_voters(const struct group_view *view)
{
	unsigned int voters = 0, i;

	for (i = 0; i < view->n_members; i++)
		voters += view->members[i].role == PAXOS_NL_ROLE_VOTER;
	return voters;
}

/*
 * Other members may hear a leader, as in a chain of hosts. And only the agents'
 * configurations say whether they may elect one.
 */
static const char *next_leader(const struct group_view *view)
{
	if (view->agent.value)
		return "the agents elect one once a quorum has lost contact with the leader, unless they have Election = no";
	return "no agent elects one here; use paxosctl campaign to make this member the leader";
}

/* Members that answer, but not what is larger than a heartbeat. */
static void say_path(const struct group_view *view, char *reason)
{
	const struct member_view *member;
	unsigned int i, n = 0;
	char ids[256];
	size_t at = 0;

	for (i = 0; i < view->n_members && at < sizeof(ids); i++) {
		member = &view->members[i];
		if (member->narrow && !member->path.known)
			at += snprintf(ids + at, sizeof(ids) - at, "%s%u",
				       n++ ? ", " : "", member->id);
	}
	snprintf(reason, VIEW_REASON_SIZE,
		 "member%s %s answer%s small datagrams, but none of 512 bytes, so values do not arrive: look for a firewall or an MTU below 576 on the way",
		 n > 1 ? "s" : "", n ? ids : "?", n > 1 ? "" : "s");
}

unsigned int view_lost_link(const struct member_view *member)
{
	return member->links_up == 1 ? 2 : member->links_up == 2 ? 1 : 0;
}

const char *view_link_address(const struct member_view *member,
			      unsigned int link)
{
	return link == 1 ? member->address : member->second;
}

/* List the members that may have another Encryption if @mode, else another key. */
static unsigned int list_foreign(const struct group_view *view, bool mode, char ids[256])
{
	unsigned int i, n = 0;
	size_t at = 0;

	for (i = 0; i < view->n_members && at < 256; i++)
		if (mode ? view->members[i].other_mode.known : view->members[i].other_key.known)
			at += snprintf(ids + at, 256 - at, "%s%u",
				       n++ ? ", " : "", view->members[i].id);
	return n;
}

/* Anybody can fake another key, so this is only likely. */
const char *view_other_key(const struct group_view *view,
			   char text[VIEW_REASON_SIZE])
{
	unsigned int n;
	char ids[256];

	text[0] = '\0';
	n = list_foreign(view, false, ids);
	if (n) {
		snprintf(text, VIEW_REASON_SIZE,
			 "member%s %s may have another Key or Cluster than this host: make them the same in all configurations, then restart the agents whose configuration you changed",
			 n > 1 ? "s" : "", ids);
		return text;
	}
	n = list_foreign(view, true, ids);
	if (n)
		snprintf(text, VIEW_REASON_SIZE,
			 "member%s %s may have another Encryption than this host: make it the same in all configurations, then restart the agents whose configuration you changed",
			 n > 1 ? "s" : "", ids);
	return text;
}

static void say_reason(const struct group_view *view, char *reason)
{
	char quorum[96], stalled[DURATION_SIZE];

	snprintf(quorum, sizeof(quorum), "no quorum: %u of %u, %u needed",
		 (unsigned int)view->up.value, view_voters(view),
		 view_needed(view));
	reason[0] = '\0';
	switch (view->wait) {
	case PAXOS_NL_WAIT_NONE:
		if (view_no_quorum(view))
			snprintf(reason, VIEW_REASON_SIZE, "%s", quorum);
		else if (view_leader_is_down(view))
			snprintf(reason, VIEW_REASON_SIZE,
				 "leader %u is not heard: %s", view->leader,
				 next_leader(view));
		break;
	case PAXOS_NL_WAIT_AGENT:
		if (view->disk_error.known)
			snprintf(reason, VIEW_REASON_SIZE,
				 "no agent is attached, because the disk of member %u fails (%s): check df and dmesg, then run paxosd",
				 view->self, strerror(view->disk_error.value));
		else
			snprintf(reason, VIEW_REASON_SIZE,
				 "no agent is attached, so this member cannot vote: run paxosd");
		break;
	case PAXOS_NL_WAIT_START:
		snprintf(reason, VIEW_REASON_SIZE,
			 view->durability == PAXOS_NL_DURABILITY_SYNC ?
			 "the agent has not restored and started the group yet" :
			 "not started: run paxosd, or paxosctl start if this member id has never voted");
		break;
	case PAXOS_NL_WAIT_LEADER:
		if (view_no_quorum(view) && view->agent.value)
			snprintf(reason, VIEW_REASON_SIZE,
				 "%s; no leader is known", quorum);
		else if (view_no_quorum(view))
			/*
			 * Without agents, followers have no reason to send
			 * anything.
			 */
			snprintf(reason, VIEW_REASON_SIZE,
				 "no leader is known here, %u of %u heard, %u needed: %s",
				 (unsigned int)view->up.value,
				 view_voters(view), view_needed(view),
				 next_leader(view));
		else
			snprintf(reason, VIEW_REASON_SIZE,
				 "no leader is known here: %s",
				 next_leader(view));
		break;
	case PAXOS_NL_WAIT_QUORUM:
		/* Heard, but they do not answer: one direction may be cut. */
		if (view->up.value < view_needed(view))
			snprintf(reason, VIEW_REASON_SIZE, "%s", quorum);
		else
			snprintf(reason, VIEW_REASON_SIZE,
				 "no quorum answers, though %u of %u are heard: is a link cut in one direction?",
				 (unsigned int)view->up.value,
				 view_voters(view));
		break;
	case PAXOS_NL_WAIT_PROMISES:
		snprintf(reason, VIEW_REASON_SIZE,
			 view_no_quorum(view) ? "%s" : "promises from a quorum",
			 quorum);
		break;
	case PAXOS_NL_WAIT_DISK:
		snprintf(reason, VIEW_REASON_SIZE,
			 "the disk: the oldest record has waited %s",
			 print_duration(stalled,
					view->stalled.value * 1000000));
		break;
	case PAXOS_NL_WAIT_BEHIND:
		if (view->trimmed.known) {
			snprintf(reason, VIEW_REASON_SIZE,
				 "behind: this member lacks slot %" PRIu64
				 ", and the others' logs begin at slot %" PRIu64
				 "; replace it: paxosctl member replace %u NEW ADDRESS, on another host",
				 view->commit.value + 1, view->trimmed.value,
				 view->self);
			break;
		}
		snprintf(reason, VIEW_REASON_SIZE,
			 view->durability == PAXOS_NL_DURABILITY_SYNC ?
			 "behind: the others' kernels no longer hold what this member lacks; the agents transfer it from a log" :
			 "behind: the others no longer hold what this member lacks, and with Durability = memory there is no log: replace it under a new id");
		break;
	case PAXOS_NL_WAIT_MEMBER:
	case PAXOS_NL_WAIT_WITNESS:
		view_say_standing(view, reason);
		break;
	case PAXOS_NL_WAIT_MEMORY:
		snprintf(reason, VIEW_REASON_SIZE,
			 "this member has lost its memory and its votes, so it cannot vote. With AutoReplace it returns by itself; otherwise run paxosd setup on this host, and start its agent");
		break;
	case PAXOS_NL_WAIT_FORGOT:
		snprintf(reason, VIEW_REASON_SIZE,
			 "the disk of this member went back in time, or a copy of another host has run ahead: that host knows of record %" PRIu64
			 ", which this disk lacks. If a copy was running, switch it off and run paxosctl resume on every host; otherwise see OLDER COPIES in paxosd(8), and run paxosctl rejoin",
			 view->forgot.value);
		break;
	case PAXOS_NL_WAIT_DOUBLE:
		snprintf(reason, VIEW_REASON_SIZE,
			 "another host takes part as member %u, so this one has stopped voting. Switch the copy off and, unless AutoReplace brings the original back, run paxosctl rejoin there, or paxosctl resume on every host if there is no quorum",
			 view->self);
		break;
	case PAXOS_NL_WAIT_PATH:
		say_path(view, reason);
		break;
	default:
		snprintf(reason, VIEW_REASON_SIZE,
			 "a reason that this paxosctl does not know: %u",
			 view->wait);
	}
}

const char *view_reason(const struct group_view *view,
			char reason[VIEW_REASON_SIZE])
{
	char other_key[VIEW_REASON_SIZE];
	size_t length;

	/* Nothing else is worth repairing on such a host. */
	if (view_standing(view) == STANDING_REMOVED) {
		view_say_standing(view, reason);
		return reason;
	}
	for (unsigned int i = 0; i < view->warnings.list.n; i++)
		if (view->state == PAXOS_NL_STATE_RESTORING &&
		    !strcmp(view->warnings.list.warnings[i].kind, "successor"))
			return strcpy(reason, "this member takes no part, because its cluster has a successor");
	say_reason(view, reason);
	length = strlen(reason);
	if (length && *view_other_key(view, other_key))
		snprintf(reason + length, VIEW_REASON_SIZE - length, "; %s",
			 other_key);
	return reason;
}

bool view_disk_is_only_slow(const struct group_view *view)
{
	const struct control_health *health = &view->warnings.health;

	/* The kernel gives only its first reason, which may hide a path that carries no values. */
	for (unsigned int i = 0; i < view->n_members; i++)
		if (view->members[i].narrow && !view->members[i].path.known)
			return false;
	for (unsigned int i = 0; i < health->n_members; i++)
		if (health->members[i].id == view->self)
			return view->wait == PAXOS_NL_WAIT_DISK && health->members[i].able;
	return false;
}

const char *view_build(const struct member_view *member)
{
	return *member->build ? member->build : "-";
}

void view_json_build(const struct member_view *member)
{
	json_maybe_string("build", member->build);
	json_maybe("knows_level", member->level);
}

struct maybe view_lag(const struct group_view *view,
		      const struct member_view *member)
{
	struct maybe commit = member->commit;
	uint64_t highest = view->commit.value;
	unsigned int i;

	if (member->id == view->self)
		commit = view->commit;
	for (i = 0; i < view->n_members; i++)
		if (view->members[i].commit.value > highest)
			highest = view->members[i].commit.value;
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
			      views.views[i].id);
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
		*group = views.views[0].id;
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

int view_read(const struct arguments *arguments, uint32_t *group, struct group_view *view)
{
	struct kernel *kernel = view_open(arguments, group);
	int result = kernel ? EXIT_FINE : EXIT_ERROR;

	if (kernel && view_get(kernel, *group, view))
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
			      struct group_view *view)
{
	/* With a sentence, EPERM is about the member's role. */
	const bool role = failure->error == EPERM && *failure->sentence;

	if (!group || (!role && failure->error != ENOLINK &&
		       failure->error != EUNATCH))
		return false;
	/* The caller's connection has to keep its failure. */
	if (!view_peek(group, view))
		return false;
	if (failure->error != ENOLINK)
		return !standing_is_member(view_standing(view));
	return view_standing(view) != STANDING_MEMBER || view_no_quorum(view);
}

int view_complain(const struct arguments *arguments, struct kernel *kernel,
		  uint32_t group)
{
	const struct failure failure = *kernel_failure(kernel);
	char reason[VIEW_REASON_SIZE];
	struct group_view view;

	if (!standing_explains(&failure, group, &view))
		return complain_of(arguments, kernel, failure, group);
	wrong(arguments, "group %u: %s", group, view_reason(&view, reason));
	return view_no_quorum(&view) ? EXIT_NO_QUORUM : EXIT_ERROR;
}

int view_explain(const struct arguments *arguments,
		 const struct failure *failure, uint32_t group)
{
	const struct failure kept = *failure;
	struct kernel *kernel = kernel_open();
	char reason[VIEW_REASON_SIZE];
	struct group_view view;
	int result;

	/* What the group waits for explains more than that this failed. */
	if (kernel &&
	    (kept.error == ENOLINK || kept.error == EUNATCH ||
	     kept.error == ETIMEDOUT || !kept.error) &&
	    !view_get(kernel, group, &view) && *view_reason(&view, reason)) {
		wrong(arguments, "group %u: %s", group, reason);
		result = view_no_quorum(&view) ? EXIT_NO_QUORUM : EXIT_ERROR;
	} else {
		result = kept.error ?
			 complain_of(arguments, kernel, kept, group) :
			 EXIT_FINE;
	}
	kernel_close(kernel);
	return result;
}
