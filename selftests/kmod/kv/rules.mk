# SPDX-License-Identifier: GPL-2.0
# Unit tests of the store of kmod/kv, and its model.
KV_TESTS := $(patsubst selftests/kmod/kv/%.c,$(B)/kv/%, \
	$(wildcard selftests/kmod/kv/test_*.c))

$(call both,selftests/kmod/kv/%): BASE_CFLAGS = $(CORE_CFLAGS)
$(KV_TESTS): $(B)/kv/%: $(call safe,$(addprefix selftests/kmod/kv/,% store draw model)) \
		$(KV_SAFE)
	$(call link_safe,-lcmocka)

UNIT_TESTS += $(KV_TESTS)
unit-kv: $(KV_TESTS)
	@for test in $^; do $$test || exit; done
.PHONY: unit-kv
