/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_PRIVILEGED_H
#define _PAXOS_ETCD_PRIVILEGED_H

/*
 * What the broker does for paxos-etcd:
 *
 *	request			number		bytes			answer
 *	BROKER_SNAPSHOT							fd, and its slot; or text
 *	BROKER_MOVE_LEADER	the member				the kernel's error
 *	BROKER_LEASE_TIMES	the leader	struct lease_question[]	times
 */

struct scope;
struct settings;

/* The group proposes nothing for so long if the new leader does not answer. */
#define TRANSFER_MS 3000

/* For dialect.scope and dialect.delegate. */
void privileged_scope(struct scope *scope, const struct settings *settings);
void privileged_allow(const struct settings *settings);

#endif
