# SPDX-License-Identifier: GPL-2.0
#
# usage: awk -f overlap.awk TIMELINE
#
# Fails unless there were operations, and a fault was in place during each of them.

$2 == "operates" { running[$3]; operations++ }
$2 == "strikes" { faults++ }
$2 == "heals" { faults-- }
faults { delete running }
$2 == "ends" && $3 in running { print "no fault overlapped " $3; failed = 1 }
END { exit failed || !operations }
