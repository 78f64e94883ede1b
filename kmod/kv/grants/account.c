// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include "kv/grants/grants.h"

/*
 * The limits of users with grants. All of them together get at most half of the calls,
 * waiters and watches of a store, so that privileged callers always find a place.
 */
static const struct {
	u32 user;
	u32 all;
	const char *what;
} limits[KV_USES] = {
	[KV_USE_REQUESTS] = { 64, 320, "requests under way" },
	[KV_USE_TURNS] = { 64, 320, "requests under way" },
	[KV_USE_KEEPS] = { 64, 192, "renewals under way" },
	[KV_USE_WATCHES] = { 1024, KV_WATCHES_MAX / 2, "watches" },
	[KV_USE_SOCKETS] = { 512, 4096, "sockets" },
	[KV_USE_BYTES] = { 4 << 20, KV_UPLOAD_MAX / 4, "bytes under way" },
	[KV_USE_WAITING] = { 16 << 20, 64 << 20, "bytes of requests waiting" },
};

static struct kv_account *account_new(struct kv_account *all)
{
	struct kv_account *account;

	/* KV_ACCOUNTS_MAX bounds these; the sender's cgroup could hold up the mutex */
	account = kvzalloc(struct_size(account, leases, all ? KV_USER_LEASES : 0), GFP_KERNEL);
	if (!account)
		return NULL;
	refcount_set(&account->refs, 1);
	account->uid = INVALID_UID;
	account->all = all;
	INIT_LIST_HEAD(&account->line);
	if (all)
		refcount_inc(&all->refs);
	return account;
}

void kv_account_put(struct kv_account *account)
{
	struct kv_account *all;

	for (; account && refcount_dec_and_test(&account->refs); account = all) {
		all = account->all;
		kvfree(account);
	}
}

/* Forget one account without a socket or a request, and so its count of leases. */
static bool accounts_prune(struct kv_access *access)
{
	struct kv_account *account;
	unsigned long uid;

	xa_for_each(&access->accounts, uid, account) {
		if (refcount_read(&account->refs) > 1)
			continue;
		kv_account_put(xa_erase(&access->accounts, uid));
		access->n_accounts--;
		return true;
	}
	return false;
}

/* With a reference; or ERR_PTR() of -EAGAIN or -ENOMEM. */
struct kv_account *kv_account_get(struct kv_access *access, kuid_t uid)
{
	struct kv_account *account = xa_load(&access->accounts, __kuid_val(uid));

	lockdep_assert_held(&access->mutex);
	if (!account) {
		if (access->n_accounts == KV_ACCOUNTS_MAX && !accounts_prune(access))
			return ERR_PTR(-EAGAIN);
		access->all = access->all ?: account_new(NULL);
		account = access->all ? account_new(access->all) : NULL;
		if (!account ||
		    xa_insert(&access->accounts, __kuid_val(uid), account, GFP_KERNEL)) {
			kv_account_put(account);
			return ERR_PTR(-ENOMEM);
		}
		account->uid = uid;
		access->n_accounts++;
	}
	refcount_inc(&account->refs);
	return account;
}

static bool counter_add(atomic_t *counter, u32 amount, u32 limit)
{
	int old = atomic_read(counter);

	do {
		if (old + amount > limit)
			return false;
	} while (!atomic_try_cmpxchg(counter, &old, old + amount));
	return true;
}

/* 0 or -EAGAIN. */
int kv_account_charge(struct kv_account *account, enum kv_use use, u32 amount,
		      struct netlink_ext_ack *extack)
{
	if (!counter_add(&account->used[use], amount, limits[use].user)) {
		PAXOS_REFUSE_FMT(extack, "a user may have at most %u %s", limits[use].user,
				 limits[use].what);
		return -EAGAIN;
	}
	if (counter_add(&account->all->used[use], amount, limits[use].all))
		return 0;
	atomic_sub(amount, &account->used[use]);
	PAXOS_REFUSE_FMT(extack, "all users together may have at most %u %s", limits[use].all,
			 limits[use].what);
	return -EAGAIN;
}

u32 kv_account_limit(const struct kv_account *account, enum kv_use use)
{
	return account->all ? limits[use].user : limits[use].all;
}

void kv_account_credit(struct kv_account *account, enum kv_use use, u32 amount)
{
	atomic_sub(amount, &account->used[use]);
	atomic_sub(amount, &account->all->used[use]);
}

static bool tenancy_taken(const struct kv_tenancy *tenancy, const struct kv_store *store, u64 now)
{
	return tenancy->id ? !!kv_lease_find(store, tenancy->id) : READ_ONCE(tenancy->until) > now;
}

u32 kv_account_leases(const struct kv_account *account, const struct kv_store *store)
{
	const u64 now = kv_now_ms();
	u32 i, count = 0;

	for (i = 0; i < KV_USER_LEASES; i++)
		count += tenancy_taken(&account->leases[i], store, now);
	return count;
}

/* Reserve the place for one more lease. NULL: there is none. */
struct kv_tenancy *kv_account_tenancy(struct kv_account *account, const struct kv_store *store,
				      struct netlink_ext_ack *extack)
{
	struct kv_tenancy *tenancy;
	u64 now = kv_now_ms();

	for (tenancy = account->leases; tenancy < account->leases + KV_USER_LEASES; tenancy++) {
		if (tenancy_taken(tenancy, store, now))
			continue;
		*tenancy = (struct kv_tenancy){ .until = U64_MAX };
		return tenancy;
	}
	PAXOS_REFUSE_FMT(extack, "a user may have at most %u leases from one host", KV_USER_LEASES);
	return NULL;
}
