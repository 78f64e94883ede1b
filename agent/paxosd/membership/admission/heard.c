// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include <stdbool.h>
#include <string.h>
#include "base/crc.h"
#include "base/say.h"
#include "kernel/group.h"
#include "membership/admission/heard.h"
#include "membership/membership.h"

#define KEEP_NS	(HEARD_KEEP_MS * 1000000ULL)

struct whole {
	struct heard_file file;
	struct heard_generations generations;
};

#define WHOLE_SIZE (sizeof(struct heard_file) + sizeof(struct heard_generations))

/* This member has a leader, and enough others have accepted its disk. */
static atomic_bool accepted;

static uint32_t crc_of(const struct whole *whole)
{
	return crc32c(0, (const uint8_t *)whole, offsetof(struct heard_file, crc));
}

static uint32_t crc_of_all(const struct whole *whole)
{
	return crc32c(0, (const uint8_t *)whole, offsetof(struct whole, generations.crc));
}

/* Returns its length, or 0 unless it is this cluster's. It may be torn. */
static ssize_t read_unchecked(struct whole *whole)
{
	const ssize_t n = state_read(&storage.state, "heard", whole, WHOLE_SIZE);
	const struct heard_file *file = &whole->file;

	if (n < (ssize_t)sizeof(*file) ||
	    memcmp(file->magic, HEARD_MAGIC, sizeof(file->magic)) ||
	    memcmp(file->cluster, process.config.cluster, sizeof(file->cluster)))
		return 0;
	return n;
}

static bool read_file(struct whole *whole)
{
	const ssize_t n = read_unchecked(whole);
	const struct heard_file *file = &whole->file;

	if (!n)
		return false;
	if (le32toh(file->crc) != crc_of(whole))
		return n >= (ssize_t)offsetof(struct whole, generations.trusted) &&
		       le32toh(whole->generations.crc) == crc_of_all(whole);
	memset(&whole->generations, 0, sizeof(whole->generations));
	return true;
}

/* A power cut can tear the file, but each of its sectors was true once. */
bool heard_any_other(void)
{
	struct whole whole = { 0 };
	unsigned int id;

	if (!read_unchecked(&whole))
		return false;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (id != process.config.self && whole.file.lsn[id - 1])
			return true;
	return false;
}

/* Member @id has @generation: what was heard of an earlier one is void. */
static void note_generation(uint8_t id, uint32_t generation)
{
	if (generation <= atomic_load(&membership.heard_of[id]))
		return;
	/* In this order: write_file() must not give a new generation the old lsn. */
	atomic_store(&membership.heard[id], 0);
	atomic_store(&membership.heard_of[id], generation);
}

void heard_load(void)
{
	const unsigned int self = process.config.self;
	struct whole whole = { 0 };
	const struct heard_file *file = &whole.file;
	unsigned int id;

	/* What this host heard under a former id could accuse a healthy member. */
	if (read_file(&whole) && (!file->self || le32toh(file->self) == self)) {
		const bool trusted = whole.generations.trusted == whole.generations.crc;

		for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
			membership.heard_of[id] = le32toh(whole.generations.of[id - 1]);
			if (id == self ? file->self : trusted || !membership.heard_of[id])
				membership.heard[id] = le64toh(file->lsn[id - 1]);
		}
	}
	note_generation(self, membership.generation);
}

uint64_t heard_merge(const struct group_state *state)
{
	uint64_t renewed = 0;
	unsigned int i;

	if (state->leader && state->untold != ~0ULL)
		atomic_store(&accepted, true);
	for (i = 0; i < state->n_members; i++) {
		const struct group_member *member = &state->members[i];
		const uint8_t id = member->id;

		if (id == process.config.self)
			continue;
		note_generation(id, member->generation);
		/* A module of version 1.5 shows the former disk's lsn until it gets another. */
		if (member->generation != membership.heard_reset[id]) {
			if (!group_heard(&netlinks.heart, process.config.group, id, member->generation, 0))
				membership.heard_reset[id] = member->generation;
			renewed |= 1ULL << (id - 1);
			continue;
		}
		if (member->generation != atomic_load(&membership.heard_of[id]))
			continue;
		if (state->doubles & 1ULL << (id - 1))
			atomic_store(&membership.heard[id], PAXOS_NL_DOUBLE);
		if (member->durable > atomic_load(&membership.heard[id]))
			atomic_store(&membership.heard[id], member->durable);
	}
	return renewed;
}

void heard_restore(void)
{
	struct group_state state;
	unsigned int i;
	uint8_t id;

	if (group_get(&netlinks.attached, process.config.group, &state))
		return;
	for (i = 0; i < state.n_members; i++) {
		id = state.members[i].id;
		if (id != process.config.self && membership.heard[id] &&
		    group_heard(&netlinks.attached, process.config.group, id,
				membership.heard_of[id], membership.heard[id]))
			say_warning("the kernel rejects what member %u reported: %s",
				    id, netlinks.attached.error);
	}
}

static void fill(struct whole *whole)
{
	struct heard_file *file = &whole->file;
	uint32_t any = 0;
	unsigned int id;

	file->self = htole32(process.config.self);
	memcpy(file->cluster, process.config.cluster, sizeof(file->cluster));
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		whole->generations.of[id - 1] = htole32(atomic_load(&membership.heard_of[id]));
		file->lsn[id - 1] = htole64(atomic_load(&membership.heard[id]));
		any |= whole->generations.of[id - 1];
	}
	file->crc = htole32(any ? ~crc_of(whole) : crc_of(whole));
	whole->generations.crc = any ? htole32(crc_of_all(whole)) : 0;
	whole->generations.trusted = any ? whole->generations.crc : STATE_TRAILER;
}

static void write_file(bool sync)
{
	struct whole whole = { .file.magic = HEARD_MAGIC };
	uint32_t crc;

	fill(&whole);
	crc = whole.file.crc ^ whole.generations.crc;
	if (crc == membership.heard_crc && !sync)
		return;
	if (state_overwrite(&storage.state, "heard", &whole, WHOLE_SIZE, sync))
		say_warning("%s/heard: cannot write: %s. If another member comes back with an older disk while this host is down, this host will not know",
			    process.config.state_directory, strerror(errno));
	else
		membership.heard_crc = crc;
}

/* If the intact records list nobody else, a repair relies on heard_any_other(). */
static void keep_first_other(void)
{
	static bool kept;
	uint64_t others;

	if (kept)
		return;
	others = atomic_load(&transport.members) & ~(1ULL << (process.config.self - 1));
	for (; others && !kept; others &= others - 1)
		kept = atomic_load(&membership.heard[__builtin_ctzll(others) + 1]);
	if (kept)
		write_file(true);
}

void heard_keep(bool idle)
{
	const uint64_t now = agent_now();
	static bool settled;

	if (!settled && atomic_load(&accepted))
		settled = !state_remove(&storage.state, HEARD_RESUMED);
	keep_first_other();
	if (!idle && now < membership.heard_kept + KEEP_NS)
		return;
	membership.heard_kept = now;
	write_file(false);
}

void heard_close(void)
{
	/* After a failure the disk may be at fault, and is left alone. */
	if (atomic_load(&process.has_failed) && !membership.heard[process.config.self])
		return;
	write_file(true);
}

int heard_forget(void)
{
	struct whole whole = { .file.magic = HEARD_MAGIC };
	unsigned int id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		membership.heard[id] = id != process.config.self && membership.heard[id];
	fill(&whole);
	return state_overwrite(&storage.state, "heard", &whole, WHOLE_SIZE, true);
}
