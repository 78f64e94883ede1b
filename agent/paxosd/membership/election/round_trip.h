/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_ELECTION_ROUND_TRIP_H
#define _PAXOSD_ELECTION_ROUND_TRIP_H

/*
 * The round-trip time to another agent, measured with plain heartbeats. Each
 * says when it was sent, and returns the stamp of the last one that came from
 * there, plus the time since then. So the present minus a returned stamp is the
 * round trip, and no two clocks are compared. No clocks here: the caller passes
 * the time, in nanoseconds that only grow.
 */

#include <stdint.h>

/**
 * struct round_trip - what is known of one other agent
 * @ns: the round trip; rises at once, sinks slowly; 0: not known
 * @stamp: of the last heartbeat from there, 0: it had none
 * @came: when that heartbeat came
 */
struct round_trip {
	uint64_t ns;
	uint32_t stamp;
	uint64_t came;
};

/* What the next heartbeat to that agent carries. */
uint64_t round_trip_tell(const struct round_trip *trip, uint64_t now);
/* What a heartbeat from there carried; 0: its build does not measure. */
void round_trip_hear(struct round_trip *trip, uint64_t told, uint64_t now);
/* An answer took @ns. Absurdly long times are ignored. */
void round_trip_sample(struct round_trip *trip, uint64_t ns);

#endif
