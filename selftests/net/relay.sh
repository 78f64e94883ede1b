#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Commands for the leader work on any host: the agents pass them on.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# ask I ARGUMENT...
ask() { on "$1" paxosctl "${@:2}" -t "${PATIENCE}s"; }

# led_by I J...: I leads, and the others know it.
led_by() {
	local i
	lead "$1"
	for i; do
		until_true is "$i" leader "$1"
	done
}

every_command_works_on_a_follower() {
	# The tests choose the leader.
	cluster up 3 --set Election=no
	led_by 1 2 3
	is 2 epoch 2
	ask 3 member add 9 10.77.0.1:7500
	ask 2 member move 9 10.77.0.1:7600
	on 2 paxosctl member list | grep 10.77.0.1:7600
	ask 3 -j member remove 9 | grep '"outcome":"chosen".*"epoch":5'
	ask 2 member remove 9 | grep 'already removed'
	refused 1 'member 3 has that address' ask 2 member add 9 10.77.0.3:7400
	ask 3 member demote 3
	ask 3 member add 2 10.77.0.2:7400 | grep 'already exists, as a voter'
	ask 3 member promote 3
	ask 3 transfer --to 2
	until_true leads 2
	agent_log 1 | grep 'member 3 forwards a paxosctl command'
}

hand_around() {
	local turn=0
	until [ -e "$work/enough" ]; do
		on 1 paxosctl transfer --to $((turn++ % 3 + 1)) -t 1s || true
	done
}

commands_work_while_the_lead_moves() {
	local id epoch
	epoch=$(state 3 epoch)
	hand_around &
	for id in 10 11 12; do
		ask 3 member add "$id" 10.77.0.1:7500
		ask 2 member remove "$id"
	done
	touch "$work/enough"
	wait "$!"
	is 2 epoch $((epoch + 6))
}

# The kernel lets this user pass, so the refusal is the agent's.
other_users_cannot_have_commands_passed_on() {
	need setpriv
	led_by 1 2 3
	refused 1 "needs root or the agent's user" on 2 setpriv --reuid 65534 \
		--inh-caps +net_admin,+dac_override \
		--ambient-caps +net_admin,+dac_override paxosctl member demote 3
	refused 1 'CAP_NET_ADMIN|root' on 2 setpriv --bounding-set -net_admin \
		paxosctl member demote 3
	refused 1 'CAP_NET_ADMIN|root' on 2 unshare --user --map-root-user \
		paxosctl member demote 3
}

a_command_that_was_not_passed_on_is_never_carried_out() {
	local epoch
	epoch=$(state 1 epoch)
	kill -STOP "$(agent_pid 1)"
	refused '[12]' 'member 1 leads: ask it.*does not respond' \
		on 2 paxosctl member demote 3 -t 1s
	kill -CONT "$(agent_pid 1)"
	ask 2 member promote 3 | grep 'already a voter'
	is 1 epoch "$epoch"
}

# Accepts (4 in byte 9) are held back until the leader's agent is dead.
a_lost_answer_is_an_unknown_outcome() {
	local epoch
	need nft
	epoch=$(state 1 epoch)
	on 1 nft -f - <<-END
		table inet held {
			chain out {
				type filter hook output priority 0;
				udp dport 7400 @th,136,8 4 drop
			}
		}
	END
	refused '[12]' 'unknown.*may still be made' \
		ask 2 member add 13 10.77.0.1:7500 &
	until_true is 1 pending 1
	cluster kill --agent 1
	wait "$!"
	on 1 nft delete table inet held
	cluster start 1
	until_true is 2 epoch $((epoch + 1))
}

a_command_waits_for_the_next_leader() {
	led_by 1 2 3
	cluster kill 1
	ask 2 member remove 13 &
	sleep 1
	lead 3
	wait "$!"
}

without_disks_and_over_IPv6_too() {
	cluster down
	cluster up 2 -6 --durability memory
	led_by 1 2
	ask 2 member add 3 '[fd77::1]:7500'
	on 2 paxosctl member list | grep -F '[fd77::1]:7500'
}

a_host_name_gets_the_kind_of_address_that_the_group_uses() {
	printf '%s two.test\n' 10.77.0.2 fd77::2 >"$work/hosts"
	# shellcheck disable=SC2016	# for the inner shell
	on 1 env RESOLV_MULTI=on unshare -m \
		sh -c 'mount --bind "$0" /etc/hosts && exec "$@"' \
		"$work/hosts" paxosctl member add 2 two.test | grep 'already exists'
}

run_tests \
	every_command_works_on_a_follower \
	commands_work_while_the_lead_moves \
	other_users_cannot_have_commands_passed_on \
	a_command_that_was_not_passed_on_is_never_carried_out \
	a_lost_answer_is_an_unknown_outcome \
	a_command_waits_for_the_next_leader \
	without_disks_and_over_IPv6_too \
	a_host_name_gets_the_kind_of_address_that_the_group_uses
