// SPDX-License-Identifier: GPL-2.0
/*
 * After a quorum is lost for good, this makes what a survivor holds the log of
 * a new cluster. A person decides that; nothing does this automatically.
 *
 * The order makes it safe to be interrupted anywhere. First the kernel's group
 * is deleted, and nobody speaks for the former cluster here any more. Then a
 * single rename gives the log to the new cluster, and another the file. Run again,
 * it starts anew, or completes that.
 */

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "agent.h"
#include "base/json.h"
#include "base/say.h"
#include "kernel/group.h"
#include "kernel/kernel_learn.h"
#include "kernel/members.h"
#include "membership/admission/generation.h"
#include "membership/admission/heard.h"
#include "offline/next_config.h"
#include "offline/offline.h"
#include "offline/recover_log.h"
#include "offline/request.h"
#include "offline/switch.h"
#include "offline/unit.h"
#include "open.h"
#include "peer/keys.h"
#include "runtime/wait.h"
#include "storage/evidence.h"
#include "storage/snapshot/raw.h"
#include "sync/snapshot/advance.h"
#include "sync/snapshot/unused_store.h"

#define LISTEN_MS	3000	/* and three intervals more */
#define LOOK_MS		100
#define DRAIN_MS	5000
#define NS_PER_MS	1000000ULL

/**
 * struct recovery - a recovery
 * @state: the kernel's group
 * @known: what the others last said that they knew
 * @agents: members whose heartbeats were heard, by 1 << (id - 1)
 * @begun: when listening began
 * @cluster: the new one
 * @former: where the old state is
 * @snapshot: the newest one, or NULL
 * @restored: this process has restored the group in the kernel, and must delete
 *	it
 */
struct recovery {
	const struct request *request;
	struct group_state state;
	struct kernel_learn_state known;
	uint64_t agents;
	uint64_t begun;
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	char former[FORMER_NAME_SIZE];
	const struct snapshot_content *snapshot;
	bool restored;
	struct recover_log survivor;
	struct recover_log_records records;
};

static uint64_t member_bit(uint8_t id)
{
	return 1ULL << (id - 1);
}

static void hear(struct recovery *recovery, struct heartbeat_filter *filter)
{
	uint8_t bytes[HEARTBEAT_SIZE_MAX + 1];
	struct heartbeat heartbeat;
	ssize_t n;

	for (;;) {
		n = recv(transport.heart_socket, bytes, sizeof(bytes), 0);
		if (n < 0)
			return;
		if (heartbeat_decode(filter, &heartbeat, bytes, n) ==
		    HEARTBEAT_FINE)
			recovery->agents |= member_bit(heartbeat.from);
	}
}

/* Meanwhile the kernel probes the other kernels. */
static int listen_for_others(struct recovery *recovery)
{
	const struct config *config = &process.config;
	const uint64_t time = (LISTEN_MS + 3 * config->interval) * NS_PER_MS;
	struct heartbeat_filter filter = heartbeat_any_member(config->group, config->self);
	struct pollfd event = { .fd = transport.heart_socket, .events = POLLIN };

	keys_filter(config, &filter);
	/* A member that does not encrypt is running all the same. */
	filter.encryption = PAXOS_NL_ENCRYPTION_NO;
	recovery->begun = agent_now();
	while (agent_now() - recovery->begun < time) {
		agent_wait(&event, 1, LOOK_MS);
		hear(recovery, &filter);
	}
	if (!group_get(&netlinks.attached, config->group, &recovery->state) &&
	    !kernel_learn_get(&netlinks.attached, config->group, &recovery->known))
		return 0;
	return say_failed("cannot read the state of group %u: %s", config->group,
			  netlinks.attached.error);
}

/* Refuse if another member is heard, whatever a person says. */
static int check_silence(const struct recovery *recovery)
{
	const struct config *config = &process.config;
	const uint64_t listened = (agent_now() - recovery->begun) / NS_PER_MS;
	const struct group_state *state = &recovery->state;
	uint64_t kernels = 0, agents = 0;
	char first[256], second[256];
	unsigned int i;
	uint8_t id;

	for (i = 0; i < state->n_members; i++) {
		id = state->members[i].id;
		if (id == config->self)
			continue;
		if (state->heard[id] < listened)
			kernels |= member_bit(id);
		agents |= recovery->agents & member_bit(id);
	}
	if (!kernels && !agents)
		return 0;
	return say_failed("other members are heard (kernels: %s; agents: %s), and recovery would split the cluster in two, so nothing was changed. Bring the quorum back, switch these hosts off, or stop paxosd on each and run paxosctl group del %u",
			  kernels ? members_names(kernels, first) : "none",
			  agents ? members_names(agents, second) : "none",
			  config->group);
}

