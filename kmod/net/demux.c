// SPDX-License-Identifier: GPL-2.0
#include <linux/inet.h>
#include <net/sock.h>
#include "group/group.h"

/*
 * A second socket on this member's address, connected to the member that sends
 * the most: the leader, or the first voter that is up. IP finds a connected socket
 * and the route to it at once (early demux), instead of looking for each. It does
 * so only if the socket is the newest on its address, so there is one, not one for
 * each member. What others send goes to the bound socket. So does
 * everything if this one cannot be opened, and then it only takes longer.
 *
 * On IPv6 a socket that shares its port is never the newest, so there is none.
 */

/* The member to be connected to; NULL: any will do, so leave it as it is. */
static const struct paxos_endpoint *demux_peer(const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;
	u64 voters = core->config.voters & group->up &
		     ~paxos_member_bit(core->settings.self);
	u8 id = core->leader;

	if (core->role == PAXOS_LEADER)
		id = voters ? __ffs64(voters) + 1 : 0;
	return id && id != core->settings.self ?
	       rcu_dereference(group->transport.endpoints[id]) : NULL;
}

/* Is the connected socket out of date? Then note in @demux what it should be. */
static bool demux_look(struct paxos_group *group, struct paxos_demux *demux)
{
	const struct paxos_endpoint *self, *peer;
	bool old;

	lockdep_assert_held(&group->lock);
	rcu_read_lock();
	self = rcu_dereference(group->transport.endpoints[group->core.settings.self]);
	peer = demux_peer(group);
	old = peer && peer->family == AF_INET &&
	      (!paxos_endpoint_same(self, &demux->self) ||
	       !paxos_endpoint_same(peer, &demux->peer));
	if (old) {
		paxos_endpoint_move(&demux->self, self);
		paxos_endpoint_move(&demux->peer, peer);
	}
	rcu_read_unlock();
	return old;
}

/* Is another member the one that matters, or is it or this one elsewhere? */
void paxos_demux_watch(struct paxos_group *group)
{
	struct paxos_demux seen = group->transport.connected;

	if (demux_look(group, &seen))
		paxos_group_work(group, &group->transport.demux);
}

/* A grace period is not necessary: the group is still there. */
void paxos_demux_close(struct paxos_group *group)
{
	struct socket *socket = group->transport.connected.socket;

	group->transport.connected.socket = NULL;
	if (socket)
		paxos_socket_close(socket);
}

/* sock_set_reuseport() can only set it. */
static void demux_share_port(struct sock *sk, bool share)
{
	lock_sock(sk);
	sk->sk_reuseport = share;
	release_sock(sk);
}

/*
 * Bind @socket to the address where the group's socket already is, and connect it.
 * Both allow that only now, and only to sockets of the same user: later nobody can
 * take the port, or datagrams, away.
 */
static int demux_connect(struct socket *socket, struct socket *bound,
			 const struct paxos_demux *demux)
{
	struct sockaddr_in self = {
		.sin_family = AF_INET,
		.sin_port = demux->self.port,
		.sin_addr.s_addr = demux->self.address.v4,
	};
	struct sockaddr_in peer = {
		.sin_family = AF_INET,
		.sin_port = demux->peer.port,
		.sin_addr.s_addr = demux->peer.address.v4,
	};
	int err;

	/*
	 * As fchown() does it, which needs a file that a kernel socket lacks. Which of them
	 * is looked at depends on the kernel.
	 */
	SOCK_INODE(socket)->i_uid = SOCK_INODE(bound)->i_uid;
	WRITE_ONCE(socket->sk->sk_uid, SOCK_INODE(bound)->i_uid);
	WRITE_ONCE(socket->sk->sk_bound_dev_if, paxos_vrf_of(bound->sk));
	demux_share_port(socket->sk, true);
	demux_share_port(bound->sk, true);
	err = kernel_bind(socket, (void *)&self, sizeof(self));
	demux_share_port(bound->sk, false);
	demux_share_port(socket->sk, false);
	return err ?: kernel_connect(socket, (void *)&peer, sizeof(peer), 0);
}

static void demux_do(struct paxos_group *group)
{
	struct paxos_demux *demux = &group->transport.connected;
	struct socket *socket;
	bool old;

	paxos_group_lock(group);
	old = !group->dead && demux_look(group, demux);
	paxos_group_unlock(group);
	if (!old)
		return;
	paxos_demux_close(group);
	if (sock_create_kern(group->net, AF_INET, SOCK_DGRAM, 0, &socket))
		return;
	paxos_socket_receive(group, socket);
	if (demux_connect(socket, group->transport.socket, demux))
		paxos_socket_close(socket);
	else
		demux->socket = socket;
}

void paxos_demux_work(struct work_struct *work)
{
	paxos_group_do(container_of(work, struct paxos_group, transport.demux),
		       demux_do);
}
