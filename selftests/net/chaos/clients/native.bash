# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154	# clients.bash's
#
# Clients that talk to the kernel: kv_recorder, and `paxosctl kv watch`.

LEAST[native]='get=40 put=20 cas=3 acquire=3 release=2 push=10 pop=10'

native_prepare() { :; }
native_record() { spawn "$1" kv_recorder "${@:2}"; }
native_watch() { spawn "$1" "$here/chaos/clients/native_watch" "$REGISTERS" "$2"; }
