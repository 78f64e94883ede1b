# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What `run` and `storage` share on this machine: the packages in $share, their
# installation, and the sum. The script that sources it sets as_built and release.

scripts/deps vm debian
work=$(mktemp -d "${TMPDIR:-/tmp}/paxos-debian.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

# A later release of a package: the same files with a higher version.
later() {
	local package=$1 to=$2
	rm -rf "$work/package"
	dpkg-deb --raw-extract "$package" "$work/package"
	sed -i 's/^Version: .*/&+later/' "$work/package/DEBIAN/control"
	dpkg-deb --root-owner-group --build "$work/package" "$to" >"$work/built"
}

share=$work/share
mkdir -p "$share"/{selftests/{cluster,net},packages/later,build/deb}
cp README.md "$share"
cp -r selftests/cluster/debian "$share/selftests/cluster"
cp selftests/net/lib.sh "$share/selftests/net"
cp -r selftests/lib "$share/selftests"
install -D scripts/cluster "$share/scripts/cluster"

# `make deb` on a fresh system of this release, since each has its own libraries. The tests
# share the result until a file outside selftests changes.
copy_fresh_packages() (
	local -A codenames=([12]=bookworm [13]=trixie)
	local kept=build/packages-${release?} source
	[ -e .git ] || exec scripts/deb --in "${codenames[$release]}" --to "$share/build/deb"
	source=$({ git ls-files -s ':!selftests' && git diff --binary -- ':!selftests'; } | sha256sum)
	source=${source:0:16}
	mkdir -p build
	exec 9>"$kept.lock"
	flock 9
	if [ ! -d "$kept/$source" ]; then
		rm -rf "$kept"
		scripts/deb --in "${codenames[$release]}" --to "$kept/new" 9>&-
		mv "$kept/new" "$kept/$source"
	fi
	cp "$kept/$source"/*.deb "$share/build/deb"
)

make_packages() {
	local package
	if [ -n "${as_built?}" ]; then
		cp build/deb/*.deb "$share/build/deb"
	else
		copy_fresh_packages
	fi
	for package in "$share"/build/deb/paxos{,-dkms}_*.deb; do
		cp "$package" "$share/packages"
		later "$package" "$share/packages/later"
	done
}

# step WHAT COMMAND...: it prints what it tests.
step() {
	local what="Debian ${release?}: $1" status=0
	shift
	SECONDS=0
	"$@" 2>&1 | tee "$work/out" || status=$?
	# Without a test that failed, it was the machine.
	[ "$status" -eq 0 ] || grep -q '^not ok' "$work/out" ||
		echo "not ok 0 $what: ended with status $status" | tee -a "$work/out"
	cat "$work/out" >>"$work/all"
	echo "# $what: $SECONDS s"
}

# built NAME FILE...: install packages for which dkms compiles. That takes ten minutes
# where the processor is emulated. So the machine is off, and apt runs here, in a chroot.
# There is also a kernel that the modules are not for, as an older release leaves it.
built() {
	local name=$1
	shift
	mkdir -p "$work/root"
	# shellcheck disable=SC2016 # for the inner shell
	if unshare --mount --pid --fork --kill-child sh -c '
		root=$1 && shift &&
		mount -o loop "$0" "$root" && mount -t proc proc "$root/proc" &&
		mount --rbind /dev "$root/dev" && mount -t tmpfs run "$root/run" &&
		mkdir -p "$root/run/packages" "$root/lib/modules/4.19.0-9-amd64/build/include" &&
		mount --bind "$1" "$root/run/packages" && shift &&
		exec chroot "$root" env -i LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
			PATH=/usr/sbin:/usr/bin:/sbin:/bin \
			sh -c "apt-get -y -o Dpkg::Use-Pty=0 install $*"' \
		"$work/system" "$work/root" "$share/packages" "$@" \
		</dev/null >"$work/apt" 2>&1
	then
		echo "ok 1 $name"
	else
		sed 's/^/# /' "$work/apt"
		echo "not ok 1 $name"
		return 1
	fi
}

# The last line, and the exit status.
total() {
	local passed failed
	passed=$(awk '/^ok / && !/# SKIP/ { n++ } END { print n + 0 }' "$work/all")
	failed=$(grep -c '^not ok ' "$work/all") || true
	sed -n 's/^not ok [0-9]* /# failed: /p' "$work/all"
	echo "$passed passed, $failed failed"
	[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
}
