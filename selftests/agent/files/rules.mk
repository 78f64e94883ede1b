# SPDX-License-Identifier: GPL-2.0
# In the way of selftests/kmod/fuzz, whose rules come first.
FILES := selftests/agent/files
FILES_TARGETS := config log snapshot
FUZZ_MORE += $(FILES_TARGETS)
UNIT_TESTS += $(FILES_TARGETS:%=$(B)/fuzz/fuzz-%)

$(call safe,$(FILES)/%): MORE_CFLAGS = $(PAXOSD_CFLAGS) $(CORE_INCLUDES)
$(call safe,$(FILES)/config_consul): MORE_CFLAGS = -DGATEWAY_DIALECT $(CORE_INCLUDES)

# The programs use the same names for different things. So each becomes one object, which exports
# only its struct format. Calls are wrapped here, because libFuzzer must reach its own files.
FILES_GATEWAYS := $(call safe,$(addprefix $(FILES)/program_,etcd zookeeper consul))
FILES_PROGRAMS := $(call safe,$(addprefix $(FILES)/program_,paxosd dlm failover)) \
	$(FILES_GATEWAYS)
$(FILES_PROGRAMS): $(call safe,$(FILES)/program_%): $(call safe,$(FILES)/config_%)
	$(call say,LD,$@)$(CC) -r -nostdlib -o $(@:.o=-all.o) $(call inputs,$^) \
		$(call wrap,access address_here fopen open scandir) && \
		$(OBJCOPY) --wildcard --keep-global-symbol='format_*' \
			--keep-global-symbol='__llvm_profile_*' $(@:.o=-all.o) $@
$(call safe,$(FILES)/program_paxosd): $(call safe,agent/paxosd/offline/first_config \
	$(SNAPSHOT) $(MEMBER))
$(call safe,$(FILES)/program_dlm): $(call safe,agent/dlm/settings agent/fence.a $(BASE))
$(call safe,$(FILES)/program_failover): $(call safe,agent/failover/settings \
	agent/failover/floating_parse $(RESOURCE))
$(FILES_GATEWAYS): $(call safe,$(FILES)/config_gateway)
$(call safe,$(FILES)/program_etcd): $(call safe,$(addprefix agent/gateway/etcd/,api dialect http \
	pages prometheus) $(ETCD_GRPC) $(GATEWAY) selftests/agent/gateway/echo)
$(call safe,$(FILES)/program_zookeeper): $(call safe,$(ZOOKEEPER_SOURCES))
$(call safe,$(FILES)/program_consul): \
	$(call safe,$(filter-out %/consul/access.c %/consul/options.c,$(CONSUL_SOURCES)))

$(B)/fuzz/fuzz-config: $(FILES_PROGRAMS) \
	$(call safe,$(FILES)/config $(FILES)/trial selftests/agent/paxosd/resolver)
$(B)/fuzz/fuzz-config: FUZZ_LIBS = $(sort $(ETCD_LIBS) $(ZOOKEEPER_LIBS) $(CONSUL_LIBS)) \
	$(call wrap,getaddrinfo)

FILES_PAXOSD := $(call safe,$(addprefix $(FILES)/,image offline trial) \
	selftests/agent/paxosd/resolver $(filter-out %/main.c,$(PAXOSD_SOURCES)))
FILES_WRAPS := advance_clock getaddrinfo netlink_open randombytes_buf say_about
$(B)/fuzz/fuzz-log: $(FILES_PAXOSD) \
	$(call safe,$(addprefix $(FILES)/,log log_sample log_seal) selftests/agent/paxosd/disk)
$(B)/fuzz/fuzz-log: FUZZ_LIBS = -lcmocka $(PAXOSD_LIBS) $(call wrap,$(FILES_WRAPS) $(AGENT_WRAPS))

$(call safe,$(FILES)/snapshot_store): BASE_CFLAGS = $(CORE_CFLAGS)
$(B)/fuzz/fuzz-snapshot: $(FILES_PAXOSD) $(KV_SAFE) \
	$(call safe,$(addprefix $(FILES)/,snapshot snapshot_blocks snapshot_store) \
	selftests/kmod/kv/draw)
$(B)/fuzz/fuzz-snapshot: FUZZ_LIBS = $(PAXOSD_LIBS) $(call wrap,$(FILES_WRAPS))
