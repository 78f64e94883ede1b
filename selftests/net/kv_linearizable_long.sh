#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# kv_linearizable.sh with agents that pause, clocks that step, disks that stall,
# members that come and go, a host that is replaced, modules that are loaded again,
# and all faults mixed, some at once.

LONG=1 exec "${BASH_SOURCE[0]%/*}/kv_linearizable.sh"
