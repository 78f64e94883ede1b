# SPDX-License-Identifier: GPL-2.0
# Every interleaving of a small group, and the mutants that this catches.
EXPLORE_MUTANTS := $(patsubst selftests/kmod/sim/mutants/%.patch,%, \
	$(shell grep -l '^Explore: ' selftests/kmod/sim/mutants/*.patch))
# One of each kind of law.
EXPLORE_SAMPLE := accepts-lower-ballot vote-before-durable noop-over-found \
	restart-forgets-vote no-barrier later-change-of-an-epoch-holds \
	removed-member-counted sent-called-not-chosen tally-own-vote-not-durable \
	commit-before-values

$(call fast,selftests/kmod/explore/%): BASE_CFLAGS = $(CORE_CFLAGS)
$(B)/explore/explore: $(call fast,$(wildcard selftests/kmod/explore/*.c) $(CORE_HARNESS)) \
		$(CORE_FAST)
	$(call link)

explore: $(B)/explore/explore
check-explore: explore
	@B=$(B) CC="$(CC)" CORE_CFLAGS="$(CORE_CFLAGS)" selftests/kmod/explore/check \
		$(EXPLORE_SAMPLE)
check-explore-long: explore
	@B=$(B) CC="$(CC)" CORE_CFLAGS="$(CORE_CFLAGS)" selftests/kmod/explore/check \
		--long $(EXPLORE_MUTANTS)
.PHONY: explore check-explore check-explore-long
