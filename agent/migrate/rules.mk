# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-etcd-migrate $(B)/paxos-zookeeper-import
MIGRATE := $(wildcard agent/migrate/*.c)

$(call both,agent/migrate/%): BASE_CFLAGS += $(CORE_INCLUDES)
$(call both,agent/migrate/%): MORE_CFLAGS = -Wno-unused-parameter -Wno-missing-field-initializers

# With the gateway's messages and the kernel's store.
$(B)/paxos-etcd-migrate: $(call fast,$(wildcard agent/migrate/etcd/*.c) $(MIGRATE) $(KV_SOURCES) \
		$(addprefix agent/gateway/etcd/,api auth/messages grpc/message grpc/protobuf_read \
		grpc/protobuf_write) agent/gateway.a $(SNAPSHOT))
	$(call link,-lnghttp2 -lgnutls -lisal -lsodium -lsystemd -lpthread)

# With the gateway's settings and layout.
$(B)/paxos-zookeeper-import: $(call fast,$(wildcard agent/migrate/zookeeper/*.c) $(MIGRATE) \
		$(ZOOKEEPER_SOURCES))
	$(call link,$(ZOOKEEPER_LIBS))
