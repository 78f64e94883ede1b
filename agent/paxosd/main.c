// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>
#include "agent.h"
#include "common/config_lines.h"
#include "common/daemon.h"
#include "common/say.h"
#include "common/whole_file.h"
#include "first_config.h"
#include "kernel/grants.h"
#include "kernel/group.h"
#include "members.h"
#include "recovery/claim.h"
#include "recovery/configuration.h"
#include "recovery/contacts.h"
#include "recovery/generation.h"
#include "recovery/invite.h"
#include "recovery/machine.h"
#include "recovery/new_identity.h"
#include "reload.h"
#include "repair/offline.h"
#include "repair/swap.h"
#include "snapshot/rescue.h"
#include "snapshot/restore.h"
#include "wal/log_space.h"

static const char usage[] =
	"usage: paxosd init CONFIG     create an empty log for a member that has never voted\n"
	"       paxosd init CONFIG ADDRESS...\n"
	"                              the same, and a CONFIG for a new cluster of these hosts\n"
	"       paxosd join [--again] CONFIG\n"
	"                              the same on a host that joins a group, or returns to it\n"
	"                              after it has lost its state. --again: only the latter\n"
	"       paxosd invite CONFIG ADDRESS\n"
	"                              add a host, and print the CONFIG for it to join with\n"
	"       paxosd CONFIG          run that member, in the foreground\n"
	"       paxosd reload CONFIG PID\n"
	"                              have that agent reread CONFIG, and fail if it refuses\n"
	"       paxosd verify CONFIG   read all of its StateDirectory, and list any damage\n"
	"       paxosd recover [--json] [--compact|--no-gap] CONFIG [CLUSTER]\n"
	"                              what paxosctl recover runs\n"
	"       paxosd snapshot show [--json] FILE\n"
	"       paxosd snapshot restore [--json] [--compact] [--after SLOT] CONFIG FILE\n"
	"       paxosd snapshot rescue GROUP FD\n"
	"                              what paxosctl snapshot runs\n"
	"       paxosd snapshot check CONFIG\n"
	"                              only check that this member can be restored\n"
	"       paxosd --check CONFIG  only read the configuration\n"
	"       paxosd --state-directory CONFIG\n"
	"                              print its StateDirectory\n"
	"       paxosd --version\n";

static int read_config(struct config *config, const char *path)
{
	char error[WAL_ERROR_SIZE];

	if (config_read(config, path, error, sizeof(error))) {
		say_error("%s", error);
		return -1;
	}
	say_of(config->group, config->self);
	if (config->warning[0])
		say_warning("%s", config->warning);
	return 0;
}

static void init_wal(struct agent *agent)
{
	const struct config *config = &agent->config;
	struct wal_identity identity = {
		.group = config->group,
		.member = config->self,
		.durability = config->durability,
	};

	memcpy(identity.cluster, config->cluster, sizeof(identity.cluster));
	wal_init(&agent->wal, &identity, config->state_directory,
		 agent->state.directory);
	wal_index_init(&agent->index);
	agent->wal.index = &agent->index;
	agent->wal.size = log_space_segment(config->log_space);
}

static int run_check(struct agent *agent, const char *path)
{
	const struct config *config = &agent->config;

	grants_resolve(config, path);
	printf("%s: fine: member %u of group %u, %u members, state in %s\n",
	       path, config->self, config->group, config->n_members,
	       config->state_directory);
	return 0;
}

/* For the systemd generator, which runs before there is a network. */
static int run_state_directory(struct config *config, const char *path)
{
	char error[WAL_ERROR_SIZE];

	if (config_read_offline(config, path, error, sizeof(error))) {
		say_error("%s", error);
		return EXIT_FAILURE;
	}
	puts(config->state_directory);
	return EXIT_SUCCESS;
}

/* The file may have been copied from another host, and Self is still that one's. */
static void doubt_self(const struct config *config)
{
	char error[WAL_ERROR_SIZE];
	const uint8_t here = members_here(config, error, sizeof(error));

	if (here && here != config->self)
		say_warning("%s, remove %s and run this again, unless it is for another host",
			    error, config->state_directory);
}

enum init {
	INIT_FOUNDS,
	INIT_JOINS,
	INIT_AGAIN,	/* it is an error to get no new generation */
	INIT_RETURNS,	/* only as a new generation; otherwise no log is created */
};

/*
 * This host has no votes. Returns 1 if it got a new generation, and 0 if its agent is to ask
 * again: see recovery/confirm.c.
 */
