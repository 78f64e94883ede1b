# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# One-line bugs for mutate, by the rule of agent/paxosd/README.md that they break:
#
#   mutant NAME TEST CASE FILE OLD NEW

# A record is reported as durable only after wal_commit(), or wal_confirm().
mutant pull-before-commit test_disk_thread only_committed_records_are_reported \
	disk.c $'storage.wal.end.lsn);\n\twhile' $'storage.wal.lsn);\n\twhile'
mutant batch-is-not-synced test_wal_crash test_power_cuts \
	storage/wal/wal.c 'if (fdatasync(wal->fd))' 'if (false)'
mutant direct-write-is-not-synced test_wal_direct test_batches_outlive_the_power_on_every_kind \
	storage/wal/file.c 'offset, RWF_DSYNC)' 'offset, 0)'
mutant segment-is-not-synced test_wal_crash test_power_cuts \
	storage/wal/wal.c 'if (fdatasync(wal->spare))' 'if (false)'
mutant segment-name-is-not-synced test_wal_crash test_power_cuts \
	storage/wal/wal.c $'next segment");\n\tif (fsync(wal->directory))' $'next segment");\n\tif (false)'
mutant last-batch-is-trusted scenario/start an_unsynced_batch_is_confirmed_for_a_group_that_runs \
	storage/wal/wal.c 'if (!wal->confirmed)' 'if (false)'
mutant restart-confirms-nothing scenario/start an_unsynced_batch_is_confirmed_for_a_group_that_runs \
	start.c $'}\n\treturn confirm();' $'}\n\treturn 0;'

# A failed write or sync ends the agent. The next one never writes or syncs an old segment.
mutant failed-write-is-ignored test_disk_thread a_failed_write_ends_the_agent \
	storage/wal/wal.c 'size, wal->end.offset))' 'size, wal->end.offset) && false)'
mutant failed-sync-is-retried test_disk_thread a_failed_sync_ends_the_agent \
	storage/wal/wal.c 'if (fdatasync(wal->fd))' 'if (fdatasync(wal->fd) && fdatasync(wal->fd))'
mutant failure-ends-only-the-thread test_disk_thread a_failed_sync_ends_the_agent \
	disk.c 'disk_write_failed();' ''
mutant failed-log-goes-on test_wal_fails test_any_call_fails \
	storage/wal/wal.c $'if (wal->failed)\n\t\treturn wal_wrong' $'if (false)\n\t\treturn wal_wrong'
mutant old-segment-is-written test_wal_fails test_the_next_life_leaves_the_old_segment_alone \
	storage/wal/wal.c 'ftruncate(fd, wal->end.offset))' \
	'wal_file_zero(fd, wal->end.offset, status.st_size))'
mutant old-segment-is-synced test_wal_fails test_the_next_life_leaves_the_old_segment_alone \
	storage/wal/wal.c 'ftruncate(fd, wal->end.offset))' '(ftruncate(fd, wal->end.offset) || fsync(fd)))'

# The session is on disk before START. A group that the log does not name is left alone.
mutant start-without-session scenario/start the_session_is_on_the_disk_before_the_group_starts \
	start.c 'wal_session(wal, state->instance, incarnation)' 'false'
mutant start-before-session scenario/start the_session_is_on_the_disk_before_the_group_starts \
	start.c $'wal_session(wal, state->instance, incarnation)) {\n\t\tsay_about(LOG_ERR, agent_wal_fault(), "%s", wal->error);\n\t\treturn -1;\n\t}\n\tif (' \
	'(group_start(&netlinks.attached, config->group, incarnation, wal->end.lsn, wal->doubtful) || wal_session(wal, state->instance, incarnation)) && '
mutant session-is-not-committed scenario/start the_session_is_on_the_disk_before_the_group_starts \
	storage/wal/wal.c 'wal_add(wal, &record) || wal_commit(wal)' 'wal_add(wal, &record)'
mutant foreign-group-is-taken scenario/start a_group_that_runs_from_another_log_is_left_alone \
	start.c '!wal->incarnation || wal->instance != state->instance' '!wal->incarnation'
