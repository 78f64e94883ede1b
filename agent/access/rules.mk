# SPDX-License-Identifier: GPL-2.0
PROGRAMS += $(B)/paxos-access

$(B)/paxos-access: $(call fast,agent/access/main $(MEMBER))
	$(call link,-lmnl -lsystemd -lpthread)
