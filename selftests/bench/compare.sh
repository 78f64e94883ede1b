# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What the comparisons with etcd, ZooKeeper and Consul share. Sourced, in the guest.

# In use, without what can be dropped and the free pages of each processor: KiB.
memory() {
	awk '/^Mem(Total|Free):/ { sum += $1 == "MemTotal:" ? $2 : -$2 }
		/^(Buffers|Cached|SReclaimable):/ { sum -= $2 }
		/^Shmem:/ { sum += $2 }
		$1 == "count:" { sum -= 4 * $2 }
		END { print sum }' /proc/meminfo /proc/zoneinfo
}

# rollup FIELD PID...: the sum over these processes, in KiB.
rollup() {
	local pid
	for pid in "${@:2}"; do
		cat "/proc/$pid/smaps_rollup"
	done | awk -v field="$1:" '$1 == field { sum += $2 } END { print sum }'
}

say() { echo "${0##*/}: $SECONDS s: $*" >&2; }

# all_sync WHO COMMAND...: it makes 100 writes, one at a time. Every member must sync them.
all_sync() {
	local before
	before=$(syncs)
	"${@:2}" >/run/load
	[ $(($(syncs) - before)) -ge 250 ] || {
		say "$1: not every member syncs a write"
		exit 1
	}
}

# record WHO ROW FIGURES: one run. ROW is "OPERATION CLIENTS", and FIGURES are the client's.
rows=()
record() {
	[[ $1 != paxos || -e /run/$1-${2/ /-} ]] || rows+=("$2")
	echo "$3" >>"/run/$1-${2/ /-}"
}

# median WHO ROW FIELD
median() {
	awk -v n="$3" '{ v[NR] = $n } END { asort(v); print v[int(NR / 2) + 1] }' \
		"/run/$1-${2/ /-}"
}

# spread OTHER ROW
spread() {
	awk 'NR == FNR { ours[FNR] = $3; next } { print ours[FNR] / $3 }' \
		"/run/paxos-${2/ /-}" "/run/$1-${2/ /-}" | sort -g | sed -n '1p; $p' | xargs
}

# print_rows OTHER: the medians over the runs, and the extreme ratios of a pair of runs:
#	OPERATION CLIENTS P50-NS OTHER'S P99-NS OTHER'S PER-SECOND OTHER'S LOWEST HIGHEST
print_rows() {
	local row line field
	for row in "${rows[@]}"; do
		line=$row
		for field in 1 2 3; do
			line+=" $(median paxos "$row" $field) $(median "$1" "$row" $field)"
		done
		echo "$line $(spread "$1" "$row")"
	done
}
