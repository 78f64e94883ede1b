#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The store as the threads of paxos-dlm use it: what a change says that was made,
# refused or lost, and that no watch misses anything, whatever becomes of the store
# on this host.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/counted.bash"

FILL=$(scaled 1500 600)	# more than the kernel holds
kv() { on "$1" paxosctl kv "$2" -t 60s "${@:3}"; }

# begin I: a thread of host I, which ask() speaks to.
begin() {
	coproc STORE { exec nsenter "--net=/run/netns/paxos-$1" storing 1; }
	ask timeout 20000
}
# ask COMMAND...: $answer is what it says.
ask() {
	echo "+ $*" >&2
	echo "$*" >&"${STORE[1]}"
	read -r answer <&"${STORE[0]}"
	echo "$answer" >&2
}
# asked PATTERN COMMAND...: the answer must match.
asked() {
	ask "${@:2}"
	[[ $answer =~ ^$1$ ]] || wrong "it should say '$1'"
}
mod() { echo "${answer#* }"; }

a_change_is_made_if_nobody_else_made_one() {
	local revision third
	need_module paxos_kv
	cluster up 3 --set LogSize=512 --set Window=128 --set SnapshotAfter=1M
	lead 1
	begin 2
	asked '1 [0-9]+' put a/x 0 one
	revision=$(mod)
	asked '0 .*' put a/x 0 two
	asked "a/x=one@$revision \." list a/
	asked '1 [0-9]+' put a/x "$revision" three
	third=$(mod)
	asked '0 .*' del a/x "$revision"
	kv 3 put a/y by-another
	asked "a/x=three@$third a/y=by-another@[0-9]+ \." list a/ quorum
}

news_come_once_and_only_of_what_is_watched() {
	begin 2
	asked '0 .*' watch a/
	asked quiet news 1000
	kv 1 put a/x news
	kv 1 put b/x 'no news'
	asked news news $((PATIENCE * 1000))
	asked quiet news 1000
	asked '0 .*' unwatch a/
	kv 1 put a/x news
	asked quiet news 1000
}

a_watch_outlasts_compaction() {
	begin 2
	asked '0 .*' watch a/
	kv 1 put a/x unseen
	kv 1 put a/x 'unseen, too'
	kv 1 put a/x last
	kv 1 compact "$(paxosctl_revision)"
	asked news news $((PATIENCE * 1000))
	kv 1 put a/x 'after it'
	asked news news $((PATIENCE * 1000))
	asked 'a/x=after it@.*' list a/ quorum
}
paxosctl_revision() {
	on 1 paxosctl -j kv status | sed -n 's/.*"revision":\([0-9]*\).*/\1/p'
}

without_a_quorum_it_says_what_is_certain() {
	begin 1
	asked '0 .*' watch a/
	asked '1 .*' put a/q 0 before
	cluster kill 2 3
	asked '0 .*' timeout 3000
	asked '(ENOLINK|ETIME): .*' put a/q "$(mod)" lost
	asked '(ENOLINK|ETIMEDOUT): .*' list a/ quorum
	asked 'a/q=before@.*' list a/q
	cluster start 2 3
	lead 1
	asked '0 .*' timeout 60000
	asked 'a/q=.*' list a/q quorum
	# Whether it was chosen or not: what it compared is known now.
	answer=${answer##*@}
	asked '1 .*' put a/q "${answer%% *}" after
	asked news news $((PATIENCE * 1000))
}

an_agent_may_be_started_again() {
	begin 1
	asked '0 .*' watch a/
	asked '1 .*' put a/r 0 before
	asked news news $((PATIENCE * 1000))
	cluster kill --agent 1
	asked '0 .*' timeout 1000
	asked '[A-Z]+: .*' put a/r "$(mod)" lost
	cluster start 1
	asked '0 .*' timeout 60000
	asked 'a/r=.*' list a/r quorum
	kv 2 put a/r after
	until_true hears
	asked 'a/r=after@.*' list a/r quorum
}
# News may have come before, without a reason.
hears() {
	ask news 1000
	ask list a/r quorum
	[[ $answer == a/r=after* ]]
}

a_store_that_is_loaded_anew_never_goes_back() {
	begin 1
	asked '0 .*' watch a/
	fill "$FILL" filler 1000
	asked '1 .*' put a/s 0 here
	until_true rmmod paxos_kv
	modprobe paxos_kv
	asked 'a/s=here@.*' list a/s
	kv 2 put a/s there
	asked news news $((PATIENCE * 1000))
	until_true shows a/s=there
}
shows() { ask list "${1%=*}" quorum && [[ $answer == "$1"* ]]; }

run_tests a_change_is_made_if_nobody_else_made_one \
	news_come_once_and_only_of_what_is_watched \
	a_watch_outlasts_compaction \
	without_a_quorum_it_says_what_is_certain \
	an_agent_may_be_started_again \
	a_store_that_is_loaded_anew_never_goes_back
