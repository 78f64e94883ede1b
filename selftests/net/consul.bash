# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# lib.sh's
#
# Questions to the paxos-consul of host I, on its default ports.

# answers I STATUS PATTERN METHOD PATH [FILE]: the answer, with its head, is in $work/answer.
answers() {
	local status
	on "$1" http 8500 "$4" "/v1/$5" "${@:6}" >"$work/answer" &&
		read -r _ status _ <"$work/answer" && [ "$status" = "$2" ] &&
		grep -Eq -- "$3" "$work/answer" && return
	wrong "expected $2 and '$3': $(head -c 1000 "$work/answer")"
}

# shows I PATH PATTERN
shows() { answers "$1" 200 "$3" GET "$2"; }

# puts I PATH BODY [PATTERN]
puts() { printf %s "$3" >"$work/body" && answers "$1" 200 "${4-}" PUT "$2" "$work/body"; }

# resolves I NAME HOST...: NAME.consul has the addresses of these hosts, and no others.
resolves() {
	local found
	found=$(on "$1" busybox nslookup -type=a "$2.consul" 127.0.0.1:8600 |
		awk '/^Name:/ { getline; sub(/^10\.77\.0\./, "", $2); print $2 }' | sort) || return
	[ "${found//$'\n'/ }" = "${*:3}" ] || wrong "$2 is on: ${found//$'\n'/ }"
}
