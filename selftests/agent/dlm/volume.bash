# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# An ext4 volume behind dm-paxos, in the last partition of the shared disk. One host has
# it mounted at /srv/volume, and the others wait for it. Builds on cluster.bash.

: "${top:?}" "${work:?}"
volume=''	# the number of that partition
holder=''	# the host that has mounted it last
holders=()	# all that did, in order

# share_with_volume [FILE...]: like `share`. Each FILE is a whole number of MiB.
share_with_volume() {
	local file
	volume=$(($# + 1))
	volume_start=$((1 << 20))
	for file; do
		volume_start=$((volume_start + $(stat -c %s "$file")))
	done
	mke2fs -q -t ext4 -b 4096 -N 32768 -J size=8 -E lazy_itable_init=0 \
		"$work/volume" 256M >"$work/mkfs"
	share "$@" "$work/volume"
}

standbys() { tr -d "$holder" <<<'1 2 3' | xargs; }
# If it only opens the volume again, its tenure goes on.
now_holds() {
	[ "$1-${life[$1]?}" = "${tenure-}" ] || holders+=("host$1")
	holder=$1 tenure=$1-${life[$1]}
}

# opens_volume I: the others are refused with its name, and then wait.
opens_volume() {
	local others
	ordered "$1" open_volume "$volume" || return
	now_holds "$1"
	others=$(standbys)
	answers "${others% *}" "host$1" open_volume "$volume" &&
		[ "$(last_of "${others% *}" status)" != 0 ] &&
		each "$others" stand_by "$volume"
}

# uses_volume DIRECTORY [FILES]: the holder has synced so many there, and goes on.
uses_volume() {
	ordered "$holder" work volume "$1" &&
		until_true has_synced "/srv/volume/$1" "${2-3}"
}

a_standby_has_mounted() {
	local i
	for i in $(standbys); do
		case $(last_of "$i" volume) in
		mounted) now_holds "$i" && return ;;
		missed) wrong "host $i could not take the volume" "$i" ;;
		esac
	done
	false
}

# The disk has served the holders one after the other, and nobody else.
writes_did_not_interleave() {
	awk -v start="$volume_start" -v holders="${holders[*]}" \
		-f "$top/selftests/agent/dlm/tenures.awk" "$work/requests" >"$work/tenures" ||
		{ cat "$work/tenures" && false; }
}

# A standby takes over, and finds every file that any holder has synced. $gap is how many
# seconds passed between the last write of the old holder and the first of the new one.
volume_fails_over() {
	local old=$holder
	until_true a_standby_has_mounted && shows "$holder" volume &&
		writes_did_not_interleave || return
	read -r _ gap < <(tail -n 1 "$work/tenures")
	say "the volume went from host $old to host $holder, $gap s after the last write;" \
		"$(wc -l <"$work/synced") synced files are intact"
}

volume_is_closed() {
	local i
	for i in $(standbys); do
		[ "$(last_of "$i" volume)" != awaited ] || ! runs "$i" ||
			ordered "$i" stand_down || return
	done
	ordered "$holder" close_volume
}

volume_is_clean() {
	writes_did_not_interleave || return
	e2fsck -fn "$work/volume" >"$work/fsck-volume" 2>&1 &&
		! grep -q '? no$' "$work/fsck-volume" && return
	sed 's/^/# /' "$work/fsck-volume"
	false
}
