# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-etcd
NEEDS_paxos-etcd := crypt gnutls $(HTTP_LIBRARY) nghttp2

# The hub finds watchers as the store does.
ETCD_SPANS := kmod/kv/core/span.c kmod/kv/core/tree.c
ETCD_SOURCES := $(wildcard agent/gateway/*.c agent/gateway/etcd/*.c \
	agent/gateway/etcd/auth/*.c) $(HTTP_SOURCE).c $(ETCD_SPANS)
ETCD_COMMON := $(addprefix agent/common/,address config_lines config_table daemon \
	json metrics_file metrics_page netlink plain_text say service_group whole_file) $(LIB)
ETCD_COMMON += agent/common/control_ask agent/common/control_snapshot
ETCD_LIBS := -lcrypt -lgnutls -lnghttp2 -l$(HTTP_LIBRARY) -lmnl -lsodium -lsystemd -lpthread

$(call both,agent/gateway/%): BASE_CFLAGS += $(CORE_INCLUDES)

$(B)/paxos-etcd: $(call fast,$(ETCD_SOURCES) $(ETCD_COMMON))
	$(call link,$(ETCD_LIBS))

include agent/gateway/etcd/migrate/rules.mk
