# SPDX-License-Identifier: GPL-2.0
# What the agent knows of configurations is the core's, and of entries the store's.
PAXOSD_SOURCES := $(wildcard agent/common/*.c agent/paxosd/*.c agent/paxosd/*/*.c \
	agent/paxosd/*/*/*.c) \
	kmod/core/config.c kmod/core/wire_config.c kmod/kv/core/entry.c $(LIB)
PAXOSD_LIBS := -lmnl -lsodium -lisal -lsystemd -lm -lpthread -lrt
PAXOSD_CFLAGS := -Iagent/paxosd

$(call both,agent/paxosd/%): MORE_CFLAGS = $(PAXOSD_CFLAGS)
$(call both,agent/paxosd/kernel/configuration agent/paxosd/offline/first_entry): \
	BASE_CFLAGS += $(CORE_INCLUDES)

$(B)/paxosd: $(call fast,$(PAXOSD_SOURCES))
	$(call link,$(PAXOSD_LIBS))
