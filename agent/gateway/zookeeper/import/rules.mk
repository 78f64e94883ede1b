# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-zookeeper-import
NEEDS_paxos-zookeeper-import := zookeeper

# With the gateway's settings and layout, and the progress messages of paxos-etcd-migrate.
ZOOKEEPER_IMPORT_SOURCES := $(wildcard agent/gateway/zookeeper/import/*.c) \
	$(filter-out agent/gateway/main,$(ZOOKEEPER_SOURCES)) \
	agent/gateway/etcd/migrate/show agent/common/scratch

$(call both,agent/gateway/zookeeper/import/%): MORE_CFLAGS = -DTHREADED -Wno-unused-parameter

$(B)/paxos-zookeeper-import: $(call fast,$(ZOOKEEPER_IMPORT_SOURCES))
	$(call link,-lzookeeper_mt $(ZOOKEEPER_LIBS))