mutant foreign-group-gets-a-key scenario/start a_group_that_runs_from_another_log_is_left_alone \
	member.c 'state.instance == storage.wal.instance' 'true'
mutant foreign-group-gets-a-repair test_scrub no_log_is_repaired_for_a_kernel_that_runs_from_another \
	sync/repair/repair.c 'if (is_foreign(attempt))' 'if (is_foreign(attempt) && false)'

# Only the process that was given a generation stores it. It is dropped before a new log.
mutant refused-generation-is-stored test_lifecycle no_combination_of_facts_breaks_a_rule \
	lifecycle.c '(facts) ? ACTION_REFUSE' '(facts) ? ACTION_ADMIT'
mutant foreign-generation-is-stored test_generation a_kernel_gives_its_generation_only_to_its_own_log \
	membership/admission/generation.c 'state.instance != storage.wal.instance' 'false'
mutant copy-keeps-the-generation scenario/generation \
	a_copy_on_another_machine_takes_over_only_when_the_original_is_off \
	member.c 'machine_differs()' 'false'
mutant found-name-is-not-synced test_state test_names_that_were_seen_survive \
	storage/state.c 'fsync(state->directory) && errno != EINVAL' 'false'
mutant found-parent-is-not-synced test_state test_existing_directories_are_synced \
	agent/base/whole_file.c '!whole_file_settle(path) ||' 'existed || !whole_file_settle(path) ||'
mutant generation-outlives-its-log test_generation a_generation_does_not_outlive_its_log \
	membership/admission/generation.c 'state_remove(&storage.state, "generation")' '0'
mutant drop-is-not-synced test_generation a_generation_does_not_outlive_its_log \
	storage/state.c 'name, 0) ?: fsync(state->directory)' 'name, 0)'

# A cluster is founded only if every host in the file confirms that it has no state.
mutant silence-confirms scenario/admission not_even_a_reinstalled_majority_founds_again \
	membership/admission/founding.c 'stages |= 1 << stage;' 'stages |= 1 << (stage ?: FOUNDING_READY);'
mutant boot-founds scenario/admission a_boot_never_founds \
	membership/admission/founding.c 'state_has(state, "setup")' 'state'
mutant kernel-is-no-state scenario/admission a_kernel_that_runs_is_state \
	member.c 'facts->kernel = KERNEL_STARTED;' ''
mutant any-quorums-found scenario/admission founders_must_have_the_same_quorums \
	membership/admission/founding.c ' && answer.quorums == founding_quorums(&first)' ''
mutant one-member-confirms-itself scenario/admission a_file_with_one_member_does_not_found_again \
	lifecycle.c 'FOUNDING_EMPTY && !facts->alone' 'FOUNDING_EMPTY'

# A member that starts over trusts none of its files, and regains only what it had.
mutant abandoned-state-is-used scenario/rejoin an_older_copy_returns_wherever_the_power_fails \
	open.c 'if (state_has(&storage.state, EVIDENCE_REASON))' 'if (false)'
mutant only-copy-is-discarded scenario/rejoin the_only_copy_of_the_store_is_not_set_aside \
	membership/execute.c '&& has_whole_state()' '&& (has_whole_state() || true)'
mutant unready-voter-is-a-copy scenario/rejoin nor_is_one_of_the_last_two \
	membership/execute.c ' & ~state.unready' ''
mutant removed-host-adds-itself scenario/admission a_removed_host_stays_removed \
	membership/admission/claim.c '== ENOENT &&' '>= ENOENT &&'
mutant demoted-member-votes scenario/rejoin a_demoted_member_stays_so_after_a_new_mainboard \
	membership/admission/claim.c 'if (request->blank)' 'if (request->blank || true)'
mutant new-machine-id-is-a-move scenario/rejoin a_machine_id_may_change_under_a_running_kernel \
	member.c '[CAUSE_OTHER_MACHINE] = false' '[CAUSE_OTHER_MACHINE] |= false'
mutant repair-never-trims scenario/rejoin a_bad_byte_on_a_crowded_disk_is_repaired_while_the_member_votes \
	sync/repair/repair.c 'repair.cramped = true' 'repair.cramped = false'

