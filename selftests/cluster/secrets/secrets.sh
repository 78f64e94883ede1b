#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Plant a secret wherever users can put one, then search all that another user or a support
# bundle can see. Each secret is $MARK-PLACE. Root must find each, so no plant can be missing.
#
# Two hosts run every daemon, without the protection of its unit and with a umask of 0. They
# log to this machine's systemd-journald, which takes a process's unit from its cgroup.

# shellcheck source-path=SCRIPTDIR source=../../agent/dlm/fence/hosts.bash
. "${BASH_SOURCE[0]%/*}/../../agent/dlm/fence/hosts.bash"
# shellcheck source-path=SCRIPTDIR source=plants.bash
. "${BASH_SOURCE[0]%/*}/plants.bash"

MARK=$(od -An -N6 -tx1 /dev/urandom | tr -d ' ')
SEEN=$work/seen
PATH+=:${BASH_SOURCE[0]%/*}/../../net
UNITS=/sys/fs/cgroup/system.slice
METRICS=/var/lib/metrics
stranger=(setpriv --reuid 1000 --regid 1000 --clear-groups --inh-caps=-all --bounding-set=-all)

# unit NAME I COMMAND...: start it on host I as NAME.service. It outlasts the test.
unit() {
	(
		enter_unit "$1"
		umask 0
		PASSWORD=$MARK-environment spawn "$2" systemd-cat -t "${TAG:-$3}" "${@:3}"
	)
}
enter_unit() { mkdir -p "$UNITS/$1.service" && echo $BASHPID >"$UNITS/$1.service/cgroup.procs"; }
stop_units() {
	echo 1 >$UNITS/cgroup.kill
	until_true let_go_of_users paxos 2>/dev/null
}
autopsy() { journalctl -n 20 -o cat >"$work/autopsy" 2>&1; }
# journal_has UNIT TEXT
journal_has() { journalctl -u "$1" -o cat >"$work/journal" && grep -F -- "$2" "$work/journal" >&2; }
# planted PLACE COMMAND...: root sees that secret in the output.
planted() { "${@:2}" >"$work/planted" && grep -aq -- "$MARK-$1" "$work/planted"; }
# also_secret TEXT: it cannot carry the mark.
also_secret() { [ ${#1} -ge 12 ] && echo "$1" >>"$work/patterns"; }
# has_no_secret FILE...
has_no_secret() { not grep -raiF -f "$work/patterns" "$@" >&2; }

# The mark as it is, in hexadecimal, and in base64 at each of the three offsets.
encodings() {
	local shift
	echo "$MARK"
	printf %s "$MARK" | od -An -tx1 | tr -d ' '
	for shift in 0 1 2; do
		printf %s "${MARK:shift:9}" | base64
	done
}

the_search_finds_a_secret_in_any_encoding() {
	local before
	encodings >"$work/patterns"
	for before in '' a ab; do
		echo "$before$MARK-x" | base64 >"$work/sample"
		not has_no_secret "$work/sample"
	done
	echo "$MARK" | od -An -tx1 | tr -d ' ' >"$work/sample"
	not has_no_secret "$work/sample"
	echo harmless >"$work/sample"
	has_no_secret "$work/sample"
}

the_journal_runs() {
	need systemd-journald systemd-cat journalctl openssl
	need_module paxos_kv
	cluster up 2 --no-agents
	mkdir "$SEEN"
	mkdir -m 755 /etc/paxos $METRICS /run/systemd /run/log
	chmod 755 /var/lib
	echo 'stranger:x:1000:1000::/:/bin/false' >>/etc/passwd
	od -An -N16 -tx1 /dev/urandom | tr -d ' ' >/etc/machine-id
	mount -t cgroup2 none /sys/fs/cgroup
	(systemd-journald &>"$work/journald" &)
	until_true [ -S /run/systemd/journal/stdout ]
	undo stop_units
	(enter_unit watch && spawn 2 "${stranger[@]}" paxosctl watch &>"$SEEN/events")
	(enter_unit watch && spawn 1 "${stranger[@]}" paxosctl -j watch &>"$SEEN/events.json")
}

root_finds_those_that_only_files_hold() {
	local place
	for place in comment sasl keytab token read-token service-token header body; do
		planted $place grep -rah '' /etc/paxos
	done
	not has_no_secret /run/paxosd
	planted value grep -rah -- -value /var/lib/paxos-2
}

# printed_privately FILE COMMAND...
printed_privately() {
	(umask 0 && "${@:2}" >"$1")
	[ -s "$1" ]
	[ "$(stat -c %a "$1")" = 600 ] || wrong "others can read $1"
}

what_prints_a_secret_makes_its_file_private() {
	printed_privately /run/config paxosd config 10.77.0.1
	printed_privately /run/key paxosctl genkey
	printed_privately /run/key.json paxosctl -j genkey
	printed_privately /run/snapshot on 1 paxosctl snapshot save -
	planted value cat /run/snapshot
}

and_prints_none_into_a_file_that_stays_readable() {
	: >"$work/foreign"
	chmod 666 "$work/foreign"
	refused 1 'other users can read' redirected "${stranger[@]}" paxosd config 10.77.0.1
	refused 1 'other users can read' redirected "${stranger[@]}" paxosctl genkey
	[ ! -s "$work/foreign" ]
}
redirected() { "$@" >"$work/foreign"; }

# try WORDS...: each is a command line, which is cut short if it waits.
try() {
	local words
	for words in "$@" "${@/#/-j }"; do
		echo "+ $words"
		# shellcheck disable=SC2086	# words
		timeout 1 paxosctl $words </dev/null
	done
}

# All that is planted is called app.
try_every_command() {
	local command
	paxosctl help --all | sed -nE 's/^  ([a-z][a-z-]+( [a-z]+\b)?).*/\1/p' |
		while read -r command; do
			try "$command"{,\ app}
		done
	try {lock,elect}' app --show' 'kv lease list' 'kv get --prefix a' 'health --bundle -'
}

