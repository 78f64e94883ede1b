// SPDX-License-Identifier: GPL-2.0
#include "kv/grants/grants.h"

/* Holding a netlink command to its scope. */

#define REFUSED_MS	30000	/* for so long, a quota is reported as refusing */

/* Count the entry of @pass as under way, with this @cost; 0: no longer. */
static void pass_book(struct kv_pass *pass, u64 cost)
{
	u32 i;

	if (cost == pass->cost)
		return;
	atomic64_add(cost - pass->cost, &pass->account->ahead);
	pass->cost = cost;
	for (i = 0; i < pass->scope.count; i++)
		if (pass->loads[i].cost)
			atomic64_add(cost ? pass->loads[i].cost : -pass->loads[i].cost,
				     &pass->rules->ahead[pass->scope.prefixes[i].index]);
}

static void pass_settle(struct kv_pass *pass)
{
	struct kv_account *account = pass->account;

	if (pass->tenancy)
		WRITE_ONCE(pass->tenancy->until, pass->unknown ? kv_now_ms() + pass->ttl : 0);
	pass_book(pass, 0);
	kvfree(pass->loads);
	kv_account_credit(account, KV_USE_BYTES, pass->bytes);
	if (pass->use < KV_USES)
		kv_account_credit(account, pass->use, 1 + pass->rest);
	kv_account_put(account);
	if (pass->replica && !kv_replica_enter(pass->replica)) {
		kv_turns_kick(pass->replica);
		kv_replica_leave(pass->replica);
	}
}

/* NULL is ignored. */
void kv_pass_put(struct kv_pass *pass)
{
	struct kv_socket *socket;

	if (!pass || !refcount_dec_and_test(&pass->refs))
		return;
	socket = pass->socket;
	if (pass->rules) {
		if (pass->account)
			pass_settle(pass);
		kv_rules_put(pass->rules);
		kvfree(pass);
		if (!socket || !refcount_dec_and_test(&socket->own.refs))
			return;
	}
	kv_rules_put(socket->rules);
	kfree(socket);
}

/* Must its command be shown nothing more, because its socket or its rules are gone? */
bool kv_pass_void(const struct kv_pass *pass)
{
	return kv_socket_closed(pass->socket) ||
	       (pass->rules ? READ_ONCE(pass->rules->replaced) : !!READ_ONCE(pass->socket->rules));
}

struct errand {
	struct work_struct work;
	int (*run)(void *context);
	void *context;
	struct netlink_ext_ack *extack;
	struct task_struct *sender;
	int result;
};

static void errand_work(struct work_struct *work)
{
	struct errand *errand = container_of(work, struct errand, work);

	errand->result = errand->run(errand->context);
	paxos_sentence_give(errand->extack, errand->sender);
}

/**
 * kv_pass_run() - do the part of a command that locks the store
 * @pass: of the command
 * @replica: not locked
 * @run: that part
 * @context: for @run
 * @extack: in which @run may leave a message
 *
 * An ordinary user can have its own task throttled for seconds, by the limits of a cgroup.
 * With the store locked, that would keep the host from renewing its lease. So a worker does
 * this for such a user, which also bounds how many of them wait for the lock.
 *
 * Return: what @run returns.
 */
int kv_pass_run(const struct kv_pass *pass, struct kv_replica *replica,
		int (*run)(void *context), void *context, struct netlink_ext_ack *extack)
{
	struct errand errand = {
		.run = run, .context = context, .extack = extack, .sender = current,
	};

	/* a store that has stopped renews nothing */
	if (!pass->account || kv_replica_enter(replica))
		return run(context);
	INIT_WORK_ONSTACK(&errand.work, errand_work);
	queue_work(replica->errands, &errand.work);
	flush_work(&errand.work);
	destroy_work_on_stack(&errand.work);
	kv_replica_leave(replica);
	return errand.result;
}

