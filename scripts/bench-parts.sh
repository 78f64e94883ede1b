# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What bench-latency and bench-load share: their options, and the systems that they compare with.
# Sourced, with the names of the parts in $all.
# shellcheck disable=SC2154

parts=() options=() divisor=1
while [ $# -gt 0 ]; do
	case $1 in
	--kernel)
		options+=("$1" "${2:?give a version}")
		shift
		;;
	--as-built) options+=("$1") ;;
	--smoke) divisor=20 ;;
	*)
		[[ " ${all[*]} " = *" $1 "* ]] || {
			echo "usage: $0 [--kernel VERSION] [--as-built] [--smoke] [PART...]" >&2
			echo "parts: ${all[*]}" >&2
			exit 64
		}
		parts+=("$1")
		;;
	esac
	shift
done
[ ${#parts[@]} -gt 0 ] || parts=("${all[@]}")

scripts/deps build test bench vm
if [[ ${parts[*]} = *etcd* ]]; then
	etcd=$(scripts/unpack trixie etcd-server etcd-client)/usr/bin/etcd
	options+=(--with "$etcd")
	"$etcd" --version | sed -n 1p
fi
if [[ ${parts[*]} = *corosync* ]]; then
	# Not installed, because that would start a service on this machine.
	root=$(scripts/unpack "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" corosync)
	share=$(mktemp -d)
	trap 'rm -rf "$share"' EXIT
	programs=("$root"/usr/sbin/corosync{,-cmapctl} "$root"/usr/lib/*/kronosnet/crypto_openssl.so)
	LD_LIBRARY_PATH=$root/usr/lib/x86_64-linux-gnu:$root/lib/x86_64-linux-gnu \
		ldd "${programs[@]}" | awk '$2 == "=>" && $1 !~ /^lib[cm]\.so/ { print $3 }' |
		sort -u | xargs cp -t "$share" "${programs[@]}"
	options+=(--share "$share")
	grep -w '^corosync' "$root/versions"
fi

# run_parts SCRIPT PROGRAM...
run_parts() {
	local program
	make -s "${@:2}" >&2
	for program in "${@:2}"; do
		options+=(--with "$program")
	done
	scripts/vm --virtual 0 --mem 3072 --timeout 3600 --targets all "${options[@]}" -- \
		env "BENCH_TOP=${BENCH_TOP-}" "$1" $divisor "${parts[@]}" ||
		echo "failed the guest ended with status $?"
}
