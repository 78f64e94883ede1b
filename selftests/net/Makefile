# SPDX-License-Identifier: GPL-2.0
# For the kernel's own runner, whose tree need not know this one:
#
#	cd linux/tools/testing/selftests
#	make -C PAXOS/selftests/net KSELFTEST=$PWD install INSTALL_PATH=DIR/paxos
#	make -s -C PAXOS/selftests/net KSELFTEST=$PWD COLLECTION=paxos \
#		emit_tests >>DIR/kselftest-list.txt
#	cp -r run_kselftest.sh kselftest DIR && DIR/run_kselftest.sh -c paxos
#
# rules.mk builds the same programs for scripts/vm.
KSELFTEST ?= /lib/modules/$(shell uname -r)/source/tools/testing/selftests
ROOT := $(realpath ../..)
OUTPUT ?= $(ROOT)/build/kselftest
$(shell mkdir -p $(OUTPUT))

# Those that are left out need the whole tree.
TEST_PROGS := $(filter-out lib.sh address.sh chaos.sh fake.sh released_% volume%,$(wildcard *.sh))
TEST_FILES := lib.sh counted.bash faults.bash device.bash hosts.bash reload.bash acknowledged.awk \
	complaints.awk $(ROOT)/scripts/cluster $(ROOT)/selftests/lib/selftest.bash \
	$(ROOT)/selftests/cluster/released
TEST_GEN_FILES := burst flood glance herald logwrites nlsend nlfuzz notified journaled recorder kv_burst kv_recorder udplisten \
	linearizable storing plocking
TEST_GEN_FILES += kv_churn lending scoped application elect enter tape sealer wiretap worker outdated
LOCAL_HDRS := enter.h genl.h recording.h family.h families.h nlfuzz.h seal.h
TEST_FILES += consul.bash http installed.bash links.bash runbooks.awk
TEST_FILES += $(ROOT)/agent/docs/operate.md $(ROOT)/agent/docs/upgrade.md $(ROOT)/agent/docs/security.md

CFLAGS += -O2 -g -std=gnu2x -D_GNU_SOURCE -Wall -Wextra
SEALING := $(addprefix $(OUTPUT)/,flood outdated sealer wiretap)
$(SEALING): CFLAGS += $(addprefix -I$(ROOT)/,kmod/shim kmod uapi agent)
$(SEALING): LDLIBS += -lsodium
WAL := $(addprefix $(ROOT)/agent/paxosd/storage/wal/,wal.c segment.c read.c format.c index.c trim.c \
	file.c zero.c summary.c)
$(OUTPUT)/logwrites: CFLAGS += -I$(ROOT)/uapi -I$(ROOT)/agent -I$(ROOT)/agent/paxosd
$(OUTPUT)/logwrites: LDLIBS += -lsodium -lisal
HERALD := $(addprefix $(ROOT)/agent/,base/address.c base/config_lines.c base/config_table.c \
	base/plain_text.c base/whole_file.c member/config.c member/config_grants.c member/config_keys.c \
	member/config_names.c paxosd/peer/heartbeat.c)
$(OUTPUT)/herald: CFLAGS += -I$(ROOT)/uapi -I$(ROOT)/agent -I$(ROOT)/agent/paxosd
$(OUTPUT)/herald: LDLIBS += -lsodium
DLM := $(wildcard $(ROOT)/agent/lib/*.c) $(addprefix $(ROOT)/agent/,resource/store.c base/say.c)
PLOCK := $(wildcard $(ROOT)/agent/dlm/plock/*.c) $(addprefix $(ROOT)/selftests/agent/dlm/plock/,host.c doubt.c)
$(OUTPUT)/storing $(OUTPUT)/plocking: CFLAGS += -I$(ROOT)/uapi -I$(ROOT)/agent
NETLINK := $(addprefix $(OUTPUT)/,burst glance nlsend nlfuzz recorder kv_burst kv_churn kv_recorder lending scoped)
$(NETLINK): CFLAGS += -I$(ROOT)/uapi
$(NETLINK): LDLIBS += -lmnl

include $(KSELFTEST)/lib.mk

$(NETLINK): genl.c
$(OUTPUT)/recorder $(OUTPUT)/kv_recorder: recording.c
$(OUTPUT)/nlfuzz: nlfuzz_message.c nlfuzz_answer.c nlfuzz_scope.c
$(OUTPUT)/logwrites: $(WAL)
$(OUTPUT)/herald: $(HERALD)
$(OUTPUT)/linearizable: $(addprefix $(ROOT)/selftests/cluster/linearizability/,main.c history.c \
		model.c search.c)
	$(LINK.c) $^ -ljansson -o $@
$(OUTPUT)/storing: $(ROOT)/selftests/agent/dlm/plock/storing.c $(DLM)
	$(LINK.c) $^ -lmnl -o $@
$(OUTPUT)/plocking: $(ROOT)/selftests/agent/dlm/plock/plocking.c $(DLM) $(PLOCK)
	$(LINK.c) $^ -lmnl -lpthread -Wl,--wrap=store_txn -o $@
$(OUTPUT)/application: application.c
$(OUTPUT)/elect: $(ROOT)/agent/lib/examples/elect.c
$(OUTPUT)/worker: worker.c
$(OUTPUT)/application $(OUTPUT)/elect $(OUTPUT)/worker: $(wildcard $(ROOT)/agent/lib/*.c)
	$(LINK.c) $(addprefix -I$(ROOT)/,uapi agent agent/lib) $(filter %.c,$^) -lmnl -o $@
