// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>
#include "encryption.h"
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/subcommands.h"
#include "status.h"

#define MIB (1024.0 * 1024)
/* The kernel gives this host's own figures with the group. */
#define OF_MEMBER(state, member, name) ((member)->id == (state)->self ? \
	REPORTED(state, PAXOS_A_##name) : REPORTED(member, PAXOS_A_MEMBER_##name))

const struct option_spec status_options[] = {
	{ "group", 'g', "GROUP", "this group only" },
	{ "check", 0, NULL, "one line per group; exit status 0 if healthy" },
	{ "can-stop", 0, "HOST", "exit status 0 if the others can do without it" },
	OPTION_END
};

/* How many chosen slots the consumer has not applied yet. */
static struct maybe consumer_lag(const struct group_state *state,
				 const struct group_consumer *consumer)
{
	uint64_t commit = state->commit;
	uint64_t applied = consumer->numbers[PAXOS_A_CONSUMER_APPLIED];

	return (struct maybe){
		consumer->has[PAXOS_A_CONSUMER_APPLIED] && state->has[PAXOS_A_COMMIT],
		commit > applied ? commit - applied : 0,
	};
}

static void print_head(const struct group_view *view)
{
	const struct group_state *state = &view->state;
	char ballot[BALLOT_SIZE], leader[16] = "none";
	unsigned int voters = view_voters(state);

	if (state->leader)
		snprintf(leader, sizeof(leader), "%u", state->leader);
	print("group %u: leader %s, ballot %s, commit %" PRIu64, state->id,
	      leader, print_ballot(ballot, state->ballot),
	      state->commit);
	if (state->q1 == state->q2)
		print(", quorum %u of %u", state->q1, voters);
	else
		print(", quorum %u (Prepare), %u (Accept) of %u", state->q1, state->q2,
		      voters);
	print(", %s", name_durability(state->durability));
	if (state->epoch > 1)
		print(", epoch %u", state->epoch);
	print(", %s", encryption_summary(view));
	if (state->numbers[PAXOS_A_PENDING])
		print(", %" PRIu64 " pending", state->numbers[PAXOS_A_PENDING]);
	if (state->state == PAXOS_NL_STATE_STOPPED)
		print(", stopped");
	print("\n");
}

static void cell_silence(struct table *table, const char *word,
			 struct maybe heard)
{
	char ago[DURATION_SIZE];

	if (heard.known)
		table_cell(table, "%s %s", word,
			   print_duration(ago, heard.value * 1000000));
	else
		table_cell(table, "%s", word);
}

/* The member's kernel, as this host's kernel hears it when it probes. */
static void cell_kernel(struct table *table, const struct group_state *state,
			const struct group_member *member)
{
	if (member->id == state->self)
		table_cell(table, "here");
	else if (!member->has[PAXOS_A_MEMBER_HEARD])
		table_cell(table, "-");
	else if (member->numbers[PAXOS_A_MEMBER_HEARD] < KERNEL_SILENT)
		table_cell(table, "up");
	else
		cell_silence(table, "down", REPORTED(member, PAXOS_A_MEMBER_HEARD));
}

/* The member's agent, as this host's agent, if there is one, hears it. */
static void cell_agent(struct table *table, const struct group_state *state,
		       const struct group_member *member)
{
	if (member->id == state->self)
		table_cell(table, state->agent ? "here" : "none");
	else if (!state->agent || !member->has[PAXOS_A_MEMBER_SUSPECTED])
		table_cell(table, "-");
	else if (member->numbers[PAXOS_A_MEMBER_SUSPECTED])
		cell_silence(table, "silent", REPORTED(member, PAXOS_A_MEMBER_AGENT_HEARD));
	else
		table_cell(table, "up");
}

static void cell_microseconds(struct table *table, struct maybe us)
{
	char text[DURATION_SIZE];

	if (us.known)
		table_cell(table, "%s", print_duration(text, us.value * 1000));
	else
		table_cell(table, "-");
}

static const char *role(const struct group_state *state,
			const struct group_member *member)
{
	if (member->id == state->leader)
		return "leader";
	if (member->id == state->self &&
	    state->phase == PAXOS_NL_PHASE_CANDIDATE)
		return "candidate";
	return name_role(member->role);
}

/* Members have different builds for as long as an upgrade lasts. */
static bool builds_differ(const struct group_state *state)
{
	const struct group_member *known = NULL, *member;
	unsigned int i;

	for (i = 0; i < state->n_members; i++) {
		member = &state->members[i];
		if (!member->has[PAXOS_A_MEMBER_LEVEL])
			continue;
		if (known && strcmp(member->build, known->build))
			return true;
		known = member;
	}
	return false;
}

static bool has_links(const struct group_state *state)
{
	unsigned int i;

	for (i = 0; i < state->n_members; i++)
		if (state->members[i].second.any.sa_family)
			return true;
	return false;
}

static bool any_member_has(const struct group_state *state, int type)
{
	for (unsigned int i = 0; i < state->n_members; i++)
		if (state->members[i].numbers[type])
			return true;
	return false;
}

static void print_members(const struct group_state *state, const char *indent)
{
	/* With Durability = memory there is no disk. */
	const bool disk = state->durability != PAXOS_NL_DURABILITY_MEMORY;
	const bool builds = builds_differ(state);
	const bool links = has_links(state);
	const bool generations = any_member_has(state, PAXOS_A_MEMBER_GENERATION);
	struct table table = {
		.columns = 8 + disk + generations + builds + 2 * links,
		.right = 0xe1,
	};
	const struct group_member *member;
	char name[ADDRESS_NAME_SIZE];
	unsigned int i;

	table_titles(&table, "MEMBER|ADDRESS|KERNEL|AGENT|ROLE|COMMIT|LAG|RTT");
	if (disk) {
		table_cell(&table, "DURABLE");
		table.right |= 0x100;
	}
	if (generations) {
		table_cell(&table, "GENERATION");
		table.right |= 0x100 << disk;
	}
	if (builds)
		table_cell(&table, "BUILD");
	if (links)
		table_titles(&table, "SECOND|LINK");
	for (i = 0; i < state->n_members; i++) {
		member = &state->members[i];
		table_cell(&table, "%u", member->id);
		table_cell(&table, "%s", view_address(member, 1, name));
		cell_kernel(&table, state, member);
		cell_agent(&table, state, member);
		table_cell(&table, "%s", role(state, member));
		table_maybe(&table, OF_MEMBER(state, member, COMMIT));
		table_maybe(&table, view_lag(state, member));
		cell_microseconds(&table, REPORTED(member, PAXOS_A_MEMBER_RTT));
		if (disk)
			table_maybe(&table, OF_MEMBER(state, member, DURABLE));
		if (generations)
			table_cell(&table, "%u", member->generation);
		if (builds)
			table_cell(&table, "%s", view_build(member));
		if (links) {
			table_cell(&table, "%s", *view_address(member, 2, name) ? name : "-");
			table_maybe(&table, REPORTED(member, PAXOS_A_MEMBER_LINK));
		}
	}
	table_print(&table, indent);
}

/* The consumers in this host's kernel, if there are any. */
static void print_consumers(const struct group_state *state)
{
	struct table table = { .columns = 4, .right = 0x6 };
	const struct group_consumer *consumer;
	char ago[DURATION_SIZE];
	unsigned int i;

	if (!state->n_consumers)
		return;
	table_titles(&table, "CONSUMER|APPLIED|LAG|STATE");
	for (i = 0; i < state->n_consumers; i++) {
		consumer = &state->consumers[i];
		table_cell(&table, "%s", consumer->name);
		table_maybe(&table, REPORTED(consumer, PAXOS_A_CONSUMER_APPLIED));
		table_maybe(&table, consumer_lag(state, consumer));
		if (consumer->has[PAXOS_A_CONSUMER_STOPPED])
			table_cell(&table, "stopped: %s",
				   consumer->numbers[PAXOS_A_CONSUMER_STOPPED] == ESTALE ?
				   "its log was trimmed" :
				   strerror(consumer->numbers[PAXOS_A_CONSUMER_STOPPED]));
		else if (consumer->numbers[PAXOS_A_CONSUMER_DIFFERS])
			table_cell(&table, "differs%s",
				   consumer->numbers[PAXOS_A_CONSUMER_DIFFERS] ==
				   PAXOS_NL_DIFFERS_RELOADS ? ", reloading" : "");
		else if (consumer->has[PAXOS_A_CONSUMER_STALLED])
			table_cell(&table, "stalled %s",
				   print_duration(ago, consumer->numbers[PAXOS_A_CONSUMER_STALLED] *
						       1000000));
		else
			table_cell(&table, "fine");
	}
	table_print(&table, "  ");
}

/* If its module is loaded, the consumer was stopped, and modprobe alone would do nothing. */
static void print_missing(const char *name)
{
	char path[64];

	snprintf(path, sizeof(path), "/sys/module/paxos_%s", name);
	print("  '%s' does not have the group open, so there are no more snapshots: ", name);
	if (access(path, F_OK))
		print("load its module (modprobe paxos_%s)", name);
	else
		print("reload its module (rmmod paxos_%s && modprobe paxos_%s)", name, name);
	print(", or see the agent's log\n");
}

/* The agent's log: its size, what it lacks, and what will be deleted. */
static void print_space(const struct group_state *state)
{
	if (!state->has[PAXOS_A_SPACE_USED])
		return;
	print("  log: %.1f MiB", state->numbers[PAXOS_A_SPACE_USED] / MIB);
	if (state->has[PAXOS_A_SPACE])
		print(" of %.1f MiB", state->numbers[PAXOS_A_SPACE] / MIB);
	print(", from slot %" PRIu64 " on", state->numbers[PAXOS_A_SPACE_FIRST]);
	if (state->has[PAXOS_A_SNAPSHOT])
		print("; snapshot at slot %" PRIu64, state->numbers[PAXOS_A_SNAPSHOT]);
	print("\n");
	if (state->has[PAXOS_A_UNSAVED])
		print("  it cannot be trimmed: no newer snapshot of the kernel subsystems can be taken, see the agent's log\n");
	if (state->missing[0])
		print_missing(state->missing);
	if (state->has[PAXOS_A_SPACE_HELD])
		print("  log: when it is full, slots up to %" PRIu64
		      " will be deleted: member %" PRIu64
		      " lacks some of them, and would need a snapshot to catch up\n",
		      state->numbers[PAXOS_A_SPACE_GOES], state->numbers[PAXOS_A_SPACE_HELD]);
}

/* Which logs differ, by the checksums that the agents exchange. */
static void print_divergence(const struct group_state *state)
{
	const struct group_member *member;
	unsigned int i, n = 0;

	if (!state->has[PAXOS_A_DIVERGED])
		return;
	print("  divergence at slot %" PRIu64 ": members", state->diverged);
	for (i = 0; i < state->n_members; i++) {
		member = &state->members[i];
		if (!member->numbers[PAXOS_A_MEMBER_DIFFERS])
			continue;
		print("%s %u and %u", n++ ? "," : "",
		      member->id < state->self ? member->id : state->self,
		      member->id < state->self ? state->self : member->id);
	}
	print(" differ%s: see paxosctl(8), DIVERGENCE\n", state->halted ?
	      "; this one differs from a majority, and applies nothing" : "");
}

/* Paths that carry less than every IPv6 link: values are slow there. */
static void print_paths(const struct group_state *state)
{
	const struct group_member *member;
	unsigned int i;

	for (i = 0; i < state->n_members; i++) {
		member = &state->members[i];
		if (member->numbers[PAXOS_A_MEMBER_NARROW] && member->has[PAXOS_A_MEMBER_PATH])
			print("  path: member %u receives no datagrams of 1232 bytes, only up to %" PRIu64
			      ": look for a firewall or a small MTU on the way\n",
			      member->id, member->numbers[PAXOS_A_MEMBER_PATH]);
	}
}

/* Members that cannot read the log any more since the group uses what is new. */
static void print_too_old(const struct group_state *state)
{
	const struct group_member *member;
	unsigned int i;

	for (i = 0; i < state->n_members; i++) {
		member = &state->members[i];
		if (member->has[PAXOS_A_MEMBER_LEVEL] &&
		    member->numbers[PAXOS_A_MEMBER_LEVEL] < state->level)
			print("  the build of member %u (%s) is too old for this group: upgrade that host\n",
			      member->id, view_build(member));
	}
}

/* Members that have lost votes. */
static void print_forgotten(const struct group_state *state)
{
	const struct group_member *member;
	char ago[DURATION_SIZE];
	unsigned int i;

	if (state->has[PAXOS_A_TWIN])
		print("  another host with this address took part as member %u, too, %s ago: find out which of the two is the copy, and switch it off\n",
		      state->self, print_duration(ago, state->numbers[PAXOS_A_TWIN] * 1000000));
	for (i = 0; i < state->n_members; i++) {
		member = &state->members[i];
		if (!member->has[PAXOS_A_MEMBER_LACKS])
			continue;
		if (member->numbers[PAXOS_A_MEMBER_LACKS] == PAXOS_NL_DOUBLE)
			print("  two hosts take part as member %u, so neither votes: switch the copy off, and see paxosctl status on the original\n",
			      member->id);
		else
			print("  the disk of member %u went back in time (it held record %" PRIu64
			      "), or a copy of it has run ahead, so it no longer votes: see paxosctl status there\n",
			      member->id, member->numbers[PAXOS_A_MEMBER_LACKS]);
	}
}

static void print_transfer(const struct group_view *view)
{
	const struct group_state *state = &view->state;

	if (state->has[PAXOS_A_FROM])
		print("  transfers from member %" PRIu64 ": slot %" PRIu64
		      " of %" PRIu64 "\n", state->numbers[PAXOS_A_FROM],
		      state->commit, state->numbers[PAXOS_A_GOAL]);
	progress_print(&view->progress);
}

void status_print(const struct group_view *view)
{
	const struct group_state *state = &view->state;
	char reason[VIEW_REASON_SIZE];

	/* What such a host knows of leader, quorum and members is not current. */
	if (!standing_is_member(standing_of(state))) {
		print("group %u: %s\n", state->id, view_agent_reason(view, reason));
		progress_print_lifecycle(&view->progress);
		warnings_print(&view->warnings);
		print_transfer(view);
		return;
	}
	print_head(view);
	if (*view_agent_reason(view, reason))
		print("  waits: %s\n", reason);
	else if (*view_other_key(state, reason))
		print("  %s\n", reason);
	progress_print_lifecycle(&view->progress);
	warnings_print(&view->warnings);
	status_print_redundancy(view);
	encryption_print(view);
	print_transfer(view);
	if (state->has[PAXOS_A_AWAY] && !any_member_has(state, PAXOS_A_MEMBER_LINKS_UP))
		print("  this host no longer has the address of member %u (ip address), and cannot reach any member from its other addresses\n",
		      state->self);
	print_space(state);
	for (unsigned int i = 0; i < state->n_members; i++)
		if (view_lost_link(&state->members[i], reason))
			print("  %s\n", reason);
	print_paths(state);
	print_forgotten(state);
	print_too_old(state);
	print_divergence(state);
	print_members(state, "  ");
	print_consumers(state);
}

static void json_ballot(const char *name, uint64_t ballot)
{
	char text[BALLOT_SIZE];

	json_maybe_string(name, ballot ? print_ballot(text, ballot) : NULL);
}

static void json_links(const struct group_member *member)
{
	const bool known = member->has[PAXOS_A_MEMBER_LINK];
	char name[ADDRESS_NAME_SIZE];

	json_maybe_string("second_address", view_address(member, 2, name));
	json_maybe("link", REPORTED(member, PAXOS_A_MEMBER_LINK));
	json_maybe_bool("link1_up", (struct maybe){ known, member->links_up & 1 });
	json_maybe_bool("link2_up", (struct maybe){ known, member->links_up & 2 });
}

static void json_member(const struct group_state *state,
			const struct group_member *member)
{
	bool self = member->id == state->self;
	char name[ADDRESS_NAME_SIZE];

	json_put_object(NULL);
	json_number("member", member->id);
	json_put_string("address", view_address(member, 1, name));
	json_put_string("role", name_role(member->role));
	json_maybe_bool("up", self ? (struct maybe){ true, true } :
				     REPORTED(member, PAXOS_A_MEMBER_UP));
	json_maybe("heard_ms", REPORTED(member, PAXOS_A_MEMBER_HEARD));
	json_maybe("agent_heard_ms", REPORTED(member, PAXOS_A_MEMBER_AGENT_HEARD));
	json_maybe_bool("suspected", REPORTED(member, PAXOS_A_MEMBER_SUSPECTED));
	json_maybe("same_slot", REPORTED(member, PAXOS_A_MEMBER_SAME));
	json_maybe("diverged_slot", unless_zero(member->numbers[PAXOS_A_MEMBER_DIFFERS]));
	json_maybe("other_key_ms", REPORTED(member, PAXOS_A_MEMBER_OTHER_KEY));
	json_maybe("other_mode_ms", REPORTED(member, PAXOS_A_MEMBER_OTHER_MODE));
	json_maybe("path_bytes", REPORTED(member, PAXOS_A_MEMBER_PATH));
	json_bool("narrow", member->numbers[PAXOS_A_MEMBER_NARROW]);
	json_maybe("lacks_record", REPORTED(member, PAXOS_A_MEMBER_LACKS));
	view_json_build(member);
	json_maybe("rtt_us", REPORTED(member, PAXOS_A_MEMBER_RTT));
	json_maybe("response_us", REPORTED(member, PAXOS_A_MEMBER_RESPONSE));
	json_maybe("commit", OF_MEMBER(state, member, COMMIT));
	json_maybe("lag", view_lag(state, member));
	json_maybe("durable", OF_MEMBER(state, member, DURABLE));
	json_maybe("incarnation", OF_MEMBER(state, member, INCARNATION));
	json_number("generation", member->generation);
	json_links(member);
	json_end();
}

static void json_consumer(const struct group_state *state,
			  const struct group_consumer *consumer)
{
	json_put_object(NULL);
	json_put_string("consumer", consumer->name);
	json_maybe("applied", REPORTED(consumer, PAXOS_A_CONSUMER_APPLIED));
	json_maybe("lag", consumer_lag(state, consumer));
	json_maybe("stalled_ms", REPORTED(consumer, PAXOS_A_CONSUMER_STALLED));
	json_maybe("stopped_errno", REPORTED(consumer, PAXOS_A_CONSUMER_STOPPED));
	json_maybe("agreed_slot", REPORTED(consumer, PAXOS_A_CONSUMER_AGREED));
	json_bool("differs", consumer->numbers[PAXOS_A_CONSUMER_DIFFERS]);
	json_maybe("reloads", REPORTED(consumer, PAXOS_A_CONSUMER_RELOADS));
	json_end();
}

void status_json_space(const struct group_state *state)
{
	json_maybe("log_bytes", REPORTED(state, PAXOS_A_SPACE_USED));
	json_maybe("log_space", REPORTED(state, PAXOS_A_SPACE));
	json_maybe("log_first", REPORTED(state, PAXOS_A_SPACE_FIRST));
	json_maybe("log_goes", REPORTED(state, PAXOS_A_SPACE_GOES));
	json_maybe("log_held_by", REPORTED(state, PAXOS_A_SPACE_HELD));
}

void status_print_json(const struct group_view *view)
{
	const struct group_state *state = &view->state;
	char reason[VIEW_REASON_SIZE], instance[20], checksum[20];
	char cluster[2 * PAXOS_CLUSTER_SIZE + 1];
	unsigned int i;

	json_put_group(state->id);
	sodium_bin2hex(cluster, sizeof(cluster), state->cluster, sizeof(state->cluster));
	json_put_string("cluster", cluster);
	json_number("self", state->self);
	json_put_string("durability", name_durability(state->durability));
	json_put_string("state", name_state(state->state));
	json_put_string("phase", name_phase(state->phase));
	json_put_string("wait", standing_wait_name(state->wait) ?: "unknown");
	json_maybe_string("reason", view_agent_reason(view, reason));
	json_maybe("leader", unless_zero(state->leader));
	json_ballot("ballot", state->ballot);
	json_ballot("promised", state->promised);
	json_maybe("epoch", REPORTED(state, PAXOS_A_EPOCH));
	json_maybe("level", REPORTED(state, PAXOS_A_LEVEL));
	json_number("voters", view_voters(state));
	json_maybe("up", REPORTED(state, PAXOS_A_UP));
	json_number("needed", standing_needed(state));
	json_maybe("q1", REPORTED(state, PAXOS_A_Q1));
	json_maybe("q2", REPORTED(state, PAXOS_A_Q2));
	json_maybe("first", REPORTED(state, PAXOS_A_FIRST));
	json_maybe("commit", REPORTED(state, PAXOS_A_COMMIT));
	json_maybe("slot", REPORTED(state, PAXOS_A_SLOT));
	json_maybe("lsn", REPORTED(state, PAXOS_A_LSN));
	json_maybe("durable", REPORTED(state, PAXOS_A_DURABLE));
	json_maybe("stalled_ms", REPORTED(state, PAXOS_A_STALLED));
	json_maybe("transfer_from", REPORTED(state, PAXOS_A_FROM));
	json_maybe("transfer_goal", REPORTED(state, PAXOS_A_GOAL));
	status_json_space(state);
	json_maybe("snapshot", REPORTED(state, PAXOS_A_SNAPSHOT));
	json_bool("log_unsaved", state->has[PAXOS_A_UNSAVED]);
	json_maybe_string("snapshot_lacks", state->missing);
	json_maybe("log_lacks_below", REPORTED(state, PAXOS_A_TRIMMED));
	snprintf(checksum, sizeof(checksum), "%016" PRIx64, state->checksum);
	json_maybe_string("checksum", state->checksum ? checksum : NULL);
	json_maybe("diverged_slot", REPORTED(state, PAXOS_A_DIVERGED));
	json_bool("halted", state->halted);
	json_maybe("forgot_record", REPORTED(state, PAXOS_A_FORGOT));
	json_put_string("standing", standing_name(standing_of(state)));
	json_maybe("twin_ms", REPORTED(state, PAXOS_A_TWIN));
	json_maybe("away_ms", REPORTED(state, PAXOS_A_AWAY));
	json_maybe("pending", REPORTED(state, PAXOS_A_PENDING));
	json_maybe("window", REPORTED(state, PAXOS_A_WINDOW));
	json_maybe("log_size", REPORTED(state, PAXOS_A_LOG_SIZE));
	json_maybe("bytes", REPORTED(state, PAXOS_A_BYTES));
	json_maybe("bytes_used", REPORTED(state, PAXOS_A_BYTES_USED));
	json_maybe("agent", REPORTED(state, PAXOS_A_AGENT));
	snprintf(instance, sizeof(instance), "%016" PRIx64,
		 state->instance);
	json_put_string("instance", instance);
	json_maybe("incarnation", REPORTED(state, PAXOS_A_INCARNATION));
	encryption_json(view);
	json_put_array("members");
	for (i = 0; i < state->n_members; i++)
		json_member(state, &state->members[i]);
	json_end();
	json_put_array("consumers");
	for (i = 0; i < state->n_consumers; i++)
		json_consumer(state, &state->consumers[i]);
	json_end();
	warnings_json(&view->warnings);
	progress_json(&view->progress);
	json_end();
}

int run_member_list(const struct arguments *arguments)
{
	struct group_state state;
	uint32_t group = 0;
	const int result = view_read(arguments, &group, &state);

	if (result)
		return result;
	if (!print_json)
		print_members(&state, "");
	else
		for (unsigned int i = 0; i < state.n_members; i++)
			json_member(&state, &state.members[i]);
	return EXIT_FINE;
}

static int print_views(const struct views *views)
{
	int result = EXIT_FINE;
	unsigned int i;

	if (print_json) {
		json_put_object(NULL);
		json_put_array("groups");
	} else if (!views->n) {
		print("no group in this network namespace: start paxosd; on a new host, run paxosd setup first\n");
	}
	for (i = 0; i < views->n; i++) {
		if (print_json) {
			status_print_json(&views->views[i]);
		} else {
			print("%s", i ? "\n" : "");
			status_print(&views->views[i]);
		}
		if (standing_no_quorum(&views->views[i].state))
			result = EXIT_NO_QUORUM;
	}
	if (print_json) {
		json_end();
		json_end();
	}
	return result;
}

int run_status(const struct arguments *arguments)
{
	const char *value = argument(arguments, "group");
	const bool stop = argument(arguments, "can-stop");
	const bool check = stop || argument(arguments, "check");
	struct views views = { 0 };
	struct group_view view = { 0 };
	struct kernel *kernel;
	uint32_t group = 0;
	unsigned int i;
	int result;

	if (arguments->n_operands)
		value = arguments->operands[0];
	if (value && parse_group(arguments, value, &group))
		return EXIT_ERROR;
	kernel = view_connect(arguments);
	if (!kernel)
		return EXIT_ERROR;
	if (group) {
		result = view_get(kernel, group, &view.state);
		views = (struct views){ .n = 1, .views = &view };
	} else {
		result = views_get(kernel, &views);
	}
	for (i = 0; !result && i < views.n; i++) {
		if (check && !stop)
			result = status_settle(kernel, &views.views[i].state);
		warnings_get(views.views[i].state.id,
			     check ? WARNINGS_VERDICT : WARNINGS_GLANCE,
			     &views.views[i].warnings);
		progress_get(views.views[i].state.id, &views.views[i].warnings,
			     &views.views[i].progress);
	}
	result = result ? view_complain(arguments, kernel, group) :
		 stop ? status_can_stop(arguments, &views) :
		 check ? status_check(arguments, &views) : print_views(&views);
	if (!group)
		views_free(&views);
	kernel_close(kernel);
	return result;
}
