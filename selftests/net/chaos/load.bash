# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# lib.sh's
#
# Load that nobody records. It drives the cluster to its limits.

# ballast I: overwrite a key with a quarter of the store's limit, so that history has to
# be compacted. The step cannot end before this host has made that much progress.
ballast() {
	local n
	for ((n = 0; n < 32; n++)); do
		until_true put_ballast "$1"
		nap 200
	done
}
put_ballast() { printf '%32000s' '' | quietly_on "$1" paxosctl kv put -t 10s ballast -; }

# flood MS I: as many small values at once as the window takes.
flood() {
	local end=$((SECONDS + $1 / 1000))
	until [ $SECONDS -ge $end ] && grep -qs ^chosen "$work/flood"; do
		[ $SECONDS -lt $((end + PATIENCE)) ] || wrong 'no value of the flood was chosen'
		quietly_on "$2" burst -n 800 -o 800 -l 300 -t 2000 flood >>"$work/flood" || true
		nap 1000
	done
}
