// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>
#include "agent.h"
#include "common/say.h"
#include "kernel/group.h"
#include "recovery/heard.h"

#define KEEP_NS	(HEARD_KEEP_MS * 1000000ULL)

static uint32_t crc_of(const struct heard_file *file)
{
	return wal_crc(0, (const uint8_t *)file,
		       offsetof(struct heard_file, crc));
}

static bool read_file(const struct agent *agent, struct heard_file *file)
{
	const int fd = openat(agent->state.directory, "heard",
			      O_RDONLY | O_CLOEXEC);
	ssize_t n;

	if (fd < 0)
		return false;
	n = read(fd, file, sizeof(*file));
	close(fd);
	return n == sizeof(*file) &&
	       !memcmp(file->magic, HEARD_MAGIC, sizeof(file->magic)) &&
	       !memcmp(file->cluster, agent->config.cluster,
		       sizeof(file->cluster)) &&
	       le32toh(file->crc) == crc_of(file);
}

void heard_load(struct agent *agent)
{
	const unsigned int self = agent->config.self;
	struct heard_file file;
	unsigned int id;

	/* What this host heard under a former id could accuse a healthy member. */
	if (!read_file(agent, &file) || (file.self && le32toh(file.self) != self))
		return;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (id != self || file.self)
			agent->heard[id] = le64toh(file.lsn[id - 1]);
}

void heard_merge(struct agent *agent, const struct group_state *state)
{
	unsigned int i;

	for (i = 0; i < state->n_members; i++) {
		const struct group_member *member = &state->members[i];

		if (member->id != agent->config.self &&
		    member->durable > atomic_load(&agent->heard[member->id]))
			atomic_store(&agent->heard[member->id], member->durable);
	}
}

void heard_restore(struct agent *agent)
{
	struct group_state state;
	unsigned int i;
	uint8_t id;

	if (group_get(&agent->attached, agent->config.group, &state))
		return;
	for (i = 0; i < state.n_members; i++) {
		id = state.members[i].id;
		if (id != agent->config.self && agent->heard[id] &&
		    group_heard(&agent->attached, agent->config.group, id,
				agent->heard[id]))
			say_warning("the kernel rejects what member %u reported: %s",
				    id, agent->attached.error);
	}
}

static void write_file(struct agent *agent, bool sync)
{
	struct heard_file file = { .magic = HEARD_MAGIC };
	unsigned int id;
	int fd;

	file.self = htole32(agent->config.self);
	memcpy(file.cluster, agent->config.cluster, sizeof(file.cluster));
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		file.lsn[id - 1] = htole64(atomic_load(&agent->heard[id]));
	file.crc = htole32(crc_of(&file));
	if (file.crc == agent->heard_crc && !sync)
		return;
	fd = openat(agent->state.directory, "heard",
		    O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || pwrite(fd, &file, sizeof(file), 0) != sizeof(file) ||
	    (sync && fsync(fd)))
		say_warning("%s/heard: cannot write: %s. If another member comes back with an older disk while this host is down, this host will not know",
			    agent->config.state_directory, strerror(errno));
	else
		agent->heard_crc = file.crc;
	if (fd >= 0)
		close(fd);
}

void heard_keep(struct agent *agent, bool idle)
{
	const uint64_t now = agent_now();

	if (!idle && now < agent->heard_kept + KEEP_NS)
		return;
	agent->heard_kept = now;
	write_file(agent, false);
}

void heard_close(struct agent *agent)
{
	/* After a failure the disk may be at fault, and is left alone. */
	if (atomic_load(&agent->has_failed) && !agent->heard[agent->config.self])
		return;
	write_file(agent, true);
}
