# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# lib.sh's and hosts.bash's
#
# Plays a schedule. The actions of a step run at the same time, each after its delay,
# and the next step begins when all have returned.

# note WORD...: a line of the timeline, after the seconds since the guest booted.
note() {
	local now
	read -r now _ </proc/uptime
	echo "$now $*" >>"$kept/timeline"
}

# act MS ACTION ARGUMENT...
act() {
	nap "$1"
	note begins "${@:2}"
	"${@:2}"
	note ends "${@:2}"
}

# play_step FILE STEP: sets $broken if an action fails.
play_step() {
	local step ms action pid
	local -a arguments
	local -A logs=()
	note step "$2"
	while read -r -u 3 step ms action; do
		[ "$step" = "$2" ] || continue
		read -ra arguments <<<"$action"
		if [ "${arguments[0]}" = clients ]; then
			clients "${arguments[@]:1}"
			watchers "${arguments[1]}"
			continue
		fi
		act "$ms" "${arguments[@]}" >"$kept/step-$step-${action// /-}" 2>&1 &
		logs[$!]=$kept/step-$step-${action// /-}
	done 3<"$1"
	for pid in "${!logs[@]}"; do
		wait "$pid" && continue
		say "${logs[$pid]##*/} failed:"
		tail -n 15 "${logs[$pid]}" >&2
		broken=1
	done
}

play() {
	local step broken=
	local -a steps
	mapfile -t steps < <(awk '$1 + 0 > 0 && !seen[$1]++ { print $1 }' "$1")
	for step in "${steps[@]}"; do
		play_step "$1" "$step"
		[ -z "$broken" ] || break
	done
	stop_clients
	stop_watchers
	[ -z "$broken" ]
}