static int add_record(void *context, const struct record *record)
{
	return wal_add(context, record) ? -EIO : 0;
}

/* Write down the records that the kernel has and no agent has written yet. */
static int drain(struct recovery *recovery)
{
	const uint64_t end = agent_now() + DRAIN_MS * NS_PER_MS;
	struct pollfd event = { .fd = netlink_fd(&netlinks.attached),
				.events = POLLIN };
	struct wal *wal = &storage.wal;
	int error = 0;

	while (wal->end.lsn < recovery->state.lsn && agent_now() < end) {
		error = group_pull(&netlinks.attached, process.config.group, 0, wal->end.lsn);
		if (error || agent_wait(&event, 1, DRAIN_MS) || !event.revents)
			break;
		error = group_records(&netlinks.attached, add_record, wal);
		if (error && error != -EAGAIN && error != -ENOBUFS)
			break;
		if (wal_commit(wal))
			return say_failed("%s", wal->error);
	}
	if (wal->end.lsn >= recovery->state.lsn)
		return 0;
	return say_failed("the kernel did not provide records %" PRIu64 " to %" PRIu64
			  ", which are not on the disk: %s", wal->end.lsn + 1,
			  recovery->state.lsn,
			  wal->error[0] ? wal->error : netlinks.attached.error);
}

static void first_configuration(struct configuration *first)
{
	const struct config *config = &former_config;
	unsigned int i;

	memset(first, 0, sizeof(*first));
	if (state_joined(&storage.state))
		return;
	first->epoch = 1;
	for (i = 0; i < config->n_members; i++)
		if (config->members[i].role == PAXOS_NL_ROLE_VOTER)
			first->voters |= member_bit(config->members[i].id);
		else
			first->learners |= member_bit(config->members[i].id);
}

static const char *how_of(const struct recovery *recovery)
{
	return recovery->request->copy ? PAXOS_KEYS_COPY " recovery" : "recovery";
}

/* An entry of the store would cost a group of plain values its log: see gap.c. */
static bool has_a_store(const struct snapshot_content *newest)
{
	unsigned int i;

	for (i = 0; newest && i < newest->n; i++)
		if (!strcmp(newest->sections[i].name, STORE_NAME) && !unused_store_is(newest, i))
			return true;
	return atomic_load(&storage.index.store_used);
}

static void plan_entry(struct recovery *recovery)
{
	union address kernels[PAXOS_NL_MEMBERS_MAX + 1];
	const struct group_member *member = recovery->state.members;
	struct predecessor predecessor = { 0 };
	uint64_t members = 0;

	for (; member < recovery->state.members + recovery->state.n_members; member++) {
		kernels[member->id] = member->address;
		members |= member_bit(member->id);
	}
	/* With --hosts, the kernel has the new addresses. */
	if (recovery->request->hosts)
		switch_list_filed(&predecessor);
	switch_list(&predecessor, members, kernels);
	switch_list_filed(&predecessor);
	recovery->survivor.entry_length = first_entry(recovery->request->copy ? PAXOS_KEYS_COPY : "recovery",
						      &predecessor, 1, &recovery->survivor.entry);
}

/* Find out what the log holds, and decide what becomes of it. */
static int examine(struct recovery *recovery)
{
	const struct config *config = &process.config;
	const struct snapshot_content *newest;
	struct configuration first;
	const char *why;

	first_configuration(&first);
	if (recover_log_init(&recovery->survivor, config->self, &first))
		return say_failed("out of memory");
	if (wal_replay(&storage.wal, recover_log_add, &recovery->survivor))
		return say_failed("%s", storage.wal.error[0] ? storage.wal.error :
							      "out of memory");
	newest = salvage_snapshot(1);
	recovery->snapshot = newest;
	/* A snapshot may be ahead of the log, and be the only one. What it holds is chosen. */
	if (newest && newest->about.slot > recovery->survivor.commit)
		recover_log_leap(&recovery->survivor, newest->about.slot, newest->checkpoint,
				 newest->checkpoint_length);
	if (has_a_store(newest))
		plan_entry(recovery);
	why = recover_log_decide(&recovery->survivor,
				 &config_member(config, config->self)->address,
				 storage.wal.incarnation + 1,
				 &recovery->records);
	if (!why && recovery->survivor.configuration.generations[config->self] != membership.generation)
		why = "its log ends while another generation has its id. Recover another member";
	if (!why)
		return 0;
	return say_failed("member %u of group %u cannot be recovered: %s",
			  config->self, config->group, why);
}

