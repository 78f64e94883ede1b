# SPDX-License-Identifier: GPL-2.0
# The system simulator: see README.md. Its images are the product's sources, compiled as
# shared objects whose calls of libc go to the machine.
SYSTEM := selftests/system
SYSTEM_B := $(B)/system
system_objects = $(call objects,system,$(1))
SYSTEM_SANITIZE ?= $(SANITIZE) -O1
# UBSan traps, and ASan prints the stack: its messages would be megabytes to reset at each exec.
SYSTEM_FLAGS = $(SYSTEM_SANITIZE) -fsanitize-undefined-trap-on-error -fPIC \
	-fno-semantic-interposition -U_FORTIFY_SOURCE -fcf-protection=none
SYSTEM_CFLAGS := -I$(SYSTEM) -Iselftests -Wno-unused-parameter -Wno-missing-field-initializers

SYSTEM_LIB := $(LIB_SOURCES) agent/lib/module_missing
SYSTEM_MACHINE := $(call system_objects,$(wildcard $(SYSTEM)/machine/*.c))
SYSTEM_CLIENT := $(call system_objects,$(SYSTEM)/life/client $(SYSTEM_LIB))
SYSTEM_LIFE := $(filter-out $(SYSTEM_CLIENT), \
	$(call system_objects,$(wildcard $(SYSTEM)/life/*.c $(SYSTEM)/holder/*.c) $(LINEAR_SOURCES)))
SYSTEM_SCENARIOS := $(call system_objects,$(wildcard $(SYSTEM)/scenario/*.c))
# The modules of kmod/ that modprobe loads. Each has a header in kernel/, and a line in kernel/boot.c.
SYSTEM_LOADABLE := address dm
SYSTEM_MODULES := $(filter-out $(KV_SOURCES),$(wildcard $(addsuffix /*.c,kmod \
	$(addprefix kmod/,base group consumer net netlink kv kv/* $(SYSTEM_LOADABLE)))))
SYSTEM_KERNEL := $(call system_objects,$(SYSTEM_MODULES) $(wildcard $(SYSTEM)/kernel/*.c))
SYSTEM_IMAGES := $(addprefix $(SYSTEM_B)/,kernel.so paxosd.so paxosctl.so client.so \
	paxos-dlm.so paxos-failover.so)

$(SYSTEM_B)/%.o: %.c Makefile $(SYSTEM)/rules.mk
	$(call compile,$(SYSTEM_FLAGS))
-include $(shell find $(SYSTEM_B) -name '*.d' 2>/dev/null)

# A task is no real thread, so these are plain variables of the image.
$(SYSTEM_B)/agent/%.o: SYSTEM_FLAGS += -D__thread= -D_Thread_local=
$(SYSTEM_B)/agent/paxosd/%.o: MORE_CFLAGS = $(PAXOSD_CFLAGS)
$(SYSTEM_B)/agent/paxosctl/%.o: MORE_CFLAGS = $(PAXOSCTL_CFLAGS)
$(call system_objects,agent/dlm/hypervisor): MORE_CFLAGS = -I$(SYSTEM)/machine
$(call system_objects,agent/snapshot/configuration agent/paxosd/offline/first_entry \
	agent/paxosctl/log/store_entry): BASE_CFLAGS += $(CORE_INCLUDES)
$(SYSTEM_B)/kmod/%.o: BASE_CFLAGS = $(CORE_CFLAGS)
$(SYSTEM_MACHINE) $(SYSTEM_LIFE) $(SYSTEM_SCENARIOS) $(call system_objects,$(SYSTEM)/life/client): \
	MORE_CFLAGS = $(SYSTEM_CFLAGS)
$(call system_objects,$(addprefix $(SYSTEM)/machine/,fiber image memory)): \
	SYSTEM_FLAGS += -fno-sanitize=all -O2

# kernel/netlink.h and what it includes are all of the kernel's headers. Those that the
# modules name, and that neither the cores' shim nor the UAPI has, are empty files.
SYSTEM_REAL_HEADERS := linux/(capability|errno|filter|types|netlink|watchdog|paxos.*)\.h|uapi/.*
$(SYSTEM_B)/include/made: $(SYSTEM)/rules.mk $(SYSTEM_MODULES) $(wildcard kmod/*/*.h kmod/kv/*/*.h) \
		selftests/kmod/modules/counted.c
	@for name in $$(sed -n 's/^\#include <\(.*\)>.*/\1/p' $^ kmod/include/linux/*.h | \
			sort -u | grep -vxE '$(SYSTEM_REAL_HEADERS)'); do \
		[ -e $(@D)/$$name ] || install -D -m 644 /dev/null $(@D)/$$name || exit; \
	done; touch $@
system_loadable = $(filter $(SYSTEM_LOADABLE),$(notdir $(@D)))
$(SYSTEM_KERNEL): | $(SYSTEM_B)/include/made
$(SYSTEM_KERNEL): SYSTEM_FLAGS += -fno-sanitize=alignment,nonnull-attribute
$(SYSTEM_KERNEL): BASE_CFLAGS = $(CORE_CFLAGS) -Ikmod/include -I. -I$(SYSTEM) \
	-I$(SYSTEM_B)/include -iquote $(SYSTEM)/kernel -include $(SYSTEM)/kernel/netlink.h \
	-fno-strict-aliasing -fno-strict-overflow -fno-delete-null-pointer-checks \
	-Wno-sign-compare -Wno-missing-field-initializers -Wno-pointer-sign -Wno-type-limits \
	-Wno-maybe-uninitialized \
	-DPAXOS_BUILD='"$(VERSION)"' \
	-DMODULE_INIT=$(or $(system_loadable),$(if $(findstring /kv/,$@),paxos_kv,paxos))_module_init \
	$(system_loadable:%=-include $(SYSTEM)/kernel/%.h)

$(SYSTEM_B)/wraps: $(SYSTEM_MACHINE)
	@nm -P --defined-only $^ | sed -n 's/^__wrap_\([^ ]*\) .*/--wrap=\1/p' >$@

# A call that is neither simulated nor known to be harmless would reach the real machine. The static
# libgcc has a __wrap_pthread_create of its own.
define system_image
$(call say,LD,$@)$(CC) $(CFLAGS) $(SYSTEM_FLAGS) -shared -o $@.new \
	$(call inputs,$(filter %.o %.a,$^)) $(1) \
	-nodefaultlibs -l:libgcc_s.so.1 -lc -Wl,-Bsymbolic,-z,norelro,@$(SYSTEM_B)/wraps
@! nm -DPu $@.new | grep -E '@(GLIBC|LIBSYSTEMD)|^randombytes|_keygen' | sed 's/[@ ].*//' | \
	grep -vxEf $(SYSTEM)/harmless | \
	sed 's|.*|$@ calls &: simulate it, or list it in $(SYSTEM)/harmless|' | grep . >&2
@mv $@.new $@
endef
$(SYSTEM_IMAGES): $(SYSTEM_B)/wraps $(SYSTEM)/harmless
$(SYSTEM_B)/kernel.so: $(SYSTEM_KERNEL) $(call system_objects,$(CORE_SOURCES) $(KV_SOURCES))
	$(call system_image,-lsodium)
$(SYSTEM_B)/paxosd.so: $(call system_objects,$(filter-out $(LIB),$(PAXOSD_SOURCES)) $(SYSTEM_LIB))
	$(call system_image,$(PAXOSD_LIBS))
$(SYSTEM_B)/paxosctl.so: $(call system_objects,$(filter-out $(LIB),$(PAXOSCTL_SOURCES)) $(SYSTEM_LIB))
	$(call system_image,$(PAXOSCTL_LIBS))
$(SYSTEM_B)/paxos-dlm.so: $(call system_objects,$(filter-out $(LIB),$(DLM_SOURCES)) $(SYSTEM_LIB))
	$(call system_image,$(DLM_LIBS))
$(SYSTEM_B)/paxos-failover.so: $(call system_objects,$(filter-out $(LIB),$(FAILOVER_SOURCES)) $(SYSTEM_LIB))
	$(call system_image,$(FAILOVER_LIBS))
$(SYSTEM_B)/client.so: $(SYSTEM_CLIENT)
	$(call system_image,-lmnl)

$(SYSTEM_B)/system: $(SYSTEM_LIFE)
$(SYSTEM_B)/scenarios: $(SYSTEM_SCENARIOS) $(filter-out %/main.o,$(SYSTEM_LIFE))
$(SYSTEM_B)/system $(SYSTEM_B)/scenarios: $(SYSTEM_MACHINE) | $(SYSTEM_IMAGES)
	$(call link,$(SYSTEM_SANITIZE) -rdynamic -ldl -ljansson -lsodium)

# The same lives with the real kernel: see guest/guest.h.
SYSTEM_GUEST := $(call fast,$(addprefix $(SYSTEM)/machine/,schedule fiber clock) \
	$(filter-out %/damage.c %/revert.c,$(wildcard $(SYSTEM)/life/*.c $(SYSTEM)/guest/*.c)))
$(SYSTEM_GUEST): MORE_CFLAGS = $(SYSTEM_CFLAGS) -fcf-protection=none
$(call fast,$(SYSTEM)/life/client): MORE_CFLAGS += -Dmain=client_main -Wno-missing-prototypes
$(B)/net/life: $(SYSTEM_GUEST) $(call fast,$(LINEAR_SOURCES) $(LIB))
	$(call link,-ljansson -lsodium -lmnl $(call wrap,history_new_value history_call history_return \
		ledger_write ledger_written ledger_compare lock_held lock_releasing))

# One host's kernel as a process, for bench-native: see native/native.h. machine/library.c would
# hide libc's sockets from it.
SYSTEM_NATIVE_SOURCES := $(filter-out %/preload.c,$(wildcard $(SYSTEM)/native/*.c))
SYSTEM_NATIVE := $(call system_objects,$(SYSTEM_NATIVE_SOURCES))
$(SYSTEM_NATIVE): MORE_CFLAGS = $(SYSTEM_CFLAGS) $(CORE_INCLUDES)
$(SYSTEM_B)/native: $(SYSTEM_NATIVE) $(filter-out %/library.o,$(SYSTEM_MACHINE)) $(SYSTEM_KERNEL) \
		$(call system_objects,$(CORE_SOURCES) $(KV_SOURCES))
	$(call link,$(SYSTEM_SANITIZE) -ldl -lsodium \
		$(call wrap,$(shell sed -n 's/^DIVERT.[^,]*, \([a-z_]*\),.*/\1/p' $(SYSTEM_NATIVE_SOURCES))))
$(call fast,$(SYSTEM)/native/preload): MORE_CFLAGS = $(SYSTEM_CFLAGS) -fPIC
$(B)/fake/ports.so: $(call fast,$(SYSTEM)/native/preload)
	$(call link,-shared)

system: $(SYSTEM_B)/system $(SYSTEM_B)/scenarios
check-system: system
	@$(SYSTEM_B)/system --seed $(or $(SEED),$$(date +%s)000) --jobs $$(nproc) \
		$(if $(MINUTES),--minutes $(MINUTES),--lives $(if $(SEED),1,100))
.PHONY: system check-system
