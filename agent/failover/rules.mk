# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-failover

FAILOVER_SOURCES := $(wildcard agent/failover/*.c) $(RESOURCE)
FAILOVER_LIBS := -lmnl -lsodium -lsystemd -lpthread

$(B)/paxos-failover: $(call fast,$(FAILOVER_SOURCES))
	$(call link,$(FAILOVER_LIBS))
