// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "agent.h"
#include "base/say.h"
#include "kernel/group.h"
#include "kernel/members.h"
#include "membership/fencing.h"
#include "offline/next_config.h"
#include "offline/request.h"
#include "offline/switch.h"
#include "offline/unit.h"

#define ORIGIN "origin"

/* The whole file. @text: the cluster's id, and how it began. */
struct origin {
	char text[160];
	struct wal_recovery recovery;
};

static int switch_fails(const char *what)
{
	say_error("%s: cannot %s: %s", process.config.state_directory, what, strerror(errno));
	return -1;
}

int switch_check(const struct request *request)
{
	struct netlink netlink = { 0 };
	const bool armed = !netlink_open(&netlink) && fencing_is_armed(&netlink, process.config.group);

	netlink_close(&netlink);
	if (armed)
		say_error("this host is armed: first stop its services, close its volumes and unmount its shared filesystems. Nothing was changed");
	else if (request->copy && switch_part() && !switch_was_made(PAXOS_KEYS_COPY, NULL))
		say_error("this host is a member of a working cluster, so it does not become a copy for testing. If all of those hosts are clones, stop its agent and run paxosctl group del %u first",
			  process.config.group);
	else
		return 0;
	return -1;
}

enum switch_part switch_part(void)
{
	static struct group_state state;	/* too large for a stack */
	unsigned int i, others = 0;

	if (group_look(process.config.group, &state) || state.state != PAXOS_NL_STATE_RUNNING)
		return PART_NONE;
	for (i = 0; i < state.n_members; i++)
		others += state.members[i].id != state.self && state.members[i].up &&
			  state.voters >> (state.members[i].id - 1) & 1;
	if (others >= MAX(state.q1, state.q2))
		return PART_SPARE;
	return others && others + (state.voters >> (state.self - 1) & 1) >= MAX(state.q1, state.q2) ?
	       PART_NEEDED : PART_NONE;
}

void switch_list_filed(struct predecessor *predecessor)
{
	const struct config_member *member = former_config.members;

	memcpy(predecessor->cluster, former_config.cluster, PAXOS_CLUSTER_SIZE);
	for (; member < former_config.members + former_config.n_members; member++)
		if (!predecessor->agents[member->id].any.sa_family && address_port(&member->heartbeat))
			predecessor->agents[member->id] = member->heartbeat;
}

void switch_list(struct predecessor *predecessor, uint64_t members, const union address *kernels)
{
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (members >> (id - 1) & 1 && kernels[id].any.sa_family &&
		    !predecessor->agents[id].any.sa_family)
			members_agent(former_config.self ? &former_config : &process.config, id,
				      &kernels[id], &predecessor->agents[id]);
}

void switch_warn(const struct request *request)
{
	if (process.config.n_members < former_config.n_members)
		printf("Members that --hosts does not list are dropped from the file.\n");
	if (request->copy)
		printf("This host becomes part of a copy for testing, with another key. Never do this on a\n"
		       "member of the original cluster.\n");
	else if (switch_part())
		printf("The old cluster still works. Stop its services first: an armed host resets\n"
		       "itself when it loses the quorum.\n");
}

static int origin_print(struct origin *origin, const struct config *config, const char *how)
{
	char cluster[WAL_CLUSTER_NAME_SIZE];

	return snprintf(origin->text, sizeof(origin->text), how ? "%s %s " : "%s ",
			wal_cluster_name(cluster, config->cluster), how);
}

/* It takes no lock, because the agent may be running. */
bool switch_was_made(const char *how, struct wal_recovery *recovery)
{
	const struct state state = {
		.directory = open(former_config.state_directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC),
	};
	struct origin is = { 0 }, should;

	if (state.directory < 0)
		return false;
	if (!state_has(&state, STATE_STAGING))
		state_read(&state, ORIGIN, &is, sizeof(is));
	close(state.directory);
	if (recovery)
		*recovery = is.recovery;
	return !memcmp(is.text, should.text, origin_print(&should, &former_config, how));
}

int switch_record(const char *how, const struct wal_recovery *recovery)
{
	struct origin origin = { 0 };

	origin_print(&origin, &process.config, how);
	if (recovery)
		origin.recovery = *recovery;
	return state_write(&storage.state, ORIGIN, &origin, sizeof(origin)) ?
	       switch_fails("write " ORIGIN) : 0;
}

int switch_open(void)
{
	char error[WAL_ERROR_SIZE];

	if (unit_stop())
		return -1;
	if (!state_create_staged(&storage.state, process.config.state_directory, error, sizeof(error)))
		return 0;
	return say_failed("%s", error);
}

/* Without the module, there is no group either. */
int switch_drop_group(void)
{
	struct netlink netlink = { 0 };
	const int error = netlink_open(&netlink) ?: group_del_temporarily(&netlink, &process.config);

	if (error && error != -ENOENT)
		say_error("cannot delete group %u in the kernel: %s", process.config.group, netlink.error);
	netlink_close(&netlink);
	return error && error != -ENOENT ? -1 : 0;
}

int switch_begin(void)
{
	const int directory = storage.state.directory;
	int staging;

	if ((mkdirat(directory, STATE_STAGING, 0700) && errno != EEXIST) || fsync(directory))
		return switch_fails("create " STATE_STAGING);
	staging = openat(directory, STATE_STAGING, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (staging >= 0 && !state_empty_directory(staging))
		return staging;
	return switch_fails("empty " STATE_STAGING);
}

int switch_set_aside(char former[FORMER_NAME_SIZE])
{
	return former_set_aside(&storage.state, STATE_STAGING, former) ?
	       switch_fails("set the old state aside") : 0;
}

int switch_end(void)
{
	return state_remove_directory(storage.state.directory, STATE_STAGING) ?
	       switch_fails("remove " STATE_STAGING) : 0;
}

int switch_close(bool start)
{
	next_config_close();
	netlink_close(&netlinks.attached);
	control_close();
	wal_close(&storage.wal);
	state_close(&storage.state);
	if (transport.heart_socket >= 0)
		close(transport.heart_socket);
	transport.heart_socket = -1;
	return start ? unit_enable() : unit_resume();
}

void switch_tell(const struct request *request, const char *former, bool first)
{
	const struct config *config = &process.config;
	char cluster[WAL_CLUSTER_NAME_SIZE];
	unsigned int step = 0;

	wal_cluster_name(cluster, config->cluster);
	if (*former)
		printf("The old state is in %s/%s. Delete that when you no longer need it.\n",
		       config->state_directory, former);
	printf("%s, and any template of it, must keep%s\n    Cluster = %s\n", agent.path,
	       request->copy ? " its new Key and" : "", cluster);
	if (!unit_exists() || (first && !request->copy) || (first && config->n_members > 1))
		printf("Next:\n");
	if (!unit_exists())
		printf("  %u. start paxosd on this host, unless it runs\n", ++step);
	if (first && config->n_members > 1)
		printf("  %u. on each other host: paxosctl rejoin%s%s%s -c %s %s\n", ++step,
		       request->copy ? " --copy" : "", request->hosts ? " --hosts " : "",
		       request->hosts ?: "", agent.path, cluster);
	if (first && !request->copy)
		printf("  %u. once every old host has rejoined or is off: paxosctl confirm\n", ++step);
}
