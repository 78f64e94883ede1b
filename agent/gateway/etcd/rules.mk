# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-etcd
NEEDS_paxos-etcd := crypt gnutls $(HTTP_LIBRARY) nghttp2

ETCD_GRPC := $(wildcard agent/gateway/etcd/grpc/*.c)
ETCD_SOURCES := $(wildcard agent/gateway/etcd/*.c agent/gateway/etcd/auth/*.c) $(ETCD_GRPC) \
	$(GATEWAY)
ETCD_LIBS := -lcrypt -lgnutls -lnghttp2 -l$(HTTP_LIBRARY) -lmnl -lsodium -lsystemd -lpthread

$(B)/paxos-etcd: $(call fast,$(ETCD_SOURCES))
	$(call link,$(ETCD_LIBS))
