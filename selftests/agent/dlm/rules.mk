# SPDX-License-Identifier: GPL-2.0
# What uses the shared file systems.
TEST_PROGRAMS += $(B)/dlm/files

$(B)/dlm/files: $(call fast,selftests/agent/dlm/files)
	$(call link)
