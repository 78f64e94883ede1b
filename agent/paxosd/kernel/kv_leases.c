// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include "kernel/kv_leases.h"
#include "lib/paxosclient.h"

#define TIMEOUT_MS 200	/* for retries; nothing here waits for other hosts */

/* The store has applied the log at least up to @applied. */
static uint64_t time_left(struct paxos_client *client, uint64_t applied,
			  const struct lease_question *question)
{
	const uint64_t renewed = le64toh(question->renewed);
	const struct paxos_result *result;

	result = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_LEASE,
		.timeout = TIMEOUT_MS,
		.lease = le64toh(question->lease),
	});
	if (result->error == -EKEYEXPIRED && applied >= renewed)
		return LEASE_ENDED;
	return result->error || result->renewed < renewed ? LEASE_UNKNOWN :
							    result->remaining;
}

void kv_leases_answer(uint32_t group, const struct lease_question questions[],
		      unsigned int n, __le64 answers[])
{
	struct paxos_client *client = paxos_client_open(group);
	const struct paxos_result *info;
	uint64_t applied = 0;
	unsigned int i;

	if (client) {
		paxos_client_set_autoload(client, false);
		info = paxos_call(client, &(struct paxos_request){
			.op = PAXOS_OP_INFO, .timeout = TIMEOUT_MS,
		});
		applied = info->error ? 0 : info->revision;
	}
	for (i = 0; i < n; i++)
		answers[i] = htole64(applied ? time_left(client, applied, &questions[i]) :
					       LEASE_UNKNOWN);
	if (client)
		paxos_client_close(client);
}
