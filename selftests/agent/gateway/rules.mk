# SPDX-License-Identifier: GPL-2.0
# The way from a client's socket to etcd's methods, without a store: echo.c has some.
GATEWAY_SOURCES := $(addprefix agent/gateway/etcd/,api dialect http pages prometheus) \
	$(ETCD_GRPC) $(GATEWAY) selftests/agent/gateway/echo
GATEWAY_CLIENT := selftests/agent/gateway/client selftests/agent/gateway/draw

# Here each piece of an arena stands alone; selftests/agent/gateway/etcd_services has the real ones.
GATEWAY_SAFE := $(call safe,agent/gateway/arena-alone $(GATEWAY_SOURCES))
$(call safe,agent/gateway/arena-alone): agent/gateway/arena.c Makefile
	$(call compile,$(SANITIZE) -DARENA_ALONE)

# The program itself, for clients that nobody here wrote.
$(B)/gateway/paxos-etcd: $(GATEWAY_SAFE)
	$(call link_safe,$(ETCD_LIBS))

GATEWAY_TESTS := $(patsubst selftests/agent/gateway/%.c,$(B)/gateway/%, \
	$(wildcard selftests/agent/gateway/test_*.c))
$(GATEWAY_TESTS): $(B)/%: $(call safe,selftests/agent/% $(GATEWAY_CLIENT)) $(GATEWAY_SAFE)
	$(call link_safe,-lcmocka $(ETCD_LIBS))

UNIT_TESTS += $(GATEWAY_TESTS)

# test_http1 with the llhttp of Debian 13, which scripts/unpack has put into LLHTTP_ROOT.
# The rest of its headers and libraries must not replace this system's.
$(call safe,selftests/agent/gateway/llhttp): agent/gateway/net/http1/llhttp.c Makefile
	$(call compile,$(SANITIZE) -idirafter $(LLHTTP_ROOT)/usr/include)
$(B)/gateway/llhttp: $(call safe,$(addprefix selftests/agent/gateway/,llhttp test_http1) \
		$(GATEWAY_CLIENT)) $(GATEWAY_SAFE)
	$(call link_safe,-lcmocka $(LLHTTP_ROOT)/usr/lib/*/libllhttp.a $(ETCD_LIBS))

# In the way of selftests/kmod/fuzz, whose rules come first.
$(call safe,selftests/kmod/fuzz/gateway): MORE_CFLAGS = -Iselftests/agent
$(B)/fuzz/fuzz-gateway: $(call safe,selftests/kmod/fuzz/gateway $(GATEWAY_CLIENT) \
	$(addprefix agent/gateway/,etcd/auth/cache etcd/auth/messages etcd/auth/ranges \
		etcd/auth/password etcd/auth/token)) $(GATEWAY_SAFE)
$(call safe,selftests/agent/gateway/fuzz_migrate): MORE_CFLAGS = $(CORE_INCLUDES) -Wno-unused-parameter
$(B)/fuzz/fuzz-gateway: $(KV_SAFE) $(call safe,selftests/agent/gateway/fuzz_migrate \
	$(addprefix agent/migrate/etcd/,image import scan users view) $(SNAPSHOT))
$(B)/fuzz/fuzz-gateway: FUZZ_LIBS = $(ETCD_LIBS) -lisal $(call wrap,calloc errx free malloc warnx)
FUZZ_MORE += gateway
UNIT_TESTS += $(B)/fuzz/fuzz-gateway

$(B)/gateway/clients: selftests/agent/gateway/clients $(B)/gateway/paxos-etcd
	@printf '#!/bin/sh\nexec %s\n' '$^' >$@ && chmod +x $@
UNIT_TESTS += $(B)/gateway/clients

$(B)/gateway/tls: selftests/agent/gateway/tls.py $(B)/gateway/paxos-etcd
	@printf '#!/bin/sh\nexec python3 -B %s\n' '$^' >$@ && chmod +x $@
UNIT_TESTS += $(B)/gateway/tls
