# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Warms up the processes in $jvms. Sourced, after compare.sh.

jvms=()

# Sets jit to the compilers' percentage of the JVMs' CPU time since the last call.
compiling=0 running=0
sample_jit() {
	local pid compiled=$compiling ran=$running
	read -r compiling running < <(for pid in "${jvms[@]}"; do
		cat "/proc/$pid/task"/*/stat 2>/run/gone || true
	done | awk -F ') ' '{ split($2, f, " "); all += f[12] + f[13] }
		/CompilerThre/ { jit += f[12] + f[13] } END { print jit + 0, all }')
	jit=$((100 * (compiling - compiled) / (running - ran)))
}

# warm_up SECONDS CLIENT...: run it until the JVMs are warm, or for about so long. Warm: for three
# passes in a row, the compilers have taken less than a tenth of the time, and no rate has been 5 %
# above its best. Prints "warm SECONDS STEADY JIT", where STEADY is 0 if the time was too short.
warm_up() {
	local -A best
	local start=$SECONDS flat=0 operation rate rates
	sample_jit
	while [ $flat -lt 3 ] && [ $((SECONDS - start)) -lt "$1" ]; do
		"${@:2}" >/run/figures
		sample_jit
		flat=$((jit < 10 ? flat + 1 : 0)) rates=''
		while read -r operation _ _ rate; do
			rate=${rate%.*} rates+=" $operation $rate"
			[ $((100 * rate)) -le $((105 * ${best[$operation]-0})) ] || flat=0
			[ "$rate" -le "${best[$operation]-0}" ] || best[$operation]=$rate
		done </run/figures
		say "warming up the JVMs, $jit % compiling, per second:$rates"
	done
	echo "warm $((SECONDS - start)) $((flat == 3)) $jit"
}
