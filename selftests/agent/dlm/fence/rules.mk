# SPDX-License-Identifier: GPL-2.0
# Tests of agent/fence.
FENCE_UNIT := $(B)/selftests/agent/dlm/fence
TEST_PROGRAMS += $(B)/net/fencing $(B)/net/fencing_held $(B)/net/persist
UNIT_TESTS += $(addprefix $(FENCE_UNIT)/,test_decide test_program test_watchdog agents)

$(B)/net/fencing $(B)/net/fencing_held: $(call fast,selftests/agent/dlm/fence/fencing $(FENCING))
	$(call link,-lmnl -lsystemd -lpthread $(call wrap,$(FENCE_WRAPS)))
$(B)/net/fencing_held: $(call fast,selftests/agent/dlm/fence/hold_register)
$(B)/net/fencing_held: FENCE_WRAPS := ioctl

$(B)/net/persist: $(call fast,selftests/agent/dlm/fence/persist)
	$(call link)

$(addprefix $(FENCE_UNIT)/,test_decide test_program switch_off): $(FENCE_UNIT)/%: \
		$(call safe,selftests/agent/dlm/fence/% agent/fence.a $(BASE))
	$(call link_safe,-lcmocka -lsystemd -lpthread)

$(FENCE_UNIT)/test_watchdog: $(call safe,selftests/agent/dlm/fence/test_watchdog agent/fence.a)
	$(call link_safe,-lcmocka $(call wrap,ioctl fopen))

$(FENCE_UNIT)/agents: selftests/agent/dlm/fence/agents.py $(FENCE_UNIT)/switch_off
	@printf '#!/bin/sh\nexec %s\n' '$^' >$@ && chmod +x $@
