# SPDX-License-Identifier: GPL-2.0
$(call library,agent/fence.a,$(wildcard agent/fence/*.c))
FENCING := agent/fence.a $(RESOURCE)
