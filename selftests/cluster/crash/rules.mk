# SPDX-License-Identifier: GPL-2.0
TEST_PROGRAMS += $(B)/crash/await_order

$(B)/crash/await_order: $(call fast,selftests/cluster/crash/await_order)
	$(call link)
