// SPDX-License-Identifier: GPL-2.0
#include <sodium.h>
#include <string.h>
#include "peer/challenge.h"

static void draw(struct challenge *challenge)
{
	if (challenge->drawn)
		return;
	randombytes_buf(&challenge->own, sizeof(challenge->own));
	randombytes_buf(challenge->secret, sizeof(challenge->secret));
	challenge->drawn = true;
}

uint64_t challenge_own(struct challenge *challenge)
{
	draw(challenge);
	return challenge->own ?: 1;
}

static uint64_t for_lost(struct challenge *challenge, const union address *source,
			 uint64_t period)
{
	uint8_t input[sizeof(period) + ADDRESS_NAME_SIZE] = { 0 }, hash[crypto_shorthash_BYTES];
	char name[ADDRESS_NAME_SIZE];
	uint64_t value;

	draw(challenge);
	address_name(source, name);
	memcpy(input, &period, sizeof(period));
	memcpy(input + sizeof(period), name, strlen(name));
	crypto_shorthash(hash, input, sizeof(input), challenge->secret);
	memcpy(&value, hash, sizeof(value));
	return value ?: 1;
}

bool challenge_is_met(struct challenge *challenge, const struct heartbeat *heartbeat,
		      const union address *source, uint64_t now)
{
	const uint64_t period = now / CHALLENGE_LOST_NS;

	if (!(heartbeat->word.flags & HEARTBEAT_PROVES))
		return true;
	if (!(heartbeat->word.flags & HEARTBEAT_LOST))
		return heartbeat->echo == challenge_own(challenge);
	return heartbeat->echo == for_lost(challenge, source, period) ||
	       heartbeat->echo == for_lost(challenge, source, period - 1);
}

static bool is_regular(const struct heartbeat *heartbeat)
{
	return heartbeat->word.kind == ELECTION_BEAT && !heartbeat->answer;
}

uint64_t challenge_raise(struct challenge *challenge, const struct heartbeat *heartbeat,
			 const union address *source, enum challenge_path path, uint64_t now)
{
	uint64_t *sent = &challenge->sent[path];

	/* To challenge an answer might never end. */
	if (heartbeat->answer || (*sent && now - *sent < CHALLENGE_PAUSE_NS))
		return 0;
	*sent = now;
	if (heartbeat->word.flags & HEARTBEAT_LOST)
		return for_lost(challenge, source, now / CHALLENGE_LOST_NS);
	challenge->missed |= is_regular(heartbeat);
	return challenge_own(challenge);
}

bool challenge_learn(struct challenge *challenge, const struct heartbeat *heartbeat)
{
	const uint64_t was = challenge->theirs;

	challenge->theirs = heartbeat->challenge;
	return challenge->theirs && challenge->theirs != was;
}

bool challenge_in_turn(struct challenge *challenge, const struct heartbeat *heartbeat)
{
	if (!is_regular(heartbeat) && !(heartbeat->answer && challenge->missed))
		return false;
	challenge->missed = false;
	return true;
}
