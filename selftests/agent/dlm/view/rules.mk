# SPDX-License-Identifier: GPL-2.0
# Unit tests of paxos-dlm: who is in a lockspace, and its configuration.
VIEW_TESTS := $(addprefix $(B)/selftests/agent/dlm/view/,test_view test_settings test_metrics)
UNIT_TESTS += $(VIEW_TESTS)

$(VIEW_TESTS): $(B)/%: $(call safe,%)
	$(call link_safe,-lcmocka -lsodium -lsystemd -lpthread)
$(B)/selftests/agent/dlm/view/test_view: $(call safe,selftests/agent/dlm/view/hosts agent/dlm/view)
$(B)/selftests/agent/dlm/view/test_settings: $(call safe,agent/dlm/settings agent/fence.a $(BASE))
$(B)/selftests/agent/dlm/view/test_metrics: $(call safe,agent/dlm/status_page $(BASE))
