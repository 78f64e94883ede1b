# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# etcd 3.5 from Debian 13, and the Go compiler for programs that use its source.

trixie=$(scripts/unpack trixie golang-go golang-etcd-server-dev etcd-client etcd-server) || exit
cache=${XDG_CACHE_HOME:-$HOME/.cache}/paxos
goroot=$(realpath "$trixie/usr/lib/go")
# shellcheck disable=SC2034 # for those who source this file
source=$trixie/usr/share/gocode/src/go.etcd.io/etcd

# go COMMAND ARGUMENT...: $gopath may hold more packages. These flags shorten the build.
go() {
	GOROOT=$goroot GOPATH=${gopath:+$gopath:}$trixie/usr/share/gocode GO111MODULE=off \
		GOFLAGS='' GOCACHE=$cache/go-cache CGO_ENABLED=0 \
		"$goroot/bin/go" "$1" '-gcflags=all=-l -dwarf=false' "${@:2}"
}