# Only an unacknowledged batch is truncated. After other faults, the member does not vote.
mutant marked-batch-is-torn test_wal test_acknowledged_tail_is_no_torn_tail \
	storage/wal/read.c 'end > wal->end.offset) ||' 'end > UINT32_MAX) ||'
mutant middle-batch-is-torn test_wal test_flipped_bit_in_the_middle_at_every_byte \
	storage/wal/read.c 'if (is_later(segment, at, offset))' 'if (is_later(segment, at, offset) && false)'
mutant first-batch-is-torn test_wal test_the_first_batch_of_a_segment_is_never_torn \
	storage/wal/read.c 'offset == WAL_BLOCK && segment->sequence > 1' 'false'
mutant older-segment-is-torn test_wal test_segment_cut_short \
	storage/wal/read.c $'if (!next)\n' $'if (true)\n'
mutant newest-segment-is-not-missed test_wal test_segment_missing \
	storage/wal/read.c 'if (sequence > wal->end.sequence)' 'if (false)'
mutant damaged-member-starts scenario/repair a_damaged_member_waits_alone_and_three_repair_each_other \
	member.c '= log == OPEN_DAMAGED' '= false'
mutant summary-keeps-hiding-damage scenario/start damage_that_only_the_replay_meets_is_repaired \
	start.c 'state_remove(&storage.state, WAL_SUMMARY)' 'false'
mutant heard-passes-for-zeros scenario/start a_misdirected_write_of_heard_is_noticed \
	membership/admission/heard.c 'STATE_TRAILER' '0'
mutant machine-passes-for-zeros scenario/start a_misdirected_write_of_machine_is_noticed \
	storage/machine.c '= STATE_TRAILER' '= 0'

# A repair never changes the old log. No-ops get into place only with a recovery.
mutant repair-writes-in-place test_repair a_repair_changes_no_file_of_the_old_log \
	storage/repair/mend.c 'swap_stage(old->directory)' 'dup(old->directory)'
mutant repair-empties-old-files test_repair a_repair_changes_no_file_of_the_old_log \
	storage/repair/swap.c 'if (keep)' \
	'if (keep || ftruncate(openat(directory, name, O_WRONLY), 0) > 0)'
mutant repair-never-syncs test_repair a_repair_may_lose_its_power_at_any_step \
	storage/repair/swap.c '#include "storage/wal/summary.h"' \
	$'#include "storage/wal/summary.h"\n#define fsync(fd) ((fd) < 0)'
mutant repair-writes-no-ops test_repair a_lost_vote_in_an_open_slot_is_not_taken_for_none \
	storage/repair/rewrite.c 'if (mend->limits.salvages)' 'if (true)'
mutant skipped-values-are-deleted scenario/trim the_first_member_to_skip_lost_slots_keeps_its_files \
	sync/repair/repair.c '|= !attempt->peers.trimmed.slot ||' '|='
mutant unlimited-log-is-deleted scenario/trim without_log_space_every_member_does \
	sync/repair/repair.c '.slot || !process.config.log_space' '.slot'
mutant salvage-without-recovery scenario/repair a_last_survivor_is_salvaged_and_keeps_its_files \
	offline/salvage.c 'mend_free(replica.repair.mend);' \
	'salvage_commit(); mend_free(replica.repair.mend);'

# The zeroing thread exits before its file gets a header or is closed.
mutant zeros-after-the-header test_wal_fill test_it_has_ended_before_its_file_is_used \
	storage/wal/wal.c $'wal_fill_end(wal);\n\tif (wal->spare' $'\n\tif (wal->spare'
mutant zeros-after-close test_wal_fill test_three_members_take_turns_and_are_ready_in_time \
	storage/wal/wal.c $'wal_fill_end(wal);\n\twal_note_end' $'\n\twal_note_end'
mutant zeros-after-release test_wal_fill test_it_has_ended_when_the_spare_is_given_back \
	storage/wal/wal.c $'wal_fill_end(wal);\n\twal_file_close' $'\n\twal_file_close'
