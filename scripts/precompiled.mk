# SPDX-License-Identifier: GPL-2.0
# Added to Kbuild by scripts/vm. Half of a build goes into parsing the same kernel headers, so
# precompile them: only those that compat.h includes, and only for the files that include it,
# so that a missing #include is still noticed. All users of a precompiled header need the same
# macros, so each module has its own, and KBUILD_BASENAME is left out.
paxos_compat_users := $(patsubst $(src)/%.c,%.o,$(shell \
	grep -lE '^.include "(base/compat|(group/)?group|kv/[a-z/]+)\.h"' \
	$(patsubst %.o,$(src)/%.c,$(paxos-y) $(paxos_kv-y))))

# It must come before the kernel's own -include options, so it repeats two of them. The third,
# compiler-version.h, refuses to be included twice. A new compiler changes the command, and so
# rebuilds it.
quiet_cmd_paxos_precompile = PCH     $@
paxos_compiler := $(shell $(CC) --version | cksum)
cmd_paxos_precompile = : $(paxos_compiler); { \
	printf '$(pound)include <%s>\n' linux/kconfig.h linux/compiler_types.h \
		linux/sched/mm.h net/genetlink.h; \
	echo '$(pound)undef __LINUX_COMPILER_VERSION_H'; } >$(@:.gch=); \
	$(CC) $(filter-out -Wp%,$(c_flags)) -x c-header -o $@ $(@:.gch=)

define paxos_precompiled
targets += $(1).h.gch
$(obj)/$(1).h.gch: private modname := $(1)
$(obj)/$(1).h.gch: private part-of-module := y
$(obj)/$(1).h.gch: $(objtree)/include/generated/autoconf.h FORCE
	$$(call if_changed,paxos_precompile)
$(obj)/$(1).h.gch $(2): private basename_flags :=
$(2): $(obj)/$(1).h.gch
$(2): private NOSTDINC_FLAGS += -include $(obj)/$(1).h -Winvalid-pch
endef
$(foreach name,paxos paxos_kv,$(eval $(call paxos_precompiled,$(name), \
	$(addprefix $(obj)/,$(filter $(paxos_compat_users),$($(name)-y))))))