static uint64_t former_members(const struct recovery *recovery)
{
	return recovery->survivor.configuration.voters |
	       recovery->survivor.configuration.learners;
}

static void report_member(const struct recovery *recovery, uint8_t id)
{
	const struct group_member *member = members_find(&recovery->state, id);
	const uint32_t heard = recovery->state.heard[id];
	char name[ADDRESS_NAME_SIZE] = "-";
	unsigned int i;

	if (member && member->address.any.sa_family)
		address_name(&member->address, name);
	printf("  member %-2u  %-22s", id, name);
	if (heard == UINT32_MAX)
		printf("  not heard since the group was added to this kernel");
	else
		printf("  last heard %" PRIu32 " s ago", heard / 1000);
	for (i = 0; i < recovery->known.n; i++)
		if (recovery->known.sources[i].id == id &&
		    recovery->known.sources[i].commit)
			printf(", knew slots to %" PRIu64,
			       recovery->known.sources[i].commit);
	printf("\n");
}

/* The highest slot that another member said it knew. */
static uint64_t known_elsewhere(const struct recovery *recovery)
{
	uint64_t highest = 0;
	unsigned int i;

	for (i = 0; i < recovery->known.n; i++)
		if (recovery->known.sources[i].id !=
			    process.config.self &&
		    recovery->known.sources[i].commit > highest)
			highest = recovery->known.sources[i].commit;
	return highest;
}

static void report_log(const struct recovery *recovery)
{
	const struct recover_log *survivor = &recovery->survivor;
	const uint64_t elsewhere = known_elsewhere(recovery);

	printf("\nIts log:\n");
	if (survivor->commit)
		printf("  slots 1 to %" PRIu64
		       " are known to be chosen, and stay\n",
		       survivor->commit);
	if (survivor->leap.slot)
		printf("  the snapshot at slot %" PRIu64
		       " is ahead of the log, and replaces it: subsystems keep their state, plain values are lost\n",
		       survivor->leap.slot);
	if (survivor->highest > survivor->commit)
		printf("  slots %" PRIu64 " to %" PRIu64
		       " are not, but the %" PRIu64
		       " values that were accepted here become chosen\n",
		       survivor->commit + 1, survivor->highest,
		       survivor->highest - survivor->commit -
			       survivor->missing);
	if (survivor->missing)
		printf("  %" PRIu64
		       " of them have no value here and become no-ops: what was chosen there is lost\n",
		       survivor->missing);
	if (elsewhere > survivor->highest)
		printf("  slots %" PRIu64 " to %" PRIu64
		       " were chosen, as another member knew, and are lost\n",
		       survivor->highest + 1, elsewhere);
	printf("  what was chosen after slot %" PRIu64
	       " is lost, with every acknowledgement of it\n",
	       survivor->highest > elsewhere ? survivor->highest : elsewhere);
	if (recovery->request->no_gap)
		printf("  lost slots are used again: revisions and fencing tokens may repeat\n");
	else
		printf("  if the group has a store, or another subsystem with snapshots, a snapshot\n"
		       "  then replaces the log, and slots jump ahead so that no fencing token repeats.\n"
		       "  If you need plain values from that log, use --no-gap\n");
}

