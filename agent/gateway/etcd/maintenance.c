// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include "alarm.h"
#include "gateway/store/group.h"
#include "range.h"
#include "services.h"

/* etcdserverpb.Maintenance */

/*
 * etcd's remedy for NOSPACE has this step. There is nothing to wait for: the kernel frees
 * compacted history by itself, and refuses no write for space that is yet to be freed.
 */
void maintenance_defragment(struct call *call, const void *request)
{
	(void)request;
	answer_empty(call, store_seen(call_gateway(call)->store));
}

void maintenance_downgrade(struct call *call, const void *request)
{
	(void)request;
	call_fail(call, GRPC_UNIMPLEMENTED,
		  "paxos-etcd has no cluster version to downgrade");
}

/* A question about the store itself; @hash: to answer when it is known. */
struct info {
	struct store_call ask;
	struct call *call;
	struct api_hash_kv_response hash;
};

static void answer_status(struct store_call *ask,
			  const struct paxos_result *answer)
{
	static const struct bytes no_leader = {
		.at = (const uint8_t *)"etcdserver: no leader",
		.length = sizeof("etcdserver: no leader") - 1,
	};
	struct call *call = ((struct info *)ask)->call;
	struct gateway *gateway = call_gateway(call);
	const struct group *group = store_group_now(gateway->store);
	struct bytes errors[2];
	char alarm[48];
	struct api_status_response response = {
		.version = {
			.at = (const uint8_t *)API_VERSION,
			.length = sizeof(API_VERSION) - 1,
		},
		.storage_version = {
			.at = (const uint8_t *)API_SERIES ".0",
			.length = sizeof(API_SERIES ".0") - 1,
		},
		.downgrade_info = &(struct api_downgrade_info){},
		.errors.items = errors,
		.leader = group->leader,
		.raft_term = group->term,
		.is_learner = group->learners[group->self],
	};

	if (answer_failed(call, answer))
		return;
	response.raft_applied_index = answer->revision - answer->lead;
	/* The group was looked at earlier, and what was applied had been chosen. */
	response.raft_index = group->commit > response.raft_applied_index ?
				      group->commit : response.raft_applied_index;
	response.header = answer_header(gateway, answer->revision);
	response.db_size = answer->info.used;
	response.db_size_quota = answer->info.limit;
	response.db_size_in_use = alarm_in_use(answer);
	if (!group->leader)
		errors[response.errors.n++] = no_leader;
	if (alarm_raised(answer) || gateway->over_quota)
		errors[response.errors.n++] = (struct bytes){
			.at = (const uint8_t *)alarm,
			.length = snprintf(alarm, sizeof(alarm),
					   "memberID:%u alarm:NOSPACE ",
					   group->self),
		};
	call_reply(call, &response);
}

static void ask_info(struct call *call, struct info *info, store_done done)
{
	info->call = call;
	store_ask_op(call_gateway(call)->store, &info->ask, PAXOS_OP_INFO, done);
}

void maintenance_status(struct call *call, const void *request)
{
	struct info *info = answer_take(call, sizeof(*info));

	(void)request;
	if (info)
		ask_info(call, info, answer_status);
}

/*
 * A hash of all that clients see at one revision. Members whose hashes of the same
 * revision differ do not hold the same.
 */
struct hashing {
	struct range range;
	struct api_range_request all;
	struct info info;
	uint32_t hash;
};

/* FNV-1a */
static void hash_bytes(uint32_t *hash, const void *bytes, size_t length)
{
	const uint8_t *at = bytes;

	while (length--)
		*hash = (*hash ^ *at++) * 16777619;
}

static void hash_page(struct range *range)
{
	struct hashing *hashing = (struct hashing *)range;
	const struct api_key_value *kv;
	size_t i;

	if (!range->paged)
		hashing->hash = 2166136261;
	for (i = 0; i < range->n; i++) {
		kv = &range->kvs[i];
		hash_bytes(&hashing->hash, kv->key.at, kv->key.length);
		hash_bytes(&hashing->hash, &kv->create_revision,
			   sizeof(kv->create_revision));
		hash_bytes(&hashing->hash, &kv->mod_revision,
			   sizeof(kv->mod_revision));
		hash_bytes(&hashing->hash, &kv->version, sizeof(kv->version));
		hash_bytes(&hashing->hash, &kv->lease, sizeof(kv->lease));
		hash_bytes(&hashing->hash, kv->value.at, kv->value.length);
	}
}

static void start_hash(struct call *call, int64_t revision,
		       void (*done)(struct range *range,
				    const struct paxos_result *answer))
{
	static const struct bytes zero = { .at = (const uint8_t *)"", .length = 1 };
	struct hashing *hashing = answer_take(call, sizeof(*hashing));

	if (!hashing)
		return;
	hashing->all.key = zero;
	hashing->all.range_end = zero;
	range_for(&hashing->range, call);
	hashing->range.request = &hashing->all;
	hashing->range.revision = revision > 0 ? revision : 0;
	hashing->range.purpose = READ_REPLICA;
	hashing->range.page = hash_page;
	hashing->range.done = done;
	range_read(&hashing->range);
}

static void answer_hash(struct range *range, const struct paxos_result *answer)
{
	struct api_hash_response response = {
		.hash = ((struct hashing *)range)->hash,
	};

	if (answer_failed(range->call, answer))
		return;
	response.header = answer_header(call_gateway(range->call),
					range->revision);
	call_reply(range->call, &response);
}

void maintenance_hash(struct call *call, const void *request)
{
	(void)request;
	start_hash(call, 0, answer_hash);
}

static void answer_hash_kv(struct store_call *ask,
			   const struct paxos_result *answer)
{
	struct info *info = (struct info *)ask;

	if (answer_failed(info->call, answer))
		return;
	info->hash.compact_revision = (int64_t)answer->info.compacted ?: -1;
	info->hash.header = answer_header(call_gateway(info->call), answer->revision);
	call_reply(info->call, &info->hash);
}

static void take_hash(struct range *range, const struct paxos_result *answer)
{
	struct hashing *hashing = (struct hashing *)range;

	if (answer_failed(range->call, answer))
		return;
	hashing->info.hash.hash = hashing->hash;
	hashing->info.hash.hash_revision = range->revision;
	ask_info(range->call, &hashing->info, answer_hash_kv);
}

void maintenance_hash_kv(struct call *call, const void *message)
{
	const struct api_hash_kv_request *request = message;

	start_hash(call, request->revision, take_hash);
}
