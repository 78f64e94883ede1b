/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_REQUEST_H
#define _PAXOS_ZOOKEEPER_REQUEST_H

#include <sys/queue.h>
#include "kv/core/tree.h"
#include "look.h"
#include "protocol.h"
#include "restore.h"

struct bulk;
struct client;
struct request;
struct target;

/**
 * struct op - what a request wants of one path. A multi or a slice of setWatches has a list
 * @number: its version, create mode or kind of watch
 * @wants: enum watch_mode that it may set; @watch: and does, once it is answered
 * @event: enum zk_event that it sends instead
 * @node, @parent: of a write; NULL if no node can have that path
 * @bare, @reaped: of a delete in bulk: the node has only PART_DATA; it may have a key for reap.c
 * @refusal: its error, if that is plain without the store
 * @checks: its compares, by their position in the transaction, and what it means if one fails
 */
struct op {
	struct op *next;
	int32_t opcode;
	int32_t number;
	struct bytes path, data, acl;
	int64_t ttl;
	uint8_t wants, watch, event;
	uint8_t n_checks;
	bool bare, reaped;
	int32_t refusal;
	struct target *node, *parent;
	struct {
		uint32_t at;
		int32_t error;
	} checks[3];
};

enum verb_class {
	VERB_PLAIN,
	VERB_READ,	/* starts when the feed has all that the session has seen */
	VERB_WRITE,	/* may start while earlier writes are in flight */
};

/**
 * struct verb - a type of request
 * @name, @code: in the metrics; in the answer to cons
 * @fields: of its record, a letter each; see decode_record()
 * @start: leaves the request done, or has the store asked. A write may also go on waiting
 * @finish: called right before the answer is sent, after all earlier events. May be NULL
 */
struct verb {
	enum zk_opcode opcode;
	const char *name, *code;
	const char *fields;
	enum verb_class class;
	void (*start)(struct request *request);
	void (*finish)(struct request *request);
};

#define VERBS 30
/* In verbs.c. The last one is for unknown opcodes. */
extern const struct verb verbs[VERBS];

enum request_state {
	REQUEST_WAITING,
	REQUEST_LOOKING,	/* a write reads ACLs, and then waits again */
	REQUEST_RUNNING,
	REQUEST_REFUSED,	/* a write has had no effect, and will wait again */
	REQUEST_DONE,
};

/* A write that the store refuses in one form takes the next. */
enum write_form {
	FORM_TERSE,	/* of a small setData that is not pipelined: see plan.h */
	FORM_CHECKED,	/* the store checks each op */
	FORM_SIBLINGS,	/* in bulk (bulk.h), with compares for the children of each parent */
	FORM_SUBTREE,	/* in bulk, with compares for one subtree */
};

/**
 * struct request - from its arrival until its answer is in the connection's buffer
 * @arena: has the request itself, its frame of @size bytes, and all that it points to
 * @arrived: in microseconds
 * @op: of @ops, the one that is being read or prepared
 * @since, @restore: of setWatches: its relativeZxid, and how far it has come
 * @attempts: how often it has begun again
 * @error, @revision, @body: the answer. The connection has @kept bytes of the body counted
 * @cost: what it takes of the window
 * @silent: the feed may have no change in that revision
 * @last: the connection ends after the answer
 * @read: the @node being read, and a @scan below it, perhaps @deep. That has found @count
 *	  keys, which is to be written at offset @count_at of the body
 * @write: its @targets, of which one @target is being read; its ctime or mtime; the @turn that
 *	   it expects, and whether it @raises that; its @form, perhaps in @bulk
 */
struct request {
	struct store_call call;
	TAILQ_ENTRY(request) link;
	struct client *client;
	const struct verb *verb;
	struct arena *arena;
	size_t size;
	uint64_t arrived;
	int32_t xid;
	enum request_state state;
	struct op *ops, *op;
	int64_t since;
	struct restore restore;
	unsigned int attempts;

	int32_t error;
	uint64_t revision;
	struct buffer body;
	size_t kept;
	size_t cost;
	bool silent;
	bool last;

	union {
		struct {
			struct node node;
			struct scan scan;
			uint32_t count;
			size_t count_at;
			bool deep;
		} read;
		struct {
			struct kv_tree targets;
			struct target *target;
			int64_t time;
			uint64_t turn;
			struct bulk *bulk;
			struct arena *bulk_arena;
			enum write_form form;
			bool prepared, looked, raises;
		} write;
	};
};

#define REQUEST_ATTEMPTS 16

/* Decode @frame. NULL: the client was dropped. */
struct request *request_new(struct client *client, struct bytes frame);
void request_free(struct request *request);
/* Memory that lives as long as the request. NULL: the client was dropped. */
void *request_memory(struct request *request, size_t size);
/* Count the body against the limit for answers. False: the client was dropped. */
bool request_charge(struct request *request);
/* Its answer is @body, or @error alone. */
void request_done(struct request *request, int32_t error);

#endif
