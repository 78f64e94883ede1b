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
#include "membership/admission/heard.h"

#define KEEP_NS	(HEARD_KEEP_MS * 1000000ULL)

struct whole {
	struct heard_file file;
	struct heard_generations generations;
};

#define WHOLE_SIZE (sizeof(struct heard_file) + sizeof(struct heard_generations))

static uint32_t crc_of(const struct whole *whole)
{
	return wal_crc(0, (const uint8_t *)whole, offsetof(struct heard_file, crc));
}

static uint32_t crc_of_all(const struct whole *whole)
{
	return wal_crc(0, (const uint8_t *)whole, offsetof(struct whole, generations.crc));
}

static bool read_file(const struct agent *agent, struct whole *whole)
{
	const ssize_t n = state_read(&agent->state, "heard", whole, WHOLE_SIZE);
	const struct heard_file *file = &whole->file;

	if (n < (ssize_t)sizeof(*file) ||
	    memcmp(file->magic, HEARD_MAGIC, sizeof(file->magic)) ||
	    memcmp(file->cluster, agent->config.cluster, sizeof(file->cluster)))
		return false;
	if (le32toh(file->crc) != crc_of(whole))
		return n >= (ssize_t)offsetof(struct whole, generations.trusted) &&
		       le32toh(whole->generations.crc) == crc_of_all(whole);
	memset(&whole->generations, 0, sizeof(whole->generations));
	return true;
}

bool heard_any_other(const struct agent *agent)
{
	struct whole whole = { 0 };
	unsigned int id;

	if (!read_file(agent, &whole))
		return false;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (id != agent->config.self && whole.file.lsn[id - 1])
			return true;
	return false;
}

/* Member @id has @generation: what was heard of an earlier one is void. */
static void note_generation(struct agent *agent, uint8_t id, uint32_t generation)
{
	if (generation <= atomic_load(&agent->heard_of[id]))
		return;
	/* In this order: write_file() must not give a new generation the old lsn. */
	atomic_store(&agent->heard[id], 0);
	atomic_store(&agent->heard_of[id], generation);
}

void heard_load(struct agent *agent)
{
	const unsigned int self = agent->config.self;
	struct whole whole = { 0 };
	const struct heard_file *file = &whole.file;
	unsigned int id;

	/* What this host heard under a former id could accuse a healthy member. */
	if (read_file(agent, &whole) && (!file->self || le32toh(file->self) == self)) {
		const bool trusted = whole.generations.trusted == whole.generations.crc;

		for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
			agent->heard_of[id] = le32toh(whole.generations.of[id - 1]);
			if (id == self ? file->self : trusted || !agent->heard_of[id])
				agent->heard[id] = le64toh(file->lsn[id - 1]);
		}
	}
	note_generation(agent, self, agent->generation);
}

uint64_t heard_merge(struct agent *agent, const struct group_state *state)
{
	uint64_t renewed = 0;
	unsigned int i;

	for (i = 0; i < state->n_members; i++) {
		const struct group_member *member = &state->members[i];
		const uint8_t id = member->id;

		if (id == agent->config.self)
			continue;
		note_generation(agent, id, member->generation);
		/* A module of version 1.5 shows the former disk's lsn until it gets another. */
		if (member->generation != agent->heard_reset[id]) {
			if (!group_heard(&agent->heart, agent->config.group, id, member->generation, 0))
				agent->heard_reset[id] = member->generation;
			renewed |= 1ULL << (id - 1);
			continue;
		}
		if (member->generation != atomic_load(&agent->heard_of[id]))
			continue;
		if (state->doubles & 1ULL << (id - 1))
			atomic_store(&agent->heard[id], PAXOS_NL_DOUBLE);
		if (member->durable > atomic_load(&agent->heard[id]))
			atomic_store(&agent->heard[id], member->durable);
	}
	return renewed;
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
				agent->heard_of[id], agent->heard[id]))
			say_warning("the kernel rejects what member %u reported: %s",
				    id, agent->attached.error);
	}
}

static void fill(struct agent *agent, struct whole *whole)
{
	struct heard_file *file = &whole->file;
	uint32_t any = 0;
	unsigned int id;

	file->self = htole32(agent->config.self);
	memcpy(file->cluster, agent->config.cluster, sizeof(file->cluster));
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		whole->generations.of[id - 1] = htole32(atomic_load(&agent->heard_of[id]));
		file->lsn[id - 1] = htole64(atomic_load(&agent->heard[id]));
		any |= whole->generations.of[id - 1];
	}
	file->crc = htole32(any ? ~crc_of(whole) : crc_of(whole));
	whole->generations.crc = any ? htole32(crc_of_all(whole)) : 0;
	whole->generations.trusted = any ? whole->generations.crc : STATE_TRAILER;
}

static void write_file(struct agent *agent, bool sync)
{
	struct whole whole = { .file.magic = HEARD_MAGIC };
	uint32_t crc;
	int fd;

	fill(agent, &whole);
	crc = whole.file.crc ^ whole.generations.crc;
	if (crc == agent->heard_crc && !sync)
		return;
	fd = openat(agent->state.directory, "heard",
		    O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || pwrite(fd, &whole, WHOLE_SIZE, 0) != WHOLE_SIZE ||
	    (sync && fsync(fd)))
		say_warning("%s/heard: cannot write: %s. If another member comes back with an older disk while this host is down, this host will not know",
			    agent->config.state_directory, strerror(errno));
	else
		agent->heard_crc = crc;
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
