#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Whoever listens on the links between members learns no value. intruder.sh sends
# encrypted datagrams that are wrong.

. "${BASH_SOURCE[0]%/*}/lib.sh"
# shellcheck source-path=SCRIPTDIR source=reload.bash
. "$here/reload.bash"
# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "$here/hosts.bash"

# listen MARKER...: on all links, until heard() has written what wiretap found.
listen() {
	: >"$work/tap"
	spawn net wiretap "$@" >"$work/tap"
	tap=$!
	until_true grep -q ready "$work/tap"
}
heard() {
	kill "$tap"
	wait "$tap"
	sed '/^nonce\|^ready/d' "$work/tap" | sort -u | tee "$work/heard"
	sed -n 's/^nonce //p' "$work/tap" >"$work/nonces"
}
drop_count() { drops "$1" | awk -v reason="$2" '$1 == reason { print $2 }'; }
has_dropped() { [ "$(drop_count "$1" "$2")" -gt 0 ]; }
says() {
	local json
	json=$(status "$1") && grep -q "$2" <<<"$json"
}
# set_mode I MODE: without an agent.
set_mode() {
	set_key "$1" Encryption "$2"
	on "$1" paxosctl group set -c "$PAXOS_RUN/$1.conf"
}
sealer() { on 2 timeout "$PATIENCE" sealer 10.77.0.2 10.77.0.1 "$@"; }
# answers PATTERN ITEM...: host 1 does, to a GROUP_SET.
answers() { on 1 nlsend group-set group=u32:1 "${@:2}" | tee /dev/stderr | grep "^$1"; }

# --- Without agents ---------------------------------------------------------

the_kernel_and_libsodium_agree() {
	cluster up 2 --no-agents
	on 1 paxosctl group add -c "$PAXOS_RUN/1.conf"
	sealer "$(config_of 1 Key)" "$(config_of 1 Cluster)"
	# A new key keeps the mode, and brings its own cipher key.
	paxosctl genkey >"$work/key"
	on 1 paxosctl group set 1 -k "$work/key"
	sealer "$(<"$work/key")" "$(config_of 1 Cluster)"
	answers ok key=zero:16 "cipher-key=hex:$(printf %02x {0..31})"
	sealer
}

a_program_that_does_not_know_encryption_cannot_end_it() {
	answers 'ENOKEY @key .*use a newer one' key=zero:16
	answers 'ENOKEY @encryption' key=zero:16 encryption=u8:1
	answers 'EINVAL @encryption' encryption=u8:0
	answers 'EINVAL @cipher-key' cipher-key=zero:32
	answers 'EINVAL @other-cipher-key' key=zero:16 cipher-key=zero:32 other-cipher-key=zero:32
	on 1 nlsend -a group-get group=u32:1 | grep -w encryption=2
}

# As a released agent does it.
a_cipher_key_does_not_outlive_its_key() {
	set_mode 1 no
	on 2 paxosctl group add -c "$PAXOS_RUN/2.conf"
	until_true has_heard 1
	not has_dropped 1 version
	answers ok key=zero:16
	until_true has_dropped 1 version
	until_true says 1 '"other_mode_ms":[0-9]'
}
has_heard() { [ "$(counter "$1" probe-in)" -gt 0 ]; }

no_nonce_comes_twice_although_the_module_is_loaded_again() {
	local life
	for life in first second; do
		on 1 paxosctl group del 1
		on 2 paxosctl group del 1
		let_go paxos
		modprobe paxos || insmod "$PAXOS_KO"
		listen
		on 1 paxosctl group add -c "$PAXOS_RUN/2.conf" --self 1
		on 2 paxosctl group add -c "$PAXOS_RUN/2.conf"
		until_true has_heard 1
		until_true has_heard 2
		heard
		not grep plain "$work/heard"
		sort "$work/nonces" | uniq -d | not grep .
		cut -d ' ' -f 1 "$work/nonces" | sort -u | tee "$work/$life"
		[ "$(wc -l <"$work/$life")" -ge 2 ]
	done
	sort "$work/first" "$work/second" | uniq -d | not grep .
}

