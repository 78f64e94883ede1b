# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-failover

FAILOVER_SOURCES := $(wildcard agent/failover/*.c) agent/paxosctl/mapper \
	$(addprefix agent/common/,address config_lines config_table daemon group_state inert netlink \
	placement placement_keys plain_text say service_group whole_file) $(LIB)
FAILOVER_LIBS := -lmnl -lsodium -lsystemd -lpthread

$(B)/paxos-failover: $(call fast,$(FAILOVER_SOURCES))
	$(call link,$(FAILOVER_LIBS))
