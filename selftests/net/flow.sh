#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Votes for followers that wait, loss recovery and congestion control. The oracles are
# counters; make bench-latency has the times.

. "${BASH_SOURCE[0]%/*}/lib.sh"

kv() { on "$1" paxosctl kv "$2" -t 60s "${@:3}"; }

grew() { [ "$(counter "$1" "$2")" -gt "$3" ]; }
gets_votes() { kv "$1" put key value && grew "$2" vote-in "${3:-0}"; }

only_a_follower_that_waits_gets_votes() {
	need_module paxos_kv
	# The tests choose the leader.
	cluster up 3 --set Election=no
	lead 1
	until_true gets_votes 2 2
	local before
	kv 3 get key
	before=$(counter 3 vote-in)
	not gets_votes 1 3 "$before"
	spawn 3 paxosctl kv watch key >"$work/events"
	until_true gets_votes 1 3 "$before"
}

a_flow_gives_up_on_a_silent_member_and_starts_again() {
	local before idle
	before=$(counter 1 flow-resets) idle=$(counter 2 flow-resets)
	cluster netem 3 loss 100%
	on 1 burst -n 8 -o 8 lost >"$work/acks"
	until_true grew 1 flow-resets "$before"
	until_true grew 2 flow-resets "$idle"
	cluster heal
	until_true gets_votes 3 3 "$(counter 3 vote-in)"
}

a_short_queue_is_not_overrun() {
	local sent dropped
	head -c 524288 /dev/urandom >"$work/value"
	tc -n paxos-1 qdisc add dev eth0 root tbf rate 20mbit burst 3k limit 64k
	kv 1 put large -f "$work/value"
	read -r _ _ _ sent _ _ dropped _ < <(tc -n paxos-1 -s qdisc show dev eth0 | grep Sent)
	tc -n paxos-1 qdisc del dev eth0 root
	say "$sent sent, $dropped dropped"
	[ "$sent" -gt 380 ]
	[ "${dropped%,}" -lt $((sent / 20)) ]
}

only_the_lost_parts_of_a_value_are_sent_again() {
	local parts again
	parts=$(counter 2 parts-out) again=$(counter 2 retransmits)
	cluster netem 2 loss 5%
	kv 2 put large -f "$work/value"
	cluster heal
	grew 2 retransmits "$again"
	not grew 2 retransmits $((again + 100))
	not grew 2 parts-out $((parts + 600))
	kv 3 get --raw large | cmp - "$work/value"
}

tracing=/sys/kernel/tracing
a_burst_runs_the_timer() {
	local disks=("$(agent_pid 2)" "$(agent_pid 3)")
	kill -STOP "${disks[@]}"
	on 1 burst -n 12 -o 12 -t 100 batch >"$work/acks"
	kill -CONT "${disks[@]}"
	[ "$(grep -Ec '^ *paxos_(flows_linger|core_send) +[1-9]' "$tracing"/kprobe_profile)" = 2 ]
}

# Any later message would send it, too, so no counter shows this. core/test_leader checks
# what paxos_core_send() does.
a_batch_that_does_not_fill_sets_a_timer() {
	[ -w "$tracing"/kprobe_events ] || skip 'no kprobe events'
	local name
	for name in paxos_flows_linger paxos_core_send; do
		echo "p:$name paxos:$name" >>"$tracing"/kprobe_events
		undo "echo -:$name >>$tracing/kprobe_events"
		echo 1 >"$tracing"/events/kprobes/"$name"/enable
		undo "echo 0 >$tracing/events/kprobes/$name/enable"
	done
	until_true a_burst_runs_the_timer
}

# pile_up COUNT: on one CPU, each proposal would otherwise end before the next is made.
pile_up() {
	local client disks=("$(agent_pid 2)" "$(agent_pid 3)")
	kill -STOP "${disks[@]}"
	undo "kill -CONT ${disks[*]}"
	spawn 2 burst -n "$1" -o "$1" -t 60000 many >"$work/acks"
	client=$!
	until_true is 2 pending "$1"
	kill -CONT "${disks[@]}"
	wait "$client"
	[ "$(grep -c '^chosen' "$work/acks")" -eq "$1" ]
}

# The counter of Forwards would include the copies that follow a second without a commit.
a_busy_follower_batches_its_proposals() {
	local saved answers event=$tracing/events/paxos/paxos_message_out/enable
	[ -w "$event" ] || skip 'no tracepoints'
	# It must know that commits are slow.
	pile_up 1
	answers=$(counter 2 done-in)
	: >"$tracing"/trace
	echo 1 >"$event"
	undo "echo 0 >$event"
	pile_up 400
	echo 0 >"$event"
	saved=$(awk -F count= '/ forward 2>1 / { n += $2 - 1 } END { print n + 0 }' "$tracing"/trace)
	say "$saved of 400 messages saved"
	# With KASAN, sending one takes 3 of the 4 ms that a batch may wait.
	[ "$saved" -ge "$(term 200 100)" ]
	not grew 2 done-in $((answers + 200))
}

a_leader_with_a_full_window_keeps_what_followers_propose() {
	local dropped clients=() disks=("$(agent_pid 2)" "$(agent_pid 3)")
	dropped=$(counter 1 window)
	kill -STOP "${disks[@]}"
	undo "kill -CONT ${disks[*]}"
	spawn 1 burst -n 700 -o 700 -t 60000 leader >"$work/leader"
	clients+=($!)
	until_true is 1 pending 700
	spawn 2 burst -n 500 -o 500 -t 60000 follower >"$work/follower"
	clients+=($!)
	until_true is 2 pending 500
	# The last batch leaves within 4 ms.
	sleep 0.1
	kill -CONT "${disks[@]}"
	wait "${clients[@]}"
	[ "$(cat "$work"/{leader,follower} | grep -c '^chosen')" -eq 1200 ]
	[ "$(counter 1 window)" -eq "$dropped" ]
}

run_tests \
	only_a_follower_that_waits_gets_votes \
	a_flow_gives_up_on_a_silent_member_and_starts_again \
	a_short_queue_is_not_overrun \
	only_the_lost_parts_of_a_value_are_sent_again \
	a_batch_that_does_not_fill_sets_a_timer \
	a_busy_follower_batches_its_proposals \
	a_leader_with_a_full_window_keeps_what_followers_propose
