# SPDX-License-Identifier: GPL-2.0
# Tests of agent/dlm/fence.
FENCE_OBJECTS := $(patsubst agent/%.c,$(B)/agent/%.o, \
	$(wildcard agent/dlm/fence/*.c agent/dlm/store*.c)) \
	$(patsubst %,$(B)/agent/common/%.o,address fence_host module_missing netlink say)
FENCE_PURE := $(patsubst %,agent/dlm/fence/%.c,decide program) agent/common/say.c
TEST_PROGRAMS += $(B)/net/fencing $(B)/net/fencing_held $(B)/net/persist
UNIT_TESTS += $(B)/selftests/agent/fence/test_decide

$(B)/net/fencing: selftests/fence/fencing.c $(FENCE_OBJECTS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) -o $@ $^ -lmnl -lsystemd -lpthread

$(B)/net/fencing_held: selftests/fence/fencing.c selftests/fence/hold_register.c \
		$(FENCE_OBJECTS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) -Wl,--wrap=ioctl -o $@ $^ \
		-lmnl -lsystemd -lpthread

$(B)/net/persist: selftests/fence/persist.c
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) -o $@ $<

$(B)/selftests/agent/fence/test_decide: selftests/fence/test_decide.c $(FENCE_PURE) \
		$(wildcard agent/dlm/fence/*.h) $(COMMON_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(SANITIZE) -o $@ \
		$(filter %.c,$^) -lcmocka -lsystemd -lpthread

FENCE_PROGRAM := agent/dlm/fence/program.c agent/dlm/fence/program.h agent/common/say.c \
	$(COMMON_HEADERS)
UNIT_TESTS += $(B)/selftests/agent/fence/test_program $(B)/selftests/agent/fence/agents

$(B)/selftests/agent/fence/test_program $(B)/selftests/agent/fence/switch_off: \
		$(B)/selftests/agent/fence/%: selftests/fence/%.c $(FENCE_PROGRAM)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(SANITIZE) -o $@ \
		$(filter %.c,$^) -lcmocka -lsystemd -lpthread

$(B)/selftests/agent/fence/agents: selftests/fence/agents.py \
		$(B)/selftests/agent/fence/switch_off
	@printf '#!/bin/sh\nexec %s\n' '$^' >$@ && chmod +x $@
