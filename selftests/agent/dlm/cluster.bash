# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Three virtual machines that share a disk: what `run`, `failover`, `bench` and `demo`
# have in common. The script that sources it sets name and kernel, as for machines.bash.

# shellcheck source-path=SCRIPTDIR source=../../cluster/crash/machines.bash
. "${BASH_SOURCE[0]%/*}/../../cluster/crash/machines.bash"
export TZ=UTC	# as the guests have it

LEASE=9		# seconds, of dlm.conf; and further lines of it
lines=()
links=1		# how many networks connect the hosts

# What hosts and disk have said.
if [ -n "${KEEP-}" ]; then
	trap 'cp --sparse=always "$work"/{err,out,req,fsck}* "$KEEP" 2>/dev/null || true; end' EXIT
fi

# share FILE...: the shared disk; each FILE is a partition. It has a log of all that
# hosts read and write, with times of this machine's clock.
share() {
	nbdkit -f -U "$work/shared" --filter=log partitioning "$@" \
		logfile="$work/requests" >"$work/nbdkit" 2>&1 &
	disk[shared]=$!
	until [ -e "$work/shared" ]; do
		kill -0 "${disk[shared]}"
		sleep 0.05
	done
}

# share_scsi FILE: a shared disk without partitions, which has SCSI-3 reservations. One
# more virtual machine offers it, on a port of 127.0.0.1.
share_scsi() {
	local port=$((20000 + RANDOM % 10000)) target=iqn.2026-01.paxos:shared
	while [ -n "$(ss -Hltn "sport = :$port")" ]; do
		port=$((port + 1))
	done
	"$top/scripts/vm" --as-built --kernel "$kernel" --cpus 1 --mem 1024 \
		--system "$work/system" --disk "$1" --forward "$port:3260" \
		--timeout 3600 -- selftests/agent/dlm/target $target \
		>"$work/target" 2>"$work/target-said" </dev/null &
	disk[scsi]=$!
	until grep -qs serves "$work/target"; do
		kill -0 "${disk[scsi]}" || return
		sleep 0.2
	done
	scsi=iscsi://127.0.0.1:$port/$target/1
}
scsi=''

# make_gfs2 NAME, make_ocfs2 NAME: a file system for three hosts.
make_gfs2() {
	truncate -s 256M "$work/$1"
	mkfs.gfs2 -q -O -p lock_dlm -t "test:$1" -j 3 -J 8 "$work/$1" >"$work/mkfs"
}
make_ocfs2() {
	truncate -s 128M "$work/$1"
	mkfs.ocfs2 -q -F --cluster-stack=pcmk --cluster-name=test -N 3 -J size=4M \
		"$work/$1" >"$work/mkfs" 2>&1 </dev/null
}

power_on() {
	local i peer
	for i; do
		[ -e "$work/disk-$i" ] || format "$i"
		more=(--shared "${scsi:-nbd+unix:///host$i?socket=$work/shared}"
			--watchdog --monitor "$work/monitor-$i")
		for peer in 1 2 3; do
			[ "$links" -eq 1 ] || [ "$peer" -eq "$i" ] ||
				more+=(--wire "$work/second-$i-$peer:$work/second-$peer-$i")
		done
		boot "$i" "$work/disk-$i" "LINKS=$links" "BENCH=${BENCH-}" selftests/agent/dlm/host \
			"$i" "$MAILBOX" "${orders[$i]}" $LEASE "${lines[@]}"
	done
}

# says I WORD...: host I has said this line in its life.
says() { grep -qsxF "${*:2}" "$(out_of "$1")"; }

# all_say "I..." WORD...
all_say() {
	local i
	for i in $1; do
		until_true says "$i" "${@:2}" || return
	done
}

# each "I..." COMMAND...: all of them do it at once.
each() {
	local i
	for i in $1; do
		order "$i" "${@:2}"
	done
	for i in $1; do
		until_true has_done "$i" || return
	done
}

