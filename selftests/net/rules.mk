# SPDX-License-Identifier: GPL-2.0
# What the namespace tests need beside the tools.
NET_HELPERS := $(addprefix $(B)/net/,burst failover flood glance herald nlsend nlfuzz logwrites notified journaled recorder kv_burst kv_recorder udplisten)
NET_HELPERS += $(B)/net/kv_churn $(B)/net/enter $(B)/net/tape $(B)/net/scoped $(B)/net/sealer $(B)/net/wiretap
NET_HELPERS += $(B)/net/outdated
NET_HELPERS += $(B)/net/lending
NET_SEALING := flood outdated sealer wiretap
TEST_PROGRAMS += $(NET_HELPERS)

$(NET_HELPERS): $(B)/%: $(call fast,selftests/%)
	$(call link,$(NET_LIBS))

NET_NETLINK := $(filter-out %/enter %/herald %/logwrites %/tape \
	$(addprefix %/,$(NET_SEALING)),$(NET_HELPERS))
$(NET_NETLINK): $(call fast,selftests/net/genl)
$(NET_NETLINK): NET_LIBS := -lmnl
$(B)/net/nlfuzz: $(call fast,$(addprefix selftests/net/nlfuzz_,message answer scope))
$(B)/net/recorder $(B)/net/kv_recorder: $(call fast,selftests/net/recording)

$(call fast,$(NET_SEALING:%=selftests/net/%)): BASE_CFLAGS = $(CORE_CFLAGS) -Iuapi -Iagent
$(NET_SEALING:%=$(B)/net/%) $(B)/net/herald: NET_LIBS := -lsodium

# $(call archive,NAME): the static libNAME, if this system has it.
archive = $(filter /%,$(shell $(CC) -print-file-name=lib$(1).a))
$(B)/net/enter: NET_LIBS = $(if $(call archive,c),-static)
TEST_PROGRAMS += $(B)/net/enter_paxosctl
$(B)/net/enter_paxosctl: $(call fast,selftests/net/enter_paxosctl $(PAXOSCTL_SOURCES))
	$(call link,$(call wrap,main) -no-pie $(foreach flag,$(PAXOSCTL_LIBS), \
		$(or $(call archive,$(flag:-l%=%)),$(flag))))

# For address.sh.
TEST_PROGRAMS += $(B)/net/floater $(B)/net/responders
$(B)/net/floater: $(call fast,selftests/net/floater $(wildcard agent/failover/floating*.c) \
	agent/resource.a $(MEMBER))
	$(call link,-lmnl)
$(B)/net/responders: $(call fast,selftests/net/responders)
	$(call link)

# These use the shared library, as applications do.
NET_APPLICATIONS := $(B)/net/application $(B)/net/elect $(B)/net/worker
TEST_PROGRAMS += $(NET_APPLICATIONS)
$(call fast,selftests/net/application selftests/net/worker agent/lib/examples/elect): \
	MORE_CFLAGS = -Iagent/lib
$(B)/net/application: $(call fast,selftests/net/application) $(LIB_SHARED)
$(B)/net/elect: $(call fast,agent/lib/examples/elect) $(LIB_SHARED)
$(B)/net/worker: $(call fast,selftests/net/worker) $(LIB_SHARED)
$(NET_APPLICATIONS):
	$(call link,-Xlinker -rpath='$$ORIGIN/..')

# With the agent's own log, and its own heartbeats.
$(call fast,selftests/net/logwrites selftests/net/herald): MORE_CFLAGS = $(PAXOSD_CFLAGS)
$(B)/net/logwrites: $(call fast,$(addprefix agent/paxosd/storage/wal/,wal segment read format \
	index trim file zero summary))
$(B)/net/logwrites: NET_LIBS := -lsodium -lisal
$(B)/net/herald: $(call fast,agent/paxosd/peer/heartbeat $(MEMBER))

# The clients of chaos.sh that talk to paxos-etcd.
NET_ETCD := $(B)/net/etcd_recorder $(B)/net/etcd_watcher
TEST_PROGRAMS += $(NET_ETCD)
$(NET_ETCD): $(B)/net/%: $(call fast,$(addprefix selftests/net/,chaos/clients/% \
	chaos/clients/etcd_call chaos/clients/base64 chaos/clients/loopback genl recording))
	$(call link,-ljansson -lsodium -lmnl)

# Its client of paxos-zookeeper.
TEST_PROGRAMS += $(B)/net/zookeeper_recorder
$(B)/net/zookeeper_recorder: $(call fast,$(addprefix selftests/net/,genl recording \
	$(addprefix chaos/clients/,zookeeper_recorder zookeeper_session zookeeper_call loopback)))
	$(call link,-lmnl)

# Its client of paxos-consul.
TEST_PROGRAMS += $(B)/net/consul_recorder
$(B)/net/consul_recorder: $(call fast,$(addprefix selftests/net/,genl recording \
	$(addprefix chaos/clients/,consul_recorder consul_query consul_call base64 loopback)))
	$(call link,-ljansson -lsodium -lmnl)

# For the Makefile of this directory. The tests there run the installed paxosctl, not a stand-in.
KSELFTEST_PROGRAMS := $(NET_HELPERS) $(NET_APPLICATIONS) $(addprefix $(B)/net/,linearizable \
	fencing fencing_held persist storing plocking posix entries http_transcript zookeeper_transcript \
	scale)
kselftest-programs: $(KSELFTEST_PROGRAMS)
	install -D -t $(DESTDIR)/build/net $^
test-modules: module
	for dir in kmod/samples selftests/kmod/modules; do \
		$(MAKE) -C $(KDIR) M=$(CURDIR)/$$dir PAXOS_SRC=$(CURDIR) \
			KBUILD_EXTRA_SYMBOLS=$(CURDIR)/Module.symvers modules || exit; \
	done

.PHONY: kselftest-programs test-modules chaos-programs
chaos-programs: all $(NET_ETCD) \
	$(addprefix $(B)/net/,burst enter enter_paxosctl kv_recorder zookeeper_recorder \
	consul_recorder linearizable)
