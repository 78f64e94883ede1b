# SPDX-License-Identifier: GPL-2.0
# Unit tests of agent/paxosd: one program a subject, linked with all of the
# agent but its main(). What a test wants to fail is wrapped by the linker.
AGENT_TESTS := $(patsubst selftests/agent/%.c,$(B)/selftests/agent/%, \
	$(wildcard selftests/agent/test_*.c))
AGENT_TEST_OBJECTS := $(patsubst agent/%.c,$(B)/selftests/agent/%.o, \
	$(filter-out %/main.c,$(PAXOSD_SOURCES)))
AGENT_TEST_OBJECTS += $(PAXOSD_CORE:%=$(B)/selftests/agent/core/%.o)
AGENT_TEST_HEADERS := $(PAXOSD_HEADERS) $(wildcard selftests/agent/*.h)
AGENT_TEST_CFLAGS = $(USER_CFLAGS) $(PAXOSD_CFLAGS) $(SANITIZE)
AGENT_TEST_WRAPS := pwrite pread fdatasync fsync fallocate renameat2 unlinkat getaddrinfo
AGENT_TEST_WRAP := $(AGENT_TEST_WRAPS:%=-Wl,--wrap=%)

$(B)/selftests/agent/paxosd/%.o: agent/paxosd/%.c $(AGENT_TEST_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(AGENT_TEST_CFLAGS) -c -o $@ $<
$(B)/selftests/agent/common/%.o: agent/common/%.c $(AGENT_TEST_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(AGENT_TEST_CFLAGS) -c -o $@ $<

$(B)/selftests/agent/paxosd/recovery/configuration.o: \
	AGENT_TEST_CFLAGS += $(PAXOSD_CORE_CFLAGS)
$(B)/selftests/agent/core/%.o: kmod/core/%.c $(wildcard kmod/core/*.h)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(AGENT_TEST_CFLAGS) $(PAXOSD_CORE_CFLAGS) \
		-c -o $@ $<

$(B)/selftests/agent/%.o: selftests/agent/%.c $(AGENT_TEST_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(AGENT_TEST_CFLAGS) -c -o $@ $<

$(B)/selftests/agent/test_%: $(B)/selftests/agent/test_%.o \
		$(B)/selftests/agent/disk.o $(B)/selftests/agent/electorate.o \
		$(B)/selftests/agent/resolver.o $(AGENT_TEST_OBJECTS)
	$(call say,LD,$@)$(CC) $(AGENT_TEST_CFLAGS) -o $@ $^ \
		$(AGENT_TEST_WRAP) -lcmocka $(PAXOSD_LIBS)

$(B)/selftests/agent/test_warnings: AGENT_TEST_WRAP += -Wl,--wrap=say_about

$(B)/selftests/agent/test_links: AGENT_TEST_WRAP += \
	-Wl,--wrap=group_links -Wl,--wrap=heart_listen \
	-Wl,--wrap=log_server_listen

# These play the kernel and the clock, too.
$(B)/selftests/agent/test_log_server: AGENT_TEST_WRAP += \
	-Wl,--wrap=send -Wl,--wrap=agent_now
$(B)/selftests/agent/test_log_space: AGENT_TEST_WRAP += \
	-Wl,--wrap=group_checkpoint -Wl,--wrap=group_space \
	-Wl,--wrap=netlink_port -Wl,--wrap=agent_now

UNIT_TESTS += $(AGENT_TESTS)

unit-agent: $(AGENT_TESTS)
	@for test in $^; do $$test || exit; done
.PHONY: unit-agent
