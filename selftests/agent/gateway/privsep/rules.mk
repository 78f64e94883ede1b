# SPDX-License-Identifier: GPL-2.0
$(B)/selftests/agent/gateway/privsep/test_broker: $(call safe, \
		selftests/agent/gateway/privsep/test_broker agent/gateway/etcd/privileged \
		$(addprefix agent/gateway/privsep/,ask broker packet paths paths_serve resolve) \
		agent/common/say agent/common/whole_file)
	$(call link_safe,-lcmocka -lsystemd -lpthread)

UNIT_TESTS += $(B)/selftests/agent/gateway/privsep/test_broker
