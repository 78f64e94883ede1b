/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _FUZZ_CONSUL_H
#define _FUZZ_CONSUL_H

/* What the files of the target consul share. */

#include <jansson.h>
#include "../../../../kmod/fuzz/text.h"

#define NODE_TIMEOUT_MS 3600000

/* host.c: the gateway on the fake kernel */
void host_start(void);
/* Until the loop rests. Returns whether anything has happened. */
bool host_run(void);
void host_wait(uint64_t ms);
/* Inject a fault into the kernel, or end one. */
void host_disturb(struct input *input);
void host_heal(void);
/* Change the store as paxosctl would. @value NULL deletes all keys that begin with @key. */
void host_write(struct bytes key, const struct buffer *value, bool leased);
uint64_t host_revision(void);

/* outside.c: the gateway's timers, threads, service file, probe, random numbers and log */
extern struct buffer service_file;
void outside_reset(void);
void outside_tick(void);
/* Run the oldest job of any worker. False: there is none. */
bool outside_work(void);
/* Give the probe's answer to its oldest order, or end the probe. */
void outside_probe(struct input *input);
/* Returns the client's end of a new connection to DNS. */
int outside_dial_dns(void);

/* make.c */
/* Add @form to @out, with an alternative for each <name> in it. */
void make_text(struct buffer *out, struct input *input, const char *form);
/* The same for JSON, which is then perhaps mutated. */
void make_json(struct buffer *out, struct input *input, const char *form);
void make_mutant(struct buffer *out, struct input *input, const json_t *json);
/* One request of HTTP/1. */
void make_request(struct buffer *out, struct input *input);
/* Request @i of those with which every input begins. False: there are no more. */
bool make_basic(struct buffer *out, unsigned int i);
/* One of the mirror's records below @prefix, or NULL. */
const struct record *choose_record(struct input *input, const char *prefix);

/* dns.c: send a query, and check the response. */
void ask_dns(struct input *input);

/* With FUZZ_TRACE, show @text. */
static inline void trace(const char *what, const void *text, size_t length)
{
	if (getenv("FUZZ_TRACE"))
		fprintf(stderr, "%s: %.*s\n", what, (int)length, (const char *)text);
}

#endif
