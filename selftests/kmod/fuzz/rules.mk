# SPDX-License-Identifier: GPL-2.0
# Fuzz targets over kmod/core: as unit tests with random inputs, and for
# FUZZ_SECONDS each with libFuzzer where clang has it.
FUZZ_SECONDS ?= 60
FUZZ_TARGETS := $(addprefix $(B)/fuzz/fuzz-,wire core frame kv)
CLANG ?= clang

# The sources of each target.
FUZZ_WIRE := selftests/kmod/fuzz/wire.c selftests/kmod/fuzz/make.c $(CORE_SOURCES)
FUZZ_CORE := selftests/kmod/fuzz/core.c selftests/kmod/fuzz/make.c $(CORE_HARNESS) $(CORE_SOURCES)
FUZZ_FRAME := selftests/kmod/fuzz/frame.c agent/paxosd/catchup/frame.c \
	agent/paxosd/election/heartbeat.c
FUZZ_KV := selftests/kmod/fuzz/kv.c selftests/kmod/kv/draw.c $(KV_SOURCES)

$(call safe,$(addprefix selftests/kmod/fuzz/,driver make wire core kv)): \
	BASE_CFLAGS = $(CORE_CFLAGS)
$(B)/fuzz/fuzz-wire: $(call safe,$(FUZZ_WIRE))
$(B)/fuzz/fuzz-core: $(call safe,$(FUZZ_CORE))
$(B)/fuzz/fuzz-kv: $(call safe,$(FUZZ_KV))
$(B)/fuzz/clang-wire: $(FUZZ_WIRE)
$(B)/fuzz/clang-core: $(FUZZ_CORE)
$(B)/fuzz/clang-kv: $(FUZZ_KV)
$(addprefix $(B)/fuzz/clang-,wire core kv): FUZZ_CFLAGS = $(CORE_CFLAGS)

# What agents say to each other: with the agent's headers, not the core's.
$(call safe,selftests/kmod/fuzz/frame): MORE_CFLAGS = $(PAXOSD_CFLAGS)
$(B)/fuzz/fuzz-frame: $(call safe,$(FUZZ_FRAME))
$(B)/fuzz/clang-frame: $(FUZZ_FRAME)
$(B)/fuzz/clang-frame: FUZZ_CFLAGS = $(USER_CFLAGS) $(PAXOSD_CFLAGS)
$(B)/fuzz/fuzz-frame $(B)/fuzz/clang-frame: FUZZ_LIBS = -lsodium

$(B)/fuzz/fuzz-%: $(call safe,selftests/kmod/fuzz/driver)
	$(call link_safe,$(FUZZ_LIBS))
# Its twin has the same sources, and knows their headers.
$(B)/fuzz/clang-%: $(B)/fuzz/fuzz-%
	$(call say,CLANG,$@)$(CLANG) $(FUZZ_CFLAGS) $(FUZZ_CLANG) -o $@ \
		$(filter %.c,$^) $(FUZZ_LIBS)

FUZZ_CLANG = -Wno-gnu-variable-sized-type-not-at-end \
	-fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all
FUZZ_PROBE = int LLVMFuzzerTestOneInput(void *b, long n) { return !b * n; }

# What libFuzzer finds stays in build/fuzz; give it to the target as argument.
fuzz: $(FUZZ_TARGETS)
	@scripts/deps fuzz
	@mkdir -p $(addprefix $(B)/fuzz/corpus-,wire core frame kv $(FUZZ_MORE))
	@if echo '$(FUZZ_PROBE)' | $(CLANG) -fsanitize=fuzzer -xc -o $(B)/fuzz/probe - \
			2>$(B)/fuzz/probe.log; then \
		$(MAKE) --no-print-directory fuzz-clang; \
	else \
		echo "clang has no libFuzzer (scripts/deps fuzz): random inputs"; \
		for target in $(FUZZ_TARGETS); do \
			$$target --runs 20000 || exit 1; \
		done; \
	fi

fuzz-clang: $(B)/fuzz/clang-wire $(B)/fuzz/clang-core $(B)/fuzz/clang-frame \
		$(B)/fuzz/clang-kv
	@for target in wire core frame kv $(FUZZ_MORE); do \
		$(B)/fuzz/clang-$$target -max_total_time=$(FUZZ_SECONDS) \
			-max_len=4096 -print_final_stats=1 -verbosity=0 \
			-artifact_prefix=$(B)/fuzz/$$target- \
			$(B)/fuzz/corpus-$$target || exit 1; \
	done

UNIT_TESTS += $(FUZZ_TARGETS)
.PHONY: fuzz fuzz-clang
