// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include "agent.h"
#include "kernel/group.h"
#include "storage/runtime.h"

#define FORCED		".forced"
#define NAME_SIZE	64
#define DOWN_MS		10000	/* a shorter silence may be a fault that leases survive */

/* A whole file. Later builds must keep this layout, or they ignore it. */
struct applied {
	uint64_t instance;
	uint32_t window, log_size;
	union address second;
	struct {
		uint8_t key[PAXOS_KEY_SIZE], other_key[PAXOS_KEY_SIZE];
		bool two_keys;
		uint8_t encryption;
	} keys;
};

static void applied_fill(struct applied *applied, const struct config *config,
			 const struct group_state *state)
{
	memset(applied, 0, sizeof(*applied));
	applied->instance = state->instance;
	applied->window = config->window;
	applied->log_size = config->log_size;
	applied->second = config_member(config, config->self)->second;
	memcpy(applied->keys.key, config->key, PAXOS_KEY_SIZE);
	memcpy(applied->keys.other_key, config->other_key, PAXOS_KEY_SIZE);
	applied->keys.two_keys = config->two_keys;
	applied->keys.encryption = config->encryption_auto ? state->encryption : config->encryption;
}

/* Network namespaces may share /run, so the group's id is no name. */
static const char *applied_name(char name[NAME_SIZE], const char *suffix)
{
	char cluster[WAL_CLUSTER_NAME_SIZE];

	snprintf(name, NAME_SIZE, "%s-%u%s", wal_cluster_name(cluster, process.filed.cluster),
		 process.filed.self, suffix);
	return name;
}

/* 0, or an errno. */
static int applied_write(const char *suffix)
{
	struct group_state state;
	struct applied applied;
	char name[NAME_SIZE];
	int error;

	/* An outdated record is worse than none. */
	runtime_remove(applied_name(name, suffix));
	error = group_look(process.config.group, &state);
	if (error)
		return -error;
	applied_fill(&applied, &process.config, &state);
	error = runtime_write(name, &applied, sizeof(applied)) ? errno : 0;
	explicit_bzero(&applied, sizeof(applied));
	return error;
}

void applied_save(void)
{
	const int error = applied_write("");

	if (error)
		say_notice("cannot record the settings in " RUNTIME_DIRECTORY " (%s), so the next start takes the file's keys unchecked",
			   strerror(error));
}

int applied_force(void)
{
	int error;

	process.filed = process.config;
	error = applied_write(FORCED);
	/* Without a group or a record, a start takes the file anyway. */
	if (error && error != ENOENT)
		return say_failed("cannot record the settings in " RUNTIME_DIRECTORY ": %s",
				  strerror(error));
	say_notice("the next start takes %s as it is now. If that cuts this member off while the host is armed, the host is reset",
		   agent.path);
	return 0;
}

/*
 * With OtherKey, a kernel may hear members that have never understood it: then it still
 * waits for witnesses. This also sets agent.held.down.
 */
static bool is_in_contact(const struct group_state *state)
{
	bool hears = false;
	unsigned int i;

	for (i = 0; i < state->n_members; i++) {
		const uint8_t id = state->members[i].id;

		if (state->heard[id] >= DOWN_MS)
			agent.held.down |= 1ULL << (id - 1);
		else
			hears |= id != state->self;
	}
	return hears && state->untold != ~0ULL;
}

static void hold_fixed(const struct applied *was, const struct group_state *state)
{
	struct config *config = &process.config;

	if (config->window && config->window != state->window)
		agent.held.fixed = "Window";
	else if (config->log_size && config->log_size != state->log_size)
		agent.held.fixed = "LogSize";
	else
		return;
	config->window = was->window;
	config->log_size = was->log_size;
	process.filed.window = was->window;
	process.filed.log_size = was->log_size;
}

static void hold_reloadable(const struct applied *was, const struct applied *file)
{
	struct config *config = &process.config;
	const unsigned int self = config_member(config, config->self) - config->members;

	if (memcmp(&was->keys, &file->keys, sizeof(was->keys))) {
		memcpy(config->key, was->keys.key, PAXOS_KEY_SIZE);
		memcpy(config->other_key, was->keys.other_key, PAXOS_KEY_SIZE);
		config->two_keys = was->keys.two_keys;
		config->encryption = was->keys.encryption;
		agent.held.instance = was->instance;
		agent.held.pending = true;
	}
	if (file->second.any.sa_family && !address_here(&file->second) &&
	    was->second.any.sa_family && address_here(&was->second)) {
		config->members[self].second = was->second;
		agent.held.pending = true;
	}
}

void applied_hold(void)
{
	struct applied was, file, forced;
	struct group_state state;
	char name[NAME_SIZE];
	bool unchecked;

	if (group_get(&netlinks.attached, process.config.group, &state) ||
	    state.state != PAXOS_NL_STATE_RUNNING)
		return;
	applied_fill(&file, &process.config, &state);
	process.config.encryption = file.keys.encryption;
	unchecked = runtime_read(applied_name(name, FORCED), &forced, sizeof(forced)) &&
		    !memcmp(&forced, &file, sizeof(file));
	if (unchecked)
		say_notice("paxosd force was run: %s is taken unchecked", agent.path);
	if (runtime_read(applied_name(name, ""), &was, sizeof(was)) &&
	    was.instance == state.instance) {
		/* The default may have changed it since. */
		was.keys.encryption = state.encryption;
		hold_fixed(&was, &state);
		if (!unchecked && is_in_contact(&state))
			hold_reloadable(&was, &file);
	}
	runtime_remove(applied_name(name, FORCED));
	explicit_bzero(&was, sizeof(was));
	explicit_bzero(&file, sizeof(file));
	explicit_bzero(&forced, sizeof(forced));
}
