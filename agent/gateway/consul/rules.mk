# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-consul
# curl is for its probe. Of ldns it uses only the headers, which include OpenSSL's: the library
# would load OpenSSL into every client.
NEEDS_paxos-consul := curl gnutls $(HTTP_LIBRARY) jansson ldns pcre2 ssl zlib

CONSUL_SOURCES := $(wildcard $(addprefix agent/gateway/consul/,*.c acl/*.c agent/*.c catalog/*.c \
	client/*.c dns/*.c filter/*.c hcl/*.c)) $(GATEWAY)
CONSUL_LIBS := -lgnutls -l$(HTTP_LIBRARY) -ljansson -lmnl -lpcre2-8 -lresolv -lsodium \
	-lsystemd -lz -lpthread

$(B)/paxos-consul: $(call fast,$(CONSUL_SOURCES))
	$(call link,$(CONSUL_LIBS))

include agent/gateway/consul/probe/rules.mk
