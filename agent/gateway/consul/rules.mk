# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-consul
# curl is for its probe. The headers of ldns include OpenSSL's.
NEEDS_paxos-consul := curl gnutls $(HTTP_LIBRARY) jansson ldns ssl

CONSUL_SOURCES := $(wildcard $(addprefix agent/gateway/consul/,*.c agent/*.c catalog/*.c dns/*.c)) \
	$(addprefix agent/gateway/,anonymous buffer call connection group http1 hub leader listen \
		main message metrics metrics_process monitor place pool probation pull settings \
		space store tls tls_files tls_peer tls_reload worker) \
	$(HTTP_SOURCE) kmod/kv/core/span kmod/kv/core/tree \
	$(addprefix agent/common/,address config_lines config_table daemon metrics_file \
		metrics_page netlink plain_text say service_group whole_file) $(LIB)
CONSUL_LIBS := -lgnutls -l$(HTTP_LIBRARY) -ljansson -lldns -lmnl -lresolv -lsodium \
	-lsystemd -lpthread

$(B)/paxos-consul: $(call fast,$(CONSUL_SOURCES))
	$(call link,$(CONSUL_LIBS))

include agent/gateway/consul/probe/rules.mk
