# SPDX-License-Identifier: GPL-2.0
$(call library,agent/base.a,$(wildcard agent/base/*.c))
BASE := agent/base.a
