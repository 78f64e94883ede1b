/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_PATHS_H
#define _PAXOS_PATHS_H

/*
 * Which code calls which, and in which context.
 *
 *	a datagram		paxos_receive()			softirq, RCU
 *	a deadline		timer of group.c		softirq
 *	a netlink command	netlink.c and others		process
 *	a kernel subsystem	api.c				any but hard irq
 *	     |
 *	paxos_group_lock()
 *	     paxos_core_*()
 *		ops: encode (send.c), end a request (request.c), note a
 *		chosen slot (apply.c, notify.c), ask for the disk (persist.c);
 *		they only queue, because the lock is held
 *	paxos_group_unlock()
 *	     handles what was queued, with softirqs off and no lock held:
 *	     datagrams to the IP output path (socket.c), notices and answers
 *	     to netlink sockets, done() of requests
 *
 * No thread and no work queue is involved between an Accept and its Accepted.
 * Work items tell consumers what was chosen (apply.c), write out their state
 * (snapshot.c), set the addresses of a new configuration (membership.c), and
 * connect a socket to the member that sends the most (demux.c).
 *
 * Locks, outermost first: paxos_net.mutex; paxos_group.shown.mutex;
 * paxos_group.lock; the lock of paxos_group.notices. Sending takes only the
 * last of them.
 */

#include <linux/jump_label_ratelimit.h>
#include <linux/rcupdate.h>
#include "compat.h"
#include "group.h"
#include <linux/paxos.h>

struct genl_info;
struct netlink_callback;
struct netlink_ext_ack;
struct paxos_stages;

/* main.c: process context */
struct paxos_net *paxos_net(const struct net *net);
bool paxos_leaving(void);

/* group.c: process context */
struct paxos_group *paxos_group_get(const struct net *net, u32 id);
void paxos_group_put(struct paxos_group *group);
/* group.c: any context but hard irq */
void paxos_group_lock(struct paxos_group *group)
	__acquires(&group->lock);
void paxos_group_unlock(struct paxos_group *group)
	__releases(&group->lock);
/* group.c: process context */
int paxos_group_add(struct net *net, struct paxos_group_config *config,
		    struct netlink_ext_ack *extack);
int paxos_group_del(struct paxos_group *group);
void paxos_groups_kill(struct paxos_net *groups);
void paxos_groups_reap(struct paxos_net *groups);
/* group.c: group locked; before START only */
int paxos_group_renew(struct paxos_group *group);

/* memory.c: process context */
void paxos_memory_work(struct work_struct *work);
struct mem_cgroup *paxos_payer_get(const struct net *net);
/* memory.c: any context */
void *paxos_value_memory(u32 len, gfp_t gfp);
void *paxos_group_memory(const struct paxos_group *group, u32 len, gfp_t gfp);
void paxos_value_release(void *value, u32 len);
void *paxos_group_memory_now(struct paxos_group *group, u32 len);
struct paxos_value *paxos_value_make(struct paxos_group *group,
				     const void *bytes, u32 len, gfp_t gfp);

static inline void paxos_value_drop(struct paxos_value *value)
{
	if (value)
		paxos_value_release(value, value->len);
}

/* memory.c: group locked */
struct paxos_value *paxos_value_alloc(struct paxos_core *core, u32 len);
void paxos_value_free(struct paxos_core *core, struct paxos_value *value);

/* chunk.c: group locked */
void *paxos_chunk_alloc(struct paxos_core *core);
void paxos_chunk_free(struct paxos_core *core, void *chunk);

/* spare.c: process context */
int paxos_spare_make(struct paxos_group *group);
/* spare.c: group locked */
struct paxos_value *paxos_spare_alloc(struct paxos_group *group, u32 len);
void paxos_spare_free(struct paxos_group *group, struct paxos_value *value);

/* socket.c: process context */
struct paxos_endpoint *paxos_endpoint_new(void);
void paxos_endpoint_free(struct paxos_endpoint *endpoint);
bool paxos_endpoint_same(const struct paxos_endpoint *a,
			 const struct paxos_endpoint *b);
