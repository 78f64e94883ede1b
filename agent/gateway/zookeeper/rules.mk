# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-zookeeper
NEEDS_paxos-zookeeper := gnutls $(HTTP_LIBRARY)

ZOOKEEPER_SOURCES := $(wildcard agent/gateway/zookeeper/*.c) \
	agent/gateway/net/monitor $(GATEWAY_SHARED)
ZOOKEEPER_LIBS := -lgnutls -l$(HTTP_LIBRARY) -lmnl -lsodium -lsystemd -lpthread

$(B)/paxos-zookeeper: $(call fast,$(ZOOKEEPER_SOURCES))
	$(call link,$(ZOOKEEPER_LIBS))

include agent/gateway/zookeeper/import/rules.mk
