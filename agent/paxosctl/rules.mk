# SPDX-License-Identifier: GPL-2.0
# What an entry of the store says is known to the store.
PAXOSCTL_SOURCES := $(wildcard agent/paxosctl/*.c agent/paxosctl/*/*.c) kmod/kv/core/entry \
	$(RESOURCE)
PAXOSCTL_PACKAGES := blkid libmnl libnl-3.0 libnl-genl-3.0 libsodium ncursesw
PAXOSCTL_CFLAGS = $(shell $(PKG_CONFIG) --cflags $(PAXOSCTL_PACKAGES))
PAXOSCTL_LIBS = $(shell $(PKG_CONFIG) --libs $(PAXOSCTL_PACKAGES)) -lisal -lrt

$(call both,agent/paxosctl/%): MORE_CFLAGS = $(PAXOSCTL_CFLAGS)
$(call both,agent/paxosctl/log/store_entry): BASE_CFLAGS += $(CORE_INCLUDES)

$(B)/paxosctl: $(call fast,$(PAXOSCTL_SOURCES))
	$(call link,$(PAXOSCTL_LIBS))
