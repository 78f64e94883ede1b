# SPDX-License-Identifier: GPL-2.0
# Unit tests of paxosctl: one program, with a file for each subject.
UNIT_TESTS += $(B)/paxosctl-test

$(call safe,selftests/agent/paxosctl/%): MORE_CFLAGS = $(PAXOSCTL_CFLAGS)
$(call safe,selftests/agent/paxosctl/entry): BASE_CFLAGS += $(CORE_INCLUDES)

$(B)/paxosctl-test: $(call safe,$(filter-out %/main.c,$(PAXOSCTL_SOURCES)) \
		$(wildcard selftests/agent/paxosctl/*.c) kmod/kv/core/writer)
	$(call link_safe,$(PAXOSCTL_LIBS) -lcmocka \
		$(call wrap,control_ask control_ask_key store_each store_each_key fsync \
			kernel_open))
