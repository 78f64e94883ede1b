// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include <linux/filter.h>
#include <linux/hashtable.h>
#include <linux/notifier.h>
#include "base/narrowed.h"
#include "kv/grants/grants.h"

/*
 * The state of a socket hangs on its struct sock, because a port id is free for anybody
 * as soon as its socket is closed. Netlink tells of that only by the port id, so there
 * is a table, too.
 */
static DEFINE_HASHTABLE(sockets, 8);
static DEFINE_MUTEX(sockets_mutex);	/* the table, and all changes of sk_user_data */

static u32 socket_hash(const struct net *net, u32 portid)
{
	return hash_ptr(net, 32) ^ portid;
}

/* NULL: @sk has none yet; or if it is narrowed, the module was unloaded since. */
static struct kv_socket *socket_peek(struct sock *sk)
{
	/* pairs with socket_publish() */
	return (void *)((unsigned long)smp_load_acquire(&sk->sk_user_data) & ~PAXOS_NARROWED);
}

static void socket_publish(struct sock *sk, struct kv_socket *socket, bool narrowed)
{
	lockdep_assert_held(&sockets_mutex);
	/* pairs with socket_peek() */
	smp_store_release(&sk->sk_user_data,
			  (void *)((unsigned long)socket | (narrowed ? PAXOS_NARROWED : 0)));
}

static void socket_add(struct kv_socket *socket, struct sock *sk, u32 portid)
{
	refcount_set(&socket->own.refs, 1);
	socket->own.socket = socket;
	RCU_INIT_POINTER(socket->sk, sk);
	socket->net = sock_net(sk);
	socket->portid = portid;
	get_task_comm(socket->name.text, current->group_leader);
	spin_lock_init(&socket->lock);
	hash_add(sockets, &socket->node, socket_hash(socket->net, portid));
	socket_publish(sk, socket, paxos_lent(sk));
}

/*
 * The socket that has sent @request, valid during the command; or ERR_PTR() of -ENOMEM,
 * or of -EBADFD if it was narrowed by an earlier instance of this module.
 */
struct kv_socket *kv_socket_of(const struct sk_buff *request)
{
	struct sock *sk = NETLINK_CB(request).sk;
	struct kv_socket *socket = socket_peek(sk), *new;

	if (likely(socket))
		return socket;
	/* first, because the sender's cgroup may make this slow */
	new = kzalloc(sizeof(*new), GFP_KERNEL_ACCOUNT);
	if (!new)
		return ERR_PTR(-ENOMEM);
	mutex_lock(&sockets_mutex);
	if (!sk->sk_user_data || (paxos_lent(sk) && !socket_peek(sk)))
		socket_add(new, sk, NETLINK_CB(request).portid);
	socket = socket_peek(sk);
	mutex_unlock(&sockets_mutex);
	if (socket != new)
		kfree(new);
	return socket ?: ERR_PTR(-EBADFD);
}

/* Then its port id may be somebody else's, who must not get its answers. */
bool kv_socket_closed(const struct kv_socket *socket)
{
	struct sock *sk;
	bool closed;

	/* netlink frees a socket a grace period after socket_released() */
	rcu_read_lock();
	sk = rcu_dereference(socket->sk);
	closed = !sk || sock_flag(sk, SOCK_DEAD);
	rcu_read_unlock();
	return closed;
}

static void socket_drop(struct kv_socket *socket)
{
	struct sock *sk = rcu_replace_pointer(socket->sk, NULL, lockdep_is_held(&sockets_mutex));

	socket_publish(sk, NULL, socket->rules || paxos_lent(sk));
	hash_del(&socket->node);
	if (socket->account) {
		kv_account_credit(socket->account, KV_USE_SOCKETS, 1);
		kv_account_put(socket->account);
	}
	kv_pass_put(&socket->own);
}

static int socket_released(struct notifier_block *block, unsigned long state, void *notice)
{
	const struct netlink_notify *closed = notice;
	struct kv_socket *socket;
	struct hlist_node *next;

	if (state != NETLINK_URELEASE || closed->protocol != NETLINK_GENERIC)
		return NOTIFY_DONE;
	mutex_lock(&sockets_mutex);
	hash_for_each_possible_safe(sockets, socket, next, node,
				    socket_hash(closed->net, closed->portid))
		if (socket->net == closed->net && socket->portid == closed->portid &&
		    kv_socket_closed(socket))
			socket_drop(socket);
	mutex_unlock(&sockets_mutex);
	return NOTIFY_DONE;
}

static struct notifier_block socket_notifier = { .notifier_call = socket_released };

int __init kv_sockets_init(void)
{
	return netlink_register_notifier(&socket_notifier);
}

/* No command runs any more. The notifier goes last: it keeps the sockets from being freed. */
void kv_sockets_exit(void)
{
	struct kv_socket *socket;
	struct hlist_node *next;
	int bucket;

	mutex_lock(&sockets_mutex);
	hash_for_each_safe(sockets, bucket, next, socket, node)
		socket_drop(socket);
	mutex_unlock(&sockets_mutex);
	netlink_unregister_notifier(&socket_notifier);
}

