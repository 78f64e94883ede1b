// SPDX-License-Identifier: GPL-2.0
/* Answers what kv_quorum.c and leases.c ask on other hosts. */

#include <string.h>
#include "control/control.h"
#include "kernel/kv_leases.h"
#include "peer/server.h"
#include "runtime/process.h"

static enum frame_fault take_key(struct guest *guest, const struct frame *frame)
{
	static struct kv_held held;	/* too large for a stack */
	enum frame_fault fault;
	const uint8_t *key;
	uint32_t length;

	fault = frame_get_key(frame, &key, &length);
	if (fault)
		return fault;
	kv_lookup(process.config.group, key, length, &held);
	guest_send(guest, FRAME_HELD,
		   frame_put_held(frame_payload(guest->out), &held));
	return FRAME_FINE;
}

static enum frame_fault take_leases(struct guest *guest, const struct frame *frame)
{
	struct lease_question questions[LEASE_TIMES_MAX];
	__le64 answers[LEASE_TIMES_MAX];
	enum frame_fault fault;
	unsigned int n;

	fault = frame_get_leases(frame, questions, &n);
	if (fault)
		return fault;
	guest->expendable = true;
	kv_leases_answer(process.config.group, questions, n, answers);
	memcpy(frame_payload(guest->out), answers, n * sizeof(answers[0]));
	guest_send(guest, FRAME_TIMES, n * sizeof(answers[0]));
	return FRAME_FINE;
}

static enum frame_fault take_query(struct guest *guest, const struct frame *frame)
{
	if (process.standby)
		return guest_decline(guest);
	if (frame->type == FRAME_LEASES)
		return take_leases(guest, frame);
	return process.config.durability == PAXOS_NL_DURABILITY_MEMORY ? FRAME_TYPE :
									 take_key(guest, frame);
}

const struct peer_handler query_handler = {
	.types = 1 << FRAME_KEY | 1 << FRAME_LEASES,
	.take = take_query,
};
