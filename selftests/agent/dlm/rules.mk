# SPDX-License-Identifier: GPL-2.0
# What uses the shared file systems.
TEST_PROGRAMS += $(B)/dlm/files

$(B)/dlm/files: $(call fast,selftests/agent/dlm/files)
	$(call link)

UNIT_TESTS += $(B)/selftests/agent/dlm/test_tenures
$(B)/selftests/agent/dlm/test_tenures: selftests/agent/dlm/test_tenures
	@mkdir -p $(@D) && printf '#!/bin/sh\nexec %s\n' $< >$@ && chmod +x $@
