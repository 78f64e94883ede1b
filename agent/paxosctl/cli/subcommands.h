/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_SUBCOMMANDS_H
#define _PAXOSCTL_SUBCOMMANDS_H

/* The subcommands and their options, for the table in commands.c. */

#include "command.h"

/* store/ */
extern const struct option_spec kv_get_options[];
extern const struct option_spec kv_put_options[];
extern const struct option_spec kv_del_options[];
extern const struct option_spec kv_txn_options[];
extern const struct option_spec kv_watch_options[];
extern const struct option_spec kv_lease_options[];
extern const struct option_spec lock_options[];
extern const struct option_spec elect_options[];
extern const struct option_spec queue_push_options[];
extern const struct option_spec queue_pop_options[];
extern const struct option_spec queue_release_options[];
extern const struct option_spec queue_work_options[];
extern const struct option_spec queue_retry_options[];
extern const struct option_spec queue_show_options[];
extern const struct option_spec queue_purge_options[];
extern const struct option_spec service_register_options[];
extern const struct option_spec service_watch_options[];
int run_kv_get(struct store *store);
int run_kv_put(const struct arguments *arguments);
int run_kv_del(const struct arguments *arguments);
int run_kv_txn(struct store *store);
int run_kv_watch(const struct arguments *arguments);
int run_kv_lease(const struct arguments *arguments);
int run_kv_compact(const struct arguments *arguments);
int run_kv_limit(const struct arguments *arguments);
int run_kv_history(const struct arguments *arguments);
int run_kv_grants(struct store *store);
int run_kv_status(struct store *store);
int run_lock(const struct arguments *arguments);
int run_elect(const struct arguments *arguments);
int run_queue_push(const struct arguments *arguments);
int run_queue_pop(const struct arguments *arguments);
int run_queue_ack(const struct arguments *arguments);
int run_queue_extend(const struct arguments *arguments);
int run_queue_release(const struct arguments *arguments);
int run_queue_retry(const struct arguments *arguments);
int run_queue_work(const struct arguments *arguments);
int run_queue_list(struct store *store);
int run_queue_show(struct store *store);
int run_queue_delete(struct store *store);
int run_queue_purge(struct store *store);
int run_queue_len(const struct arguments *arguments);
int run_service_register(const struct arguments *arguments);
int run_service_list(const struct arguments *arguments);
int run_service_watch(const struct arguments *arguments);

/* log/ */
extern const struct option_spec log_options[];
extern const struct option_spec read_options[];
extern const struct option_spec propose_options[];
int run_log(const struct arguments *arguments);
int run_read(const struct arguments *arguments);
int run_propose(const struct arguments *arguments);

/* failover/ */
extern const struct option_spec confirm_options[];
extern const struct option_spec failover_options[];
extern const struct option_spec failover_add_options[];
extern const struct option_spec failover_drain_options[];
extern const struct option_spec failover_retry_options[];
extern const struct option_spec fence_options[];
extern const struct option_spec shutdown_options[];
extern const struct option_spec volume_check_options[];
extern const struct option_spec volume_close_options[];
extern const struct option_spec volume_open_options[];
int run_confirm(struct store *store);
int run_dlm(const struct arguments *arguments);
int run_failover_list(struct store *store);
int run_failover_add(struct store *store);
int run_failover_show(struct store *store);
int run_failover_remove(struct store *store);
int run_failover_stop(struct store *store);
int run_failover_pause(struct store *store);
int run_failover_start(struct store *store);
int run_failover_move(struct store *store);
int run_failover_prefer(struct store *store);
int run_failover_drain(struct store *store);
int run_failover_retry(struct store *store);
int run_failover_forget(struct store *store);
int run_fence(struct store *store);
int run_maintenance(const struct arguments *arguments);
int run_shutdown(const struct arguments *arguments);
int run_volume_open(const struct arguments *arguments);
int run_volume_check(const struct arguments *arguments);
int run_volume_forget(const struct arguments *arguments);
int run_volume_close(const struct arguments *arguments);
int run_volume_list(struct store *store);

/* members/ */
extern const struct option_spec campaign_options[];
extern const struct option_spec group_add_options[];
extern const struct option_spec group_set_options[];
extern const struct option_spec member_wait_options[];
extern const struct option_spec transfer_options[];
int run_campaign(const struct arguments *arguments);
int run_genkey(const struct arguments *arguments);
int run_gencluster(const struct arguments *arguments);
int run_group_add(const struct arguments *arguments);
int run_group_set(const struct arguments *arguments);
int run_group_del(const struct arguments *arguments);
int run_group_list(const struct arguments *arguments);
int run_start(const struct arguments *arguments);
int run_keys(const struct arguments *arguments);
int run_level(const struct arguments *arguments);
int run_member_list(const struct arguments *arguments);
int run_member_add(const struct arguments *arguments);
int run_member_move(const struct arguments *arguments);
int run_member_remove(const struct arguments *arguments);
int run_member_promote(const struct arguments *arguments);
int run_member_demote(const struct arguments *arguments);
int run_member_replace(const struct arguments *arguments);
int run_transfer(const struct arguments *arguments);

/* backup/ */
extern const struct option_spec backup_options[];
extern const struct option_spec snapshot_save_options[];
int run_backup(const struct arguments *arguments);
int run_snapshot_save(const struct arguments *arguments);
int run_trust(const struct arguments *arguments);

/* monitor/ */
extern const struct option_spec bench_options[];
extern const struct option_spec health_options[];
extern const struct option_spec stats_options[];
extern const struct option_spec status_options[];
extern const struct option_spec top_options[];
extern const struct option_spec watch_options[];
int run_bench(const struct arguments *arguments);
int run_detector(const struct arguments *arguments);
int run_health(const struct arguments *arguments);
int run_stats(const struct arguments *arguments);
int run_status(const struct arguments *arguments);
int run_top(const struct arguments *arguments);
int run_watch(const struct arguments *arguments);

#endif
