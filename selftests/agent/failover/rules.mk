# SPDX-License-Identifier: GPL-2.0
FAILOVER_UNITS := $(patsubst %.c,$(B)/%,$(wildcard selftests/agent/failover/test_*.c))
UNIT_TESTS += $(FAILOVER_UNITS)

$(FAILOVER_UNITS): $(B)/%: $(call safe,% agent/failover/settings agent/failover/floating_parse \
		$(RESOURCE))
	$(call link_safe,-lcmocka -lmnl -lsodium)
