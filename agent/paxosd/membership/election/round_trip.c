// SPDX-License-Identifier: GPL-2.0
#include "membership/election/round_trip.h"

#define NS_PER_US	1000
#define SANE_NS		10000000000ULL	/* more is from an earlier life */

/* Both stamps are microseconds modulo 2^32; 0 is none. */
uint64_t round_trip_tell(const struct round_trip *trip, uint64_t now)
{
	const uint32_t sent = (uint32_t)(now / NS_PER_US) | 1;
	const uint32_t held = (now - trip->came) / NS_PER_US;

	return (uint64_t)sent << 32 |
	       (trip->stamp ? (uint32_t)(trip->stamp + held) : 0);
}

void round_trip_sample(struct round_trip *trip, uint64_t ns)
{
	if (ns >= SANE_NS)
		return;
	if (ns > trip->ns)
		trip->ns = ns;
	else
		trip->ns -= (trip->ns - ns) / 8;
}

void round_trip_hear(struct round_trip *trip, uint64_t told, uint64_t now)
{
	const uint32_t echo = told;
	const uint32_t took = (uint32_t)(now / NS_PER_US) - echo;

	trip->stamp = told >> 32;
	trip->came = now;
	if (echo)
		round_trip_sample(trip, (uint64_t)took * NS_PER_US);
}
