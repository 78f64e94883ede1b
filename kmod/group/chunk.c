// SPDX-License-Identifier: GPL-2.0
#include "group.h"

/*
 * Memory for slots and proposals, by the chunk. Most slots come in datagrams, as
 * values do, and the payer of the group pays for both; kernel subsystems have a
 * reserve (spare.c).
 */
#define CHUNK_LEN	(PAXOS_CHUNK_BYTES - sizeof(struct paxos_value))

/* ops->chunk_alloc */
void *paxos_chunk_alloc(struct paxos_core *core)
{
	struct paxos_group *group = paxos_core_group(core);

	return paxos_group_memory_now(group, CHUNK_LEN) ?:
	       paxos_spare_alloc(group, 0);
}

/* ops->chunk_free */
void paxos_chunk_free(struct paxos_core *core, void *chunk)
{
	struct paxos_group *group = paxos_core_group(core);

	if (group->spare)
		paxos_spare_free(group, chunk);
	else
		paxos_value_release(chunk, CHUNK_LEN);
}
