# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-dlm

DLM_SOURCES := $(wildcard agent/dlm/*.c agent/dlm/*/*.c) $(FENCING)
DLM_LIBS := -lmnl -lsodium -lsystemd -lpthread

$(B)/paxos-dlm: $(call fast,$(DLM_SOURCES))
	$(call link,$(DLM_LIBS))