/* Of a socket that is narrowed, with a reference. */
struct kv_rules *kv_socket_rules(struct kv_socket *socket)
{
	struct kv_rules *rules;

	spin_lock(&socket->lock);
	rules = socket->rules;
	refcount_inc(&rules->refs);
	spin_unlock(&socket->lock);
	return rules;
}

/*
 * Keep the log's multicast group from @sk. A family is not told which socket joins, and
 * cannot choose among listeners. So @sk gets a locked filter that drops whatever is not
 * addressed to its port. sk_attach_filter() would do this, but reads user memory.
 */
static int socket_deafen(struct sock *sk, u32 portid, struct netlink_ext_ack *extack)
{
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct nlmsghdr, nlmsg_pid)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ntohl((__force __be32)portid), 1, 0),
		BPF_STMT(BPF_RET | BPF_K, 0),
		BPF_STMT(BPF_RET | BPF_K, U32_MAX),
	};
	struct sock_fprog_kern program = { ARRAY_SIZE(code), code };
	struct sk_filter *filter = kzalloc(sizeof(*filter), GFP_KERNEL_ACCOUNT);
	int err = -EBUSY;

	if (!filter)
		return kv_refuse(extack, -ENOMEM);
	refcount_set(&filter->refcnt, 1);
	lock_sock(sk);
	if (!rcu_access_pointer(sk->sk_filter))
		err = bpf_prog_create(&filter->prog, &program);
	if (!err) {
		atomic_add(bpf_prog_size(filter->prog->len), &sk->sk_omem_alloc);
		rcu_assign_pointer(sk->sk_filter, filter);
		sock_set_flag(sk, SOCK_FILTER_LOCKED);
	}
	release_sock(sk);
	if (!err)
		return 0;
	kfree(filter);
	if (err != -EBUSY)
		return kv_refuse(extack, err);
	NL_SET_ERR_MSG(extack, "a socket with a filter cannot be narrowed");
	return err;
}

/* Give *@rules to @socket, and those that it had to the caller. */
static int socket_narrow(struct kv_socket *socket, struct sock *sk, struct kv_rules **rules,
			 struct netlink_ext_ack *extack)
{
	struct kv_rules *old = socket->rules;
	int err;

	lockdep_assert_held(&sockets_mutex);
	if (old && (old->group != (*rules)->group ||
		    !kv_scope_within(&(*rules)->scope, &old->scope)))
		return PAXOS_REFUSE(extack, -EPERM,
				    "this socket is narrowed, and cannot be widened");
	err = old ? 0 : socket_deafen(sk, socket->portid, extack);
	if (err)
		return err;
	spin_lock(&socket->lock);
	WRITE_ONCE(socket->rules, *rules);
	spin_unlock(&socket->lock);
	socket_publish(sk, socket, true);
	if (old)
		WRITE_ONCE(old->replaced, true);
	*rules = old;
	return 0;
}

int kv_nl_narrow(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *rights = info->attrs[PAXOS_KV_A_RIGHTS];
	struct kv_pass *pass = info->user_ptr[1];
	struct kv_rules *rules;
	int err;

	BUILD_BUG_ON(PAXOS_KV_RIGHT_COMPACT != KV_RIGHT_COMPACT);
	BUILD_BUG_ON(PAXOS_KV_RIGHT_RESERVE != KV_RIGHT_RESERVE);
	BUILD_BUG_ON(PAXOS_KV_RIGHT_CHOSEN != KV_RIGHT_CHOSEN);
	BUILD_BUG_ON(PAXOS_KV_RIGHT_ATTACH != KV_RIGHT_ATTACH);

	if (pass->scope.granted)
		return PAXOS_REFUSE(info->extack, -EPERM, "narrowing a socket needs CAP_NET_ADMIN");
	rules = kv_rules_parse(info, false);
	if (IS_ERR(rules))
		return PTR_ERR(rules);
	rules->scope.rights = rights ? nla_get_u32(rights) : 0;
	rules->scope.holder = kv_holder(&rules->scope);
	mutex_lock(&sockets_mutex);
	err = socket_narrow(pass->socket, NETLINK_CB(skb).sk, &rules, info->extack);
	mutex_unlock(&sockets_mutex);
	kv_rules_put(rules);
	return err;
}

int kv_nl_lend(struct sk_buff *skb, struct genl_info *info)
{
	const struct kv_pass *pass = info->user_ptr[1];
	struct sock *sk = NETLINK_CB(skb).sk;
	int err;

	/* any other sender could gain grants that only the opener has */
	if (!pass->scope.granted || sk->sk_socket->file->f_cred != current_cred())
		return PAXOS_REFUSE(info->extack, -EPERM,
				    "a socket can be lent only by its opener, without CAP_NET_ADMIN, and unless it is narrowed");
	mutex_lock(&sockets_mutex);
	err = socket_deafen(sk, pass->socket->portid, info->extack);
	if (!err) {
		lock_sock(sk);
		sock_set_flag(sk, PAXOS_SOCK_LENT);
		release_sock(sk);
		socket_publish(sk, pass->socket, true);
	}
	mutex_unlock(&sockets_mutex);
	return err;
}
