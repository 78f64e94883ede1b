# SPDX-License-Identifier: GPL-2.0
# Tests of agent/resource/store.c and of the server of POSIX locks.
PLOCK_LOCKS := agent/dlm/plock/locks agent/dlm/plock/value
PLOCK_STORE := $(RESOURCE)
TEST_PROGRAMS += $(B)/net/storing $(B)/net/plocking $(B)/net/posix
UNIT_TESTS += $(B)/selftests/agent/dlm/plock/test_locks $(B)/fuzz/fuzz-plock

$(B)/net/storing: $(call fast,selftests/agent/dlm/plock/storing $(PLOCK_STORE))
	$(call link,$(DLM_LIBS))

$(B)/net/plocking: $(call fast,$(addprefix selftests/agent/dlm/plock/,plocking host doubt) \
		$(wildcard agent/dlm/plock/*.c) $(PLOCK_STORE))
	$(call link,$(DLM_LIBS) $(call wrap,store_txn))

$(B)/net/posix: $(call fast,selftests/agent/dlm/plock/posix)
	$(call link,-lpthread)

$(B)/selftests/agent/dlm/plock/test_locks: $(call safe,selftests/agent/dlm/plock/test_locks $(PLOCK_LOCKS))
	$(call link_safe,-lcmocka)

$(B)/fuzz/fuzz-plock: $(call safe,selftests/agent/dlm/plock/fuzz $(PLOCK_LOCKS))
FUZZ_MORE += plock
