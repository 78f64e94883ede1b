# SPDX-License-Identifier: GPL-2.0
# Access control of paxos-etcd, with a scripted store. ../etcd/auth.bash has real clients.
ETCD_AUTH_TESTS := $(addprefix $(B)/selftests/agent/gateway/etcd_auth/, \
	test_gate test_ranges test_worker)
ETCD_AUTH := $(addprefix agent/gateway/etcd/auth/,cache errors gate lease_keys messages \
	rules sync token) agent/gateway/etcd/api agent/gateway.a $(BASE) \
	$(addprefix agent/gateway/etcd/grpc/,message protobuf_read protobuf_write)

$(ETCD_AUTH_TESTS): $(B)/%: $(call safe,% agent/gateway/etcd/auth/ranges)
	$(call link_safe,-lcmocka -lsodium -lsystemd -lpthread $(call wrap,$(ETCD_WRAPS)))
$(B)/selftests/agent/gateway/etcd_auth/test_gate: $(call safe,$(ETCD_AUTH))
$(B)/selftests/agent/gateway/etcd_auth/test_gate: ETCD_WRAPS = auth_ranges_cover clock_gettime
$(B)/selftests/agent/gateway/etcd_auth/test_worker: $(call safe,agent/gateway/worker)

UNIT_TESTS += $(ETCD_AUTH_TESTS)

# A target of selftests/kmod/fuzz.
FUZZ_MORE += auth
UNIT_TESTS += $(B)/fuzz/fuzz-auth
ETCD_AUTH_FUZZ := $(call safe,$(addprefix selftests/agent/gateway/etcd_auth/,fuzz host model))
$(ETCD_AUTH_FUZZ): MORE_CFLAGS = -Wno-unused-parameter -Wno-missing-field-initializers
$(B)/fuzz/fuzz-auth: $(ETCD_AUTH_FUZZ) $(call safe,$(ETCD_SOURCES))
$(B)/fuzz/fuzz-auth: FUZZ_LIBS = $(ETCD_LIBS) $(call wrap,auth_admin crypt_rn kv_delete_range \
	kv_put kv_range randombytes_buf store_ask store_forget store_group store_seen worker_add \
	worker_measure worker_new)
