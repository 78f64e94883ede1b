#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The runbooks of agent/docs/operate.md and upgrade.md, as they are written. A test
# creates the situation, runs the blocks of a section, and checks what the section promises.
#
# In a block, a command is a line "hostN# COMMAND"; the rest is sample output. It
# must succeed, or end in "# exits STATUS". A block that needs more than namespaces
# follows a line "<!-- tested by PATH -->".

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"

manual=$top/agent/docs
awk -f "$here/runbooks.awk" "$manual"/{operate,upgrade}.md >"$work/blocks" || exit

# type_in I COMMAND: an operator would wait for an election to end, paste the id of the new
# cluster, and agree.
type_in() {
	local expected=0 code=0
	if [[ $2 =~ ^paxosctl\ rejoin.*\ ([0-9a-f]{32})$ ]]; then
		set -- "$1" "${2/${BASH_REMATCH[1]}/$(sed -n 's/^Cluster = //p' "$(conf_of 1)")}"
	fi
	if [[ $2 =~ ^paxosctl\ (snapshot\ restore|recover|rejoin|confirm) ]]; then
		set -- "$1" "$2 --yes"
	fi
	if [[ $2 =~ \#\ exits\ ([0-9]+) ]]; then
		expected=${BASH_REMATCH[1]}
	elif [[ $2 =~ ^paxosctl\ (member|health|kv) ]]; then
		until_true decides "$1"
	fi
	shell "$1" "$2" </dev/null || code=$?
	[ "$code" -eq "$expected" ] || wrong "status $code, not $expected: $2"
}

# runbook SECTION NUMBER...: these blocks of it. Their output is in $work/printed.
runbook() {
	local number block host command
	: >"$work/printed"
	for number in "${@:2}"; do
		while IFS=$'\t' read -r -u 3 block host command; do
			[[ $block == "$1/$number" && $host != block ]] || continue
			[ "$host" != stray ] || wrong "on which host? $command"
			echo "$block" >>"$work/ran"
			type_in "$host" "$command" | tee -a "$work/printed"
		done 3<"$work/blocks"
		grep -qxF "$1/$number" "$work/ran" || wrong "'$1' has no block $number"
	done
}
printed() { grep -Eq "$1" "$work/printed"; }
greets() { until_true holds "$1" greeting 'Hello World'; }

# ends_well I...: these members still have the data from before the runbook.
ends_well() {
	rolling_reboot "$@"
	greets "$1"
	until_true is_fine "$1"
}

three_hosts() {
	new_cluster 3 '/^Self/d'
	until_true on 1 paxosctl kv put greeting 'Hello World'
	until_true is_fine 1
}

is_it_well() {
	install_hosts 4
	boot_systemd
	three_hosts
	until_true on 1 paxosctl status --can-stop self
	runbook 'Health checks' 1 2 3
	printed 'fine: leader'
	shell 1 'mountpoint -q /sys/kernel/tracing || mount -t tracefs none /sys/kernel/tracing'
	until_true on 1 paxosctl transfer --to 1
	cluster netem 3 loss 25%
	until_true refused 1 'from member 3 to member . are lost' on 1 paxosctl status --check
	# The loss is remembered for some seconds.
	cluster heal
	runbook 'The cluster is slow' 1 2
	printed 'cause: .* from member 3 to member . are lost'
	printed 'paxos_chosen: '
	ends_well 1 2 3
}

a_reinstalled_host_returns() {
	power_off 2
	shell 2 "rm -r $STATE"
	runbook 'A host is dead' 2
	until_true is 2 voters 3
	greets 2
	ends_well 1 2 3
}

a_dead_host_is_replaced() {
	wipe 2
	until_true is 1 up 2
	until_true decides 1
	runbook 'A host is dead' 1
	runbook 'A host joins' 1
	until_true is 4 voters 4
	until_true on 1 paxosctl member remove 2
	until_true is_fine 4
	until_true is 4 voters 3
	greets 4
	ends_well 1 3 4
}

a_backup_is_taken() {
	wipe 1 3 4
	three_hosts
	runbook Backups 1 2
	printed '^  kv '
	ends_well 1 2 3
}

a_copy_is_made_for_testing() {
	cp -p "$(conf_of 1)" "$(conf_of 4)"
	runbook 'A copy for testing' 1
	greets 4
	until_true is_fine 4
	on 4 paxosctl kv put -t 60s greeting 'a test'
	until_true is_fine 1
	greets 1
	wipe 4
}

a_backup_is_restored_over_running_members() {
	local i
	on 1 paxosctl kv put -t 60s greeting 'a mistake'
	runbook 'Restoring a backup' 1
	for i in 1 2 3; do
		greets "$i"
		until_true is_fine "$i"
	done
	is 1 voters 3
	ends_well 1 2 3
}

one_survivor_goes_on() {
	until_true is 1 up 3
	refused 1 'hears a quorum' shell 1 "paxosctl recover --yes -c $CONF"
	power_off 2 3
	until_true refused 2 'no quorum' quietly_on 1 paxosctl status --check
	runbook 'The quorum is lost for good' 1
	until_true is 1 voters 2
	greets 2
	ends_well 1 2
}

a_host_joins_the_recovered_cluster() {
	runbook 'A host joins' 1
	until_true is 4 voters 3
	greets 4
	ends_well 1 2 4
}

the_store_is_rescued_without_a_state_directory() {
	wipe 4
	power_off 2
	rm -r "${BACKUPS:?}"/*
	# The agent may create a file meanwhile.
	until_true shell 1 "rm -rf $STATE"
	until_true grep -q 'state directory .* was deleted' "$PAXOS_RUN/1.log"
	runbook 'The state directory is gone' 1
	mkdir -p "$BACKUPS"/paxos/one
	mv "$BACKUPS"/paxos.rescue "$BACKUPS"/paxos/one/latest
	runbook 'Restoring a backup' 1
	until_true is 1 voters 3
	ends_well 1 2 3
}

a_host_joins() {
	runbook 'A host joins' 1
	until_true is 4 voters 3
	ends_well 1 2 4
}

a_host_leaves() {
	runbook 'A host leaves' 1
	printed 'Remaining voters: 1 2'
	HOST=3 until_true not unit_runs
	shell 3 "ls $STATE.removed-*"
	# Some launchers leave SIGCHLD ignored, which must not hide how systemctl has ended.
	shell 3 "trap '' CHLD; exec paxosctl leave --yes -c $CONF"
	runbook 'A host leaves' 2
	printed 'already removed'
	until_true is_fine 1
	is 1 voters 2
	ends_well 1 2
}

every_block_is_run_here_or_by_a_named_test() {
	local block kind suite
	while IFS=$'\t' read -r block kind suite; do
		if [ "$kind" != block ] || grep -qxF "$block" "$work/ran"; then
			continue
		elif [ -z "$suite" ]; then
			echo "no test runs block $block"
		elif [ -e "$top/Makefile" ] && [ ! -f "$top/$suite" ]; then
			echo "block $block: there is no $suite"
		fi
	done <"$work/blocks" >"$work/untested"
	not grep . "$work/untested"
}

run_tests \
	is_it_well \
	a_reinstalled_host_returns \
	a_dead_host_is_replaced \
	a_backup_is_taken \
	a_copy_is_made_for_testing \
	a_backup_is_restored_over_running_members \
	one_survivor_goes_on \
	a_host_joins_the_recovered_cluster \
	the_store_is_rescued_without_a_state_directory \
	a_host_leaves \
	a_host_joins \
	every_block_is_run_here_or_by_a_named_test
