// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include "encryption.h"
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/subcommands.h"
#include "status.h"

#define MIB (1024.0 * 1024)

const struct option_spec status_options[] = {
	{ "group", 'g', "GROUP", "this group only" },
	{ "check", 0, NULL, "one line per group; exit status 0 if healthy" },
	{ "can-stop", 0, "HOST", "exit status 0 if the others can do without it" },
	OPTION_END
};

/* How many chosen slots the consumer has not applied yet. */
static struct maybe consumer_lag(const struct group_view *view,
				 const struct consumer_view *consumer)
{
	uint64_t commit = view->commit.value;
	uint64_t applied = consumer->applied.value;

	return (struct maybe){
		consumer->applied.known && view->commit.known,
		commit > applied ? commit - applied : 0,
	};
}

static void print_head(const struct group_view *view)
{
	char ballot[BALLOT_SIZE], leader[16] = "none";
	unsigned int voters = view_voters(view);
	unsigned int majority = voters / 2 + 1;
	unsigned int q1 = view->q1.value ? view->q1.value : majority;
	unsigned int q2 = view->q2.value ? view->q2.value : majority;

	if (view->leader)
		snprintf(leader, sizeof(leader), "%u", view->leader);
	print("group %u: leader %s, ballot %s, commit %" PRIu64, view->id,
	      leader, print_ballot(ballot, view->ballot.value),
	      view->commit.value);
	if (q1 == q2)
		print(", quorum %u of %u", q1, voters);
	else
		print(", quorum %u (Prepare), %u (Accept) of %u", q1, q2,
		      voters);
	print(", %s", name_durability(view->durability));
	if (view->epoch.value > 1)
		print(", epoch %" PRIu64, view->epoch.value);
	print(", %s", encryption_summary(view));
	if (view->pending.value)
		print(", %" PRIu64 " pending", view->pending.value);
	if (view->state == PAXOS_NL_STATE_STOPPED)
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
static void cell_kernel(struct table *table, const struct group_view *view,
			const struct member_view *member)
{
	if (member->id == view->self)
		table_cell(table, "here");
	else if (!member->heard.known)
		table_cell(table, "-");
	else if (member->heard.value < KERNEL_SILENT)
		table_cell(table, "up");
	else
		cell_silence(table, "down", member->heard);
}

/* The member's agent, as this host's agent, if there is one, hears it. */
static void cell_agent(struct table *table, const struct group_view *view,
		       const struct member_view *member)
{
	if (member->id == view->self)
		table_cell(table, view->agent.value ? "here" : "none");
	else if (!view->agent.value || !member->suspected.known)
		table_cell(table, "-");
	else if (member->suspected.value)
		cell_silence(table, "silent", member->agent_heard);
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

static const char *role(const struct group_view *view,
			const struct member_view *member)
{
	if (member->id == view->leader)
		return "leader";
	if (member->id == view->self &&
	    view->phase == PAXOS_NL_PHASE_CANDIDATE)
		return "candidate";
	return name_role(member->role);
}

/* Members have different builds for as long as an upgrade lasts. */
static bool builds_differ(const struct group_view *view)
{
	const struct member_view *known = NULL, *member;
	unsigned int i;

	for (i = 0; i < view->n_members; i++) {
		member = &view->members[i];
		if (!member->level.known)
			continue;
		if (known && strcmp(member->build, known->build))
			return true;
		known = member;
	}
	return false;
}

static bool has_links(const struct group_view *view)
{
	unsigned int i;

	for (i = 0; i < view->n_members; i++)
		if (view->members[i].second[0])
			return true;
	return false;
}

static bool has_generations(const struct group_view *view)
{
	unsigned int i;

	for (i = 0; i < view->n_members; i++)
		if (view->members[i].generation)
			return true;
	return false;
}

static void print_members(const struct group_view *view, const char *indent)
{
	/* With Durability = memory there is no disk. */
	const bool disk = view->durability != PAXOS_NL_DURABILITY_MEMORY;
	const bool builds = builds_differ(view);
	const bool links = has_links(view);
	const bool generations = has_generations(view);
	struct table table = {
		.columns = 8 + disk + generations + builds + 2 * links,
		.right = 0xe1,
	};
	const struct member_view *member;
	unsigned int i;
	bool self;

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
	for (i = 0; i < view->n_members; i++) {
		member = &view->members[i];
		self = member->id == view->self;
		table_cell(&table, "%u", member->id);
		table_cell(&table, "%s", member->address);
		cell_kernel(&table, view, member);
		cell_agent(&table, view, member);
		table_cell(&table, "%s", role(view, member));
		table_maybe(&table, self ? view->commit : member->commit);
		table_maybe(&table, view_lag(view, member));
		cell_microseconds(&table, member->rtt);
		if (disk)
			table_maybe(&table,
				    self ? view->durable : member->durable);
		if (generations)
			table_cell(&table, "%u", member->generation);
		if (builds)
			table_cell(&table, "%s", view_build(member));
		if (links) {
			table_cell(&table, "%s", *member->second ? member->second : "-");
			table_maybe(&table, member->link);
		}
	}
	table_print(&table, indent);
}

/* The consumers in this host's kernel, if there are any. */
static void print_consumers(const struct group_view *view)
{
	struct table table = { .columns = 4, .right = 0x6 };
	const struct consumer_view *consumer;
	char ago[DURATION_SIZE];
	unsigned int i;

	if (!view->n_consumers)
		return;
	table_titles(&table, "CONSUMER|APPLIED|LAG|STATE");
	for (i = 0; i < view->n_consumers; i++) {
		consumer = &view->consumers[i];
		table_cell(&table, "%s", consumer->name);
		table_maybe(&table, consumer->applied);
		table_maybe(&table, consumer_lag(view, consumer));
		if (consumer->stopped.known)
			table_cell(&table, "stopped: %s",
				   consumer->stopped.value == ESTALE ?
				   "its log was trimmed" :
				   strerror(consumer->stopped.value));
		else if (consumer->differs)
			table_cell(&table, "differs%s",
				   consumer->differs == PAXOS_NL_DIFFERS_RELOADS ?
				   ", reloading" : "");
		else if (consumer->stalled.known)
			table_cell(&table, "stalled %s",
				   print_duration(ago, consumer->stalled.value *
						       1000000));
		else
			table_cell(&table, "fine");
	}
	table_print(&table, "  ");
}

/* The agent's log: its size, what it lacks, and what will be deleted. */
static void print_space(const struct group_view *view)
{
	if (!view->space_used.known)
		return;
	print("  log: %.1f MiB", view->space_used.value / MIB);
	if (view->space.known)
		print(" of %.1f MiB", view->space.value / MIB);
	print(", from slot %" PRIu64 " on", view->space_first.value);
	if (view->snapshot.known)
		print("; snapshot at slot %" PRIu64, view->snapshot.value);
	print("\n");
	if (view->unsaved.known)
		print("  it cannot be trimmed: no newer snapshot of the kernel subsystems can be taken, see the agent's log\n");
	if (view->missing[0])
		print("  '%s' does not have the group open, so there are no more snapshots: load its module (modprobe paxos_%s), or see the agent's log\n",
		      view->missing, view->missing);
	if (view->space_held.known)
		print("  log: when it is full, slots up to %" PRIu64
		      " will be deleted: member %" PRIu64
		      " lacks some of them, and would need a snapshot to catch up\n",
		      view->space_goes.value, view->space_held.value);
}

/* Which logs differ, by the checksums that the agents exchange. */
static void print_divergence(const struct group_view *view)
{
	const struct member_view *member;
	unsigned int i, n = 0;

	if (!view->diverged.known)
		return;
	print("  divergence at slot %" PRIu64 ": members", view->diverged.value);
	for (i = 0; i < view->n_members; i++) {
		member = &view->members[i];
		if (!member->differs.value)
			continue;
		print("%s %u and %u", n++ ? "," : "",
		      member->id < view->self ? member->id : view->self,
		      member->id < view->self ? view->self : member->id);
	}
	print(" differ%s: see paxosctl(8), DIVERGENCE\n", view->halted ?
	      "; this one differs from a majority, and applies nothing" : "");
}

/* Paths that carry less than every IPv6 link: values are slow there. */
static void print_paths(const struct group_view *view)
{
	const struct member_view *member;
	unsigned int i;

	for (i = 0; i < view->n_members; i++) {
		member = &view->members[i];
		if (member->narrow && member->path.known)
			print("  path: member %u receives no datagrams of 1232 bytes, only up to %" PRIu64
			      ": look for a firewall or a small MTU on the way\n",
			      member->id, member->path.value);
	}
}

static bool any_link_is_up(const struct group_view *view)
{
	unsigned int i;

	for (i = 0; i < view->n_members; i++)
		if (view->members[i].links_up)
			return true;
	return false;
}

static void print_links(const struct group_view *view)
{
	unsigned int i;

	for (i = 0; i < view->n_members; i++) {
		const struct member_view *member = &view->members[i];
		const unsigned int link = view_lost_link(member);

		if (link)
			print("  link %u to member %u (%s) is down\n", link,
			      member->id, view_link_address(member, link));
	}
}

/* Members that cannot read the log any more since the group uses what is new. */
static void print_too_old(const struct group_view *view)
{
	const struct member_view *member;
	unsigned int i;

	for (i = 0; i < view->n_members; i++) {
		member = &view->members[i];
		if (member->level.known &&
		    member->level.value < view->level.value)
			print("  the build of member %u (%s) is too old for this group: upgrade that host\n",
			      member->id, view_build(member));
	}
}

/* Members that have lost votes. */
static void print_forgotten(const struct group_view *view)
{
	const struct member_view *member;
	char ago[DURATION_SIZE];
	unsigned int i;

	if (view->twin.known)
		print("  another host with this address took part as member %u, too, %s ago: find out which of the two is the copy, and switch it off\n",
		      view->self, print_duration(ago, view->twin.value * 1000000));
	for (i = 0; i < view->n_members; i++) {
		member = &view->members[i];
		if (!member->lacks.known)
			continue;
		if (member->lacks.value == PAXOS_NL_DOUBLE)
			print("  two hosts take part as member %u, so neither votes: switch the copy off, and see paxosctl status on the original\n",
			      member->id);
		else
			print("  the disk of member %u went back in time (it held record %" PRIu64
			      "), or a copy of it has run ahead, so it no longer votes: see paxosctl status there\n",
			      member->id, member->lacks.value);
	}
}

static void print_transfer(const struct group_view *view)
{
	if (view->from.known)
		print("  transfers from member %" PRIu64 ": slot %" PRIu64
		      " of %" PRIu64 "\n", view->from.value,
		      view->commit.value, view->goal.value);
	progress_print(&view->progress);
}

void status_print(const struct group_view *view)
{
	char reason[VIEW_REASON_SIZE];

	/* What such a host knows of leader, quorum and members is not current. */
	if (!standing_is_member(view_standing(view))) {
		print("group %u: %s\n", view->id, view_reason(view, reason));
		progress_print_lifecycle(&view->progress);
		warnings_print(&view->warnings);
		print_transfer(view);
		return;
	}
	print_head(view);
	if (*view_reason(view, reason))
		print("  waits: %s\n", reason);
	else if (*view_other_key(view, reason))
		print("  %s\n", reason);
	progress_print_lifecycle(&view->progress);
	warnings_print(&view->warnings);
	status_print_redundancy(view);
	encryption_print(view);
	print_transfer(view);
	if (view->away.known && !any_link_is_up(view))
		print("  this host no longer has the address of member %u (ip address), and cannot reach any member from its other addresses\n",
		      view->self);
	print_space(view);
	print_links(view);
	print_paths(view);
	print_forgotten(view);
	print_too_old(view);
	print_divergence(view);
	print_members(view, "  ");
	print_consumers(view);
}

static void json_ballot(const char *name, struct maybe ballot)
{
	char text[BALLOT_SIZE];

	json_maybe_string(name, ballot.value ? print_ballot(text, ballot.value) : NULL);
}

static void json_links(const struct member_view *member)
{
	json_maybe_string("second_address", member->second);
	json_maybe("link", member->link);
	json_maybe_bool("link1_up", (struct maybe){ member->link.known, member->links_up & 1 });
	json_maybe_bool("link2_up", (struct maybe){ member->link.known, member->links_up & 2 });
}

static void json_member(const struct group_view *view,
			const struct member_view *member)
{
	bool self = member->id == view->self;

	json_put_object(NULL);
	json_number("member", member->id);
	json_put_string("address", member->address);
	json_put_string("role", name_role(member->role));
	json_maybe_bool("up", self ? (struct maybe){ true, true } : member->up);
	json_maybe("heard_ms", member->heard);
	json_maybe("agent_heard_ms", member->agent_heard);
	json_maybe_bool("suspected", member->suspected);
	json_maybe("same_slot", member->same);
	json_maybe("diverged_slot", unless_zero(member->differs.value));
	json_maybe("other_key_ms", member->other_key);
	json_maybe("other_mode_ms", member->other_mode);
	json_maybe("path_bytes", member->path);
	json_bool("narrow", member->narrow);
	json_maybe("lacks_record", member->lacks);
	view_json_build(member);
	json_maybe("rtt_us", member->rtt);
	json_maybe("response_us", member->response);
	json_maybe("commit", self ? view->commit : member->commit);
	json_maybe("lag", view_lag(view, member));
	json_maybe("durable", self ? view->durable : member->durable);
	json_maybe("incarnation",
		   self ? view->incarnation : member->incarnation);
	json_number("generation", member->generation);
	json_links(member);
	json_end();
}

static void json_consumer(const struct group_view *view,
			  const struct consumer_view *consumer)
{
	json_put_object(NULL);
	json_put_string("consumer", consumer->name);
	json_maybe("applied", consumer->applied);
	json_maybe("lag", consumer_lag(view, consumer));
	json_maybe("stalled_ms", consumer->stalled);
	json_maybe("stopped_errno", consumer->stopped);
	json_maybe("agreed_slot", consumer->agreed);
	json_bool("differs", consumer->differs);
	json_maybe("reloads", consumer->reloads);
	json_end();
}

void status_print_json(const struct group_view *view)
{
	char reason[VIEW_REASON_SIZE], instance[20], checksum[20];
	unsigned int i;

	json_put_object(NULL);
	json_number("group", view->id);
	json_put_string("cluster", view->cluster);
	json_number("self", view->self);
	json_put_string("durability", name_durability(view->durability));
	json_put_string("state", name_state(view->state));
	json_put_string("phase", name_phase(view->phase));
	json_put_string("wait", standing_wait_name(view->wait) ?: "unknown");
	json_maybe_string("reason", view_reason(view, reason));
	json_maybe("leader", unless_zero(view->leader));
	json_ballot("ballot", view->ballot);
	json_ballot("promised", view->promised);
	json_maybe("epoch", view->epoch);
	json_maybe("level", view->level);
	json_number("voters", view_voters(view));
	json_maybe("up", view->up);
	json_number("needed", view_needed(view));
	json_maybe("q1", view->q1);
	json_maybe("q2", view->q2);
	json_maybe("first", view->first);
	json_maybe("commit", view->commit);
	json_maybe("slot", view->slot);
	json_maybe("lsn", view->lsn);
	json_maybe("durable", view->durable);
	json_maybe("stalled_ms", view->stalled);
	json_maybe("transfer_from", view->from);
	json_maybe("transfer_goal", view->goal);
	json_maybe("log_bytes", view->space_used);
	json_maybe("log_space", view->space);
	json_maybe("log_first", view->space_first);
	json_maybe("log_goes", view->space_goes);
	json_maybe("log_held_by", view->space_held);
	json_maybe("snapshot", view->snapshot);
	json_bool("log_unsaved", view->unsaved.known);
	json_maybe_string("snapshot_lacks", view->missing);
	json_maybe("log_lacks_below", view->trimmed);
	snprintf(checksum, sizeof(checksum), "%016" PRIx64, view->checksum.value);
	json_maybe_string("checksum", view->checksum.value ? checksum : NULL);
	json_maybe("diverged_slot", view->diverged);
	json_bool("halted", view->halted);
	json_maybe("forgot_record", view->forgot);
	json_put_string("standing", standing_name(view_standing(view)));
	json_maybe("twin_ms", view->twin);
	json_maybe("away_ms", view->away);
	json_maybe("pending", view->pending);
	json_maybe("window", view->window);
	json_maybe("log_size", view->log_size);
	json_maybe("bytes", view->bytes);
	json_maybe("bytes_used", view->bytes_used);
	json_maybe("agent", view->agent);
	snprintf(instance, sizeof(instance), "%016" PRIx64,
		 view->instance.value);
	json_put_string("instance", instance);
	json_maybe("incarnation", view->incarnation);
	encryption_json(view);
	json_put_array("members");
	for (i = 0; i < view->n_members; i++)
		json_member(view, &view->members[i]);
	json_end();
	json_put_array("consumers");
	for (i = 0; i < view->n_consumers; i++)
		json_consumer(view, &view->consumers[i]);
	json_end();
	warnings_json(&view->warnings);
	progress_json(&view->progress);
	json_end();
}

int run_member_list(const struct arguments *arguments)
{
	struct group_view view;
	uint32_t group = 0;
	const int result = view_read(arguments, &group, &view);

	if (result)
		return result;
	if (!print_json)
		print_members(&view, "");
	else
		for (unsigned int i = 0; i < view.n_members; i++)
			json_member(&view, &view.members[i]);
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
		if (view_no_quorum(&views->views[i]))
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
	struct group_view view;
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
		result = view_get(kernel, group, &view);
		views = (struct views){ .n = 1, .views = &view };
	} else {
		result = views_get(kernel, &views);
	}
	for (i = 0; !result && i < views.n; i++) {
		if (check && !stop)
			result = status_settle(kernel, &views.views[i]);
		warnings_get(views.views[i].id,
			     check ? WARNINGS_VERDICT : WARNINGS_GLANCE,
			     &views.views[i].warnings);
		progress_get(views.views[i].id, &views.views[i].warnings,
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
