# SPDX-License-Identifier: GPL-2.0
$(call library,agent/resource.a,$(wildcard agent/resource/*.c))
RESOURCE := agent/resource.a $(MEMBER) $(LIB)
