# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-consul-probe

CONSUL_PROBE_SOURCES := $(wildcard agent/gateway/consul/probe/*.c) agent/gateway/consul/url.c \
	agent/gateway/net/tls_chain.c
CONSUL_PROBE_LIBS := -lcurl -lgnutls -ljansson

$(B)/paxos-consul-probe: $(call fast,$(CONSUL_PROBE_SOURCES))
	$(call link,$(CONSUL_PROBE_LIBS))
$(B)/gateway/paxos-consul-probe: $(call safe,$(CONSUL_PROBE_SOURCES))
	$(call link_safe,$(CONSUL_PROBE_LIBS))

# The gateway looks for the probe in its own directory.
$(B)/paxos-consul: | $(B)/paxos-consul-probe
$(B)/gateway/paxos-consul: | $(B)/gateway/paxos-consul-probe
