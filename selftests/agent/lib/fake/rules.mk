# SPDX-License-Identifier: GPL-2.0
# A fake kernel around the real store, and the shim that leads programs to it.
FAKE := selftests/agent/lib/fake
FAKE_SOURCES := $(filter-out %/server.c %/preload.c %/crash.c,$(wildcard $(FAKE)/*.c))

$(call both,selftests/agent/lib/%): BASE_CFLAGS = $(CORE_CFLAGS) -Iuapi -Iagent
$(call fast,$(FAKE)/preload $(FAKE)/crash): MORE_CFLAGS = -fPIC

$(B)/fake/paxos-fake: $(call fast,$(FAKE)/server $(FAKE_SOURCES)) $(KV_FAST)
	$(call link,-lmnl)
$(B)/fake/preload.so: $(call fast,$(FAKE)/preload $(FAKE)/crash)
	$(call link,-shared)

fake: $(B)/fake/paxos-fake $(B)/fake/preload.so
.PHONY: fake

# For selftests/net/fake.sh.
$(B)/fake/replay: $(call fast,$(wildcard $(FAKE)/replay/*.c) selftests/net/genl)
	$(call link,-lmnl)
TEST_PROGRAMS += $(B)/fake/paxos-fake $(B)/fake/replay
