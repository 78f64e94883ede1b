# SPDX-License-Identifier: GPL-2.0
# The program under the sanitizers, for protocol_*.py. Each piece of an arena stands alone.
ZOOKEEPER_SAFE := $(call safe,agent/gateway/arena-alone $(ZOOKEEPER_SOURCES))
$(B)/gateway/paxos-zookeeper: $(ZOOKEEPER_SAFE)
	$(call link_safe,$(ZOOKEEPER_LIBS))