static int ask_to_join(struct agent *agent, enum init how)
{
	const struct config *config = &agent->config;
	struct claim claim;

	claim_await(agent, &claim, NULL, how == INIT_JOINS ? CLAIM_GLANCES : CLAIM_ASKS);
	if (claim.verdict == CLAIM_GRANTED)
		return generation_store(agent, &claim) ?: 1;
	if (how == INIT_AGAIN || claim.verdict >= CLAIM_TAKEN)
		return claim_explain(agent, &claim);
	/* systemd tries again. */
	if (how == INIT_RETURNS &&
	    (claim.verdict == CLAIM_LATER ||
	     (claim.verdict == CLAIM_SILENT &&
	      configuration_has_generations(config->feature_level))))
		return claim_explain(agent, &claim);
	if (claim.verdict == CLAIM_TOO_OLD)
		say_notice("this host gets no new generation (%s), so id %u must never have voted",
			   claim.reason, config->self);
	else if (claim.verdict != CLAIM_UNUSED)
		say_notice("this host has no generation yet (%s). paxosd asks again before it takes part; below feature level 5, id %u must never have voted",
			   claim.reason, config->self);
	return 0;
}

/*
 * An existing log stays what it is: a first member's log cannot be used to
 * join, nor that of a host that joined to be a first member.
 */
static int run_init(struct agent *agent, enum init how)
{
	const bool join = how != INIT_FOUNDS;
	const struct config *config = &agent->config;
	char error[WAL_ERROR_SIZE];
	int result, renewed = 0;
	bool found;

	if (state_create(&agent->state, config->state_directory, error,
			 sizeof(error))) {
		say_error("%s", error);
		return -1;
	}
	init_wal(agent);
	found = wal_found(agent->state.directory);
	if (!found && generation_drop(agent, join))
		return -1;
	generation_load(agent);
	/* A log holds no votes with Durability = memory. */
	if (join && (generation_needed(agent) || config->durability == PAXOS_NL_DURABILITY_MEMORY))
		renewed = ask_to_join(agent, how);
	if (renewed < 0 || (renewed ? found : how == INIT_RETURNS))
		return renewed < 0 ? -1 : 0;
	if (join && !state_joined(&agent->state) && !found &&
	    state_join(&agent->state, error, sizeof(error))) {
		say_error("%s/%s", config->state_directory, error);
		return -1;
	}
	if (join != state_joined(&agent->state)) {
		say_error(join ? "%s holds the log of a founding member of the group, which cannot be used to join" :
				 "%s belongs to a host that joined: run paxosd join, or name another StateDirectory",
			  config->state_directory);
		return -1;
	}
	result = wal_create(&agent->wal);
	if (result < 0)
		say_error("%s", agent->wal.error);
	else if (result > 0)
		say_notice("%s already holds the log of member %u of group %u",
			   config->state_directory, config->self,
			   config->group);
	else
		say_notice(join && !renewed ?
				  "%s is ready; member %u waits until group %u adds it: paxosctl member add" :
				  "%s is ready for member %u of group %u",
			   config->state_directory, config->self,
			   config->group);
	if (!result)
		doubt_self(config);
	return result < 0 ? -1 : 0;
}

static void tell_no_log(const struct agent *agent, const char *path)
{
	say_error("%s: no log here. Is its disk mounted? If member %u has never voted, run: paxosd init %s. If its disk was lost, it must be replaced under a new id or, from feature level 5, return with paxosd join; until this host restarts, paxosctl snapshot save --rescue FILE saves what its kernel holds",
		  agent->config.state_directory, agent->config.self, path);
}

/* Open the state directory of the member that this host is now. */
static int open_state(struct agent *agent, char *error, size_t size)
{
	struct config *config = &agent->config;
	struct new_identity identity;

	for (;;) {
		if (state_open(&agent->state, config->state_directory, error,
			       size))
			return -1;
		if (new_identity_read(&agent->state, &identity, error, size))
			return -1;
		if (!identity.id)
			return 0;
		/* The former one's lock is kept until this process ends. */
		new_identity_apply(config, &identity);
		agent->wants = config_member(config, config->self)->role ==
			       PAXOS_NL_ROLE_VOTER;
		say_notice("this host is now member %u, in place of the one that lost its memory",
			   config->self);
	}
}

