// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include <string.h>
#include "answer.h"
#include "gateway/refusal.h"
#include "gateway/store/group.h"
#include "gateway/store/space.h"

struct api_response_header *answer_header(struct gateway *gateway,
					  uint64_t revision)
{
	static struct api_response_header header;
	const struct group *group = store_group(gateway->store);
	uint64_t cluster;

	/* etcd's id has room for only the first half of ours. */
	memcpy(&cluster, group->cluster.bytes, sizeof(cluster));
	header.cluster_id = be64toh(cluster);
	header.member_id = group->self;
	header.raft_term = group->term;
	header.revision = revision;
	return &header;
}

struct api_key_value answer_pair(const struct paxos_pair *pair)
{
	return (struct api_key_value){
		.key = from_store(pair->key),
		.value = from_store(pair->value),
		.create_revision = pair->create,
		.mod_revision = pair->mod,
		.version = pair->version,
		.lease = space_lease_shown(pair->lease),
	};
}

/* Is this a trouble of this host alone? Then the client should ask another one. */
static bool ours(int error)
{
	return error == ENOENT || error == ESHUTDOWN || error == ENOMEM ||
	       error == EBADMSG || error == EPROTO || error == EDQUOT ||
	       error == ENOTRECOVERABLE || error == ENOPROTOOPT;
}

void answer_fail(struct call *call, const struct paxos_result *answer)
{
	refusal_note_error(answer->error);
	switch (store_timed_out(answer->error) ? ETIMEDOUT : -answer->error) {
	case ENOSPC:
		call_fail(call, GRPC_RESOURCE_EXHAUSTED, SAYS_NO_SPACE);
		break;
	case EEXIST:
		call_fail(call, GRPC_FAILED_PRECONDITION, SAYS_LEASE_EXISTS);
		break;
	case ETIMEDOUT:
		call_fail(call, GRPC_UNAVAILABLE, SAYS_TIMEOUT);
		break;
	case EAGAIN:
		call_fail(call, GRPC_RESOURCE_EXHAUSTED, SAYS_TOO_MANY);
		break;
	case EMSGSIZE:
	case ENAMETOOLONG:
		call_fail(call, GRPC_INVALID_ARGUMENT, SAYS_TOO_LARGE);
		break;
	case EOVERFLOW:
		call_fail(call, GRPC_RESOURCE_EXHAUSTED,
			  "etcdserver: the result does not fit in the gateway's memory (256 MiB for each call): read it in pages, or in key order with gRPC's Range");
		break;
	case E2BIG:
		call_fail(call, GRPC_INVALID_ARGUMENT, SAYS_TOO_MANY_OPS);
		break;
	case ESTALE:
		call_fail(call, GRPC_OUT_OF_RANGE, SAYS_COMPACTED);
		break;
	case ERANGE:
		call_fail(call, GRPC_OUT_OF_RANGE, SAYS_FUTURE);
		break;
	case EKEYEXPIRED:
		call_fail(call, GRPC_NOT_FOUND, SAYS_NO_LEASE);
		break;
	case EPROTONOSUPPORT:
		call_fail(call, GRPC_FAILED_PRECONDITION,
			  "etcdserver: the group has not agreed on feature level 2, which this needs: run 'paxosctl level 2'");
		break;
	default:
		call_fail(call, ours(-answer->error) ? GRPC_UNAVAILABLE :
						       GRPC_INTERNAL,
			  "etcdserver: the store: %s",
			  answer->text[0] ? answer->text :
					    strerror(-answer->error));
	}
}

void *answer_take(struct call *call, size_t size)
{
	void *memory = arena_take(call_arena(call), size);

	if (!memory) {
		refusal_note(LIMIT_REQUEST_MEMORY);
		call_fail(call, GRPC_RESOURCE_EXHAUSTED, SAYS_TOO_LARGE);
	}
	return memory;
}
