/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_SCALE_H
#define _BENCH_SCALE_H

/* The store at scale, through the client library. Any error ends the process. */

#include "../bench.h"
#include "paxosclient.h"

#define PREFIX		"registry/pods/default/"
#define PATIENCE_MS	3600000
#define THEN		PAXOS_KV_SECTION_THEN

#define REQUEST(name, ...) \
	(&(struct paxos_request){ .op = PAXOS_OP_##name, __VA_ARGS__ })
#define CALL(...)	call(REQUEST(__VA_ARGS__))

extern struct paxos_client *client;

/* main.c */
void client_open(void);
const struct paxos_result *call(const struct paxos_request *request);
void submit(const struct paxos_request *request, paxos_callback callback, void *context);
/* The name of key @i, until the next call. Names are not in the order of their numbers. */
struct paxos_bytes key_of(uint64_t i);
/* @length bytes that depend on @seed, until the next call. */
struct paxos_bytes value_of(size_t length, uint64_t seed);
const struct paxos_result *put(struct paxos_bytes key, struct paxos_bytes value);
/* Prints "NAME SIZE FIGURE". */
void report(const char *name, uint64_t size, uint64_t figure);
/* Reports the median time of @rounds calls of @round, which gets their number. */
void measure(const char *name, uint64_t size, unsigned int rounds,
	     void (*round)(unsigned int i));

/* The commands; main.c says what their numbers are. */
void run_fill(const uint64_t *number);
void run_costs(const uint64_t *number);
void run_queue(const uint64_t *number);
void run_lock(const uint64_t *number);
void run_watches(const uint64_t *number);
void run_previous(const uint64_t *number);
void run_history(const uint64_t *number);
void run_leases(const uint64_t *number);
void run_large(const uint64_t *number);
void run_verify(const uint64_t *number);
void run_past(const uint64_t *number);
void run_overlap(const uint64_t *number);
void run_flood(const uint64_t *number);
void run_own(const uint64_t *number);
void run_stall(const char *what, uint64_t size);

/* stall.c: a second process keeps a lease, or with @puts puts a key, every 5 ms. */
void probe_begin(bool puts);
void probe_end(const char *name, uint64_t size);

#endif
