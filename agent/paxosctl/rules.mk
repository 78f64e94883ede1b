# SPDX-License-Identifier: GPL-2.0
# With the parser of the configuration, which `group add -c` reads, and the way to ask
# the agent. What an entry of the store says is known to the store.
PAXOSCTL_SOURCES := $(wildcard agent/paxosctl/*.c) \
	agent/dlm/fence/paths agent/failover/block agent/failover/presence kmod/kv/core/entry \
	$(addprefix agent/common/,address config config_grants config_keys \
	config_lines config_names control_ask control_snapshot fence_host inert json \
	backup_record gunzip placement placement_keys plain_text scratch standing whole_file) $(LIB)
PAXOSCTL_PACKAGES := blkid libmnl libnl-3.0 libnl-genl-3.0 libsodium ncursesw
PAXOSCTL_CFLAGS = $(shell $(PKG_CONFIG) --cflags $(PAXOSCTL_PACKAGES))
PAXOSCTL_LIBS = $(shell $(PKG_CONFIG) --libs $(PAXOSCTL_PACKAGES)) -lisal -lrt

$(call both,agent/paxosctl/%): MORE_CFLAGS = $(PAXOSCTL_CFLAGS)
$(call both,agent/paxosctl/store_entry): BASE_CFLAGS += $(CORE_INCLUDES)

$(B)/paxosctl: $(call fast,$(PAXOSCTL_SOURCES))
	$(call link,$(PAXOSCTL_LIBS))