mutant zeroing-is-not-awaited test_wal_fill test_three_members_take_turns_and_are_ready_in_time \
	storage/wal/zero.c 'pthread_join(filler->thread, NULL);' ''

# Only durable, committed entries are sent.
mutant unwritten-commit-is-served test_chosen "a slot's value is the last accepted before it is chosen" \
	storage/wal/index.c $'commit = index->commit;\n\tpthread' $'commit = index->added;\n\tpthread'
mutant accepted-value-is-served test_chosen "a slot's value is the last accepted before it is chosen" \
	storage/wal/chosen.c 'record.type == PAXOS_NL_RECORD_COMMIT &&' 'record.type < WAL_SESSION &&'

# A log changes its cluster in one rename, after a person has agreed, if no other member is heard.
mutant recovery-is-appended test_wal_recover test_after_a_batch \
	storage/wal/wal.c $'wal_file_close(&wal->fd);\n\tif (wal_commit' $'\n\tif (wal_commit'
mutant recovery-takes-two-batches test_wal_recover test_cut_anywhere \
	storage/wal/wal.c 'wal_add(wal, &first) ||' 'wal_add(wal, &first) || wal_commit(wal) ||'
mutant any-name-confirms scenario/recover the_operator_must_agree \
	offline/request.c 'if (!strcasecmp(answer ?: line,' 'if (answer || !strcasecmp(line,'
mutant no-terminal-is-needed scenario/recover the_operator_must_agree \
	offline/request.c 'json || !isatty(STDIN_FILENO)' 'json'
mutant heard-kernel-is-ignored scenario/recover another_kernel_or_agent_forbids_it \
	offline/recover.c '!kernels && !agents' '!agents'
mutant heard-agent-is-ignored scenario/recover another_kernel_or_agent_forbids_it \
	offline/recover.c '!kernels && !agents' '!kernels'
mutant listens-only-once scenario/recover so_does_a_member_that_returns_during_the_prompt \
	offline/recover.c '0 : check_alone(recovery)' '0 : 0'

# A new history is inert, and its command sets the old state aside whole.
mutant restore-is-not-inert scenario/restore a_restore_is_one_command_on_each_host \
	offline/restore.c '(restore) ? 4 : 1' '(restore) ? 1 : 1'
mutant full-store-is-not-inert scenario/restore a_full_store_is_inert_too \
	offline/first_entry.c 'kv_entry_reserves(&writer, KV_RESERVES);' ''
mutant copy-is-a-successor scenario/restore a_copy_of_a_backup_is_no_successor \
	offline/first_entry.c '!copy && i < n' 'i < n'
mutant recovery-keeps-nothing scenario/restore the_state_that_was_set_aside_is_whole \
	offline/recover.c '!replica.repair.mend && former_keep' 'false && former_keep'

# A snapshot is named when it is complete. A corrupt one is logged, set aside and replaced.
mutant snapshot-is-not-synced test_snapshot the_power_cut_at_any_call_leaves_none_or_all_of_it \
	agent/snapshot/file.c 'return fdatasync(fd) ||' 'return fd < 0 ||'
mutant snapshot-name-is-not-synced test_snapshot the_power_cut_at_any_call_leaves_none_or_all_of_it \
	agent/snapshot/file.c 'fsync(directory) ?' 'false ?'
mutant copy-is-not-verified test_snapshot_fetch a_copy_that_lacks_its_end_gets_no_name \
	sync/snapshot/fetch.c 'if (snapshot_verify(' 'if (0 < snapshot_verify('
mutant damage-is-not-logged test_snapshot_thread a_corrupt_snapshot_gives_way_to_one_that_the_log_reaches \
	sync/snapshot/snapshot.c $'if (slot > snapshot->damaged)\n' $'if (false)\n'
mutant damage-has-no-offset test_snapshot_thread a_corrupt_snapshot_gives_way_to_one_that_the_log_reaches \
	agent/snapshot/file.c 'reader->path, at)' 'reader->path, at * 0)'
