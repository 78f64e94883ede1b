# SPDX-License-Identifier: GPL-2.0
# The program under the sanitizers, for api_*.py. Each piece of an arena stands alone.
CONSUL_SAFE := $(patsubst %/arena.o,%/arena-alone.o,$(call safe,$(CONSUL_SOURCES)))
$(B)/gateway/paxos-consul: $(CONSUL_SAFE)
	$(call link_safe,$(CONSUL_LIBS))
