# SPDX-License-Identifier: GPL-2.0
LIB_SOURCES := $(filter-out %/module_missing.c,$(wildcard agent/lib/*.c))

$(call fast,agent/lib/%): MORE_CFLAGS = -fPIC -fno-semantic-interposition

# One object that exports only the interface. Our programs link it statically, so an
# upgrade never leaves a running daemon with another build's library.
$(call fast,agent/lib/whole): $(call fast,$(LIB_SOURCES))
$(call safe,agent/lib/whole): $(call safe,$(LIB_SOURCES))
$(call both,agent/lib/whole):
	$(call say,LD,$@)$(CC) -r -nostdlib -o $@.all $^ && \
		objcopy --wildcard --keep-global-symbol='paxos_*' $@.all $@
