# SPDX-License-Identifier: GPL-2.0
# The checker of recorded histories, and its tests.
LINEAR := selftests/cluster/linearizability
LINEAR_SOURCES := $(addprefix $(LINEAR)/,history.c model.c search.c)

TEST_PROGRAMS += $(B)/net/linearizable
$(B)/net/linearizable: $(call fast,$(LINEAR)/main $(LINEAR_SOURCES))
	$(call link,-ljansson)

LINEAR_TESTS := $(addprefix $(B)/linearizability/,test_known test_random)
$(LINEAR_TESTS): $(B)/%: $(call safe,selftests/cluster/% $(LINEAR_SOURCES))
	$(call link_safe,-lcmocka -ljansson)

UNIT_TESTS += $(LINEAR_TESTS)
unit-linearizability: $(LINEAR_TESTS)
	@for test in $^; do $$test || exit; done
.PHONY: unit-linearizability
