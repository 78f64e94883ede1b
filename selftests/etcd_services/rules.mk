# SPDX-License-Identifier: GPL-2.0
# Unit tests of the services of paxos-etcd, with a store and clients that are made up.
ETCD_SERVICE_TESTS := $(patsubst selftests/etcd_services/%.c, \
	$(B)/selftests/etcd_services/%,$(wildcard selftests/etcd_services/test_*.c))
ETCD_SERVICES := alarm answer api candidate cluster election hub keep_alive kv leader lease lock \
	maintenance message observe pull range services space txn txn_answer \
	txn_check txn_plan txn_write watch watch_events
ETCD_SERVICE_OBJECTS := $(ETCD_SERVICES:%=$(B)/selftests/etcd_services/etcd/%.o) \
	$(addprefix $(B)/selftests/etcd_services/,common/netlink.o common/module_missing.o common/address.o \
	kernel.o client.o)
ETCD_SERVICE_CFLAGS = $(USER_CFLAGS) -Iagent -Iselftests $(SANITIZE)

$(B)/selftests/etcd_services/%.o: agent/%.c $(ETCD_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(ETCD_SERVICE_CFLAGS) -c -o $@ $<
$(B)/selftests/etcd_services/%.o: selftests/etcd_services/%.c $(ETCD_HEADERS) \
		$(wildcard selftests/etcd_services/*.h)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(ETCD_SERVICE_CFLAGS) -c -o $@ $<
$(B)/selftests/etcd_services/test_%: $(B)/selftests/etcd_services/test_%.o \
		$(ETCD_SERVICE_OBJECTS)
	$(call say,LD,$@)$(CC) $(ETCD_SERVICE_CFLAGS) -o $@ $^ -lcmocka -lmnl -lsystemd

# This one sends bytes, as clients do.
$(B)/selftests/etcd_services/test_any: $(B)/gateway/draw.o \
		$(addprefix $(B)/selftests/etcd_services/etcd/,protobuf_read.o protobuf_write.o)

# This one is the kernel itself.
$(B)/selftests/etcd_services/test_store: $(B)/selftests/etcd_services/test_store.o \
		$(addprefix $(B)/selftests/etcd_services/,etcd/store.o common/netlink.o common/module_missing.o)
	$(call say,LD,$@)$(CC) $(ETCD_SERVICE_CFLAGS) -o $@ $^ -lcmocka -lmnl -lsystemd \
		-Wl,--wrap=netlink_open -Wl,--wrap=netlink_open_kv \
		-Wl,--wrap=netlink_close -Wl,--wrap=netlink_fd \
		-Wl,--wrap=mnl_socket_sendto -Wl,--wrap=recv

UNIT_TESTS += $(ETCD_SERVICE_TESTS)
unit-etcd-services: $(ETCD_SERVICE_TESTS)
	@for test in $^; do $$test || exit; done
.PHONY: unit-etcd-services
