# SPDX-License-Identifier: GPL-2.0
# Fuzz targets: fuzz-NAME is a unit test with random inputs, and clang-NAME is its twin with
# libFuzzer. A room gives its fuzz-NAME objects and FUZZ_LIBS, and adds to FUZZ_MORE and
# UNIT_TESTS.
FUZZ_HERE := wire core frame kv
FUZZ_ALL = $(FUZZ_HERE) $(FUZZ_MORE)
FUZZ ?= $(FUZZ_ALL)
FUZZ_SECONDS ?= 60
CLANG ?= clang
UNIT_TESTS += $(FUZZ_HERE:%=$(B)/fuzz/fuzz-%)

$(call safe,$(addprefix selftests/kmod/fuzz/,driver make wire core kv)): \
	BASE_CFLAGS = $(CORE_CFLAGS)
$(B)/fuzz/fuzz-wire: $(call safe,$(addprefix selftests/kmod/fuzz/,wire make)) $(CORE_SAFE)
$(B)/fuzz/fuzz-core: $(call safe,$(addprefix selftests/kmod/fuzz/,core make) $(CORE_HARNESS)) \
	$(CORE_SAFE)
$(B)/fuzz/fuzz-kv: $(call safe,selftests/kmod/fuzz/kv selftests/kmod/kv/draw) $(KV_SAFE)

# What agents say to each other: with the agent's headers, not the core's.
$(call safe,selftests/kmod/fuzz/frame): MORE_CFLAGS = $(PAXOSD_CFLAGS)
$(B)/fuzz/fuzz-frame: $(call safe,selftests/kmod/fuzz/frame agent/paxosd/peer/frame \
	agent/paxosd/peer/heartbeat)
$(B)/fuzz/fuzz-frame: FUZZ_LIBS = -lsodium

FUZZ_DRIVER := $(call safe,selftests/kmod/fuzz/driver)
$(B)/fuzz/fuzz-%: $(FUZZ_DRIVER)
	$(call link_safe,$(FUZZ_LIBS))

# The twin is built by the same rules in a directory of its own, with libFuzzer as its driver.
# Twins share objects, so they take turns. Warnings are left to the ordinary build.
FUZZ_CLANG := -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all \
	-fno-omit-frame-pointer -O1 -g0 $(SAFE_DEBUG) -w
$(B)/fuzz/clang-%: fuzz-always
	@mkdir -p $(@D)
	@flock $(@D) $(MAKE) --no-print-directory B=$(B)/libfuzzer CC=$(CLANG) FUZZ_DRIVER= \
		SANITIZE='$(FUZZ_CLANG)' $(B)/libfuzzer/fuzz/fuzz-$*
	@ln -f $(B)/libfuzzer/fuzz/fuzz-$* $@

fuzz:
	@scripts/deps fuzz
	@for name in $(FUZZ); do \
		$(MAKE) --no-print-directory $(B)/fuzz/clang-$$name && \
		B=$(B) selftests/kmod/fuzz/run $$name $(FUZZ_SECONDS) || exit; \
	done

# For selftests/manifest: the targets, and those that their room has not added to FUZZ_MORE.
list-fuzz:
	@echo $(FUZZ_ALL) $(filter-out $(FUZZ_ALL:%=$(B)/fuzz/fuzz-%), \
		$(filter $(B)/fuzz/fuzz-%,$(UNIT_TESTS)))

.PHONY: fuzz fuzz-always list-fuzz
