// SPDX-License-Identifier: GPL-2.0
/* Changes of the members: each is a configuration that has to be chosen. */
#include <errno.h>
#include <inttypes.h>
#include "leader.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"
#include "paxosctl/failover/fence.h"
#include "paxosctl/failover/hosts.h"
#include "paxosctl/log/log.h"

#define WAIT_DEFAULT_MS	60000
#define OUTDATED	(-2)	/* instead of an exit status: begin again, with a fresh view */

const struct option_spec member_wait_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "wait", 'w', "TIME",
	  "how long it may take to catch up (default: 60s)" },
	OPTION_END
};

/* What a change does, and what to say if there is nothing left to do. */
struct doing {
	const char *done;
	const char *already;
};

static const struct doing learns = { "learns", "is already a learner" };
static const struct doing votes = { "votes", "is already a voter" };
static const struct doing moved = { "moved", "already has that address" };
static const struct doing removed = { "removed", "was already removed" };
static const struct doing there_learns = {
	"learns", "already exists, as a learner",
};
static const struct doing there_votes = {
	"votes", "already exists, as a voter",
};

/* How long a member may take to catch up, in ms. */
static int read_wait(const struct arguments *arguments, uint32_t *wait)
{
	*wait = WAIT_DEFAULT_MS;
	return argument_time(arguments, "wait", 1, wait);
}

/* A host that is not a member yet has no name in the group. */
static int read_new_id(const struct arguments *arguments, unsigned int at,
		   uint8_t *id)
{
	uint64_t number;

	if (!parse_number(arguments->operands[at], 1, PAXOS_NL_MEMBERS_MAX, &number))
		return wrong(arguments, "a member id is a number from 1 to %u, not '%s'",
			     PAXOS_NL_MEMBERS_MAX, arguments->operands[at]);
	*id = number;
	return 0;
}

static int read_host(const struct asking *asking, uint8_t *id)
{
	return host_find(asking->arguments, asking->group, asking->arguments->operands[0], 0, id);
}

static int read_address(const struct arguments *arguments, unsigned int at,
			int family, union address *address)
{
	const char *should = address_resolve(address, arguments->operands[at],
					     ADDRESS_PORT, family);

	if (!should)
		return 0;
	return wrong(arguments, "the address '%s' must be %s", arguments->operands[at], should);
}

/*
 * change_begin(), and the address in operand @at. A host name may have both kinds
 * of address, so it is resolved once the kind that the group uses is known.
 */
static int begin_at(struct asking *asking, const struct arguments *arguments,
		    unsigned int at, union address *address)
{
	struct group_state state;
	bool ipv6;

	if (!address_is_name(arguments->operands[at]))
		return read_address(arguments, at, AF_UNSPEC, address) ?:
		       change_begin(asking, arguments);
	if (change_begin(asking, arguments))
		return EXIT_ERROR;
	ipv6 = !view_get(asking->kernel, asking->group, &state) &&
	       state.n_members && state.members[0].address.any.sa_family == AF_INET6;
	return read_address(arguments, at, ipv6 ? AF_INET6 : AF_INET, address);
}

static struct relay_request member_request(uint8_t id, uint8_t role,
					   const union address *address)
{
	struct relay_request request = {
		.command = RELAY_MEMBER,
		.member = id,
		.role = role,
	};

	if (address)
		relay_set_address(&request, address);
	return request;
}

static void json_change(const struct asking *asking, uint8_t id,
			const struct doing *doing, const struct change *change)
{
	json_put_group(asking->group);
	json_number("member", id);
	json_put_string("change", doing->done);
	change_json(change);
	json_end();
}

/* There was nothing to do: a script may run twice. */
static int report_already(const struct asking *asking, uint8_t id,
			  const struct doing *doing)
{
	const struct change nothing = { .outcome = PAXOS_NL_OUTCOME_CHOSEN };

	if (print_json)
		json_change(asking, id, doing, &nothing);
	else
		print("member %u %s\n", id, doing->already);
	return EXIT_FINE;
}

static int report(const struct asking *asking, uint8_t id,
		  const struct doing *doing, const struct change *change)
{
	char text[DURATION_SIZE];
	bool in_force = change->epoch.known;

	if (print_json)
		json_change(asking, id, doing, change);
	else if (in_force)
		print("member %u %s: epoch %" PRIu64 ", slot %" PRIu64
		      ", %s\n", id, doing->done, change->epoch.value,
		      change->slot.value,
		      print_duration(text, change->elapsed.value));
	return in_force ? EXIT_FINE : change_missed(asking, change);
}

