# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What tests with three virtual machines share in the guest: its wires and its
# configuration. The script that sources it sets self (1 to 3) and state; CLUSTER and
# KEY come from its environment.

# shellcheck source=selftests/lib/selftest.bash
. "${BASH_SOURCE[0]%/*}/../../lib/selftest.bash"

# A guest waits for ever, and shows all errors: `run` has the time-outs.
until_true() { retry $((1 << 40)) "$@"; }

# The same on both wires of a host.
address() { echo "10.77.0.$1"; }

# A wire to each of the others, in their order.
plug_in() {
	local other wire=0
	modprobe virtio_net
	for other in 1 2 3; do
		[ "$other" -ne "${self:?}" ] || continue
		ip address add "$(address "$self")" peer "$(address "$other")" \
			dev "eth$wire"
		ip link set "eth$wire" up
		wire=$((wire + 1))
	done
}

# configure [LINE...]: print a file with these lines in [Group]. Without any, every release
# accepts it, and the kernel holds a test's whole log.
WHOLE_LOG=('LogSize = 65536' 'Memory = 128M')
configure() {
	local member
	[ $# -gt 0 ] || set -- "${WHOLE_LOG[@]}"
	printf '%s\n' '[Group]' 'Id = 1' "Cluster = $CLUSTER" "Key = $KEY" \
		"Self = $self" "StateDirectory = ${state:?}" "$@"
	for member in 1 2 3; do
		printf '%s\n' '[Member]' "Id = $member" \
			"Address = $(address "$member"):7400"
	done
}

# Its commit, once it runs.
commit() {
	local json
	# Without a quorum it returns 2, and prints all the same.
	json=$(paxosctl -j status 1 2>/run/status) || [ $? -eq 2 ] || return
	[[ $json == *'"state":"running"'* && $json =~ \"commit\":([0-9]+) ]] ||
		return
	echo "${BASH_REMATCH[1]}"
}

# obey MAILBOX [LAST]: do what `order` of machines.bash says, after order LAST. MAILBOX
# is the block of the disk in which the next one will be: its number and the words of a
# command, which may be a function.
obey() {
	local last=${2-0} number order
	while read -r number order < <(build/crash/await_order "$PAXOS_DISK" "$1" "$last"); do
		last=$number
		printf '%(%F %T)T + %s\n' -1 "$order" >&2
		# shellcheck disable=SC2086
		$order
		echo "did $number"
	done
	return 1
}