# Unacknowledged packets of the full size wait in the flow when encryption begins.
datagrams_stay_within_their_path() {
	need nft
	fresh_cluster 2 --no-agents --durability memory --mtu 1400 --set Encryption=no
	lead 1
	until_true says 1 '"path_bytes":1372'
	tally 1 output 'udp length > 1380'
	cluster cut --one-way 1 2
	spawn 1 burst -n 64 -o 64 -l 1280 -t "${PATIENCE}000" full >"$work/acks"
	until_true is 1 pending 64
	set_mode 1 send
	cluster heal
	wait $!
	all_chosen "$work/acks" 64
	on 1 burst -n 4 -l 30000 -t "${PATIENCE}000" parts >"$work/acks"
	all_chosen "$work/acks" 4
	until_true is_even 1 2
	says 1 '"path_bytes":1372'
	tallied 1 -eq 0
}

# --- With agents ------------------------------------------------------------

twice() { printf '%s%s' "$1" "$1"; }

# listen_for ID: a request to add that member has its id, role, address size and port.
listen_for() {
	listen small=Small-Marker "large=$(printf %16s '' | tr ' ' .)" snapshot=Snapshot-Marker \
		"command=0x0${1}0100041ce8"
}

write_markers() {
	on "$1" burst -n 40 -r 60000 -t 60000 "$(twice Small-Marker)" >"$work/acks"
	on "$1" burst -n 2 -l 20000 -r 60000 -t 60000 large >>"$work/acks"
	all_chosen "$work/acks" 42
}

# admit ID HOST: the next host gets snapshot and log. HOST passes the command on.
admit() {
	cluster grow
	on "$2" paxosctl member add -t "${PATIENCE}s" "$1" "10.77.0.$1:7400"
	cluster start "$1"
	until_true is_even 1 "$1"
	until_true grep 'sent its snapshot' "$PAXOS_RUN/$1.log"
	[ "$(counter "$1" transferred)" -gt 0 ]
	until_true knows_secret "$1"
}
knows_secret() { [ "$(quietly_on "$1" paxosctl kv get --raw secret)" = "$(twice Snapshot-Marker)" ]; }

# The log of a restored cluster begins after its snapshot, so each new member needs that.
without_encryption_the_links_show_every_marker() {
	local marker
	need_module paxos_kv
	fresh_cluster 1 --set Window=16 --set LogSize=32 \
		--set TimeoutMin=10s --set TimeoutMax=20s --set Encryption=no
	lead 1
	on 1 paxosctl kv put -t "${PATIENCE}s" secret "$(twice Snapshot-Marker)"
	on 1 paxosctl snapshot save "$work/backup"
	cluster kill 1
	rm -r "$PAXOS_RUN/state-1"
	set_key 1 Cluster "$(paxosctl gencluster)"
	on 1 paxosctl snapshot restore -c "$PAXOS_RUN/1.conf" "$work/backup"
	cluster start 1
	lead 1
	write_markers 1
	admit 2 1
	listen_for 3
	write_markers 2
	admit 3 2
	heard
	for marker in 'datagram '{small,large,plain} 'tcp '{small,large,snapshot,command}; do
		grep -x "$marker" "$work/heard"
	done
}

