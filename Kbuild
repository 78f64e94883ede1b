# SPDX-License-Identifier: GPL-2.0
PAXOS_VERSION := 1.4
ccflags-y := -I$(src)/kmod/include -I$(src) -I$(src)/kmod \
	-DPAXOS_BUILD='"$(PAXOS_VERSION)"'

obj-m := paxos.o paxos_kv.o
paxos_rooms := kmod kmod/consumer kmod/core kmod/net kmod/netlink
paxos-y := $(patsubst $(src)/%.c,%.o,$(sort $(wildcard $(paxos_rooms:%=$(src)/%/*.c))))
paxos_kv-y := $(patsubst $(src)/%.c,%.o,$(sort $(wildcard $(src)/kmod/kv/*.c $(src)/kmod/kv/core/*.c)))
