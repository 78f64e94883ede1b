# SPDX-License-Identifier: GPL-2.0
PAXOS_VERSION := 2.0
ccflags-y := -I$(src)/kmod/include -I$(src) -I$(src)/kmod -I$(obj) \
	-DPAXOS_BUILD='"$(PAXOS_VERSION)"'

obj-m := paxos.o paxos_kv.o
paxos_rooms := kmod kmod/base kmod/consumer kmod/core kmod/group kmod/net kmod/netlink
paxos-y := $(patsubst $(src)/%.c,%.o,$(sort $(wildcard $(paxos_rooms:%=$(src)/%/*.c))))
paxos_kv-y := $(patsubst $(src)/%.c,%.o,$(sort $(wildcard $(src)/kmod/kv/*.c $(src)/kmod/kv/*/*.c)))

ifdef CONFIG_BLK_DEV_DM
obj-m += dm-paxos.o
dm-paxos-y := kmod/dm/target.o kmod/dm/volume.o
endif

ifdef CONFIG_NETFILTER
obj-m += paxos_address.o
paxos_address-y := $(addprefix kmod/address/,campaign.o device.o filter.o main.o store.o)
endif

# What this kernel has: see kmod/compat/probes.c. Without any probe, that file must compile.
# set_active_memcg() compiles even where modules cannot link to its variable.
paxos_probes := $(src)/kmod/compat/probes.c
paxos_try = $(CC) $(filter-out -Wp%,$(c_flags)) -fsyntax-only -Wno-error \
	-Werror=implicit-function-declaration $(paxos_probes)
quiet_cmd_paxos_probe = PROBE   $@
cmd_paxos_probe = $(paxos_try) -DPROBE_NOTHING; { echo '/* $(KERNELRELEASE) */'; \
	for name in $$(sed -n 's/^.ifdef PROBE_//p' $(paxos_probes)); do \
		! $(paxos_try) -DPROBE_$$name 2>/dev/null || \
		echo "$(pound)define PAXOS_HAS_$$name"; \
	done; \
	! grep -qsw int_active_memcg $(objtree)/Module.symvers || \
	echo "$(pound)define PAXOS_HAS_ACTIVE_MEMCG"; } >$@

targets += probed.h
$(obj)/probed.h: $(paxos_probes) $(objtree)/include/generated/autoconf.h \
		$(wildcard $(objtree)/Module.symvers) FORCE
	$(call if_changed,paxos_probe)
$(addprefix $(obj)/,$(paxos-y) $(paxos_kv-y)): $(obj)/probed.h

include $(PAXOS_KBUILD_MORE)
