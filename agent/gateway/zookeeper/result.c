// SPDX-License-Identifier: GPL-2.0
#include "bulk.h"
#include "client.h"
#include "result.h"
#include "target.h"

static bool result_is_multi(const struct request *request)
{
	return request->verb->opcode == ZK_MULTI;
}

static int32_t result_error(const struct op *op, uint32_t position)
{
	unsigned int i;

	for (i = 0; i < op->n_checks; i++)
		if (op->checks[i].at == position)
			return op->checks[i].error;
	return ZK_OK;
}

/* The compare at @position has failed. A multi itself succeeds, and says so op by op. */
static void result_fail(struct request *request, uint32_t position)
{
	const struct op *op;
	int32_t error = ZK_OK;

	request->silent = true;
	if (!result_is_multi(request)) {
		request_done(request, result_error(request->ops, position));
		return;
	}
	for (op = request->ops; op; op = op->next) {
		error = error ? ZK_RUNTIME_INCONSISTENCY : result_error(op, position);
		jute_put_step(&request->body, ZK_ERROR, error);
	}
	jute_put_last_step(&request->body);
	request_done(request, ZK_OK);
}

static void result_create(struct request *request, struct op *op)
{
	const uint64_t revision = request->revision;
	const struct node node = {
		.czxid = revision, .mzxid = revision, .pzxid = revision,
		.ctime = request->write.time, .mtime = request->write.time,
		.version = 1,
		.owner = op_ephemeral(op) ? request->client->session.id : 0,
		.length = op->data.length,
	};

	if (op_sequential(op)) {
		op_set_digits(op, op->parent->node.creates);
		op->node = target_find(request, op->path);
	}
	if (op->node)
		op->node->node = node;
	op->parent->node.creates++;
	op->parent->node.pzxid = revision;
	jute_put_bytes(&request->body, op->path);
	if (op->opcode != ZK_CREATE)
		layout_put_stat(&request->body, &node, op->path);
}

static void result_op(struct request *request, struct op *op)
{
	struct node *node = op->node ? &op->node->node : NULL;

	if (op_creates(op)) {
		result_create(request, op);
	} else if (op->opcode == ZK_DELETE) {
		op->parent->node.deletes++;
		op->parent->node.pzxid = request->revision;
	} else if (node && op->opcode == ZK_SET_DATA) {
		node->version++;
		node->mzxid = request->revision;
		node->mtime = request->write.time;
		node->length = op->data.length;
		layout_put_stat(&request->body, node, op->path);
	} else if (node && op->opcode == ZK_SET_ACL) {
		node->acl_version = (node->acl_version ?: 1) + 1;
		layout_put_stat(&request->body, node, op->path);
	}
}

static void result_succeed(struct request *request)
{
	struct op *op;

	request->silent = true;
	for (op = request->ops; op; op = op->next) {
		request->silent &= op->opcode == ZK_CHECK;
		if (result_is_multi(request))
			jute_put_step(&request->body, op_creates(op) && op->opcode != ZK_CREATE ?
						      ZK_CREATE2 : op->opcode, ZK_OK);
		result_op(request, op);
	}
	if (result_is_multi(request))
		jute_put_last_step(&request->body);
	request_done(request, ZK_OK);
}

static void result_look(struct request *request, struct target *target);

static void result_looked(struct store_call *call, const struct paxos_result *answer)
{
	struct request *request = (struct request *)call;

	if (answer->error) {
		client_fail(request->client, answer->error);
		return;
	}
	request->write.target->node = look_result(answer);
	result_look(request, target_next(request->write.target));
	client_pump(request->client);
}

/* The store's answer had no room for all nodes: read them from its history, from @target on. */
static void result_look(struct request *request, struct target *target)
{
	while (target && !target->wanted)
		target = target_next(target);
	request->write.target = target;
	if (target)
		look_node(request->client->gateway, &request->call, target->path,
			  request->revision - 1, result_looked);
	else
		result_succeed(request);
}

void result_take(struct request *request, const struct paxos_result *answer)
{
	struct target *target;
	size_t i = 0;

	request->revision = answer->revision;
	if (answer->error == -ENOKEY) {
		request->silent = true;
		request_done(request, ZK_NO_NODE);
		return;
	}
	if (answer->failed) {
		result_fail(request, answer->failed - 1);
		return;
	}
	if (request->write.bulk && bulk_knows_targets(request)) {
		result_succeed(request);
		return;
	}
	if (answer->more || request->write.bulk) {
		result_look(request, target_first(request));
		return;
	}
	if (request->write.form == FORM_TERSE) {
		const struct node node = look_result(answer);

		layout_put_stat(&request->body, &node, request->ops->path);
		request_done(request, ZK_OK);
		return;
	}
	for (target = target_first(request); target; target = target_next(target)) {
		target->node = (struct node){ .version = 0 };
		while (target->wanted && i < answer->n_pairs &&
		       answer->pairs[i].operation <= target->get + 1)
			layout_read(&target->node, &answer->pairs[i++]);
	}
	result_succeed(request);
}
