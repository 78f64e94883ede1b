# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-dlm

DLM_SOURCES := $(wildcard agent/dlm/*.c agent/dlm/*/*.c)
DLM_HEADERS := $(wildcard agent/dlm/*.h agent/dlm/*/*.h) $(COMMON_HEADERS)
DLM_COMMON := address config_lines config_table fence_host memory module_missing netlink \
	plain_text say whole_file
DLM_LIBS := -lmnl -lsodium -lsystemd -lpthread

$(B)/agent/dlm/%.o: agent/dlm/%.c $(DLM_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) -c -o $@ $<

$(B)/paxos-dlm: $(DLM_SOURCES:%.c=$(B)/%.o) $(DLM_COMMON:%=$(B)/agent/common/%.o)
	$(call say,LD,$@)$(CC) $(CFLAGS) -o $@ $^ $(DLM_LIBS)

$(B)/agent/dlm/main.o: Makefile Kbuild
