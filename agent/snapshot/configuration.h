/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_SNAPSHOT_CONFIGURATION_H
#define _PAXOS_SNAPSHOT_CONFIGURATION_H

/*
 * A configuration as the log holds it: who the members are. It is read and
 * written by the core's own code, which no other file of the agent uses.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "base/address.h"

#define CONFIGURATION_MAX 1808	/* bytes of one, encoded */

/* Sets of members, by 1 << (id - 1). */
struct configuration {
	uint32_t epoch;
	uint64_t voters;
	uint64_t learners;
	uint64_t gone;		/* former members */
	uint8_t level;		/* the feature level agreed on */
	uint32_t generations[65];	/* by id */
};

/* The highest feature level that this agent knows. */
uint8_t configuration_level(void);
bool configuration_has_generations(uint32_t level);
/* The incarnations of @generation are above this. */
uint64_t configuration_incarnation(uint32_t generation);
/* The generation that @incarnation is of. */
uint32_t configuration_generation(uint64_t incarnation);

/* Returns 0, or -1: these bytes are not a configuration. */
int configuration_decode(struct configuration *configuration,
			 const void *bytes, size_t length);
/* The same for a checkpoint's; -1 also if that is still the first one. */
int configuration_of_checkpoint(struct configuration *configuration,
				const void *bytes, size_t length);
/*
 * Return the set of members of a configuration, or of a @checkpoint's, and put their
 * addresses into @addresses, by id. 0: there is no such configuration.
 */
uint64_t configuration_addresses(union address addresses[], const void *bytes, size_t length,
				 bool checkpoint);
/*
 * Make the configuration that follows @former: @self is the only member and a
 * voter, and all others are gone. Returns its length.
 */
size_t configuration_alone(uint8_t bytes[CONFIGURATION_MAX],
			   const struct configuration *former, uint8_t self,
			   const union address *address);
/*
 * Make the checkpoint of a cluster that begins after @slot, at feature level
 * @level, with @self alone. All other ids are unused. Without an @address, it has no
 * configuration. Returns its length.
 */
size_t configuration_first_checkpoint(uint8_t *bytes, uint64_t slot,
				      uint8_t level, uint8_t self,
				      const union address *address);
/* The feature level of a checkpoint; -1: this build cannot read it. */
int configuration_checkpoint_level(const void *bytes, size_t length);
/* The last incarnation of member @id that has had a value delivered; 0: none. */
uint64_t configuration_checkpoint_life(const void *bytes, size_t length, uint8_t id);

#endif
