# SPDX-License-Identifier: GPL-2.0
# The simulator, twice: for speed, and under ASan and UBSan; and its mutants.
SIM_SOURCES := $(wildcard selftests/kmod/sim/*.c) selftests/kmod/kv/draw.c $(CORE_SOURCES) \
	$(KV_SOURCES)
SIM_MUTANTS := $(patsubst selftests/kmod/sim/mutants/%.patch,%, \
	$(wildcard selftests/kmod/sim/mutants/*.patch))
# Those that are caught soonest, of different laws.
SIM_SAMPLE := backlog-outlives-leader done-skips-a-seq batch-to-old-leader \
	vote-before-durable duplicate-vote commit-of-another-ballot \
	restart-forgets-promise noop-over-found window-wraps alloc-half-applied \
	read-names-commit kv-half-applied trim-forgets-config stale-promise \
	stale-vote restart-accepts-below-vote ballot-above-own-only \
	accepts-lower-ballot promises-lower-ballot quorums-do-not-meet \
	no-barrier phase-1-skipped-after-change removed-member-counted \
	waiting-host-votes mute-member-speaks resigned-leads-on yield-for-ever \
	tally-leader-not-durable tally-outlives-epoch generation-votes-in-replay

$(call both,selftests/kmod/sim/%): BASE_CFLAGS = $(CORE_CFLAGS)
$(B)/sim/sim: $(call fast,$(SIM_SOURCES))
	$(call link)
$(B)/sim/sim-safe: $(call safe,$(SIM_SOURCES))
	$(call link_safe)

sim: $(B)/sim/sim $(B)/sim/sim-safe
check-sim: sim
	@B=$(B) selftests/kmod/sim/check
mutants: $(B)/sim/sim
	@B=$(B) CC="$(CC)" CORE_CFLAGS="$(CORE_CFLAGS)" selftests/kmod/sim/mutate \
		$(SIM_MUTANTS)
mutants-sample: $(B)/sim/sim
	@B=$(B) CC="$(CC)" CORE_CFLAGS="$(CORE_CFLAGS)" selftests/kmod/sim/mutate \
		$(SIM_SAMPLE)
.PHONY: sim check-sim mutants mutants-sample