no_command_shows_one_to_another_user() {
	on 1 "${stranger[@]}" bash -c "$(declare -f try try_every_command); try_every_command" \
		2>&1 | cat >"$SEEN/commands" || true
	on 2 "${stranger[@]}" paxosctl status &>"$SEEN/status" || true
	grep -ax '+ -j group del app' "$SEEN/commands"
	grep -a '"leader":[12]' "$SEEN/commands"
	grep 'the check fails' "$SEEN/status"
	has_no_secret "$SEEN"/{commands,status}
}

no_event_carries_one() {
	grep -q 'leader' "$SEEN/events"
	grep -q 'leader' "$SEEN/events.json"
	has_no_secret "$SEEN"/events*
}

# word WORD: ZooKeeper's answer on host 1.
# shellcheck disable=SC2016	# for that shell
word() { on 1 bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181 && echo "$0" >&3 && cat <&3' "$1"; }

no_gateway_shows_one_without_a_login() {
	local path
	{
		for path in 2379/{health,version,metrics,debug/vars} {2381,7000,9107}/metrics \
			8500/v1/{kv/app,agent/{self,checks,services,metrics}} \
			8510/v1/{acl/{tokens,token/self},agent/self}; do
			on 1 http "${path%%/*}" GET "/${path#*/}"
		done
		request 1 2379 POST /v3/kv/range '{"key": "YXBw"}'
		request 1 2379 POST /v3/auth/user/list '{}'
		for path in conf cons dump envi isro mntr ruok srvr stat wchc wchp wchs; do
			word $path
		done
		for path in agent/{self,checks,services,service/app,metrics,health/service/name/app} \
			catalog/{services,service/{app,url,registered}} \
			health/{state/any,service/{app,url,registered},checks/app}; do
			on 2 http 8500 GET "/v1/$path"
		done
	} >"$SEEN/gateways"
	for path in etcd_server_has_leader zk_version '"CheckID"'; do
		grep -aq "$path" "$SEEN/gateways"
	done
	has_no_secret "$SEEN/gateways"
}

# Names count, too.
read_every_file() {
	local -a places=(/etc /run /tmp /var /dev/shm /sys/module/paxos* /sys/fs/cgroup /sys/kernel/debug)
	find "${places[@]}" -printf '%p %l\n'
	find "${places[@]}" -type f -readable ! -name 'cgroup.*' -exec cat {} +
	cat /proc/[0-9]*/{cmdline,environ,comm} /proc/[0-9]*/net/unix /proc/{locks,keys}
	dmesg
	journalctl
}

no_readable_file_or_process_has_one() {
	local text
	"${stranger[@]}" bash -c "$(declare -f read_every_file); read_every_file" 2>&1 |
		tr '\0' '\n' >"$SEEN/files" || true
	# Some distributions let everybody read this.
	dmesg >>"$SEEN/files"
	for text in paxos_{dlm,etcd,zookeeper,consul}_ /etc/paxos/app.failover; do
		grep -aq "$text" "$SEEN/files"
	done
	grep -aqx /bin/sh "$SEEN/check"
	grep -aq paxos-dlm "$SEEN/fence"
	has_no_secret "$SEEN"/{files,check,fence}
}

the_bundle_has_none() {
	local text
	printed_privately /run/bundle on 1 paxosctl health --bundle - -t 60s
	tar -C "$SEEN" -xf /run/bundle
	for text in paxos{d,-{dlm,failover,etcd,zookeeper,consul}}'\[' 'the check fails' FenceCommand; do
		grep -q "$text" "$SEEN/paxos-bundle/journal.txt"
	done
	grep -q '^FenceOption' "$SEEN/paxos-bundle/configurations.txt"
	has_no_secret "$SEEN/paxos-bundle"
}

run_tests \
	the_search_finds_a_secret_in_any_encoding \
	the_journal_runs \
	secrets_are_in_the_agents_files \
	secrets_are_in_the_store \
	secrets_are_in_commands_under_a_lock \
	secrets_are_in_the_gateways \
	secrets_are_in_urls \
	secrets_are_in_a_fence_command \
	secrets_are_in_a_check \
	secrets_are_in_lines_with_mistakes \
	secrets_are_in_the_arguments_of_a_migration \
	root_finds_those_that_only_files_hold \
	no_command_shows_one_to_another_user \
	no_gateway_shows_one_without_a_login \
	what_prints_a_secret_makes_its_file_private \
	and_prints_none_into_a_file_that_stays_readable \
	the_bundle_has_none \
	no_event_carries_one \
	no_readable_file_or_process_has_one