void paxos_endpoint_move(struct paxos_endpoint *to,
			 const struct paxos_endpoint *from);
void paxos_routes_reset(struct paxos_group *group);
int paxos_socket_open(struct paxos_group *group,
		      const struct paxos_endpoint *self,
		      struct netlink_ext_ack *extack);
void paxos_socket_receive(struct paxos_group *group, struct socket *socket);
void paxos_socket_close(struct socket *socket);
/* socket.c: softirqs off, RCU */
int paxos_socket_interface(const struct paxos_group *group, struct sock *sk,
			   const struct paxos_endpoint *self,
			   struct paxos_endpoint *to);
void paxos_socket_transmit(struct paxos_group *group, struct sk_buff *skb,
			   struct sock *sk, const struct paxos_endpoint *self,
			   struct paxos_endpoint *to, bool fragment);

/* demux.c: group locked */
void paxos_demux_watch(struct paxos_group *group);
/* demux.c: process context */
void paxos_demux_work(struct work_struct *work);
/* demux.c: process context; paxos_net.mutex, or the group is dead */
void paxos_demux_close(struct paxos_group *group);

/* receive.c: softirq, RCU */
int paxos_receive(struct sock *sk, struct sk_buff *skb);
unsigned int paxos_message_receive(struct paxos_group *group,
				   const struct paxos_message *message,
				   unsigned int len, struct sk_buff **skb);
void paxos_drop(struct paxos_group *group, struct paxos_stats __percpu *stats,
		unsigned int reason, unsigned int len);

/* send.c: group locked */
void paxos_send(struct paxos_core *core, const struct paxos_message *message);
void paxos_send_to(struct paxos_core *core, const struct paxos_message *message,
		   const struct paxos_endpoint *place);
void paxos_send_on(struct paxos_core *core, const struct paxos_message *message,
		   enum paxos_way way);
/* send.c: softirqs off, RCU */
void paxos_send_queued(struct paxos_group *group, struct sk_buff_head *queue);

/* persist.c: group locked */
void paxos_persist_records(struct paxos_core *core);
struct sk_buff *paxos_persist_answer(struct paxos_group *group, u32 *portid);
void paxos_persist_watch(struct paxos_group *group, u64 now);
void paxos_persist_end(struct paxos_group *group);
void paxos_persist_cancel(struct paxos_group *group);
u64 paxos_persist_oldest(const struct paxos_group *group);
/* persist.c: softirqs off */
void paxos_persist_give(struct paxos_group *group, struct sk_buff *skb,
			u32 portid);
/* persist.c: process context */
int paxos_nl_pull(struct sk_buff *skb, struct genl_info *info);

/* agent.c: group locked */
int paxos_agent_check(struct paxos_group *group, struct genl_info *info);
int paxos_agent_named(struct paxos_group *group, struct genl_info *info);
/* agent.c: process context */
int paxos_agent_init(void);
void paxos_agent_exit(void);
int paxos_record_parse(struct nlattr *attr, struct paxos_record_view *record,
		       u32 without, struct netlink_ext_ack *extack);
