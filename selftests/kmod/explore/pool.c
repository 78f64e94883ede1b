// SPDX-License-Identifier: GPL-2.0
#include "explore.h"

/*
 * Hash tables, and numbers for byte strings. Numbers follow the order in which
 * things were met, never addresses, so a run that is repeated does the same.
 */

/* main.c sets the limit. */
void *grow(void *old, u64 size)
{
	void *new = realloc(old, size);

	if (!new)
		errx(2, "not closed: the memory is full");
	return new;
}

u64 mix(u64 x)
{
	x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9ULL;
	x = (x ^ x >> 27) * 0x94d049bb133111ebULL;
	return x ^ x >> 31;
}

static void map_grow(struct map *map)
{
	struct map old = *map;
	u64 i;

	map->size = old.size ? old.size * 2 : 4096;
	map->slots = grow(NULL, map->size * sizeof(*map->slots));
	memset(map->slots, 0, map->size * sizeof(*map->slots));
	map->count = 0;
	for (i = 0; i < old.size; i++)
		if (old.slots[i].key)
			*map_at(map, old.slots[i].key) = old.slots[i].value;
	free(old.slots);
}

/* The value of @key, which is not 0. It is 0 if @key is new. */
u64 *map_at(struct map *map, u64 key)
{
	u64 at;

	if (map->count * 3 >= map->size * 2)
		map_grow(map);
	at = mix(key) & (map->size - 1);
	while (map->slots[at].key && map->slots[at].key != key)
		at = (at + 1) & (map->size - 1);
	map->count += !map->slots[at].key;
	map->slots[at].key = key;
	return &map->slots[at].value;
}

/* The number of @bytes, from 1. Their length is a multiple of 4. */
u32 pool_id(struct pool *pool, const void *bytes, u32 len)
{
	const u32 *words = bytes;
	u64 hash = len;
	u64 end;
	u64 *id;
	u32 i;

	for (i = 0; i < len / 4; i++)
		hash = mix(hash ^ words[i]) + i;
	id = map_at(&pool->ids, hash | 1);
	if (*id) {
		bytes = pool_at(pool, *id, &i);
		if (i != len || memcmp(bytes, words, len))
			errx(3, "two things have the same hash");
		return *id;
	}
	*id = ++pool->count;
	if (!(pool->count & (pool->count - 1)))
		pool->start = grow(pool->start, (2 * pool->count + 2) *
				     sizeof(*pool->start));
	if (pool->count == 1)
		pool->start[1] = 0;
	end = pool->start[pool->count] + len;
	if (end > pool->room) {
		pool->room = 2 * end + 4096;
		pool->bytes = grow(pool->bytes, pool->room);
	}
	memcpy(pool->bytes + end - len, bytes, len);
	pool->start[pool->count + 1] = end;
	return pool->count;
}

/* Good until the next pool_id(). */
const void *pool_at(const struct pool *pool, u32 id, u32 *len)
{
	*len = pool->start[id + 1] - pool->start[id];
	return pool->bytes + pool->start[id];
}