mutant damaged-snapshot-stays test_scrub the_newest_snapshot_survives_a_disk_that_reads_again_later \
	sync/repair/scrub.c 'snapshot_rename(directory, reader->path, reader->fd, aside)' '0 * directory'
mutant recovery-ignores-the-snapshot scenario/recover a_snapshot_that_is_ahead_of_the_log_is_kept \
	offline/recover.c 'if (newest && newest->about.slot >' 'if (false && newest->about.slot >'
mutant second-recovery-disowns-the-snapshot scenario/recover a_snapshot_outlives_two_recoveries \
	offline/recover.c 'recovery->snapshot = newest;' ''
mutant every-copy-moves-the-revision test_advance the_revision_moves_only_with_the_slot \
	sync/snapshot/advance.c ' && writer->about.slot != reader->about.slot' ''
mutant recovery-trusts-the-summary scenario/recover damage_that_a_start_would_skip_is_salvaged \
	open.c 'storage.wal.whole = true;' ''
mutant salvage-forgets-the-recovery scenario/recover \
	a_salvage_uses_the_snapshot_of_the_former_cluster \
	offline/salvage.c 'storage.wal.recovery = mend->recovery;' ''
mutant summary-keeps-a-void-checkpoint test_wal_summary a_recovery_voids_a_checkpoint_that_is_ahead \
	storage/wal/summary.c 'wal_index_recovery(wal->index, &wal->recovery);' ''
mutant no-fallback test_snapshot_thread a_corrupt_snapshot_gives_way_to_one_that_the_log_reaches \
	sync/snapshot/snapshot.c 'if (slots[i] <= most &&' 'if (!i && slots[i] <= most &&'
mutant fallback-leaves-a-gap test_snapshot_thread a_corrupt_snapshot_gives_way_to_one_that_the_log_reaches \
	sync/snapshot/feed.c 'feed->slot + 1 < first' 'feed->slot + 2 < first'

# The log is trimmed only up to a complete snapshot. A copy never replaces one that has more.
mutant trim-ignores-snapshots test_log_space test_started_while_it_waits_for_a_snapshot \
	sync/log_space.c 'needed = snapshot_limit()' 'needed = UINT64_MAX'
mutant trim-before-the-first-look test_snapshot_thread nothing_is_trimmed_without_a_snapshot_of_every_subsystem \
	sync/snapshot/snapshot.c 'snapshots->stands = true;' ''
mutant trim-on-a-partial-snapshot test_snapshot_thread nothing_is_trimmed_without_a_snapshot_of_every_subsystem \
	sync/snapshot/snapshot.c 'names_unsaved(&snapshot->needed, &snapshot->content) ||' ''
mutant partial-snapshot-is-taken test_snapshot_thread nothing_is_trimmed_without_a_snapshot_of_every_subsystem \
	sync/snapshot/snapshot.c 'gone = subsystem_missing(snapshot, &begun->consumers)' 'gone = NULL'
mutant poorer-copy-is-kept test_snapshot_fetch a_copy_must_have_every_subsystem_that_is_saved_here \
	sync/snapshot/fetch.c 'if (check_sections(' 'if (false && check_sections('
mutant saved-subsystems-are-not-shared test_snapshot_thread nothing_is_trimmed_without_a_snapshot_of_every_subsystem \
	sync/snapshot/subsystem.c 'shared->saved = saved;' ''

# A state in doubt is not saved, sent or trimmed on. Its snapshots go before the reload.
mutant disputed-snapshot-is-taken test_snapshot_thread a_disputed_state_is_neither_saved_nor_trimmed_on \
	sync/snapshot/snapshot.c 'atomic_load(&replica.snapshots.digests.withheld)' 'false'
mutant disputed-snapshot-is-sent test_log_server test_sends_no_snapshot_of_a_disputed_state \
	sync/catchup/log_server.c 'atomic_load(&replica.snapshots.digests.withheld)' 'false'
mutant disputed-snapshot-is-trimmed-on test_snapshot_thread a_disputed_state_is_neither_saved_nor_trimmed_on \
	sync/snapshot/snapshot.c 'atomic_load(&shared->digests.withheld) ||' ''
