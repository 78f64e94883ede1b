# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash

_paxosd()
{
	local words='' current=${COMP_WORDS[COMP_CWORD]}

	case $COMP_CWORD-${COMP_WORDS[1]} in
	1-*) words='config setup reload force leave recover verify snapshot --check
		--check-kernel --state-directory --help --version' ;;
	2-snapshot) words='show restore' ;;
	esac
	mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
	# All else is the name of a file.
	if [ ${#COMPREPLY[@]} -eq 0 ]; then
		compopt -o filenames
		mapfile -t COMPREPLY < <(compgen -f -- "$current")
	fi
}
complete -F _paxosd paxosd
