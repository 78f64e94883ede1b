# SPDX-License-Identifier: GPL-2.0
# What the gateways share. The hub finds watchers as the store does.
$(call library,agent/gateway.a,$(HTTP_SOURCE) kmod/kv/core/span kmod/kv/core/tree \
	$(wildcard $(addprefix agent/gateway/,*.c backup/*.c net/*.c privsep/*.c store/*.c)))
GATEWAY := agent/gateway.a $(MEMBER) $(LIB)

$(call both,agent/gateway/%): BASE_CFLAGS += $(CORE_INCLUDES)
# See store/store.h.
$(call both,$(addprefix agent/gateway/,etcd/% zookeeper/% consul/%)): \
	MORE_CFLAGS = -DGATEWAY_DIALECT
