#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# systemctl reload succeeds only if what the file says is in force.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"

reload() { shell 1 'systemctl reload paxosd@one'; }
add_line() { sed -i "/^\[Group\]/a $1" "$(conf_of 1)"; }
as_user() { on 1 setpriv --reuid 1001 --regid 1001 --clear-groups "$@"; }

a_grant_keeps_the_hash_in_its_prefix() {
	need_module paxos_kv
	install_hosts 2
	new_cluster 2
	until_true on 1 paxosctl kv put 'tenant#2/password' secret
	add_line 'Grant = 1001 write tenant#1/'
	reload
	until_true as_user paxosctl kv put 'tenant#1/a' 1
	not as_user paxosctl kv get 'tenant#2/password'
}

a_refused_file_fails_the_reload_and_raises_a_warning() {
	sed -i /^Grant/d "$(conf_of 1)"
	add_line 'Window = 64'
	refused 1 'Window cannot change.*Nothing was changed' reload
	refused 1 'one.conf is not in force' on 1 paxosctl status --check
}

the_corrected_file_is_in_force_when_the_reload_returns() {
	sed -i /^Window/d "$(conf_of 1)"
	reload
	not as_user paxosctl kv put 'tenant#1/a' 2
	until_true is_fine 1
}

a_file_that_cannot_be_parsed_raises_the_warning_too() {
	add_line 'Nonsense = 1'
	refused 1 "unknown key 'Nonsense'" reload
	refused 1 'one.conf is not in force' on 1 paxosctl status --check
	sed -i /^Nonsense/d "$(conf_of 1)"
	mv "$(conf_of 1)" "$work/corrected"
	mkfifo "$(conf_of 1)"
	refused 1 'a pipe cannot be read again' reload
	rm "$(conf_of 1)"
	mv "$work/corrected" "$(conf_of 1)"
	reload
}

members_may_be_updated_to_match_the_log() {
	printf '%s\n' '[Member]' 'Id = 3' 'Address = 10.77.0.3' 'Role = learner' >>"$(conf_of 1)"
	refused 1 'member 3 differs' reload
	on 1 paxosctl member add 3 10.77.0.3
	reload
	on 1 paxosctl member move 3 10.77.0.4
	# A file may also stay as it was.
	reload
	sed -i 's/10\.77\.0\.3/10.77.0.4/' "$(conf_of 1)"
	reload
	head -n -4 "$(conf_of 1)" >"$work/shorter"
	cp "$work/shorter" "$(conf_of 1)"
	refused 1 'member 3 is missing' reload
	on 1 paxosctl member remove 3
	reload
	until_true is_fine 1
}

another_user_cannot_reload() {
	refused 1 'needs root' as_user paxosd reload "$CONF" "$(agent_pid 1)"
}

an_agent_that_does_not_answer_fails_the_reload() {
	kill -STOP "$(agent_pid 1)"
	refused 1 'does not answer' reload
	kill -CONT "$(agent_pid 1)"
	reload
	rolling_reboot 1 2
}

run_tests \
	a_grant_keeps_the_hash_in_its_prefix \
	a_refused_file_fails_the_reload_and_raises_a_warning \
	the_corrected_file_is_in_force_when_the_reload_returns \
	a_file_that_cannot_be_parsed_raises_the_warning_too \
	members_may_be_updated_to_match_the_log \
	another_user_cannot_reload \
	an_agent_that_does_not_answer_fails_the_reload
