# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-etcd

ETCD_SOURCES := $(wildcard agent/etcd/*.c agent/etcd/*/*.c)
ETCD_HEADERS := $(wildcard agent/etcd/*.h agent/etcd/*/*.h) $(COMMON_HEADERS)
ETCD_COMMON := address config_lines config_table module_missing netlink plain_text say \
	whole_file
ETCD_LIBS := -lnghttp2 -ljansson -lmnl -lsodium -lsystemd -lpthread

$(B)/agent/etcd/%.o: agent/etcd/%.c $(ETCD_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) -c -o $@ $<

$(B)/paxos-etcd: $(ETCD_SOURCES:%.c=$(B)/%.o) $(ETCD_COMMON:%=$(B)/agent/common/%.o)
	$(call say,LD,$@)$(CC) $(CFLAGS) -o $@ $^ $(ETCD_LIBS)

$(B)/agent/etcd/main.o: Makefile
