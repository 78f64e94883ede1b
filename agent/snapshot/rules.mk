# SPDX-License-Identifier: GPL-2.0
# What it knows of configurations is the core's.
$(call library,agent/snapshot.a,$(wildcard agent/snapshot/*.c) kmod/core/config \
	kmod/core/wire_config)
SNAPSHOT := agent/snapshot.a $(BASE)

$(call both,agent/snapshot/configuration): BASE_CFLAGS += $(CORE_INCLUDES)
