#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# POSIX locks across three hosts: the server of agent/dlm/plock and the store are
# real, the kernels that ask are played (selftests/agent/dlm/plock).

. "${BASH_SOURCE[0]%/*}/lib.sh"

locks_exclude_each_other_on_all_hosts() {
	need_module paxos_kv
	cluster up 3
	lead 1
	plocking exclude >&2
}
who_waits_is_served_in_order() { plocking wait >&2; }
who_waits_can_be_killed() { plocking killed >&2; }
locks_end_with_their_host() { plocking host >&2; }
a_server_that_dies_forgets_nothing() { plocking server >&2; }
and_does_so_at_no_moment() { plocking moment >&2; }
a_lock_and_an_unlock_are_one_transaction_each() { plocking cost >&2; }
nobody_ever_has_what_another_one_has() {
	PLOCK_STEPS=$(scaled 1500) plocking random "$SEED" >&2
}

nor_if_nobody_knows_what_became_of_a_change() {
	PLOCK_DOUBT=1 plocking turns >&2
	PLOCK_DOUBT=1 PLOCK_STEPS=$(scaled 1500) plocking random "$SEED" >&2
}

run_tests locks_exclude_each_other_on_all_hosts \
	who_waits_is_served_in_order \
	who_waits_can_be_killed \
	locks_end_with_their_host \
	a_server_that_dies_forgets_nothing \
	and_does_so_at_no_moment \
	a_lock_and_an_unlock_are_one_transaction_each \
	nobody_ever_has_what_another_one_has \
	nor_if_nobody_knows_what_became_of_a_change
