#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The blocks of agent/docs/operate.md that need a real kernel or shell, as they are written.
# selftests/system/scenario/runbooks.c runs the others.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"

awk -f "$here/runbooks.awk" "$top/agent/docs/operate.md" >"$work/blocks" || exit

# runbook SECTION/NUMBER: the output of that block is in $work/printed.
runbook() {
	local block host command
	: >"$work/printed"
	while IFS=$'\t' read -r -u 3 block host command; do
		[[ $block == "$1" && $host != block ]] || continue
		[ "$host" != stray ] || wrong "on which host? $command"
		echo "$block" >>"$work/ran"
		shell "$host" "$command" </dev/null | tee -a "$work/printed"
	done 3<"$work/blocks"
	grep -qxF "$1" "$work/ran" || wrong "there is no block '$1'"
}

a_commit_is_traced() {
	install_hosts 2
	boot_systemd
	new_cluster 2
	until_true on 1 paxosctl kv put greeting 'Hello World'
	shell 1 'mountpoint -q /sys/kernel/tracing || mount -t tracefs none /sys/kernel/tracing'
	runbook 'The cluster is slow/2'
	grep 'paxos_chosen: ' "$work/printed"
}

# Some launchers leave SIGCHLD ignored, which must not hide how systemctl has ended.
a_host_leaves_with_SIGCHLD_ignored() {
	until_true is_fine 1
	lead 1
	shell 2 "trap '' CHLD; exec paxosctl leave --yes -c $CONF"
	HOST=2 until_true not unit_runs
	shell 2 "trap '' CHLD; exec paxosctl leave --yes -c $CONF"
}

the_store_is_rescued_without_a_state_directory() {
	# The agent may create a file meanwhile.
	until_true shell 1 "rm -rf $STATE"
	until_true grep -q 'state directory .* was deleted' "$PAXOS_RUN/1.log"
	runbook 'The state directory is gone/1'
	shell 1 "paxosctl snapshot restore --yes -c $CONF /var/backups/paxos.rescue"
	until_true holds 1 greeting 'Hello World'
	rolling_reboot 1
}

every_block_that_names_this_file_has_run() {
	awk -F '\t' '$3 == "selftests/net/runbooks.sh" { print $1 }' "$work/blocks" | sort |
		diff - <(sort -u "$work/ran")
}

run_tests \
	a_commit_is_traced \
	a_host_leaves_with_SIGCHLD_ignored \
	the_store_is_rescued_without_a_state_directory \
	every_block_that_names_this_file_has_run
