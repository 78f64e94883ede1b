/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PROBE_PROTOCOL_H
#define _PAXOS_CONSUL_PROBE_PROTOCOL_H

/*
 * The probe's standard input is a SOCK_SEQPACKET socket to the gateway. Each order runs one
 * check once and gets one result. The probe exits when the gateway closes the socket.
 *
 * No order has a command. With the argument PROBE_SCRIPTS, the broker passes them all in the file
 * PROBE_COMMANDS_FD, as JSON: the Args of each script by its check's ID.
 */

#include <stdint.h>

#define PROBE_PROGRAM "paxos-consul-probe"
#define PROBE_SCRIPTS "--scripts"
#define PROBE_COMMANDS_FD 3
#define PROBE_OUTPUT_MOST 4096
#define PROBE_SERVICE_MOST 512	/* bytes of the name that a gRPC check asks for */

/* Copied from an order to its result. */
struct probe_ticket {
	uint64_t serial;
	char id[256];
};

/* @definition: JSON, see agent/define.h. The packet ends where it does. */
struct probe_order {
	struct probe_ticket ticket;
	char definition[32768];
};

/* PROBE_BUSY: too many scripts run, so order it again later. */
enum probe_verdict { PROBE_PASSING, PROBE_WARNING, PROBE_CRITICAL, PROBE_BUSY };

struct probe_result {
	struct probe_ticket ticket;
	uint32_t verdict;
	char output[PROBE_OUTPUT_MOST + 1];
};

#endif
