# SPDX-License-Identifier: GPL-2.0
$(call library,agent/member.a,$(wildcard agent/member/*.c) agent/lib/module_missing)
MEMBER := agent/member.a $(BASE)
