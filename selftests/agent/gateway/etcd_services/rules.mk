# SPDX-License-Identifier: GPL-2.0
# Unit tests of the services of paxos-etcd, with fake clients. ../../lib adds the fake kernel.
ETCD_SERVICE_TESTS := $(patsubst selftests/agent/gateway/etcd_services/%.c, \
	$(B)/selftests/agent/gateway/etcd_services/%,$(wildcard selftests/agent/gateway/etcd_services/test_*.c))
ETCD_SERVICES := $(addprefix agent/gateway/etcd/,alarm answer api candidate cluster \
	election keep_alive kv lease lock maintenance observe range services txn \
	txn_answer txn_check txn_plan txn_write watch watch_events health probe \
	grpc/message grpc/protobuf_read grpc/protobuf_write auth/messages snapshot move_leader \
	lease_time privileged) agent/gateway.a $(MEMBER) \
	$(addprefix selftests/agent/gateway/etcd_services/,no_auth no_broker)

$(call safe,selftests/agent/gateway/etcd_services/%): MORE_CFLAGS = -Iselftests/agent \
	$(CORE_INCLUDES)
$(ETCD_SERVICE_TESTS): $(B)/%: $(call safe,% $(ETCD_SERVICES) agent/lib/decode agent/lib/encode \
		$(addprefix selftests/agent/gateway/etcd_services/,kernel client pace))
	$(call link_safe,-lcmocka -lmnl -lsodium -lsystemd $(call wrap,$(ETCD_WRAPS)))

$(call safe,selftests/agent/gateway/etcd_services/kernel): BASE_CFLAGS += -Wno-unused-parameter

# It counts how often keys are compared.
$(B)/selftests/agent/gateway/etcd_services/test_watch: ETCD_WRAPS = kv_order_bytes space_has

# It stands in for the agent, the group's status and the timers.
$(call safe,selftests/agent/gateway/etcd_services/test_agent): BASE_CFLAGS += -Wno-unused-parameter
$(B)/selftests/agent/gateway/etcd_services/test_agent: ETCD_WRAPS = store_group store_group_now \
	netlink_open netlink_begin netlink_ask netlink_send netlink_receive \
	control_take_snapshot control_open_snapshot \
	control_ask_leases sd_event_add_time_relative sd_event_source_set_time_relative \
	sd_event_source_set_time

# This one sends bytes, as clients do.
$(B)/selftests/agent/gateway/etcd_services/test_any: $(call safe,selftests/agent/gateway/draw)

UNIT_TESTS += $(ETCD_SERVICE_TESTS)
unit-etcd-services: $(ETCD_SERVICE_TESTS)
	@for test in $^; do $$test || exit; done
.PHONY: unit-etcd-services
