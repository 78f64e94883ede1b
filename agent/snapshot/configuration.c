// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "core/wire.h"
#include "snapshot/configuration.h"

_Static_assert(CONFIGURATION_MAX == PAXOS_CONFIG_MAX, "the core's");

uint8_t configuration_level(void)
{
	return PAXOS_LEVEL;
}

bool configuration_has_generations(uint32_t level)
{
	return level >= PAXOS_LEVEL_GENERATIONS;
}

uint64_t configuration_incarnation(uint32_t generation)
{
	return paxos_generation_incarnation(generation);
}

uint32_t configuration_generation(uint64_t incarnation)
{
	const uint64_t first = paxos_generation_incarnation(1);

	if (incarnation <= first)
		return 0;
	return 1 + (incarnation - first - 1) / (paxos_generation_incarnation(2) - first);
}

int configuration_decode(struct configuration *configuration,
			 const void *bytes, size_t length)
{
	struct paxos_config config;
	uint8_t id;

	if (length > PAXOS_CONFIG_MAX ||
	    paxos_wire_config_decode(bytes, length, &config))
		return -1;
	*configuration = (struct configuration) {
		.epoch = config.epoch,
		.voters = config.voters,
		.learners = config.learners,
		.gone = config.gone,
		.level = config.level,
	};
	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++)
		configuration->generations[id] = paxos_wire_config_generation(bytes, length, id);
	return 0;
}

int configuration_of_checkpoint(struct configuration *configuration,
				const void *bytes, size_t length)
{
	struct paxos_wire_checkpoint head;
	size_t size;

	if (length < sizeof(head))
		return -1;
	memcpy(&head, bytes, sizeof(head));
	size = le32_to_cpu(head.config_len);
	if (size > length - sizeof(head))
		return -1;
	return configuration_decode(configuration,
				    (const uint8_t *)bytes + sizeof(head), size);
}

static void address_of(union address *address, const struct paxos_member *member)
{
	memset(address, 0, sizeof(*address));
	if (member->family == 4) {
		address->in.sin_family = AF_INET;
		memcpy(&address->in.sin_addr, member->address, 4);
	} else if (member->family == 6) {
		address->in6.sin6_family = AF_INET6;
		address->in6.sin6_scope_id = member->scope;
		memcpy(&address->in6.sin6_addr, member->address, 16);
	}
	address_set_port(address, member->port);
}

uint64_t configuration_addresses(union address addresses[], const void *bytes, size_t length,
				 bool checkpoint)
{
	struct configuration configuration;
	struct paxos_member member;
	uint64_t members;
	int i;

	if (checkpoint ? configuration_of_checkpoint(&configuration, bytes, length) :
			 configuration_decode(&configuration, bytes, length))
		return 0;
	if (checkpoint)
		bytes = (const struct paxos_wire_checkpoint *)bytes + 1;
	members = configuration.voters | configuration.learners;
	for (i = 0; i < __builtin_popcountll(members); i++) {
		paxos_wire_config_member(bytes, i, &member);
		address_of(&addresses[member.id], &member);
	}
	return members;
}

size_t configuration_alone(uint8_t bytes[CONFIGURATION_MAX],
			   const struct configuration *former, uint8_t self,
			   const union address *address)
{
	const uint64_t bit = paxos_member_bit(self);
	const struct paxos_config config = {
		.epoch = former->epoch + 1,
		.voters = bit,
		.gone = (former->gone | former->voters | former->learners) &
			~bit,
		.q1 = 1,
		.q2 = 1,
		.level = former->level,
	};
	struct paxos_member member = {
		.id = self,
		.role = PAXOS_VOTER,
		.generation = former->generations[self],
		.port = address_port(address),
	};

	if (address->any.sa_family == AF_INET) {
		member.family = 4;
		memcpy(member.address, &address->in.sin_addr, 4);
	} else {
		member.family = 6;
		member.scope = address->in6.sin6_scope_id;
		memcpy(member.address, &address->in6.sin6_addr, 16);
	}
	return paxos_wire_config_encode(&config, &member, bytes);
}

size_t configuration_first_checkpoint(uint8_t *bytes, uint64_t slot,
				      uint8_t level, uint8_t self,
				      const union address *address)
{
	const struct configuration first = { .epoch = 1, .level = level };
	struct paxos_wire_checkpoint head = { 0 };
	size_t size = 0;

	if (address) {
		size = configuration_alone(bytes + sizeof(head), &first, self,
					   address);
		head.config_len = cpu_to_le32(size);
		head.config_slot = cpu_to_le64(slot);
		/* No member takes a configuration without a proposer. */
		head.origin = self;
		head.incarnation = cpu_to_le64(1);
		head.seq = cpu_to_le64(1);
	}
	memcpy(bytes, &head, sizeof(head));
	return sizeof(head) + size;
}

int configuration_checkpoint_level(const void *bytes, size_t length)
{
	struct configuration configuration;
	struct paxos_wire_checkpoint head;

	if (!configuration_of_checkpoint(&configuration, bytes, length))
		return configuration.level;
	if (length < sizeof(head))
		return -1;
	memcpy(&head, bytes, sizeof(head));
	return head.config_len ? -1 : 0;
}

uint64_t configuration_checkpoint_life(const void *bytes, size_t length, uint8_t id)
{
	struct paxos_wire_checkpoint head;
	struct paxos_wire_seen seen;
	uint64_t at;

	if (length < sizeof(head))
		return 0;
	memcpy(&head, bytes, sizeof(head));
	at = sizeof(head) + (uint64_t)le32_to_cpu(head.config_len);
	for (; at + sizeof(seen) <= length; at += sizeof(seen)) {
		memcpy(&seen, (const uint8_t *)bytes + at, sizeof(seen));
		if (seen.member == id)
			return le64_to_cpu(seen.incarnation);
	}
	return 0;
}