/*
 * Is @epoch the latest? A leader finds nothing to do without asking anyone, so it may
 * have been deposed. Returns 0, OUTDATED or an exit status.
 */
static int confirm_epoch(const struct asking *asking, uint64_t epoch)
{
	struct group_state state;

	return quorum_view(asking, &state) ?: state.epoch == epoch ? 0 : OUTDATED;
}

/*
 * The kernel says why it refuses a change; *busy: it may accept it later.
 * @epoch: that of the view in which the caller has decided on it
 */
static int change_member(const struct asking *asking, uint64_t epoch, uint8_t id, uint8_t role,
			 const union address *address,
			 const struct doing *doing, bool *busy)
{
	struct relay_request request = member_request(id, role, address);
	struct change change = { 0 };
	int error;

	if (busy)
		*busy = false;
	/* The leader may know this id at another address: do not move or demote that host. */
	request.exclusive = address && doing != &moved;
	if (leader_ask(asking, request, &change)) {
		error = kernel_failure(asking->kernel)->error;
		if (error == EALREADY)
			return confirm_epoch(asking, epoch) ?: report_already(asking, id, doing);
		if (busy) {
			*busy = error == EAGAIN || error == EINPROGRESS ||
				error == EHOSTDOWN || error == ENOTUNIQ;
			if (*busy)
				return EXIT_ERROR;
		}
		return change_refused(asking);
	}
	if (change.epoch.known && role != PAXOS_NL_ROLE_NONE)
		change_settle(asking, change.epoch.value);
	return report(asking, id, doing, &change);
}

/* Make @id a voter once it has caught up, and report its progress. */
static int promote(const struct asking *asking, uint64_t epoch, uint8_t id, uint32_t wait)
{
	uint64_t end = now_ms() + wait, said = now_ms();
	const struct group_member *member;
	struct group_state state;
	bool busy;
	int result;

	for (;;) {
		result = change_member(asking, epoch, id, PAXOS_NL_ROLE_VOTER, NULL,
				       &votes, &busy);
		if (!busy)
			return result;
		if (now_ms() > end)
			break;
		change_nap();
		if (print_json || now_ms() - said < 1000 ||
		    view_get(asking->kernel, asking->group, &state))
			continue;
		said = now_ms();
		member = members_find(&state, id);
		if (member)
			print("member %u has %" PRIu64 " of %" PRIu64 " slots%s\n", id,
			      member->commit, state.commit, member->up ? "" : ", and is not heard");
	}
	/* Ask once more, to print the reason. */
	return change_member(asking, epoch, id, PAXOS_NL_ROLE_VOTER, NULL, &votes,
			     NULL);
}

/*
 * An existing member stays as it is: asked for the role that it has, a leader
 * changes nothing.
 */
static int add(const struct asking *asking, uint8_t id,
	       const union address *address)
{
	const struct group_member *member;
	struct group_state state;
	int result = leader_view(asking, &state);

	if (result)
		return result;
	member = members_find(&state, id);
	if (!member)
		return change_member(asking, state.epoch, id, PAXOS_NL_ROLE_LEARNER, address,
				     &learns, NULL);
	if (!address_same(&member->address, address))
		return wrong(asking->arguments,
			     "member %u exists, with another address: use paxosctl member move to change that",
			     id);
	return change_member(asking, state.epoch, id, member->role, address,
			     member->role == PAXOS_NL_ROLE_VOTER ?
			     &there_votes : &there_learns, NULL);
}

int run_member_add(const struct arguments *arguments)
{
	struct asking asking = { 0 };
	union address address;
	int result = EXIT_ERROR;
	uint8_t id;

	if (!read_new_id(arguments, 0, &id) &&
	    !begin_at(&asking, arguments, 1, &address))
		do
			result = add(&asking, id, &address);
		while (result == OUTDATED);
	kernel_close(asking.kernel);
	return result;
}

static int change_role(const struct asking *asking, uint8_t id, uint8_t role,
		       const struct doing *doing, uint32_t wait)
{
	struct group_state state;

	if (view_get(asking->kernel, asking->group, &state))
		return change_refused(asking);
	if (role == PAXOS_NL_ROLE_VOTER)
		return promote(asking, state.epoch, id, wait);
	if (role == PAXOS_NL_ROLE_NONE && fence_check_removal(asking, id))
		return EXIT_ERROR;
	return change_member(asking, state.epoch, id, role, NULL, doing, NULL);
}

