// SPDX-License-Identifier: GPL-2.0
/*
 * malloc() for the whole process, libraries included, on top of ASan's or libc's. ASan calls it
 * before it is ready, so this file is compiled without sanitizers.
 */

#include <errno.h>
#include <malloc.h>
#include <sanitizer/asan_interface.h>
#include <stdlib.h>
#include <string.h>
#include "memory.h"

#pragma weak __asan_poison_memory_region
#pragma weak __asan_unpoison_memory_region

#define BELOW(name) \
	typeof(name) __libc_##name, __interceptor_##name __attribute__((weak))
#define below(name) (__interceptor_##name ?: __libc_##name)

BELOW(malloc);
BELOW(calloc);
BELOW(realloc);
BELOW(memalign);
BELOW(free);

/* A hash table with linear probing. A block is @freed only while it has @pins. */
static struct record {
	void *block;
	const struct host *owner;
	uint64_t reason;
	unsigned int boot, pins, size;
	bool freed;
} *records;
static size_t n_records, room;

static size_t record_home(const void *block)
{
	return (uintptr_t)block * 0x9e3779b97f4a7c15 >> 32 & (room - 1);
}

/* That of @block, or the free place for it. */
static struct record *record_place(const void *block)
{
	size_t i = record_home(block);

	while (records[i].block && records[i].block != block)
		i = (i + 1) & (room - 1);
	return &records[i];
}

static struct record *record_find(const void *block)
{
	struct record *record = n_records && block ? record_place(block) : NULL;

	return record && record->block ? record : NULL;
}

static void records_grow(void)
{
	struct record *old = records;
	size_t n = room;

	room = room ? 2 * room : 4096;
	records = below(calloc)(room, sizeof(*records));
	while (n--)
		if (old[n].block)
			*record_place(old[n].block) = old[n];
	below(free)(old);
}

static struct record *record_add(void *block)
{
	struct record *record;

	if (2 * n_records >= room)
		records_grow();
	record = record_place(block);
	*record = (struct record){ block };
	n_records++;
	return record;
}

static void record_remove(struct record *record)
{
	size_t hole = record - records, i = hole;

	for (i = (i + 1) & (room - 1); records[i].block; i = (i + 1) & (room - 1))
		if (((i - record_home(records[i].block)) & (room - 1)) >= ((i - hole) & (room - 1))) {
			records[hole] = records[i];
			hole = i;
		}
	records[hole].block = NULL;
	n_records--;
}

static void record_own(struct record *record, const struct host *host)
{
	record->owner = host;
	record->boot = host->boots;
}

static void *block_give(void *block, const struct host *host)
{
	if (block && host && host->revertible)
		record_own(record_add(block), host);
	return block;
}

void *malloc(size_t size)
{
	return block_give(below(malloc)(size), this_host);
}

void *calloc(size_t n, size_t size)
{
	return block_give(below(calloc)(n, size), this_host);
}

void *aligned_alloc(size_t alignment, size_t size)
{
	return block_give(below(memalign)(alignment, size), this_host);
}

void free(void *block)
{
	struct record *record = record_find(block);

	if (record && record->pins) {
		if (record->freed)
			fail("a block is freed twice");
		record->freed = true;
		if (__asan_poison_memory_region)
			__asan_poison_memory_region(block, record->size);
		return;
	}
	if (record)
		record_remove(record);
	below(free)(block);
}

/* A block that grows keeps its owner, or its lack of one. */
void *realloc(void *block, size_t size)
{
	const struct record *record = record_find(block);
	struct record old;
	void *grown;

	if (!record)
		return block ? below(realloc)(block, size) : malloc(size);
	old = *record;
	old.size = malloc_usable_size(block);
	grown = memcpy(below(malloc)(size), block, size < old.size ? size : old.size);
	free(block);
	*record_add(grown) = (struct record){ grown, old.owner, .boot = old.boot };
	return grown;
}

/* ASan's versions of these three do not call the above. */
void *reallocarray(void *block, size_t n, size_t size)
{
	if (!__builtin_mul_overflow(n, size, &size))
		return realloc(block, size);
	errno = ENOMEM;
	return NULL;
}

char *strndup(const char *text, size_t most)
{
	const size_t length = strnlen(text, most);
	char *copy = memcpy(malloc(length + 1), text, length);

	copy[length] = '\0';
	return copy;
}

char *strdup(const char *text)
{
	return strndup(text, strlen(text));
}

void *memory_move(void *block, size_t size, struct host *host)
{
	struct record *record = record_find(block);
	void *copy;

	if (!record)
		return block_give(block, host);
	if (!record->pins) {
		record_own(record, host);
		return block;
	}
	copy = memcpy(ON_HOST(host, malloc(size)), block, size);
	free(block);
	return copy;
}

static bool record_belongs(const struct record *record, const struct host *host)
{
	return record->block && !record->freed && record->owner == host && record->boot == host->boots;
}

bool memory_belongs(const void *block, const struct host *host)
{
	const struct record *record = record_find(block);

	return record && record_belongs(record, host);
}

void memory_visit(const struct host *host, void (*visit)(void *block))
{
	const struct record *record;

	for (record = records; record < records + room; record++)
		if (record_belongs(record, host))
			visit(record->block);
}

size_t memory_pin(void *block, uint64_t reason)
{
	struct record *record = record_find(block) ?: record_add(block);

	if (record->reason == reason)
		return 0;
	record->reason = reason;
	record->pins++;
	record->size = malloc_usable_size(block);
	return record->size;
}

void memory_unpin(void *block)
{
	struct record *record = record_find(block);

	if (!--record->pins && record->freed) {
		memory_revive(block, record->owner);
		free(block);
	}
}

void memory_revive(void *block, const struct host *host)
{
	struct record *record = record_find(block);

	if (__asan_unpoison_memory_region)
		__asan_unpoison_memory_region(block, record->size);
	record->freed = false;
	if (record->owner)
		record_own(record, host);
}

/* The sanitizers check memcpy(), whoever calls it. Pages that are equal stay shared. */
void memory_copy(void *to, const void *from, size_t size)
{
	typedef long __attribute__((may_alias, aligned(1))) word;
	const word *source = from;
	volatile word *target = to;
	size_t i;

	for (i = 0; i < size / sizeof(word); i++)
		if (target[i] != source[i])
			target[i] = source[i];
	for (i *= sizeof(word); i < size; i++)
		((volatile char *)to)[i] = ((const char *)from)[i];
}