mutant dispute-withholds-nothing test_snapshot_thread a_disputed_state_is_neither_saved_nor_trimmed_on \
	sync/snapshot/digests.c 'withheld |= consumer->saves' 'withheld |= outvoted'
mutant outvoted-state-is-saved test_snapshot_thread an_outvoted_member_has_no_snapshot_when_it_reloads \
	sync/snapshot/digests.c 'withheld |= consumer->saves' 'withheld |= disputed'
mutant reload-keeps-the-snapshots test_snapshot_thread an_outvoted_member_has_no_snapshot_when_it_reloads \
	sync/snapshot/digests.c 'this->cleared || !set_aside' 'true || !set_aside'
mutant reload-although-one-stays test_snapshot_thread it_does_not_reload_while_they_may_come_back \
	sync/snapshot/digests.c '!this->cleared || (again' '(again'
mutant set-aside-is-not-synced test_snapshot_thread it_does_not_reload_while_they_may_come_back \
	storage/snapshot/store.c ' || fsync(directory)' ''

# A member counts for a promotion or a removal only if its disk can rebuild every subsystem.
mutant ready-without-a-snapshot test_readiness a_trimmed_log_needs_a_snapshot_that_reaches_it \
	heartbeat/readiness.c 'snapshots.slot) + 1' 'snapshots.slot) + 2'
mutant pending-member-counts test_readiness a_trimmed_log_needs_a_snapshot_that_reaches_it \
	heartbeat/readiness.c ' && !atomic_load(&replica.snapshots.stands)' ''
mutant empty-learner-counts test_readiness a_learner_with_an_empty_log_does_not_count \
	heartbeat/readiness.c '!said->stored &&' 'false &&'
mutant unready-member-is-promoted scenario/readiness hosts_that_have_only_the_log_are_not_promoted \
	kmod/group/membership.c 'now->learners & next->voters & unready' 'false'
mutant only-copy-is-removed scenario/readiness the_only_copy_cannot_leave_whoever_leads \
	kmod/group/membership.c 'next, up & ~unready' 'next, up'

# The store is recorded as empty only if no slot so far can be an entry of it.
mutant trimmed-slots-are-plain test_subsystem test_a_store_is_unused_only_if_no_slot_is_unknown \
	sync/snapshot/unused_store.c '<= proven + 1' '<= proven + 2'
mutant logged-entry-is-ignored test_subsystem test_an_entry_in_the_log_makes_the_store_needed \
	sync/snapshot/unused_store.c '!atomic_load(&index->store_used) &&' ''
mutant unwritten-entry-is-ignored test_snapshot_thread slots_that_only_the_kernel_has_count_for_the_store \
	sync/snapshot/snapshot.c 'unused && !unused_store_up_to(snapshot, begun->slot)' 'false'
mutant unseen-slots-are-plain test_snapshot_thread so_do_slots_that_it_does_not_show \
	sync/snapshot/unused_store.c ' && !scan.left' ''

# The log fits its space, and a member catches up whatever the others have trimmed.
mutant unusable-blocks-count scenario/trim the_log_counts_only_blocks_that_it_can_get \
	agent/snapshot/flush.c $'UNUSABLE_BLOCKS\t4096' 'UNUSABLE_BLOCKS 0'
mutant log-exceeds-its-space scenario/trim a_burst_of_twice_the_space_stays_within_it \
	sync/log_space.c 'MIN(MAX(bound, usual), most)' 'MIN(MAX(bound, 2 * usual), most)'
mutant trim-is-unannounced scenario/trim what_a_member_lacks_is_announced_before_it_goes \
	sync/log_space.c 'space->held = least;' ''
mutant lost-link-is-waited-for scenario/trim a_host_behind_a_lost_link_does_not_wait_for_a_longer_log \
	sync/catchup/log_client.c 'set = atomic_load' 'set = 0 * atomic_load'
mutant failing-source-is-waited-for scenario/trim nor_does_it_ask_a_member_for_ever_that_it_cannot_connect_to \
	sync/catchup/log_client.c '>= FAILURES_MAX' '>= 1000'
