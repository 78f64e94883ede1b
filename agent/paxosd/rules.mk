# SPDX-License-Identifier: GPL-2.0
# What the agent knows of entries is the store's.
PAXOSD_SOURCES := $(wildcard agent/paxosd/*.c agent/paxosd/*/*.c agent/paxosd/*/*/*.c) \
	kmod/kv/core/entry kmod/kv/core/writer $(SNAPSHOT) $(RESOURCE)
PAXOSD_LIBS := -lmnl -lsodium -lisal -lsystemd -lm -lpthread -lrt
PAXOSD_CFLAGS := -Iagent/paxosd

$(call both,agent/paxosd/%): MORE_CFLAGS = $(PAXOSD_CFLAGS)
$(call both,agent/paxosd/offline/first_entry): BASE_CFLAGS += $(CORE_INCLUDES)

$(B)/paxosd: $(call fast,$(PAXOSD_SOURCES))
	$(call link,$(PAXOSD_LIBS))