# answers I WORDS COMMAND...: what it says has these words.
answers() {
	ordered "$1" try "${@:3}" &&
		lines_of "$(out_of "$1")" | awk '
			$1 == "tries" { said = "" }
			$1 == "said" { said = said $0 "\n" }
			END { printf "%s", said }' >"$work/answer" &&
		{ [ -z "$2" ] || grep -q "$2" "$work/answer"; }
}

# synced DIRECTORY: files below it that a host was told are on the disk.
synced() { lines_of "$work"/out-* | sed -n "s|^synced \($1/\)|\1|p" | sort; }
has_synced() { [ "$(synced "$1" | wc -l)" -ge "$2" ]; }

# goes_on DIRECTORY: something more is written there.
goes_on() { until_true has_synced "$1" $(($(synced "$1" | wc -l) + 3)); }

files_read() { grep -c '^has ' "$(out_of "$1")" || true; }

# shows I PARTITION: host I sees each file that must be there, with what is in it.
shows() {
	local progress=(files_read "$1")	# thousands of them take minutes
	synced "/srv/$2" >"$work/synced"
	ordered "$1" show "$2" || return
	lines_of "$(out_of "$1")" | awk -v start="shows $2" '
		$0 == start { n = 0 }
		$1 == "has" { has[n++] = $2 }
		END { while (n--) print has[n] }' | sort >"$work/has"
	comm -23 "$work/synced" "$work/has" >"$work/lost"
	sed "s/^/# host $1 does not see /" "$work/lost" | head
	[ ! -s "$work/lost" ]
}

# is_clean NAME: its file system needs no repair, with nobody using it, but for what a power
# cut leaves by itself: at most one file that was about to be made, for each life of a host.
is_clean() {
	local i lives=0
	for i in "${!life[@]}"; do
		lives=$((lives + life[$i]))
	done
	fsck.gfs2 -n -q "$work/$1" >"$work/fsck" 2>&1 || [ $? -eq 4 ] || return
	! awk -v most=$lives -f "$top/selftests/agent/dlm/fsck.awk" "$work/fsck" |
		sed 's/^/# fsck.gfs2: /' | grep .
}

withdrawn=''

# What the kernel says of a withdrawal.
forgives() {
	[ "$withdrawn" = "$1-${life[$1]}" ] && [ "$2" -eq 70 ] &&
		! grep '^  ! ' "$work/err-$1-${life[$1]}" | grep -qv 'Call Trace:'
}

# must COMMAND...: it works, or all that follows is void.
must() {
	if ! "$@" || [ $failures -gt 0 ]; then
		echo "$name: failed: $*" >&2
		exit 1
	fi
}

now() { date '+%F %T.%6N'; }

# has_written I: host I has written the block at $locked several times since $from.
has_written() {
	awk -v name="host$1" -v from="$from" -v offset="offset=$locked" '
		$4 == "Connect" { host[$3] = $5; gsub(/export=|"/, "", host[$3]) }
		$4 == "Write" && $6 == offset && host[$3] == name && $1 " " $2 > from { n++ }
		END { exit n < 3 }' "$work/requests"
}

# beats I FILE: host I writes the same block of it, and nobody else does. FILE is in the
# first partition.
beats() {
	ordered "$1" start_files beat "$2" && all_say "$1" beats "$2" || return
	printf -v locked %#x $(((1 << 20) + $(last_of "$1" offset)))
	from=$(now) cut=''
	until_true has_written "$1"
}

# cut_off I: after `beats`.
cut_off() { ordered "$1" unplug && cut=$(now); }

# order_of I: after `beats`, the three times of requests.awk.
order_of() {
	awk -v victim="host$1" -v locked="$locked" -v from="$from" -v cut="$cut" \
		-f "$top/selftests/agent/dlm/requests.awk" "$work/requests"
}

# Host I was switched off by its own watchdog or kernel.
has_ended() { ! kill -0 "${machine[$1]}" 2>"$work/kill"; }
until_ended() {
	local end=$((SECONDS + PATIENCE))
	until has_ended "$1"; do
		[ $SECONDS -lt $end ] || {
			wrong "host $1 was not reset" "$1"
			return 1
		}
		sleep 0.1
	done
	has_died "$1"
}
