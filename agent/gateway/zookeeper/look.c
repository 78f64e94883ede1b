// SPDX-License-Identifier: GPL-2.0
#include "gateway/store/space.h"
#include "look.h"

static struct paxos_request look_request(struct gateway *gateway, uint64_t revision,
					 uint32_t flags)
{
	struct paxos_request request = space_request(gateway, PAXOS_OP_GET);

	request.flags = PAXOS_F_LOCAL | flags;
	request.revision = revision;
	return request;
}

static void look_range(struct gateway *gateway, struct store_call *call, struct bytes path,
		       struct paxos_request request, store_done done)
{
	uint8_t key[LAYOUT_KEY_MOST], end[LAYOUT_KEY_MOST];

	request.key = layout_key(key, path, PART_DATA);
	request.end = layout_key(end, path, PART_END);
	store_ask(gateway->store, call, &request, done);
}

void look_node(struct gateway *gateway, struct store_call *call, struct bytes path,
	       uint64_t revision, store_done done)
{
	look_range(gateway, call, path, look_request(gateway, revision, PAXOS_F_RANGE), done);
}

void look_keys(struct gateway *gateway, struct store_call *call, struct bytes path,
	       uint64_t revision, store_done done)
{
	look_range(gateway, call, path,
		   look_request(gateway, revision, PAXOS_F_RANGE | PAXOS_F_SMALL), done);
}

void look_acl(struct gateway *gateway, struct store_call *call, struct bytes path,
	      uint64_t revision, store_done done)
{
	struct paxos_request request = look_request(gateway, revision, 0);
	uint8_t key[LAYOUT_KEY_MOST];

	request.key = layout_key(key, path, PART_ACL);
	store_ask(gateway->store, call, &request, done);
}

struct node look_result(const struct paxos_result *answer)
{
	struct node node = { .version = 0 };
	size_t i;

	for (i = 0; i < answer->n_pairs; i++)
		layout_read(&node, &answer->pairs[i]);
	return node;
}

static void scan_take(struct store_call *call, const struct paxos_result *answer);

static void scan_ask(struct scan *scan)
{
	struct paxos_request request = look_request(scan->gateway, scan->revision,
						    PAXOS_F_PREFIX | PAXOS_F_KEYS);
	const uint8_t *at = buffer_at(&scan->key);

	request.key = (struct paxos_bytes){ at, scan->prefix };
	request.after = (struct paxos_bytes){ at + scan->prefix, scan->key.length - scan->prefix };
	store_ask(scan->gateway->store, &scan->call, &request, scan_take);
}

static void scan_take(struct store_call *call, const struct paxos_result *answer)
{
	struct scan *scan = (struct scan *)call;
	const struct paxos_bytes *last;
	size_t i;

	for (i = 0; !answer->error && i < answer->n_pairs; i++)
		if (!scan->visit(scan, &answer->pairs[i]))
			return;
	if (answer->error || !answer->more || !answer->n_pairs) {
		scan->done(scan, answer->error);
		return;
	}
	last = &answer->pairs[answer->n_pairs - 1].key;
	scan->key.length = scan->prefix;
	buffer_add(&scan->key, last->at, last->length);
	if (scan->key.failed)
		scan->done(scan, -ENOMEM);
	else
		scan_ask(scan);
}

bool scan_start(struct scan *scan, struct paxos_bytes prefix)
{
	buffer_empty(&scan->key);
	buffer_add(&scan->key, prefix.at, prefix.length);
	scan->prefix = prefix.length;
	if (!scan->key.failed)
		scan_ask(scan);
	return !scan->key.failed;
}

void scan_end(struct scan *scan)
{
	if (scan->call.asked)
		store_forget(scan->call.store, &scan->call);
	buffer_free(&scan->key);
}
