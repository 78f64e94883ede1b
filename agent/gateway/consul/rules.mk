# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-consul
# curl is for its probe. The headers of ldns include OpenSSL's.
NEEDS_paxos-consul := curl gnutls $(HTTP_LIBRARY) jansson ldns ssl

CONSUL_SOURCES := $(wildcard $(addprefix agent/gateway/consul/,*.c agent/*.c catalog/*.c dns/*.c)) \
	$(addprefix agent/gateway/,net/monitor net/pace net/timer worker) $(GATEWAY_SHARED)
CONSUL_LIBS := -lgnutls -l$(HTTP_LIBRARY) -ljansson -lldns -lmnl -lresolv -lsodium \
	-lsystemd -lpthread

$(B)/paxos-consul: $(call fast,$(CONSUL_SOURCES))
	$(call link,$(CONSUL_LIBS))

include agent/gateway/consul/probe/rules.mk
