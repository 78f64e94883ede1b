# SPDX-License-Identifier: GPL-2.0
# What uses the shared file systems.
TEST_PROGRAMS += $(B)/dlm/files

$(B)/dlm/files: $(call fast,selftests/agent/dlm/files)
	$(call link)

DLM_SCRIPTS := $(addprefix $(B)/selftests/agent/dlm/,test_patience test_requests test_tenures)
UNIT_TESTS += $(DLM_SCRIPTS)
$(DLM_SCRIPTS): $(B)/%: %
	@mkdir -p $(@D) && printf '#!/bin/sh\nexec %s\n' $< >$@ && chmod +x $@