static int verdict_tell(const struct kv_verdict *verdict, int err, struct netlink_ext_ack *extack)
{
	if (err)
		PAXOS_REFUSE_FMT(extack, "%s", verdict->text);
	return err;
}

/* May the command @info, which has a scope, use the reserve that it names? */
int kv_pass_reserve(const struct kv_pass *pass, struct genl_info *info)
{
	const struct nlattr *attr = info->attrs[PAXOS_KV_A_RESERVE];
	const u8 reserve = attr ? nla_get_u8(attr) : 0;
	struct kv_verdict verdict;

	return verdict_tell(&verdict, kv_scope_reserve(&pass->scope, reserve,
						       reserve == PAXOS_KV_RESERVE_ALL, &verdict),
			    info->extack);
}

static void pass_pause(void *context)
{
	cond_resched();
}

static int pass_consult(struct kv_pass *pass, struct kv_replica *replica,
			struct kv_writer *writer, const struct kv_entry *entry,
			struct kv_verdict *verdict, struct netlink_ext_ack *extack)
{
	struct kv_account *account = pass->account;
	int err;
	u32 i;

	lockdep_assert_held(&replica->mutex);
	if (replica->error)
		return kv_refuse(extack, replica->error);
	/* the transactions of a batch add up */
	verdict->cost = pass->cost;
	pass_book(pass, 0);
	verdict->loads = pass->loads;
	for (i = 0; pass->loads && i < pass->scope.count; i++)
		pass->loads[i].ahead =
			atomic64_read(&pass->rules->ahead[pass->scope.prefixes[i].index]);
	err = kv_scope_stored(&pass->scope, replica->store, writer, entry,
			      account ? atomic64_read(&account->ahead) : 0, verdict);
	memcpy(pass->doubts, verdict->doubts, sizeof(pass->doubts));
	if (verdict->exceeded)
		pass->rules->refusing[verdict->exceeded->index] = kv_now_ms() + REFUSED_MS;
	if (err || !account)
		return verdict_tell(verdict, err, extack);
	pass_book(pass, verdict->cost);
	if (entry->type != KV_GRANT && !entry->ttl)
		return 0;
	pass->ttl = min_t(u64, entry->ttl ?: entry->number, S64_MAX / 2);
	pass->tenancy = kv_account_tenancy(account, replica->store, extack);
	return pass->tenancy ? 0 : -ENOSPC;
}

/* May @pass, which has a scope, propose what @writer has? Its leases may be replaced. */
int kv_pass_entry(struct kv_pass *pass, struct kv_replica *replica, struct kv_writer *writer,
		  struct netlink_ext_ack *extack)
{
	static const struct kv_pace pace = { pass_pause };
	struct kv_verdict verdict = { .cost = 0 };
	struct kv_entry entry;
	int err;

	err = kv_scope_entry(&pass->scope, writer, &pace, &entry, &verdict);
	if (err)
		return verdict_tell(&verdict, err, extack);
	if (!verdict.consults)
		return 0;
	if (pass->account && entry.type == KV_TXN && !pass->loads) {
		pass->loads = kvcalloc(pass->scope.count, sizeof(*pass->loads), GFP_KERNEL);
		if (!pass->loads)
			return kv_refuse(extack, -ENOMEM);
	}
	mutex_lock(&replica->mutex);
	err = pass_consult(pass, replica, writer, &entry, &verdict, extack);
	mutex_unlock(&replica->mutex);
	return err;
}

/* The entry of @pass, which has a scope, was just applied. Returns as kv_scope_applied(). */
bool kv_pass_applied(struct kv_pass *pass, struct kv_store *store, const struct kv_result *result)
{
	if (pass->tenancy && result->lease) {
		pass->tenancy->id = result->lease;
		pass->tenancy = NULL;
	}
	if (result->status == KV_OK)
		pass_book(pass, 0);
	if (pass->begun)
		kv_turn_applied(pass);
	return kv_scope_applied(&pass->scope, store, pass->doubts, result);
}
