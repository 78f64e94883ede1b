/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _HARNESS_H
#define _HARNESS_H

/* The library and the fake kernel in one process, in virtual time, with faults. */

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <cmocka.h>
#include "fake/fake.h"
#include "lib/paxosclient.h"

#define LOG_CMD(cmd)	(128 + (cmd))	/* of the family paxos; others are of paxos_kv */
#define ALWAYS		UINT32_MAX
#define SMALL_BUFFER	425984		/* the most that a user namespace gets */

enum fault_kind {
	FAULT_NONE,
	FAULT_REFUSE,		/* with @error and @text */
	FAULT_NOT_CHOSEN,
	FAULT_UNKNOWN,		/* it takes effect, but its outcome is unknown */
	FAULT_OVERRUN,		/* it takes effect, and recv() says ENOBUFS */
	FAULT_NO_ROOM,		/* it takes effect, and an ACK says ENOBUFS */
	FAULT_SILENCE,		/* it takes effect, and nothing comes */
	FAULT_HOLD,		/* nothing happens until release() */
	FAULT_SEND,		/* sendmsg() fails with @error */
};

/* It hits the next @times requests of @cmd; 0: of any command. */
struct fault {
	enum fault_kind kind;
	unsigned int cmd, times;
	int error;
	const char *text;
};

/**
 * struct kernel - what tests set and see
 * @draw: may set @fault, before each datagram
 * @buffer: the largest buffer that a new socket gets
 * @requests: how many came of each command; @sends: in how many datagrams
 * @batched: transactions that came in batches. They count as requests, too
 * @received: bytes of all answers
 * @held: requests that wait for release()
 */
struct kernel {
	struct fault fault;
	void (*draw)(void);
	size_t buffer, received;
	unsigned int requests[256], sends, held, batched;
};

extern struct kernel kernel;

/* sockets.c */
#define inject(what, ...) (kernel.fault = (struct fault){ .kind = what, __VA_ARGS__ })
/* Let the fake kernel have the held request @i. The last one takes its place. */
void release(unsigned int i);
/* Make the next recv() of each socket say ENOBUFS. */
void overrun_all(void);

/* clock.c. One step of time, up to @until: to the next tick or timer. */
void clock_step(u64 until);
/* Unless this is 0, the wall clock is virtual, too, and so many seconds ahead. */
extern time_t clock_epoch;

/* harness.c */
extern struct paxos_client *client;

int harness_start(void **state);
int harness_stop(void **state);
#define TEST(name) cmocka_unit_test_setup_teardown(name, harness_start, harness_stop)

struct paxos_client *client_new(uint32_t group);
void client_close(struct paxos_client *closed);
/* Dispatch each client whenever its descriptor is readable, for @ms. */
void run(u64 ms);

/**
 * struct outcome - what a callback has seen
 * @last: the latest result, without its pointers
 * @pairs: of all results; @shown: the first ones, as show() has them
 * @then: called after each result
 */
struct outcome {
	struct paxos_call *call;
	unsigned int partials, finals;
	struct paxos_result last;
	size_t pairs;
	char text[400], shown[200];
	void (*then)(struct outcome *outcome);
};

#define S(string)	paxos_string(string)
#define THEN		PAXOS_KV_SECTION_THEN
#define ELSE		PAXOS_KV_SECTION_ELSE
#define REQUEST(what, ...) (&(struct paxos_request){ .op = PAXOS_OP_##what, __VA_ARGS__ })
#define ITEMS(...)	.items = (struct paxos_item[]){ __VA_ARGS__ }, \
			.n_items = sizeof((struct paxos_item[]){ __VA_ARGS__ }) / \
				   sizeof(struct paxos_item)
#define PUT(key, value, ...) \
	REQUEST(TXN, ITEMS(paxos_put(THEN, S(key), S(value), 0)), __VA_ARGS__)

void submit(struct outcome *outcome, const struct paxos_request *request);
/* A blocking call that must end with @error. */
#define fails(error, request) expect(error, request, __FILE__, __LINE__)
#define works(request) fails(0, request)
const struct paxos_result *expect(int error, const struct paxos_request *request,
				  const char *file, int line);
#define assert_ended(which, code) ({			\
	const struct outcome *ended = which;		\
							\
	assert_int_equal(ended->finals, 1);		\
	assert_int_equal(ended->last.error, code);	\
})

/* The pairs as "key=value key=value". Valid until the next call. */
const char *show(const struct paxos_result *result);
/* @length times the letter x, up to 2 MiB. */
const char *filler(size_t length);
/* Put PREFIX00000 and so on, with values of @length. */
void fill(const char *prefix, unsigned int count, size_t length);

#endif
