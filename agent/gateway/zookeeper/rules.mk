# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-zookeeper
NEEDS_paxos-zookeeper := gnutls $(HTTP_LIBRARY)

ZOOKEEPER_SOURCES := $(wildcard agent/gateway/zookeeper/*.c) \
	$(addprefix agent/gateway/,anonymous buffer call connection group http1 hub leader listen \
		main message metrics metrics_process monitor place pool probation pull settings \
		space store tls tls_files tls_peer tls_reload) \
	$(HTTP_SOURCE) kmod/kv/core/span kmod/kv/core/tree \
	$(addprefix agent/common/,address config_lines config_table daemon metrics_file \
		metrics_page netlink plain_text say service_group whole_file) $(LIB)
ZOOKEEPER_LIBS := -lgnutls -l$(HTTP_LIBRARY) -lmnl -lsodium -lsystemd -lpthread

$(B)/paxos-zookeeper: $(call fast,$(ZOOKEEPER_SOURCES))
	$(call link,$(ZOOKEEPER_LIBS))

include agent/gateway/zookeeper/import/rules.mk
