# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-dlm

DLM_SOURCES := $(wildcard agent/dlm/*.c agent/dlm/*/*.c)
DLM_COMMON := $(addprefix agent/common/,address config_lines config_table daemon \
	fence_host group_state inert memory metrics_file metrics_page netlink plain_text say \
	service_group whole_file) $(LIB)
DLM_LIBS := -lmnl -lsodium -lsystemd -lpthread

$(B)/paxos-dlm: $(call fast,$(DLM_SOURCES) $(DLM_COMMON))
	$(call link,$(DLM_LIBS))
