# SPDX-License-Identifier: GPL-2.0
# Unit tests of kmod/core: one program a subject, and the transcripts.
CORE_TESTS := $(patsubst selftests/kmod/core/%.c,$(B)/core/%, \
	$(wildcard selftests/kmod/core/test_*.c))
CORE_HARNESS := selftests/kmod/core/harness.c selftests/kmod/core/describe.c

$(call both,selftests/kmod/core/%): BASE_CFLAGS = $(CORE_CFLAGS)
$(CORE_TESTS): $(B)/%: $(call safe,selftests/kmod/% selftests/kmod/core/unit $(CORE_HARNESS)) \
		$(CORE_SAFE)
	$(call link_safe,-lcmocka)

$(B)/core/transcript: $(call safe,selftests/kmod/core/transcript $(CORE_HARNESS)) $(CORE_SAFE)
	$(call link_safe)

# A test as the others are: a program in build/ that is run without arguments.
$(B)/core/golden: $(B)/core/transcript selftests/kmod/core/golden.sh
	$(call say,GEN,$@)ln -sf $(CURDIR)/selftests/kmod/core/golden.sh $@

UNIT_TESTS += $(CORE_TESTS) $(B)/core/golden

unit-core: $(CORE_TESTS) $(B)/core/golden
	@for test in $^; do $$test || exit; done
.PHONY: unit-core
