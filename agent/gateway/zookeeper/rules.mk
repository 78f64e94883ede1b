# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-zookeeper
NEEDS_paxos-zookeeper := gnutls gssapi $(HTTP_LIBRARY) sasl

ZOOKEEPER_SOURCES := $(wildcard agent/gateway/zookeeper/*.c) $(GATEWAY)
ZOOKEEPER_LIBS := -lgnutls -lgssapi_krb5 -l$(HTTP_LIBRARY) -lmnl -lsasl2 -lsodium -lsystemd \
	-lpthread

$(B)/paxos-zookeeper: $(call fast,$(ZOOKEEPER_SOURCES))
	$(call link,$(ZOOKEEPER_LIBS))
