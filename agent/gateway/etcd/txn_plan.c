// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include "gateway/refusal.h"
#include "gateway/store/space.h"
#include "txn.h"

/* What a transaction does: the list of its operations, without others inside. */

/*
 * Room for one more in an array of @n, which begins small: most transactions are. NULL:
 * the call has ended.
 */
static void *grow(struct txn *txn, void *array, size_t n, size_t size)
{
	void *more;

	if (n == txn_steps_limit(txn->call)) {
		refusal_note(LIMIT_OPERATIONS);
		call_fail(txn->call, GRPC_INVALID_ARGUMENT, SAYS_TOO_MANY_OPS);
		return NULL;
	}
	/* It is full whenever it has 1, 2, 4, 8 ... */
	if (n & (n - 1))
		return array;
	more = txn_take(txn, (n ? 2 * n : 1) * size);
	if (more && n)
		memcpy(more, array, n * size);
	return more;
}

static const struct bytes no_end;

static bool same_range(const struct api_range_request *request,
		       const struct bytes *key, const struct bytes *end)
{
	return !space_order(&request->key, key) &&
	       !space_order(&request->range_end, end);
}

/* Add a range to read; @revision: only see whether that can be read. */
static bool add_read(struct txn *txn, const struct bytes *key,
		     const struct bytes *end, int64_t revision, bool values)
{
	struct txn_read *read;
	size_t i;

	for (i = 0; i < txn->n_reads; i++) {
		read = &txn->reads[i];
		if (read->request.revision != revision ||
		    !same_range(&read->request, key, end))
			continue;
		read->request.keys_only &= !values;
		return true;
	}
	read = grow(txn, txn->reads, txn->n_reads, sizeof(*read));
	if (!read)
		return false;
	txn->reads = read;
	read = &txn->reads[txn->n_reads++];
	read->request.key = *key;
	read->request.range_end = *end;
	read->request.revision = revision;
	read->request.keys_only = !values;
	return true;
}

static bool gather(struct txn *txn, const struct api_txn_request *request);

static bool gather_ops(struct txn *txn, const struct list *ops)
{
	const struct api_request_op *op = ops->items;
	const struct api_range_request *range;
	const struct api_put_request *put;
	bool good = true;
	size_t i;

	for (i = 0; good && i < ops->n; i++) {
		put = op[i].request_put;
		range = op[i].request_range;
		if (put && (put->ignore_value || put->ignore_lease))
			good = add_read(txn, &put->key, &no_end, 0,
					put->ignore_value);
		else if (range && range->revision > 0)
			good = add_read(txn, &range->key, &no_end,
					range->revision, false);
		else if (op[i].request_txn)
			good = gather(txn, op[i].request_txn);
	}
	return good;
}

static bool gather(struct txn *txn, const struct api_txn_request *request)
{
	const struct api_compare *compare = request->compare.items;
	size_t i;

	for (i = 0; i < request->compare.n; i++)
		if (!add_read(txn, &compare[i].key, &compare[i].range_end, 0,
			      compare[i].target == API_ON_VALUE))
			return false;
	return gather_ops(txn, &request->success) &&
	       gather_ops(txn, &request->failure);
}

static bool ops_depend(const struct list *ops)
{
	const struct api_request_op *op = ops->items;
	size_t i;

	for (i = 0; i < ops->n; i++)
		if (op[i].request_txn ||
		    (op[i].request_range && op[i].request_range->revision > 0) ||
		    (op[i].request_put && (op[i].request_put->ignore_value ||
					   op[i].request_put->ignore_lease)))
			return true;
	return false;
}

static bool compares_values(const struct list *compares)
{
	const struct api_compare *compare = compares->items;
	size_t i;

	for (i = 0; i < compares->n; i++)
		if (compare[i].target == API_ON_VALUE &&
		    compare[i].range_end.length)
			return true;
	return false;
}

static bool ops_only_read(const struct list *ops)
{
	const struct api_request_op *op = ops->items;
	size_t i;

	for (i = 0; i < ops->n; i++)
		if (!op[i].request_range &&
		    !(op[i].request_txn && txn_only_reads(op[i].request_txn)))
			return false;
	return true;
}

bool txn_only_reads(const struct api_txn_request *request)
{
	return ops_only_read(&request->success) &&
	       ops_only_read(&request->failure);
}

bool txn_depends(const struct api_txn_request *request)
{
	return compares_values(&request->compare) ||
	       ops_depend(&request->success) || ops_depend(&request->failure);
}

static size_t steps_of(const struct list *ops)
{
	const struct api_request_op *op = ops->items;
	size_t steps = 0, i;

	for (i = 0; i < ops->n; i++)
		steps += op[i].request_txn ? txn_most_steps(op[i].request_txn) : 1;
	return steps;
}

size_t txn_most_steps(const struct api_txn_request *request)
{
	const size_t success = steps_of(&request->success);
	const size_t failure = steps_of(&request->failure);

	return success > failure ? success : failure;
}

bool txn_gather(struct txn *txn)
{
	txn->guarded = true;
	return gather(txn, txn->request);
}

