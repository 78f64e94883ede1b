# SPDX-License-Identifier: GPL-2.0
# For kselftest, in a copy of this directory as tools/testing/selftests/paxos: see README.md.
#
# PAXOS_SRC      the source tree of paxos, which builds the helpers and the test modules
# KDIR           the kernel for those modules. Without its headers, tests that need them skip
# PAXOS_MODULES  a tree in which they are already built
# KSELFTEST      the kernel's tools/testing/selftests, if this directory is not in there
KSELFTEST ?= ..
PAXOS_SRC ?= $(realpath ../..)
KDIR ?= /lib/modules/$(shell uname -r)/build

# Those that are left out need the whole tree, or are long forms of others.
TEST_PROGS := $(filter-out lib.sh address.sh chaos.sh fake.sh released_% volume% ynl.sh \
	%_long.sh election_slow.sh endurance.sh,$(wildcard *.sh))
TEST_FILES := lib.sh http $(wildcard *.bash *.awk)
TEST_GEN_FILES := tree

include $(KSELFTEST)/lib.mk

# The kernel's variables, such as O and CFLAGS, are not meant for that tree.
PAXOS_MAKE := env -i PATH='$(PATH)' HOME='$(HOME)' make -s -j$(shell nproc) -C $(PAXOS_SRC)
MODULES := $(or $(PAXOS_MODULES),$(if $(wildcard $(KDIR)/Makefile),$(PAXOS_SRC)))

# What the tests need from outside this directory. lib.sh takes it for the source tree.
.PHONY: $(OUTPUT)/tree
$(OUTPUT)/tree:
	@[ -e $(PAXOS_SRC)/selftests/net/rules.mk ] || { \
		echo 'paxos: set PAXOS_SRC to the source tree of paxos' >&2; exit 1; }
	rm -rf $@
	$(PAXOS_MAKE) kselftest-programs DESTDIR=$(abspath $@)
	cd $(PAXOS_SRC) && cp -r --parents scripts/cluster selftests/lib/selftest.bash \
		selftests/cluster/released agent/docs/*.md $(abspath $@)
ifeq ($(MODULES),)
	@echo 'paxos: no kernel headers in $(KDIR), so tests that need a test module will skip' >&2
else
	$(if $(PAXOS_MODULES),,$(PAXOS_MAKE) test-modules KDIR=$(abspath $(KDIR)))
	install -D -m 644 -t $@/modules $(MODULES)/kmod/samples/*.ko \
		$(MODULES)/selftests/kmod/modules/*.ko
endif
