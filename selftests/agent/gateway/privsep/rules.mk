# SPDX-License-Identifier: GPL-2.0
$(B)/selftests/agent/gateway/privsep/test_broker: $(call safe, \
		selftests/agent/gateway/privsep/test_broker agent/gateway/etcd/privileged \
		$(addprefix agent/gateway/privsep/,ask broker packet paths paths_serve resolve) \
		agent/gateway/backup/serve $(BASE))
	$(call link_safe,-lcmocka -lsystemd -lpthread)

UNIT_TESTS += $(B)/selftests/agent/gateway/privsep/test_broker

# In the way of selftests/kmod/fuzz, whose rules come first. fuzz.c includes broker.c.
$(B)/fuzz/fuzz-broker: $(call safe,selftests/agent/gateway/privsep/fuzz $(BASE) \
	$(addprefix agent/gateway/,backup/serve buffer etcd/privileged) \
	$(addprefix agent/gateway/privsep/,ask packet paths paths_serve resolve))
$(B)/fuzz/fuzz-broker: FUZZ_LIBS = -lsystemd
FUZZ_MORE += broker
UNIT_TESTS += $(B)/fuzz/fuzz-broker