static int lock_log(struct agent *agent, const char *path)
{
	const char *directory = agent->config.state_directory;
	char error[WAL_ERROR_SIZE];

	if (access(directory, F_OK) && errno == ENOENT) {
		tell_no_log(agent, path);
		return agent_refuse(agent);
	}
	if (open_state(agent, error, sizeof(error))) {
		say_error("%s", error);
		return -1;
	}
	if (swap_resume(agent->state.directory)) {
		say_error("%s: cannot complete an interrupted repair: %s",
			  agent->config.state_directory, strerror(errno));
		return -1;
	}
	init_wal(agent);
	return 0;
}

#define LOG_DAMAGED 1

/* Returns LOG_DAMAGED, and says nothing, if a repair may help. */
static int open_log(struct agent *agent, const char *path)
{
	const char *directory = agent->config.state_directory;
	int result;

	if (lock_log(agent, path))
		return -1;
	result = wal_open(&agent->wal);
	generation_load(agent);
	if (result && (agent->wal.damaged || agent->wal.unreadable) &&
	    agent->config.durability == PAXOS_NL_DURABILITY_SYNC &&
	    wal_found(agent->state.directory))
		return LOG_DAMAGED;
	if (result == -ENOENT)
		tell_no_log(agent, path);
	else if (result)
		say_about(LOG_ERR, agent_wal_fault(agent), "%s",
			  agent->wal.error);
	agent->refuses = result == -ENOENT || result == -ESTALE ||
			 agent->wal.damaged || agent->wal.foreign;
	if (result)
		return result;
	if (agent->state.fleeting &&
	    agent->config.durability == PAXOS_NL_DURABILITY_SYNC)
		say_warning("%s is on a file system in memory: its content does not survive a reboot",
			    directory);
	return 0;
}

static int open_kernel(struct agent *agent)
{
	const int result = netlink_open(&agent->attached);

	if (result) {
		say_error("%s", agent->attached.error);
		/* The module does not come by itself. */
		return result == -ENOENT ? agent_refuse(agent) : -1;
	}
	if (netlink_open(&agent->space)) {
		say_error("%s", agent->space.error);
		return -1;
	}
	if (netlink_open(&agent->heart)) {
		say_error("%s", agent->heart.error);
		return -1;
	}
	if (netlink_open(&agent->learn)) {
		say_error("%s", agent->learn.error);
		return -1;
	}
	if (netlink_open(&agent->consumer)) {
		say_error("%s", agent->consumer.error);
		return -1;
	}
	snapshots_init(&agent->snapshots);
	return 0;
}

