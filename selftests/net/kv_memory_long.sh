#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# kv_memory.sh with a larger store, more sizes, and a member that catches up.

LONG=1 exec "${BASH_SOURCE[0]%/*}/kv_memory.sh"