static struct txn_read *find_read(const struct txn *txn, const struct bytes *key,
				  const struct bytes *end, int64_t revision)
{
	struct txn_read *read = txn->reads;

	while (read->request.revision != revision ||
	       !same_range(&read->request, key, end))
		read++;
	return read;
}

/* What was read there. */
static const struct range *read_of(const struct txn *txn, const struct bytes *key,
				   const struct bytes *end)
{
	struct txn_read *read = find_read(txn, key, end, 0);

	read->used = true;
	return &read->range;
}

static int order_numbers(int64_t a, int64_t b)
{
	return a < b ? -1 : a > b;
}

/* @kv: NULL: there is none. */
static bool holds(const struct api_compare *compare,
		  const struct api_key_value *kv)
{
	static const struct api_key_value none;
	int order = 0;

	if (compare->target == API_ON_VALUE && !kv)
		return false;
	if (!kv)
		kv = &none;
	switch (compare->target) {
	case API_ON_VERSION:
		order = order_numbers(kv->version, compare->version);
		break;
	case API_ON_CREATE:
		order = order_numbers(kv->create_revision,
				      compare->create_revision);
		break;
	case API_ON_MOD:
		order = order_numbers(kv->mod_revision, compare->mod_revision);
		break;
	case API_ON_VALUE:
		order = space_order(&kv->value, &compare->value);
		break;
	case API_ON_LEASE:
		order = order_numbers(kv->lease, compare->lease);
		break;
	}
	switch (compare->result) {
	case API_IS_EQUAL:
		return !order;
	case API_IS_NOT_EQUAL:
		return order;
	case API_IS_LESS:
		return order < 0;
	default:
		return order > 0;
	}
}

static bool all_hold(struct txn *txn, const struct api_txn_request *request)
{
	const struct api_compare *compare = request->compare.items;
	const struct range *range;
	size_t i, j;

	for (i = 0; i < request->compare.n; i++) {
		range = read_of(txn, &compare[i].key, &compare[i].range_end);
		if (!range->n && !holds(&compare[i], NULL))
			return false;
		for (j = 0; j < range->n; j++)
			if (!holds(&compare[i], &range->kvs[j]))
				return false;
	}
	return true;
}

static bool plan(struct txn *txn, const struct api_txn_request *request,
		 struct api_txn_response *response);

static bool plan_put(struct txn *txn, struct txn_step *step)
{
	const struct api_put_request *put = step->op->request_put;
	const struct range *range;

	step->value = put->value;
	step->lease = put->lease;
	if (!put->ignore_value && !put->ignore_lease)
		return true;
	range = read_of(txn, &put->key, &no_end);
	if (!range->n) {
		txn_fail(txn, -ENOKEY);
		return false;
	}
	if (put->ignore_value)
		step->value = range->kvs->value;
	if (put->ignore_lease)
		step->lease = range->kvs->lease;
	return true;
}

static bool plan_range(struct txn *txn, const struct api_range_request *range)
{
	int error = 0;

	if (range->revision > 0)
		error = find_read(txn, &range->key, &no_end, range->revision)->error;
	if (error)
		txn_fail(txn, error);
	return !error;
}

static bool plan_op(struct txn *txn, const struct api_request_op *op,
		    struct api_response_op *answer)
{
	struct txn_step *step;

	if (op->request_txn) {
		answer->response_txn =
			txn_take(txn, sizeof(*answer->response_txn));
		return answer->response_txn &&
		       plan(txn, op->request_txn, answer->response_txn);
	}
	step = grow(txn, txn->steps, txn->n_steps, sizeof(*step));
	if (!step)
		return false;
	txn->steps = step;
	step += txn->n_steps++;
	*step = (struct txn_step){ .op = op, .answer = answer };
	return !txn->guarded || !op->request_put || plan_put(txn, step);
}

static bool succeeds(struct txn *txn, const struct api_txn_request *request)
{
	const unsigned int nest = txn->nests;

	if (txn->guarded)
		return all_hold(txn, request);
	if (request == txn->request)
		return txn->outcome->succeeded;
	txn->nests++;
	return txn->outcome->held[nest / 8] >> nest % 8 & 1;
}

static bool plan(struct txn *txn, const struct api_txn_request *request,
		 struct api_txn_response *response)
{
	const struct api_request_op *op;
	struct api_response_op *answers;
	const struct list *ops;
	size_t i;

	response->header = &txn->none;
	response->succeeded = succeeds(txn, request);
	ops = response->succeeded ? &request->success : &request->failure;
	if (!ops->n)
		return true;
	answers = txn_take(txn, ops->n * sizeof(*answers));
	if (!answers)
		return false;
	response->responses = (struct list){ .items = answers, .n = ops->n };
	op = ops->items;
	for (i = 0; i < ops->n; i++)
		if (!plan_op(txn, &op[i], &answers[i]))
			return false;
	return true;
}

bool txn_plan(struct txn *txn)
{
	const struct api_range_request *range;
	size_t i;

	txn->n_steps = 0;
	txn->response = (struct api_txn_response){ .succeeded = false };
	if (!plan(txn, txn->request, &txn->response))
		return false;
	for (i = 0; txn->guarded && i < txn->n_steps; i++) {
		range = txn->steps[i].op->request_range;
		if (range && !plan_range(txn, range))
			return false;
	}
	return true;
}
