# SPDX-License-Identifier: GPL-2.0
UNIT_TESTS += $(B)/paxosctl-test

PAXOSCTL_TESTS := $(wildcard agent/paxosctl/test*.c)
PAXOSCTL_SOURCES := $(filter-out $(PAXOSCTL_TESTS),$(wildcard agent/paxosctl/*.c))
PAXOSCTL_HEADERS := $(wildcard agent/paxosctl/*.h) $(COMMON_HEADERS)
# The parser of the configuration, which `group add -c` reads, and the way to ask
# the agent.
PAXOSCTL_COMMON := address config config_keys config_lines config_names control_ask \
	fence_host module_missing plain_text standing whole_file
PAXOSCTL_PACKAGES := libnl-3.0 libnl-genl-3.0 libsodium ncursesw
PAXOSCTL_CFLAGS = $(shell pkg-config --cflags $(PAXOSCTL_PACKAGES))
PAXOSCTL_LIBS = $(shell pkg-config --libs $(PAXOSCTL_PACKAGES))

$(B)/agent/paxosctl/%.o: agent/paxosctl/%.c $(PAXOSCTL_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(PAXOSCTL_CFLAGS) -c -o $@ $<

# What an entry of the store says is known to the store.
PAXOSCTL_STORE_CFLAGS := -Ikmod/shim -Ikmod
$(B)/agent/paxosctl/store_entry.o: USER_CFLAGS += $(PAXOSCTL_STORE_CFLAGS)
$(B)/agent/kv/%.o: kmod/kv/core/%.c $(wildcard kmod/kv/core/*.h)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(PAXOSCTL_STORE_CFLAGS) -c -o $@ $<

$(B)/paxosctl: $(PAXOSCTL_SOURCES:%.c=$(B)/%.o) $(B)/agent/kv/entry.o \
		$(PAXOSCTL_COMMON:%=$(B)/agent/common/%.o)
	$(call say,LD,$@)$(CC) $(CFLAGS) -o $@ $^ $(PAXOSCTL_LIBS)

PAXOSCTL_TEST_OBJECTS := $(patsubst agent/%.c,$(B)/selftests/agent/%.o, \
	$(filter-out %/main.c,$(PAXOSCTL_SOURCES)) $(PAXOSCTL_TESTS)) \
	$(PAXOSCTL_COMMON:%=$(B)/selftests/agent/common/%.o) \
	$(B)/selftests/agent/kv/entry.o

$(B)/selftests/agent/paxosctl/%.o: agent/paxosctl/%.c $(PAXOSCTL_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(SANITIZE) $(PAXOSCTL_CFLAGS) \
		-c -o $@ $<
$(B)/selftests/agent/paxosctl/store_entry.o \
$(B)/selftests/agent/paxosctl/test_entry.o: \
	USER_CFLAGS += $(PAXOSCTL_STORE_CFLAGS)
$(B)/selftests/agent/kv/%.o: kmod/kv/core/%.c $(wildcard kmod/kv/core/*.h)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(SANITIZE) \
		$(PAXOSCTL_STORE_CFLAGS) -c -o $@ $<

$(B)/paxosctl-test: $(PAXOSCTL_TEST_OBJECTS)
	$(call say,LD,$@)$(CC) $(CFLAGS) $(SANITIZE) -o $@ $^ $(PAXOSCTL_LIBS) \
		-Wl,--wrap=control_ask_key -Wl,--wrap=store_each -Wl,--wrap=fsync \
		-lcmocka

# Their layouts are compiled in.
$(B)/agent/paxosctl/store_entry.o $(B)/selftests/agent/paxosctl/store_entry.o \
$(B)/selftests/agent/paxosctl/test_entry.o: $(KV_HEADERS) $(CORE_HEADERS)
$(B)/agent/paxosctl/main.o $(B)/agent/paxosd/main.o: Makefile Kbuild