/* With AutoReplace, a host without a log joins by itself. */
static int join_unasked(struct agent *agent)
{
	const struct config *config = &agent->config;
	const int directory = open(config->state_directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const bool empty = directory < 0 ? errno == ENOENT : !wal_found(directory);
	int result;

	if (directory >= 0)
		close(directory);
	if (!empty || !config->auto_replace)
		return 0;
	result = run_init(agent, INIT_RETURNS);
	wal_close(&agent->wal);
	state_close(&agent->state);
	return result;
}

/*
 * The state directory comes from another machine, which may still vote, or its generation is
 * lost. Returns 1 if a signal came before this host got a generation of its own.
 */
static int take_over(struct agent *agent)
{
	const char *directory = agent->config.state_directory;
	struct claim claim;

	if (agent->generation_lost)
		say_warning("%s/generation is damaged, missing or older than the log, so member %u needs a new generation. If the other voters have no quorum to grant it, put the file back and restart paxosd",
			    directory, agent->config.self);
	else
		say_notice("%s was last used on another machine, so member %u needs a new generation. If the other voters have no quorum to grant it, and the former machine is off for good, remove %s/machine and restart paxosd",
			   directory, agent->config.self, directory);
	contacts_from_log(agent);
	if (!claim_await(agent, &claim, "needs a new generation, and waits for the leader",
			 CLAIM_INSISTS))
		return 1;
	if (claim.verdict == CLAIM_GRANTED)
		return generation_store(agent, &claim);
	claim_explain(agent, &claim);
	return agent_refuse(agent);
}

static int run_agent(struct agent *agent, const char *path, char **argv)
{
	int result;

	say_with_times();
	agent->filed = agent->config;
	if (join_unasked(agent))
		return -1;
	result = open_log(agent, path);
	if (result < 0 || open_kernel(agent) || agent_open(agent) ||
	    generation_find(agent, !result))
		return -1;
	agent->path = path;
	contacts_load(agent);
	if (result == LOG_DAMAGED)
		return repair_mute(agent, argv);
	if (agent->generation_lost || machine_differs(agent))
		result = take_over(agent);
	else if (generation_needed(agent))
		result = confirm_join(agent, argv);
	if (result)
		return result < 0 ? -1 : 0;
	if (config_names_save(&agent->filed))
		say_warning("%s: cannot save the addresses of the host names, so the next start needs DNS: %s",
			    agent->filed.state_directory, strerror(errno));
	result = start_group(agent);
	if (result == START_LOST && agent->config.auto_replace)
		return lost_memory(agent, argv);
	result = result ? -1 : agent_run(agent);
	return result == AGENT_REPAIRED ? repair_conclude(agent, argv) : result;
}

/* If the next argument is @word, consume it. */
static bool take_word(int *argc, char ***argv, const char *word)
{
	if (!*argc || strcmp(**argv, word))
		return false;
	--*argc;
	++*argv;
	return true;
}

/* recover [--json] [--compact|--no-gap] CONFIG [CLUSTER] */
static int run_recover(struct agent *agent, int argc, char **argv)
{
	const bool json = take_word(&argc, &argv, "--json");
	enum gap gap = GAP_KEEPS_HISTORY;
	const char *path, *name = NULL;
	int result;

	if (take_word(&argc, &argv, "--compact"))
		gap = GAP_COMPACTS;
	else if (take_word(&argc, &argv, "--no-gap"))
		gap = GAP_NONE;
	if (argc < 1 || argc > 2 || argv[0][0] == '-') {
		fputs(usage, stderr);
		return -1;
	}
	path = argv[0];
	if (argc == 2)
		name = argv[1];
	if (read_config(&agent->config, path))
		return -1;
	if (agent->config.durability == PAXOS_NL_DURABILITY_MEMORY) {
		say_error("with Durability = memory there is no log to recover. Start over: paxosd init, with another Cluster");
		return -1;
	}
	result = open_log(agent, path);
	if (result < 0 && result != -ESTALE)
		return -1;
	if (result >= 0 && open_kernel(agent))
		return -1;
	result = result == LOG_DAMAGED ? salvage_begin(agent) : 0;
	/* recover() compares it with the members in the log. */
	if (agent->generation_lost)
		agent->generation = configuration_generation(agent->wal.incarnation);
	result = result ?: recover(agent, path, name, gap, json);
	if (!result && agent->generation_lost)
		result = generation_rewrite(agent);
	salvage_end(agent);
	return result;
}

/* show, check, rescue and restore, as in the usage */
static int run_snapshot(struct agent *agent, int argc, char **argv)
{
	const char *verb = argc ? argv[0] : "";
	const bool json = argc > 1 && !strcmp(argv[1], "--json");
	unsigned int group, fd;
	uint64_t after = 0;
	bool compact;

	argc -= 1 + json;
	argv += 1 + json;
	if (argc == 1 && !strcmp(verb, "show"))
		return restore_show(argv[0], json);
	if (argc == 1 && !strcmp(verb, "check"))
		return read_config(&agent->config, argv[0]) ?: restore_check(agent);
	if (argc == 2 && !strcmp(verb, "rescue") &&
	    sscanf(argv[0], "%u", &group) == 1 && sscanf(argv[1], "%u", &fd) == 1)
		return snapshot_rescue(group, fd);
	compact = argc > 2 && take_word(&argc, &argv, "--compact");
	if (argc == 4 && !strcmp(argv[0], "--after") &&
	    config_number(argv[1], 1ULL << 53, &after)) {
		argc -= 2;
		argv += 2;
	}
	if (argc == 2 && !strcmp(verb, "restore") && argv[0][0] != '-')
		return read_config(&agent->config, argv[0]) ?:
		       restore_member(agent, argv[1], compact, after, json);
	fputs(usage, stderr);
	return -1;
}

/* A module that is not loaded yet is taken to be this build's. */
static bool module_encrypts(void)
{
	struct netlink netlink = { 0 };
	const bool encrypts = netlink_open(&netlink) || group_can_encrypt(&netlink);

	netlink_close(&netlink);
	return encrypts;
}

/* init CONFIG ADDRESS... */
static int run_first(struct agent *agent, char **argv)
{
	const bool encrypt = module_encrypts();
	char error[WAL_ERROR_SIZE];

	if (first_config_write(argv[0], argv + 1, encrypt, error, sizeof(error))) {
		say_error("%s", error);
		return -1;
	}
	if (read_config(&agent->config, argv[0]) || run_init(agent, INIT_FOUNDS))
		return -1;
	if (!encrypt)
		say_warning("the loaded module cannot encrypt, so traffic between members will be plain: see ENCRYPTION in paxosd(8)");
	if (agent->config.n_members > 1)
		say_notice("copy %s to the other hosts, set Self there, and run: paxosd init %s",
			   argv[0], argv[0]);
	return 0;
}

int main(int argc, char **argv)
{
	static struct agent agent = {
		.state = { .directory = -1, .lock = -1 },
		.wal = { .fd = -1, .spare = -1, .durable = -1 },
		.heart_socket = -1,
		.control = { .listener = -1, .client = -1 },
		.serve_socket = -1,
		.signals = -1,
		.stop = -1,
	};
	const char *verb = argc == 3 ? argv[1] : "run";
	const char *path = argv[argc - 1];
	int result, failure = EXIT_FAILURE;

	/* After lost_memory() has started it again, its name would be "exe". */
	prctl(PR_SET_NAME, program_invocation_short_name);
	daemon_help(argc, argv, "paxosd", usage);
	if (!strcmp(verb, "--state-directory"))
		return run_state_directory(&agent.config, path);
	if (argc == 4 && !strcmp(argv[1], "reload"))
		return sodium_init() < 0 || reload_request(argv[2], argv[3]) ? EXIT_FAILURE :
									       EXIT_SUCCESS;
	if (argc >= 2 && !strcmp(argv[1], "snapshot")) {
		if (sodium_init() < 0)
			return EXIT_FAILURE;
		result = run_snapshot(&agent, argc - 2, argv + 2);
		goto end;
	}
	if (argc >= 2 && !strcmp(argv[1], "recover")) {
		if (sodium_init() < 0)
			return EXIT_FAILURE;
		result = run_recover(&agent, argc - 2, argv + 2);
		goto end;
	}
	if (argc > 3 && !strcmp(argv[1], "init") && argv[2][0] != '-') {
		if (sodium_init() < 0)
			return EXIT_FAILURE;
		result = run_first(&agent, argv + 2);
		goto end;
	}
	if (argc == 4 && !strcmp(argv[1], "invite") && argv[2][0] != '-') {
		if (sodium_init() < 0)
			return EXIT_FAILURE;
		result = read_config(&agent.config, argv[2]) ?:
			 invite(&agent.config, argv[2], argv[3]);
		goto end;
	}
	if (argc == 4 && !strcmp(argv[1], "join") && !strcmp(argv[2], "--again") && path[0] != '-') {
		if (sodium_init() < 0)
			return EXIT_FAILURE;
		result = read_config(&agent.config, path) ?: run_init(&agent, INIT_AGAIN);
		goto end;
	}
	if (argc < 2 || argc > 3 || path[0] == '-' ||
	    (argc == 3 && strcmp(verb, "init") && strcmp(verb, "join") &&
	     strcmp(verb, "verify") && strcmp(verb, "--check"))) {
		fputs(usage, stderr);
		return EXIT_FAILURE;
	}
	if (sodium_init() < 0) {
		say_error("cannot initialize libsodium");
		return EXIT_FAILURE;
	}
	if (read_config(&agent.config, path))
		return strcmp(verb, "run") || agent.config.unresolved ?
			       EXIT_FAILURE : EXIT_REFUSES;
	if (!strcmp(verb, "verify"))
		return lock_log(&agent, path) ? EXIT_FAILURE : verify(&agent);
	/* An interrupted init may have left the only copy of the key in the cache. */
	if (!strcmp(verb, "init") && whole_file_sync(path) && errno == EIO)
		say_warning("%s: cannot sync: %s", path, strerror(errno));
	if (!strcmp(verb, "init") || !strcmp(verb, "join"))
		result = run_init(&agent, strcmp(verb, "join") ? INIT_FOUNDS : INIT_JOINS);
	else if (!strcmp(verb, "--check"))
		result = run_check(&agent, path);
	else
		result = run_agent(&agent, path, argv);
	if (result && agent.refuses)
		failure = EXIT_REFUSES;
end:
	/* The agent is detached from the group when this socket closes. */
	netlink_close(&agent.attached);
	netlink_close(&agent.space);
	netlink_close(&agent.heart);
	control_close(&agent.control);
	netlink_close(&agent.learn);
	netlink_close(&agent.consumer);
	wal_close(&agent.wal);
	state_close(&agent.state);
	return result ? failure : EXIT_SUCCESS;
}
