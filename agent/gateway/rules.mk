# SPDX-License-Identifier: GPL-2.0
# What every gateway links. Make reads this before the dialects' rules.
GATEWAY_NET := $(addprefix agent/gateway/net/,anonymous call caller connection http1 listen \
	origin pace place probation tls tls_files tls_peer tls_proof tls_reload) $(HTTP_SOURCE)
# The hub finds watchers as the store does.
GATEWAY_SPANS := kmod/kv/core/span kmod/kv/core/tree
GATEWAY_STORE := $(basename $(wildcard agent/gateway/store/*.c)) $(GATEWAY_SPANS)
GATEWAY_BACKUP := $(basename $(wildcard agent/gateway/backup/*.c)) agent/common/control_snapshot
GATEWAY_PRIVSEP := $(basename $(wildcard agent/gateway/privsep/*.c))
GATEWAY_BASE := $(addprefix agent/gateway/,arena buffer foreign metrics metrics_process pool refusal \
	settings) $(GATEWAY_PRIVSEP) \
	$(addprefix agent/common/,address config_lines config_table daemon group_state \
		metrics_file metrics_page netlink plain_text say service_group whole_file) $(LIB)
GATEWAY_SHARED := agent/gateway/main $(GATEWAY_BASE) $(GATEWAY_NET) $(GATEWAY_STORE) \
	agent/gateway/worker agent/common/control_ask

$(call both,agent/gateway/%): BASE_CFLAGS += $(CORE_INCLUDES)
# See store/store.h. The tools below these directories set flags of their own.
$(call both,$(addprefix agent/gateway/,etcd/% zookeeper/% consul/%)): \
	MORE_CFLAGS = -DGATEWAY_DIALECT