# everywhere KEY VALUE...: one host after the other, each as soon as its agent allows it.
everywhere() {
	local file i
	for file in "$PAXOS_RUN"/[0-9].conf; do
		i=${file: -6:1}
		set_key "$i" "$1" "$2"
		[ $# -eq 2 ] || set_key "$i" "$3" "$4"
		until_true takes "$i"
	done
}
takes() {
	local taken ended
	taken=$(log_lines "$1" 'was read again')
	ended=$(log_lines "$1" 'was read again\|Nothing was changed')
	hangup "$1" &&
		until_true said_more "$1" 'was read again\|Nothing was changed' "$ended" &&
		said_more "$1" 'was read again' "$taken"
}

a_running_cluster_turns_it_on_under_load() {
	local ballot i reason
	on 1 paxosctl member promote -t "${PATIENCE}s" 2
	on 1 paxosctl member promote -t "${PATIENCE}s" 3
	until_true on 3 paxosctl propose 'in the last epoch'
	ballot=$(state 1 ballot)
	spawn 2 burst -n 1000000 -o 2 -p 50 -t 60000 small >"$work/acks"
	spawn 3 burst -n 1000000 -o 1 -p 200 -l 5000 -t 60000 large >"$work/large"
	await_growth 1
	everywhere Encryption send
	await_growth 1
	everywhere Encryption yes
	await_growth 1
	stop_spawned
	grep -q '^chosen ' "$work/acks"
	grep -q '^chosen ' "$work/large"
	not grep -v '^chosen ' "$work/acks" "$work/large"
	for i in 1 2 3; do
		is "$i" ballot "$ballot"
		for reason in version tag plain; do
			[ "$(drop_count "$i" $reason)" -eq 0 ]
		done
	done
}

with_it_they_show_none_even_while_the_key_changes() {
	local old new
	old=$(config_of 1 Key) new=$(paxosctl genkey)
	listen_for 4
	everywhere OtherKey "$new"
	set_key 1 Key "$new"
	set_key 1 OtherKey "$old"
	until_true takes 1
	write_markers 2
	admit 4 2
	everywhere Key "$new" OtherKey "$old"
	write_markers 3
	heard
	printf '%s packet\n' datagram heartbeat tcp | diff - "$work/heard"
	sort "$work/nonces" | uniq -d | not grep .
	rolling_reboot 1 2 3 4
	lead 1
}

the_kernel_answers_without_its_agent() {
	local before
	cluster kill --agent 2 3
	before=$(counter 2 read-reply-out)
	on 1 paxosctl read -t "${PATIENCE}s"
	until_true has_answered 2 "$before"
}
has_answered() { [ "$(counter "$1" read-reply-out)" -gt "$2" ]; }

plain_datagrams_are_refused_and_the_status_says_so() {
	set_mode 3 no
	until_true has_dropped 1 plain
	until_true says 1 '"other_mode_ms":[0-9]'
	not says 1 '"other_key_ms":[0-9]'
	table_of 1 | grep 'member 3 may have another Encryption'
}

by_default_the_links_show_nothing() {
	local i
	fresh_cluster 2 --set Election=no --set Encryption=
	for i in 1 2; do
		until_true is "$i" encrypted true
		not says "$i" plain_traffic
	done
	listen_for 3
	lead 1
	write_markers 2
	heard
	grep -x 'datagram packet' "$work/heard"
	not grep -v ' packet$' "$work/heard"
}

# Host 2 starts with a new kernel group, as after a reboot.
the_default_follows_a_member_but_not_its_recording() {
	set_key 2 Encryption no
	cluster kill 2
	cluster start 2
	until_true is 1 kernel_encryption send
	until_true on 2 paxosctl propose 'in clear'
	table_of 1 | grep 'warning: this host accepts plain traffic, because member 2 does not'
	cluster kill --agent 1
	on 1 tape record 10.77.0.1 10.77.0.2 5 >"$work/tape"
	cluster start 1
	sed -i '/^Encryption/d' "$PAXOS_RUN/2.conf"
	reload 2
	until_true is 1 encrypted true
	cluster kill --agent 1 2
	cluster start 1
	on 2 tape play 10.77.0.2 10.77.0.1 <"$work/tape"
	reload 1
	is 1 encrypted true
}

a_group_without_agents_encrypts_by_default() {
	on 1 paxosctl group set -c "$PAXOS_RUN/1.conf"
	is 1 kernel_encryption yes
	on 2 paxosctl group del 1
	on 2 paxosctl group add -c "$PAXOS_RUN/2.conf"
	is 2 kernel_encryption send
}

run_tests \
	the_kernel_and_libsodium_agree \
	a_program_that_does_not_know_encryption_cannot_end_it \
	a_cipher_key_does_not_outlive_its_key \
	no_nonce_comes_twice_although_the_module_is_loaded_again \
	datagrams_stay_within_their_path \
	without_encryption_the_links_show_every_marker \
	a_running_cluster_turns_it_on_under_load \
	with_it_they_show_none_even_while_the_key_changes \
	the_kernel_answers_without_its_agent \
	plain_datagrams_are_refused_and_the_status_says_so \
	by_default_the_links_show_nothing \
	the_default_follows_a_member_but_not_its_recording \
	a_group_without_agents_encrypts_by_default