static int change_one(const struct arguments *arguments, uint8_t role,
		      const struct doing *doing, uint32_t wait)
{
	struct asking asking = { 0 };
	int result = EXIT_ERROR;
	uint8_t id;

	if (!change_begin(&asking, arguments) && !read_host(&asking, &id))
		do
			result = change_role(&asking, id, role, doing, wait);
		while (result == OUTDATED);
	kernel_close(asking.kernel);
	return result;
}

/* The kernel changes the address of a member that keeps its role. */
static int move(const struct asking *asking, uint8_t id,
		const union address *address)
{
	const struct group_member *member;
	struct group_state state;
	int result = leader_view(asking, &state);

	if (result)
		return result;
	member = members_find(&state, id);
	if (!member)
		return wrong(asking->arguments, "there is no member %u", id);
	return change_member(asking, state.epoch, id, member->role, address, &moved, NULL);
}

int run_member_move(const struct arguments *arguments)
{
	struct asking asking = { 0 };
	union address address;
	int result = EXIT_ERROR;
	uint8_t id;

	if (!begin_at(&asking, arguments, 1, &address) && !read_host(&asking, &id))
		do
			result = move(&asking, id, &address);
		while (result == OUTDATED);
	kernel_close(asking.kernel);
	return result;
}

int run_member_remove(const struct arguments *arguments)
{
	int result = change_one(arguments, PAXOS_NL_ROLE_NONE, &removed, 0);

	if (!result && !print_json)
		print("if its host still exists, run paxosctl leave there\n");
	return result;
}

int run_member_demote(const struct arguments *arguments)
{
	return change_one(arguments, PAXOS_NL_ROLE_LEARNER, &learns, 0);
}

int run_member_promote(const struct arguments *arguments)
{
	uint32_t wait;

	return read_wait(arguments, &wait) ?:
	       change_one(arguments, PAXOS_NL_ROLE_VOTER, &votes, wait);
}

/**
 * struct joining - whether the last change let a member vote
 * @role: the last one that it had, if the log holds any
 * @voted: before that change
 * @votes: since
 * @changes: configurations that the log still holds, two at most
 */
struct joining {
	uint8_t id;
	uint8_t role;
	bool voted;
	bool votes;
	unsigned int changes;
};

static int take_joining(struct nlmsghdr *message, void *arg)
{
	struct joining *joining = arg;
	struct entry entry;
	uint8_t role;

	if (entry_parse(message, &entry))
		return -1;
	if (entry.kind != PAXOS_NL_KIND_CONFIG)
		return 0;
	joining->voted = joining->votes;
	role = entry_role(&entry, joining->id);
	joining->votes = role == PAXOS_NL_ROLE_VOTER;
	if (role != PAXOS_NL_ROLE_NONE)
		joining->role = role;
	joining->changes += joining->changes < 2;
	return 0;
}

static struct joining read_joining(const struct asking *asking, uint8_t id)
{
	const struct joining nothing = { .id = id, .role = PAXOS_NL_ROLE_NONE };
	struct joining joining;
	int result;

	/* it may be trimmed meanwhile */
	do {
		joining = nothing;
		result = log_each(asking->kernel, asking->group, 0, UINT64_MAX, take_joining,
				  &joining);
	} while (result && kernel_failure(asking->kernel)->error == EINTR);
	return result ? nothing : joining;
}

/*
 * A replacement that was interrupted before its last step looks as if the voter
 * had long been there. Only the log shows the difference: the last change made
 * @id a voter.
 */
static bool joined_last(const struct asking *asking, uint8_t id)
{
	const struct joining joining = read_joining(asking, id);

	return joining.changes == 2 && joining.votes && !joining.voted;
}

/* @old was removed first, and @new is still a learner: is it to have a vote? */
static int inherit(const struct asking *asking, uint64_t epoch, uint8_t old, uint8_t new,
		   uint32_t wait)
{
	const uint8_t role = read_joining(asking, old).role;

	if (role == PAXOS_NL_ROLE_NONE)
		return wrong(asking->arguments,
			     "member %u is a learner, and the log does not say whether member %u voted. If it did, run paxosctl member promote %u",
			     new, old, new);
	return role == PAXOS_NL_ROLE_VOTER ? promote(asking, epoch, new, wait) : EXIT_FINE;
}

