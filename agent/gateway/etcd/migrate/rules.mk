# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-etcd-migrate

# With the gateway's messages, the agent's snapshot files and the kernel's store.
MIGRATE_SOURCES := $(wildcard agent/gateway/etcd/migrate/*.c) $(KV_SOURCES) \
	$(addprefix agent/gateway/,arena buffer pool store/space etcd/api etcd/auth/messages) \
	$(addprefix agent/gateway/etcd/grpc/,message protobuf_read protobuf_write) \
	$(addprefix agent/paxosd/,storage/snapshot/file storage/snapshot/flush \
	kernel/configuration) kmod/core/config kmod/core/wire_config \
	$(addprefix agent/common/,address config_lines daemon plain_text say scratch)

$(call both,agent/gateway/etcd/migrate/%): MORE_CFLAGS = -Iagent/paxosd \
	-Wno-unused-parameter -Wno-missing-field-initializers

$(B)/paxos-etcd-migrate: $(call fast,$(MIGRATE_SOURCES))
	$(call link,-lnghttp2 -lgnutls -lisal -lsodium -lsystemd -lpthread)