mutant transfer-has-no-limit scenario/transfer a_transfer_keeps_to_its_rate \
	sync/catchup/log_server.c 'budget.left > 0 ||' 'budget.left ||'

# A leader whose disk is frozen hands over, however slow the other disks usually are.
mutant slow-disks-keep-a-frozen-leader scenario/election a_frozen_leader_hands_over_even_to_a_very_slow_disk \
	membership/election/leadership.c 'stalled < STALL_CERTAIN' 'true'

# A leader stays while no other could be elected.
mutant handover-without-a-test scenario/stall a_stall_that_reaches_the_leader_first_leaves_a_leader \
	kmod/netlink/netlink.c 'paxos_core_fill(core, now);' '{}'
mutant handover-without-disks scenario/stall a_stall_that_ends_host_by_host_leaves_a_leader \
	membership/election/leadership.c '!disks_can_elect(election)' '(!disks_can_elect(election) && false)'
mutant campaign-on-a-stalled-disk scenario/stall an_idle_leader_outlasts_its_agent_while_all_disks_stall \
	membership/election/election.c 'election->kernel.writing * MS >= stall_limit(election)' 'false'
mutant test-entry-gets-no-time scenario/stall a_frozen_leader_gives_way_even_if_a_write_takes_over_a_second \
	membership/election/leadership.c '3 * slowest' '0'

# A bulk writer gets what the disks can take, and no more.
mutant leader-admits-all scenario/bulk a_bulk_writer_on_slow_disks_delays_no_small_write \
	kmod/core/bulk.c 'if (bulk->bytes < bulk->size)' 'if (leads || bulk->bytes < bulk->size)'
mutant follower-forwards-all scenario/bulk nor_does_one_on_a_follower \
	kmod/core/bulk.c 'if (bulk->bytes < bulk->size)' 'if (!leads || bulk->bytes < bulk->size)'
mutant small-write-queues scenario/bulk a_bulk_writer_on_slow_disks_delays_no_small_write \
	kmod/core/forward.c 'first && first->value->len > PAXOS_SMALL' 'first && false'
mutant portion-never-grows scenario/bulk a_long_link_is_kept_full \
	kmod/core/bulk.c 'max_t(u64, size, PORTION_MIN)' 'PORTION_MIN'
mutant slower-voter-falls-behind scenario/bulk a_voter_with_a_slower_disk_is_kept_in_step \
	kmod/core/bulk.c 'bulk->in_step = written;' ''
mutant frozen-voter-is-awaited scenario/bulk a_voter_with_a_frozen_disk_is_left_behind \
	kmod/core/bulk.c 'bulk->in_step = written;' 'bulk->in_step |= written;'
mutant zeros-take-the-disk scenario/bulk a_bulk_writer_on_slow_disks_delays_no_small_write \
	disk.c 'now < strained_until' 'false'
mutant snapshots-at-once scenario/bulk members_write_their_snapshots_in_turn \
	heartbeat/receive.c 'if (heartbeat->saves)' 'if (false)'
mutant no-reserved-memory scenario/bulk a_client_does_not_take_the_memory_for_reserved_entries \
	kmod/group/request.c 'unlikely(request->places)' 'false'

# Rules of the module that depend on a single line.
mutant reload-keeps-the-former-grantee net/scope a_reload_that_changes_only_the_user_moves_the_grant \
	kmod/kv/netlink/access.c '!memcmp(a->grantees, b->grantees, a->scope.count * sizeof(*a->grantees))' 'true'
mutant no-flush-before-release net/volume a_release_flushes_the_disk \
	kmod/dm/target.c 'blkdev_issue_flush(target->dev->bdev)' '0'

# The rules of "Damaged disks" in kmod/core/README.md.
mutant replaced-value-counts test_repair damage_is_repaired_or_waited_for_and_never_served \
	storage/repair/sieve.c 'value->record.lsn < reach->repeated' 'false'
mutant unclosed-hole-ignored test_repair a_last_batch_that_was_durable_is_not_torn \
	storage/repair/sieve.c 'sieve->unclosed && value->holes' 'false && value->holes'