int paxos_nl_attach(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_restore(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_learn(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_start(struct sk_buff *skb, struct genl_info *info);

/* space.c: group locked */
int paxos_space_put(struct sk_buff *skb, const struct paxos_group *group);
/* space.c: process context */
int paxos_nl_checkpoint_get(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_space_set(struct sk_buff *skb, struct genl_info *info);

/* event.c: group locked */
void paxos_deliver(struct paxos_core *core, u64 slot,
		   const struct paxos_value *value);
void paxos_event(struct paxos_core *core, enum paxos_event event, u64 slot,
		 u64 ballot);

/* notify.c: group locked */
void paxos_notify_member(struct paxos_group *group, u8 event, u8 member);
void paxos_notify_agent(struct paxos_group *group, u8 event, u32 portid);
void paxos_notify_stalled(struct paxos_group *group, u32 stalled);
void paxos_notify_error(struct paxos_group *group,
			const struct nlmsghdr *request, int err,
			const char *sentence);
void paxos_notify_plain(struct paxos_group *group, u8 event);
void paxos_notify_epoch(struct paxos_group *group, u64 slot);
void paxos_notify_space(struct paxos_group *group);
void paxos_notify_diverged(struct paxos_group *group, u8 member);
void paxos_notify_halted(struct paxos_group *group);
void paxos_notify_missed(struct paxos_group *group);
void paxos_notify_chosen(struct paxos_group *group, u64 slot);
void paxos_notify_leader(struct paxos_group *group, u64 ballot);
void paxos_notify_quorum(struct paxos_group *group, u8 event);
void paxos_notify_behind(struct paxos_group *group, u64 slot);
/* notify.c: softirqs off */
void paxos_notify_queued(struct paxos_group *group);

/* members.c: group locked */
void paxos_member_heard(struct paxos_group *group, u8 id, u64 now);
void paxos_members_watch(struct paxos_group *group, u64 now);
u64 paxos_members_up(const struct paxos_group *group, u64 now);

/* divergence.c: group locked */
void paxos_divergence_watch(struct paxos_group *group, u64 now);
void paxos_divergence_heard(struct paxos_group *group, u8 id,
			    struct nlattr **part, u64 now);
int paxos_divergence_put(struct sk_buff *skb, const struct paxos_group *group);
int paxos_divergence_put_member(struct sk_buff *skb,
				const struct paxos_group *group, u8 id);

/* probe.c: group locked */
void paxos_probe_path(struct paxos_group *group, u8 id, u32 stamp);
void paxos_probe_watch(struct paxos_group *group, u64 now);
void paxos_probe_at(struct paxos_group *group, u8 type, u8 to, u32 stamp,
		    const struct paxos_endpoint *place);
/* probe.c: softirq, group locked */
enum paxos_drop paxos_probe_receive(struct paxos_group *group,
				    const struct paxos_message *message,
				    u64 now);

/* roam.c: softirq, RCU */
unsigned int paxos_roam_admit(struct paxos_group *group,
			      const struct paxos_message *message,
			      const struct paxos_endpoint *from);
/* roam.c: group locked */
bool paxos_roam_forked(const struct paxos_group *group, u8 id, u64 now);
bool paxos_roam_settled(const struct paxos_group *group, u8 id, u64 now);
const struct paxos_endpoint *paxos_roam_place(const struct paxos_group *group,
					      u8 id, enum paxos_clue clue);
bool paxos_roam_note(struct paxos_group *group, u8 id, enum paxos_clue clue,
		     const struct paxos_endpoint *place);
void paxos_roam_search(struct paxos_group *group, u8 id, u64 now);
/* roam.c: group locked; paxos_net.mutex */
void paxos_roam_move(struct paxos_group *group, u8 id,
		     struct paxos_endpoint *endpoint);
/* roam.c: process context; paxos_net.mutex, or the group is new */
int paxos_roam_add(struct paxos_group *group, u8 id,
		   const struct paxos_endpoint *filed);
/* roam.c: process context */
void paxos_roam_work(struct work_struct *work);

/* link.c: any context */
bool paxos_link_is_probe(const struct paxos_message *message);
/* link.c: softirqs off, RCU */
bool paxos_link_admits(const struct paxos_group *group, u8 id,
		       const struct paxos_endpoint *from);
void paxos_link_transmit(struct paxos_group *group, struct sk_buff *skb, u8 id,
			 bool fragment);
/* link.c: group locked */
void paxos_link_watch(struct paxos_group *group, u64 now);
void paxos_link_renew(struct paxos_group *group, u8 id);
enum paxos_drop paxos_link_receive(struct paxos_group *group,
				   const struct paxos_message *message, u64 now);
void paxos_link_seen(struct paxos_group *group,
		     const struct paxos_message *probe,
		     const struct paxos_endpoint *from);
const struct paxos_endpoint *paxos_link_found(const struct paxos_group *group,
					      u8 id);
const struct paxos_endpoint *paxos_link_told(struct paxos_group *group, u8 id,
					     const struct paxos_endpoint *place);
bool paxos_link_bars(const struct paxos_group *group, u8 id,
		     const struct paxos_endpoint *source,
		     const struct paxos_endpoint *from);
const struct paxos_endpoint *paxos_link_endpoint(const struct paxos_group *group,
						 u8 id);
/* link.c: group locked, RCU */
int paxos_link_put(struct sk_buff *skb, const struct paxos_group *group, u8 id,
		   u64 now);

/* link_set.c: any context */
bool paxos_links_same(const struct paxos_endpoint *a,
		      const struct paxos_endpoint *b);
/* link_set.c: process context; paxos_net.mutex */
int paxos_links_take(struct paxos_group *group, struct paxos_endpoint **seconds,
		     struct netlink_ext_ack *extack);
/* link_set.c: process context */
void paxos_links_kill(struct paxos_group *group);
void paxos_links_reap(struct paxos_group *group);
/* link_set.c: nobody else uses the group any more */
void paxos_links_free(struct paxos_group *group);

/* home.c: RCU */
bool paxos_home_permits(const struct paxos_group *group,
			const struct paxos_endpoint *self,
			struct paxos_endpoint *to, const struct net_device *dev);
/* home.c: group locked */
void paxos_home_watch(struct paxos_group *group, u64 now);
/* home.c: process context */
void paxos_home_work(struct work_struct *work);

/* path.c: group locked */
void paxos_path_renew(struct paxos_group *group, u8 id);
bool paxos_path_overtaken(struct paxos_group *group,
			  const struct paxos_message *reply, u64 now);
void paxos_path_watch(struct paxos_group *group, u64 now);
void paxos_paths_apply(struct paxos_group *group);
enum paxos_drop paxos_path_receive(struct paxos_group *group,
				   const struct paxos_message *message,
				   u64 now);

/* part.c: softirq, RCU */
unsigned int paxos_part_receive(struct paxos_group *group,
				const void *datagram, size_t len);
/* part.c: group locked */
void paxos_parts_watch(struct paxos_group *group, u64 now);
/* part.c: any context; nobody else uses the group any more */
void paxos_parts_free(struct paxos_group *group);

/* request.c: group locked */
int paxos_group_able(const struct paxos_group *group);
int paxos_request_propose(struct paxos_group *group,
			  struct paxos_request *request, const void *bytes,
			  u32 len, struct paxos_value **made, u32 timeout_ms);
int paxos_request_noop(struct paxos_group *group, struct paxos_request *request,
		       struct paxos_stages *stages, u32 timeout_ms);
int paxos_request_read(struct paxos_group *group,
		       struct paxos_request *request, u64 deadline);
bool paxos_request_cancel(struct paxos_group *group,
			  struct paxos_request *request);
void paxos_ended(struct paxos_core *core, void *cookie,
		 enum paxos_outcome outcome, u64 slot);
void paxos_read_ended(struct paxos_core *core, void *cookie,
		      enum paxos_outcome outcome, u64 slot);

/* propose.c: process context */
void paxos_refuse_unstarted(const struct paxos_group *group,
			    struct genl_info *info);
int paxos_nl_propose(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_read(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_reconfigure(struct sk_buff *skb, struct genl_info *info);

/* stage.c: process context */
struct paxos_stages *paxos_stages_new(struct paxos_request *request);
/* stage.c: any context but hard irq */
void paxos_stages_free(struct paxos_stages *stages);
int paxos_stages_put(struct sk_buff *skb, const struct paxos_stages *stages,
		     u64 started);
/* stage.c: group locked */
void paxos_stages_begin(struct paxos_group *group, struct paxos_stages *stages);
void paxos_stages_end(struct paxos_group *group, struct paxos_request *request);
void paxos_stages_see(struct paxos_group *group, enum paxos_event event,
		      u64 slot);
/* stage.c: whether any proposal is timed, in any group */
extern struct static_key_false_deferred paxos_stages_timed;

/* apply.c: group locked */
void paxos_handles_kick(struct paxos_group *group);
void paxos_handles_watch(struct paxos_group *group);
/* handle.c: group locked */
void paxos_handles_started(struct paxos_group *group);
/* api.c: softirqs off, no lock */
void paxos_handle_done(struct paxos_handle *handle,
		       struct paxos_request *request);

/* consumer.c: group locked */
void paxos_consumers_alone(struct paxos_group *group, int error);
bool paxos_consumers_load(struct paxos_group *group);
/* snapshot.c: group locked */
void paxos_snapshot_watch(struct paxos_group *group, u64 now);
/* snapshot.c: process context */
int paxos_snapshot_init(void);
void paxos_snapshot_exit(void);

/* consumers.c: process context */
int paxos_nl_snapshot_begin(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_snapshot_pull(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_snapshot_end(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_consumer_get(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_consumer_feed(struct sk_buff *skb, struct genl_info *info);

/* netlink.c: process context */
extern struct genl_family paxos_family;
int paxos_netlink_init(void);
void paxos_netlink_exit(void);

/* netlink_attr.c: process context */
int paxos_attr_config(struct genl_info *info,
		      struct paxos_group_config *config);
void paxos_attr_config_free(struct paxos_group_config *config);
int paxos_nl_group_set(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_links_set(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_peer_set(struct sk_buff *skb, struct genl_info *info);

int paxos_attr_once(struct genl_info *info);
int paxos_nest_parse(struct nlattr **part, int max, struct nlattr *nest,
		     const struct nla_policy *policy,
		     struct netlink_ext_ack *extack);
int paxos_attr_endpoint(struct genl_info *info, struct nlattr *attr,
			struct nlattr **part, struct paxos_endpoint **out);

/* membership.c: process context */
int paxos_change_parse(struct genl_info *info, struct paxos_change *change);
void paxos_membership_work(struct work_struct *work);
int paxos_membership_init(void);
void paxos_membership_exit(void);
/* membership.c: group locked, RCU */
int paxos_change_make(struct paxos_group *group, struct genl_info *info,
		      struct paxos_change *change);
void paxos_change_encode(struct paxos_group *group,
			 const struct paxos_config *next,
			 struct paxos_change *change);
/* membership.c: process context */
void paxos_group_do(struct paxos_group *group,
		    void (*job)(struct paxos_group *group));
/* membership.c: any context */
void paxos_group_work(struct paxos_group *group, struct work_struct *work);
/* membership.c: group locked */
void paxos_membership_changed(struct paxos_group *group, u64 slot);

/* level.c: group locked */
void paxos_build_heard(struct paxos_agent_seen *seen, struct nlattr *build,
		       struct nlattr *level);
int paxos_build_put(struct sk_buff *skb, const struct paxos_group *group,
		    u8 id);
/* level.c: group locked, RCU */
int paxos_level_make(struct paxos_group *group, struct genl_info *info,
		     struct paxos_change *change);

/* status.c: process context */
int paxos_nl_group_get(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_group_start(struct netlink_callback *cb);
int paxos_nl_group_dump(struct sk_buff *skb, struct netlink_callback *cb);

/* dump.c: process context */
int paxos_nl_log_start(struct netlink_callback *cb);
int paxos_nl_log_dump(struct sk_buff *skb, struct netlink_callback *cb);
/* dump.c: group locked */
int paxos_chosen_put(struct sk_buff *skb, struct paxos_group *group, u64 slot);
size_t paxos_chosen_size(const struct paxos_group *group, u64 slot);

#endif
