# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# lib.sh's and hosts.bash's
#
# What an administrator does, as agent/docs/operate.md says. Faults make commands fail, so
# each is repeated until it succeeds. Then its result is checked.

BACKUP=/var/backups/paxos.snapshot

id_of() { sed -n 's/^Self = //p' "$(conf_of "$1")"; }
next_host() { echo $(($1 % ${#HOSTS[@]} + 1)); }
operates() { note operates "${FUNCNAME[1]}"; }

# late_start I: the host has been off since the cluster was founded.
late_start() {
	operates
	boot "$1"
	until_true decides "$1"
}

# trim I: write until every member has deleted the part of its log that it has now.
trim() {
	local slot seen i
	operates
	until_true read_state "$1" commit
	slot=$seen
	for i in "${HOSTS[@]}"; do
		until_true writes_past "$1" "$i" "$slot"
	done
}
writes_past() {
	local seen
	read_state "$2" log_first && [ "$seen" -gt "$3" ] && return
	quietly_on "$1" burst -n 64 -o 8 -l 30000 -t 2000 trim >"$work/trim"
	return 1
}

# backup I: chaos.sh restores it at the end.
backup() {
	operates
	until_true on "$1" paxosctl kv put backup 'written before'
	until_true holds "$1" backup 'written before'
	until_true shell "$1" "paxosctl snapshot save $BACKUP"
	shell "$1" "paxosctl snapshot show $BACKUP"
}

# change_key I...: the three rounds of `paxosctl keys`, over the hosts in this order.
change_key() {
	local old new
	old=$(sed -n 's/^Key = //p' "$(conf_of "$1")")
	new=$(paxosctl genkey)
	operates
	set_keys "Key = $old\nOtherKey = $new" "$@"
	set_keys "Key = $new\nOtherKey = $old" "$@"
	set_keys "Key = $new" "$@"
}
set_keys() {
	local i before
	for i in "${@:2}"; do
		sed -i -e '/^OtherKey = /d' -e "s|^Key = .*|$1|" "$(conf_of "$i")"
		before=$(reloads "$i")
		until_true reloaded "$i" "$before"
	done
}
reloads() { grep -c 'was read again' "$kept/paxosd-$1.log" || true; }
# Like systemd, send SIGHUP only to an agent that is ready.
reloaded() {
	local pid
	[ "$(reloads "$1")" -eq "$2" ] || return 0
	if pid=$(<"$work/paxosd-$1.pid") && quietly_on "$1" paxosctl detector >&2 &&
		kill -HUP "$pid"; then
		nap 300
	fi
	tail -n 1 "$kept/paxosd-$1.log" >&2
	return 1
}

add_address() { ip -n "paxos-$1" address add "$2/24" dev eth0; }
# keep_address I ADDRESS: the host loses its former one.
keep_address() {
	ip -n "paxos-$1" address del "$(address "$1")/24" dev eth0
	echo "$2" >"$work/address-$1"
}

# new_address I ADDRESS: while the host runs, as with DHCP.
new_address() {
	local i old
	old=$(address "$1")
	operates
	add_address "$1" "$2"
	for i in "${HOSTS[@]}"; do
		sed -i "s/^Address = $old:/Address = $2:/" "$(conf_of "$i")"
	done
	nap 1000	# for an agent that has just read the former file
	keep_address "$1" "$2"
	i=$(next_host "$1")
	until_true on "$i" paxosctl member move "$(id_of "$1")" "$2"
	until_true lists "$i" " $2:7400 "
	# Until they are restarted, the agents would refuse to reload their files.
	for i in "${HOSTS[@]}"; do
		until_true killed "$i" paxosd
		until_true quietly_on "$i" paxosctl detector >/dev/null
	done
}
lists() { [[ $(quietly_on "$1" paxosctl member list) == *"$2"* ]]; }

# reinstall I: the host loses its disk, and returns with the same file.
reinstall() {
	power_off_hosts "$1"
	erase_disk "$1"
	note loses host "$1"
	operates
	nap 2000
	plug "$1" up
	until_true shell "$1" "paxosd setup $CONF"
	boot "$1"
	until_true is "$1" voters ${#HOSTS[@]}
	until_true is "$1" wait none
}

# replace I [ADDRESS]: the host is lost with its disk. A new one takes its place.
replace() {
	local old new=$((10 + $1)) other file
	old=$(id_of "$1") other=$(next_host "$1") file=$(conf_of "$1")
	power_off_hosts "$1"
	erase_disk "$1"
	note loses host "$1"
	operates
	nap 2000
	sed "s/^Self = .*/Self = $new/" "$(conf_of "$other")" >"$file"
	if [ $# -eq 1 ]; then
		sed -i "/^\[Member\]/,\$s/^Id = $old\$/Id = $new/" "$file"
	else
		add_address "$1" "$2"
		keep_address "$1" "$2"
		printf '\n[Member]\nId = %s\nAddress = %s:7400\n' "$new" "$2" >>"$file"
	fi
	plug "$1" up
	until_true on "$other" paxosctl member remove "$old"
	until_true shell "$1" "paxosd setup $CONF"
	boot "$1"
	until_true is "$1" self "$new"
	until_true is "$1" voters ${#HOSTS[@]}
}