/* Refuse what would take a vote away and give nobody one. */
static int check_replace(const struct asking *asking,
			 const struct group_member *was,
			 const struct group_member *is,
			 const union address *address)
{
	if (!is)
		return EXIT_FINE;
	if (!address_same(&is->address, address))
		return wrong(asking->arguments,
			     "member %u exists, with another address: give the former member by its id, and an unused id for the fresh host",
			     is->id);
	if (was && was->role == PAXOS_NL_ROLE_VOTER &&
	    is->role == PAXOS_NL_ROLE_VOTER && !joined_last(asking, is->id))
		return wrong(asking->arguments,
			     "member %u is already a voter: to finish its replacement of member %u, or to have one voter less, run paxosctl member remove %u",
			     is->id, was->id, was->id);
	return EXIT_FINE;
}

static bool is_down(const struct group_member *member)
{
	return member && !member->up;
}

/*
 * A host that got a new disk keeps its address, and the member that it was has to go
 * before it can be another one there. Nobody misses that member: it cannot vote.
 */
static bool is_in_the_way(const struct group_member *was,
			  const union address *address)
{
	return is_down(was) && address_same(&was->address, address);
}

/*
 * Is it @member that has @address? This host may know a silent one only from an outdated
 * file.
 */
static bool leader_has_at(const struct asking *asking, const struct group_member *member,
			  const union address *address)
{
	struct relay_request request = member_request(member->id, member->role, address);
	struct change change = { 0 };

	request.exclusive = true;
	return leader_ask(asking, request, &change) &&
	       kernel_failure(asking->kernel)->error == EALREADY;
}

/*
 * Add, promote, remove: there are never fewer voters than before. Steps that
 * were already done are left out, so that the command can be run again.
 */
static int replace(const struct asking *asking, uint8_t old, uint8_t new,
		   const union address *address, uint32_t wait)
{
	const struct group_member *was, *is;
	struct group_state state;
	bool first, to_add;
	uint64_t epoch;
	int result;

	if (old == new)
		return wrong(asking->arguments,
			     "member %u cannot replace itself: give the fresh host an id that was never used",
			     old);
	result = leader_view(asking, &state);
	if (result)
		return result;
	epoch = state.epoch;
	was = members_find(&state, old);
	is = members_find(&state, new);
	if (!was && !is)
		return wrong(asking->arguments, "there is no member %u. If it was removed, run paxosctl member add %u ADDRESS, then promote",
			     old, new);
	result = check_replace(asking, was, is, address) ?:
		 fence_check_removal(asking, old);
	first = is_in_the_way(was, address);
	to_add = was && !is;
	if (!result && to_add && !first && is_down(was)) {
		result = change_member(asking, epoch, new, PAXOS_NL_ROLE_LEARNER, address, &learns,
				       &to_add);
		if (to_add) {
			result = EXIT_FINE;
			first = kernel_failure(asking->kernel)->error == ENOTUNIQ &&
				leader_has_at(asking, was, address);
		}
	}
	if (!result && first)
		result = change_member(asking, epoch, old, PAXOS_NL_ROLE_NONE, NULL,
				       &removed, NULL);
	if (!result && first)
		change_settle(asking, epoch + 1);
	/* The kernel knows whether @old was removed or never existed. */
	if (!result && to_add)
		result = change_member(asking, epoch, new, PAXOS_NL_ROLE_LEARNER,
				       address, &learns, NULL);
	if (!result && was && was->role == PAXOS_NL_ROLE_VOTER &&
	    !(is && is->role == PAXOS_NL_ROLE_VOTER))
		result = promote(asking, epoch, new, wait);
	if (!result && !first)
		result = change_member(asking, epoch, old, PAXOS_NL_ROLE_NONE, NULL,
				       &removed, NULL);
	if (!result && !was && is->role == PAXOS_NL_ROLE_LEARNER)
		result = inherit(asking, epoch, old, new, wait);
	return result;
}

int run_member_replace(const struct arguments *arguments)
{
	struct asking asking = { 0 };
	union address address;
	int result = EXIT_ERROR;
	uint8_t old, new;
	uint32_t wait;

	if (!read_new_id(arguments, 1, &new) && !read_wait(arguments, &wait) &&
	    !begin_at(&asking, arguments, 2, &address) && !read_host(&asking, &old))
		do
			result = replace(&asking, old, new, &address, wait);
		while (result == OUTDATED);
	kernel_close(asking.kernel);
	return result;
}
