// SPDX-License-Identifier: GPL-2.0
/* Narrowed sockets, as in kmod/kv/grants/socket.c and pass.c. The rules are kmod/kv/core's. */
#include <string.h>
#include "core/fold.h"
#include "fake.h"

static int verdict_tell(struct request *request, const struct kv_verdict *verdict, int error)
{
	return error ? refuse(request, error, "%s", verdict->text) : 0;
}

/* @scoped: a scope may send this command at all */
int scope_admit(struct request *request, bool scoped)
{
	const struct narrowing *narrowing = request->port->narrowing;
	const u8 reserve = number(request->attrs[PAXOS_KV_A_RESERVE]);
	struct kv_verdict verdict;

	if (!narrowing)
		return 0;
	if (!scoped)
		return verdict_tell(request, &verdict, kv_scope_lacks(&narrowing->scope, &verdict));
	if (request->header->nlmsg_type != fake.kv_family)
		return 0;
	if (narrowing->family != fake.kv_family)
		return refuse(request, -EBADFD,
			      "this socket was narrowed before the module was reloaded: open another");
	if (number(request->attrs[PAXOS_KV_A_GROUP]) != narrowing->group)
		return refuse(request, -EPERM, "this socket is narrowed to group %u",
			      narrowing->group);
	return verdict_tell(request, &verdict,
			    kv_scope_reserve(&narrowing->scope, reserve,
					     reserve == PAXOS_KV_RESERVE_ALL, &verdict));
}

static int prefix_parse(struct request *request, const struct nlattr *nest,
			struct narrowing *narrowing)
{
	const struct nlattr *part[PAXOS_KV_A_PREFIX_MAX + 1] = { NULL }, *attr;
	struct kv_scope *scope = &narrowing->scope;
	struct kv_prefix *prefix;

	if (scope->count == PAXOS_KV_PREFIXES_MAX)
		return refuse(request, -E2BIG, "there may be at most %u prefixes", scope->count);
	mnl_attr_for_each_nested(attr, nest)
		part[mnl_attr_get_type(attr)] = attr;
	attr = part[PAXOS_KV_A_PREFIX_KEY];
	if (!attr)
		return refuse(request, -EINVAL, "a prefix needs a key, which may be empty");
	prefix = &narrowing->prefixes[scope->count];
	*prefix = (struct kv_prefix){
		.key = memcpy(narrowing->keys[scope->count], mnl_attr_get_payload(attr),
			      mnl_attr_get_payload_len(attr)),
		.len = mnl_attr_get_payload_len(attr),
		.write = number(part[PAXOS_KV_A_PREFIX_WRITE]),
		.exact = number(part[PAXOS_KV_A_PREFIX_EXACT]),
	};
	if (!kv_prefix_fine(prefix))
		return refuse(request, -EINVAL, "no scope may change keys below dlm/");
	if (part[PAXOS_KV_A_PREFIX_UID] || part[PAXOS_KV_A_PREFIX_GID] ||
	    part[PAXOS_KV_A_PREFIX_QUOTA])
		return refuse(request, -EINVAL, "only a grant has a uid, a gid or a quota");
	if (prefix->write)
		scope->holder = paxos_fold_bytes(paxos_fold(scope->holder, prefix->len,
							    prefix->exact),
						 prefix->key, prefix->len) | 1;
	scope->count++;
	return 0;
}

int scope_narrow(struct request *request)
{
	struct narrowing *new = must_alloc(sizeof(*new)), *old = request->port->narrowing;
	const struct nlattr *attr;
	int error = 0;

	new->family = fake.kv_family;
	new->group = number(request->attrs[PAXOS_KV_A_GROUP]);
	new->scope = (struct kv_scope){
		.prefixes = new->prefixes,
		.rights = number(request->attrs[PAXOS_KV_A_RIGHTS]),
		.holder = 1,
	};
	if (!new->group)
		error = refuse(request, -EINVAL, "a group must be named");
	mnl_attr_for_each(attr, request->header, GENL_HDRLEN)
		if (!error && mnl_attr_get_type(attr) == PAXOS_KV_A_PREFIX)
			error = prefix_parse(request, attr, new);
	if (!error && old && !kv_scope_within(&new->scope, &old->scope))
		error = refuse(request, -EPERM, "this socket is narrowed, and cannot be widened");
	free(error ? new : old);
	if (!error)
		request->port->narrowing = new;
	return error;
}

const struct kv_scope *scope_of(const struct request *request)
{
	return request->port->narrowing ? &request->port->narrowing->scope : NULL;
}

int scope_read(struct request *request, const struct kv_range *range)
{
	const struct nlattr *unless = request->attrs[PAXOS_KV_A_UNLESS];
	const struct kv_choice choice = {
		.unless = unless ? mnl_attr_get_payload(unless) : NULL,
		.unless_len = unless ? mnl_attr_get_payload_len(unless) : 0,
	};
	struct kv_verdict verdict;

	if (!scope_of(request))
		return 0;
	return verdict_tell(request, &verdict,
			    kv_scope_read(scope_of(request), range,
					  number(request->attrs[PAXOS_KV_A_EXACT]), &choice,
					  &verdict));
}

/* The store of a member that is behind is a copy, which lacks what is not state. */
static struct kv_store *store_with_holders(const struct request *request)
{
	struct kv_store *store = member_store(request), *current = &request->replica->store;
	const struct kv_lease *original;
	struct kv_lease *lease;

	for (lease = store == current ? NULL : kv_lease_after(store, 0); lease;
	     lease = kv_lease_next(lease)) {
		original = kv_lease_find(current, lease->id);
		lease->holder = original ? original->holder : 0;
	}
	return store;
}

bool scope_owns(const struct request *request, const struct kv_lease *lease)
{
	return !scope_of(request) ||
	       kv_scope_owns(scope_of(request), store_with_holders(request), lease);
}

int scope_entry(struct request *request, struct kv_writer *writer, struct kv_verdict *verdict)
{
	const struct kv_scope *scope = scope_of(request);
	struct kv_entry entry;
	int error;

	*verdict = (struct kv_verdict){ .cost = 0 };
	error = scope ? kv_scope_entry(scope, writer, NULL, &entry, verdict) : 0;
	if (!error && verdict->consults)
		error = kv_scope_stored(scope, store_with_holders(request), writer, &entry, 0,
					verdict);
	return verdict_tell(request, verdict, error);
}
