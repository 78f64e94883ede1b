// SPDX-License-Identifier: GPL-2.0
/*
 * The value of an inode's locks, from anybody: nothing is read beyond its end, and
 * what passes encodes to the same bytes. Also values that are nearly right.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "dlm/plock/locks.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size);

static struct locks locks;

static void check(const uint8_t *bytes, size_t size)
{
	uint8_t *exact = malloc(size), again[LOCKS_BYTES];

	if (size)
		memcpy(exact, bytes, size);
	if (locks_decode(&locks, exact, size) &&
	    (locks_encode(&locks, again) != size ||
	     (size && memcmp(exact, again, size)))) {
		fprintf(stderr, "it encodes to other bytes\n");
		abort();
	}
	free(exact);
}

/* Requests that @bytes say, and then some of these bytes amid the value. */
static void check_nearly(const uint8_t *bytes, size_t size)
{
	uint8_t value[LOCKS_BYTES];
	size_t length, i;

	locks.n_held = 0;
	locks.n_waiting = 0;
	for (i = 0; i + 4 < size && i < 400; i += 4) {
		const struct lock want = {
			.session = bytes[i] & 3, .owner = bytes[i] >> 6,
			.host = bytes[i] & 3, .pid = bytes[i] >> 2 & 3,
			.ticket = i + 1, .start = bytes[i + 1],
			.end = bytes[i + 1] + bytes[i + 2],
			.ex = bytes[i + 3] & 1,
		};

		if (bytes[i + 3] & 6)
			locks_wait(&locks, &want);
		else
			locks_unlock(&locks, &want);
	}
	length = locks_encode(&locks, value);
	check(value, length);
	for (i = 0; length && i + 1 < size && i < 8; i += 2) {
		value[(bytes[i] * 257U + i) % length] ^= bytes[i + 1];
		check(value, length);
	}
	if (length)
		check(value, length - bytes[0] % length);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	check(bytes, size);
	check_nearly(bytes, size);
	return 0;
}
