/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_KV_LEASES_H
#define _PAXOSD_KERNEL_KV_LEASES_H

#include "member/lease_times.h"

/* Answer @n questions from this host's store, which the host holds from then on. */
void kv_leases_answer(uint32_t group, const struct lease_question questions[],
		      unsigned int n, __le64 answers[]);

#endif
