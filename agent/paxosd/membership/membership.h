/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_MEMBERSHIP_MEMBERSHIP_H
#define _PAXOSD_MEMBERSHIP_MEMBERSHIP_H

#include "membership/election/detector.h"
#include "peer/transport.h"

/**
 * struct membership - this host's identity, and what it knows of the others
 * @detector: which members are suspected; the heart thread's
 * @penalty: of this member in elections; the heart thread's
 * @unreached: the voters whose agents and this one do not hear each other
 * @left: an eventfd: the lead was handed over, or cannot be
 * @heard: for each member, the highest lsn that it had on its disk, as it said
 * @heard_of: for each member, the generation that @heard is about
 * @heard_reset: and the one for which the kernel's lsn was reset; the heart thread's
 * @heard_kept: when the disk thread last looked whether that must be stored
 * @heard_crc: of what it stored
 * @epoch_heard: the latest epoch in an authentic heartbeat; the heart thread's
 * @contacts: the members in process.config that the file lacks: see admission/contacts.h
 * @generation: of this host
 * @generation_lost: its file does not say which that is, or its incarnations are used up
 * @wants: this host got a new generation, and wants to vote
 */
struct membership {
	struct detector detector;
	unsigned int penalty;
	_Atomic uint64_t unreached;
	int left;
	_Atomic uint64_t heard[PAXOS_NL_MEMBERS_MAX + 1];
	_Atomic uint32_t heard_of[PAXOS_NL_MEMBERS_MAX + 1];
	uint32_t heard_reset[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t heard_kept;
	uint32_t heard_crc;
	uint32_t epoch_heard;
	uint64_t contacts;
	uint32_t generation;
	bool generation_lost;
	bool wants;
};

extern struct membership membership;

#endif
