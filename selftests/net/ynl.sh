#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The kernel's own netlink clients drive both families from the YAML in uapi.

. "${BASH_SOURCE[0]%/*}/lib.sh"

ynl=$top/build/ynl
python() { on 1 env "PYTHONHOME=$ynl" "$ynl/python3" -B "$@"; }
# cli FAMILY ARGUMENT...: the command-line tool
cli() { python "$ynl/tools/cli.py" --no-schema --spec "$top/uapi/$1.yaml" "${@:2}"; }

generated_C_has_the_answer_of_each_call() {
	[ -x "$ynl/client" ] || skip "no clients here (make ynl)"
	cluster up 1
	lead 1
	modprobe paxos_kv
	on 1 "$ynl/client" >&2
}

the_python_library_has_the_answer_of_each_call() {
	[ -x "$ynl/client" ] || skip "no clients here (make ynl)"
	python "$top/selftests/uapi/ynl/client.py" "$ynl/tools" "$top/uapi" >&2
}

the_command_line_tool_has_them_too() {
	[ -x "$ynl/client" ] || skip "no clients here (make ynl)"
	cli paxos --do propose \
		--json '{"group": 1, "timeout": 60000, "value": "6869"}' |
		grep "'outcome': 'chosen'" >&2
	log_of 1 | grep 'hi$' >&2
	cli paxos_kv --do get --json '{"group": 1, "timeout": 60000, "key": "43"}' |
		grep "'value': b'two'" >&2
}

run_tests generated_C_has_the_answer_of_each_call \
	the_python_library_has_the_answer_of_each_call \
	${full:+the_command_line_tool_has_them_too}