static void report(const struct recovery *recovery)
{
	const struct config *config = &process.config;
	const uint64_t others = former_members(recovery) &
				~member_bit(config->self);
	char name[WAL_CLUSTER_NAME_SIZE];
	uint8_t id;

	printf("Member %u of group %u will leave cluster %s and continue alone.\n",
	       config->self, config->group,
	       wal_cluster_name(name, config->cluster));
	if (recovery->request->copy)
		switch_warn(recovery->request);
	else
		printf("\nThese hosts must be off until they rejoin. Silence does not prove that they are:\ncheck.\n%s",
		       others ? "" : "  none: it is alone already\n");
	for (id = 1; !recovery->request->copy && id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (others & member_bit(id))
			report_member(recovery, id);
	report_log(recovery);
	printf("\n");
	fflush(stdout);
}

static void print_json(const struct wal_recovery *done, bool before)
{
	char former[WAL_CLUSTER_NAME_SIZE], cluster[WAL_CLUSTER_NAME_SIZE];
	const uint64_t gone = le64toh(done->members) &
			      ~member_bit(process.config.self);
	uint8_t id;

	json_put_group(process.config.group);
	json_number("member", process.config.self);
	json_put_string("done", before ? "before" : "now");
	json_number("time", le64toh(done->time));
	json_put_string("former_cluster", wal_cluster_name(former, done->former));
	json_put_string("cluster", wal_cluster_name(cluster, done->cluster));
	json_number("commit", le64toh(done->commit));
	json_number("decided", le64toh(done->decided));
	json_number("missing", le64toh(done->missing));
	json_put_array("gone");
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (gone & member_bit(id))
			json_number(NULL, id);
	json_end();
	json_end();
}

static void tell_done(const struct recovery *recovery, const struct wal_recovery *done, bool before)
{
	char cluster[WAL_CLUSTER_NAME_SIZE];

	if (recovery->request->json) {
		print_json(done, before);
		return;
	}
	printf("Member %u %s a cluster of its own: %s\n", process.config.self,
	       before ? "already is" : "is", wal_cluster_name(cluster, done->cluster));
	if (before)
		printf("To recover that one, too, use --again.\n");
	switch_tell(recovery->request, recovery->former, true);
}

static void write_down(const struct recovery *recovery,
		       const struct wal_recovery *done)
{
	const struct config *config = &process.config;
	char former[WAL_CLUSTER_NAME_SIZE], cluster[WAL_CLUSTER_NAME_SIZE];
	char text[768], members[256];

	snprintf(text, sizeof(text),
		 "RECOVERED: group %u, member %u: cluster %s, of members %s, has ended; cluster %s, epoch %u, has only this member. Known to be chosen before: up to slot %" PRIu64
		 "; decided now: up to slot %" PRIu64 ", %" PRIu64
		 " of them no-ops for values that are missing here",
		 config->group, config->self,
		 wal_cluster_name(former, done->former),
		 members_names(former_members(recovery), members),
		 wal_cluster_name(cluster, done->cluster),
		 recovery->survivor.configuration.epoch + 1,
		 recovery->survivor.commit, recovery->records.slot,
		 recovery->survivor.missing);
	say_warning("%s", text);
	/* Write it to the journal, too, whoever called this. */
	openlog("paxosd", LOG_PID, LOG_DAEMON);
	syslog(LOG_WARNING, "%s", text);
	closelog();
}

/*
 * A log remembers only its last recovery. So if the newest snapshot dates from before
 * the previous one, give it to the cluster that ends now.
 */
static int inherit_snapshot(const struct snapshot_content *newest)
{
	static struct snapshot_content to;	/* too large for a stack */
	const int directory = storage.state.directory;
	char error[WAL_ERROR_SIZE];
	int from, result = -1;

	if (!newest || !memcmp(newest->about.cluster, process.config.cluster, PAXOS_CLUSTER_SIZE))
		return 0;
	to = *newest;
	memcpy(to.about.cluster, process.config.cluster, PAXOS_CLUSTER_SIZE);
	from = snapshot_open_raw(directory, to.about.slot, &to.size);
	if (from < 0) {
		snprintf(error, sizeof(error), "%s", strerror(errno));
	} else {
		result = advance_copy(from, directory, &to, error, sizeof(error));
		close(from);
	}
	if (result)
		say_error("cannot rewrite the snapshot at slot %" PRIu64 ": %s. Nothing was changed",
			  to.about.slot, error);
	return result;
}

/* A salvage keeps the old files by itself. */
static void keep_former(struct recovery *recovery)
{
	if (!replica.repair.mend && former_keep(&storage.state, recovery->former))
		say_warning("%s: cannot keep a copy of the old state: %s", process.config.state_directory,
			    strerror(errno));
}

static int carry_out(struct recovery *recovery, struct wal_recovery *done)
{
	const struct config *config = &process.config;
	struct recover_log *survivor = &recovery->survivor;
	struct wal *wal = &storage.wal;

	memset(done, 0, sizeof(*done));
	memcpy(done->former, config->cluster, sizeof(done->former));
	memcpy(done->cluster, recovery->cluster, sizeof(done->cluster));
	done->time = htole64(time(NULL));
	done->members = htole64(former_members(recovery));
	done->commit = htole64(survivor->commit);
	done->decided = htole64(recovery->records.slot);
	done->missing = htole64(survivor->missing);
	keep_former(recovery);
	if (inherit_snapshot(recovery->snapshot) || gap_order(!recovery->request->no_gap))
		return -1;
	if (group_del(&netlinks.attached, config->group))
		return say_failed("cannot delete group %u in the kernel: %s. Nothing was changed",
				  config->group, netlinks.attached.error);
	recovery->restored = false;
	if (wal_recover(wal, done, recovery->records.records,
			recovery->records.n))
		return say_failed("%s. The log is unchanged, unless paxosctl recover says otherwise when it is run again",
				  wal->error);
	if (salvage_commit())
		return -1;
	write_down(recovery, done);
	return 0;
}

/* A copy has another key, and so hears nobody. */
static int check_alone(struct recovery *recovery)
{
	return recovery->request->copy ? 0 : listen_for_others(recovery) ?: check_silence(recovery);
}

static int run(struct recovery *recovery, struct wal_recovery *done)
{
	const struct request *request = recovery->request;

	if (start_examined(&recovery->state))
		return -1;
	recovery->restored = recovery->state.state == PAXOS_NL_STATE_RESTORING;
	if (check_alone(recovery) || (!recovery->restored && drain(recovery)) || examine(recovery))
		return -1;
	if (!request->json)
		report(recovery);
	salvage_report(request->json);
	/* A person may take an hour to answer, so listen again. */
	return request_consent(request) ?:
	       (request->yes || request->confirm ? 0 : check_alone(recovery)) ?:
	       carry_out(recovery, done);
}

/* The draft's settings count at once, but the log is still the former cluster's. */
static int prepare(struct recovery *recovery)
{
	const struct request *request = recovery->request;

	if (request->compact && request->no_gap)
		return say_failed("--compact cannot be combined with --no-gap");
	if (process.config.durability == PAXOS_NL_DURABILITY_MEMORY)
		return say_failed("with Durability = memory there is no log to recover. Start over: paxosd setup, with another Cluster and an empty StateDirectory");
	randombytes_buf(recovery->cluster, sizeof(recovery->cluster));
	if (next_config_draft(request, recovery->cluster) || switch_check(request))
		return -1;
	/* Listening comes too late if this stops the agent, or deletes the group. */
	if ((unit_exists() || request->hosts) && switch_part())
		return say_failed("this host hears a quorum, so the cluster is not lost, and recovery would split it in two. Nothing was changed");
	if (unit_stop())
		return -1;
	memcpy(process.config.cluster, former_config.cluster, PAXOS_CLUSTER_SIZE);
	return 0;
}

/* Returns 1 if the log was recovered before, and only the file is left to change. */
static int recover_log(struct recovery *recovery, struct wal_recovery *done)
{
	const struct request *request = recovery->request;
	int result = open_log();

	*done = storage.wal.recovery;
	if (result == -ESTALE)
		return 1;
	/* That group has the former key and addresses, and is needed only if the log is damaged. */
	if (!result && (request->copy || request->hosts))
		result = switch_drop_group();
	if (result < 0 || open_kernel() || (result == OPEN_DAMAGED && salvage_begin()))
		return -1;
	/* examine() compares it with the members in the log. */
	if (membership.generation_lost)
		membership.generation = configuration_generation(storage.wal.incarnation);
	result = run(recovery, done);
	/* Else this group would answer probes, and others could not recover. */
	if (recovery->restored)
		group_del(&netlinks.attached, process.config.group);
	return result;
}

static int finish(const struct recovery *recovery, const struct wal_recovery *done)
{
	if (membership.generation_lost && generation_rewrite())
		return -1;
	if (evidence_cancel(&storage.state))
		return say_failed("cannot remove %s/" EVIDENCE_REASON ": %s",
				  storage.wal.path, strerror(errno));
	return next_config_draft(recovery->request, done->cluster) ?:
	       switch_record(how_of(recovery), done) ?: next_config_commit();
}

/* Once other hosts have joined, the quorum can be lost again. */
static bool is_repeated(struct recovery *recovery, struct wal_recovery *done)
{
	const struct request *request = recovery->request;
	char cluster[WAL_CLUSTER_NAME_SIZE];
	bool joined;

	wal_cluster_name(cluster, former_config.cluster);
	if (request->again || (request->confirm && !strcasecmp(request->confirm, cluster)))
		return false;
	storage.state.directory = open(former_config.state_directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	joined = heard_any_other();
	state_close(&storage.state);
	return switch_was_made(how_of(recovery), done) && (request->copy || !joined);
}

int recover(const struct request *request)
{
	static struct recovery recovery;	/* too large for a stack */
	struct wal_recovery done;
	bool repeated;
	int result;

	recovery.request = request;
	if (next_config_open(request->operands[0]))
		return -1;
	repeated = is_repeated(&recovery, &done);
	result = repeated ? 1 : prepare(&recovery) ?: recover_log(&recovery, &done);
	if (!repeated && result >= 0 && finish(&recovery, &done))
		result = -1;
	salvage_end();
	free(recovery.records.records);
	recover_log_free(&recovery.survivor);
	if (switch_close(result >= 0) || result < 0)
		return -1;
	tell_done(&recovery, &done, result);
	return 0;
}