mutant bound-covers-later-votes test_repair a_vote_that_is_lost_after_the_bound_is_not_taken_for_none \
	storage/repair/sieve.c 'sieve->scan.unclosed = false;' ''
mutant bound-lies-within-a-batch test_repair nor_is_one_that_a_longer_batch_hides \
	storage/repair/sieve.c 'MIN(sieve->scan.at, sieve->scan.limit)' 'sieve->scan.at'
mutant bound-precedes-survey test_scrub a_bound_covers_nothing_that_was_written_after_the_kernel_gave_it \
	sync/repair/repair.c '&& close_end(attempt, &why)' \
	'&& ((mend->source.index && mend_survey(mend)) || close_end(attempt, &why))'
mutant old-file-ends-the-log test_repair an_old_file_in_place_of_the_open_segment_is_not_its_end \
	storage/repair/rewrite.c 'mend->copy.reach.lsn < mend->source.log->end.lsn' 'false'
mutant old-file-trusted test_repair a_file_from_before_a_repair_brings_back_no_replaced_value \
	storage/repair/sieve.c 'mixed = sieve->trailed' 'mixed = false'
mutant trim-chooses-values test_repair damage_is_repaired_or_waited_for_and_never_served \
	storage/repair/sieve.c 'drop_up_to(sieve, record->slot);' ''
mutant lost-vote-is-none test_repair damage_is_repaired_or_waited_for_and_never_served \
	storage/repair/sieve.c 'doubt = MAX(sieve->reach.highest, reach->highest)' 'doubt = 0'
mutant trim-replaces-nothing test_repair a_lost_trim_chooses_no_value \
	storage/wal/format.c $'reach->repeated = MAX(reach->repeated, record->lsn);\n\t\t__' '__'
mutant lost-promise-forgotten test_repair a_lost_promise_is_kept \
	storage/wal/format.c 'MAX(reach->promised, later->promised)' 'reach->promised + 0'
mutant ballot-of-the-other test_repair damage_is_repaired_or_waited_for_and_never_served \
	storage/repair/rewrite.c 'MAX(record.ballot, mend->survey.reach.voted)' 'record.ballot + 0'
mutant ballot-of-the-promise test_repair a_lost_vote_in_an_open_slot_is_not_taken_for_none \
	storage/repair/rewrite.c 'mend->survey.reach.voted' 'mend->survey.reach.promised'
mutant lsn-goes-back test_repair damage_is_repaired_or_waited_for_and_never_served \
	storage/repair/rewrite.c 'add(mend, promise, reach->lsn)' 'add(mend, promise, 0)'
mutant incarnation-goes-back test_repair a_lost_incarnation_is_above_those_of_its_chosen_values \
	storage/repair/rewrite.c 'MAX(trimmed, mend->proposed)' 'trimmed'
mutant durable-batch-is-torn test_repair damage_is_repaired_or_waited_for_and_never_served \
	storage/repair/scan.c 'if (begin >= durable)' 'if (begin)'
mutant unreadable-is-the-end test_repair an_unreadable_block_at_the_end_may_hide_a_batch \
	storage/repair/scan.c 'while (is_bad(scan, scan->limit))' 'while (false)'
mutant later-trailer-ignored test_repair a_later_trailer_shows_that_a_batch_is_not_torn \
	storage/wal/read.c 'le32toh(trailer->begin) > offset' 'le32toh(trailer->begin) > offset + WAL_SEGMENT_MAX'
mutant some-members-are-enough test_repair a_lost_end_needs_all_others_and_their_own_leader \
	sync/repair/bound.c 'first->members & ~' 'first->members & 0 & ~'
mutant no-quorum-of-the-others test_repair a_lost_end_needs_all_others_and_their_own_leader \
	sync/repair/bound.c 'promises < first->q1' '!promises'
mutant kernel-with-open-slots test_repair a_kernel_bounds_it_only_with_a_leader_and_no_open_slot \
	sync/repair/bound.c 'state->highest > state->commit' 'false'
