# SPDX-License-Identifier: GPL-2.0
# Unit tests of the client library, on the fake kernel.
LIB_TESTS := $(patsubst %.c,$(B)/%,$(wildcard selftests/agent/lib/test_*.c))
SOCKET_WRAPS := $(addprefix mnl_socket_,open2 bind setsockopt get_fd sendto close) setsockopt \
	getsockopt sendmsg recv
LIB_WRAPS := $(SOCKET_WRAPS) clock_gettime timerfd_create timerfd_settime epoll_wait close

$(LIB_TESTS): $(B)/%: $(call safe,% $(addprefix selftests/agent/lib/,harness sockets clock) \
		$(FAKE_SOURCES) $(LIB)) $(KV_SAFE)
	$(call link_safe,-lcmocka -lmnl -lsystemd $(call wrap,$(LIB_WRAPS)))
$(B)/selftests/agent/lib/test_gateway: $(call safe,agent/gateway.a $(BASE))
$(B)/selftests/agent/lib/test_dlm: $(call safe,agent/resource.a)
$(ETCD_SERVICE_TESTS): $(call safe,$(FAKE_SOURCES)) $(KV_SAFE)
$(B)/fuzz/fuzz-consul: $(call safe,$(addprefix selftests/agent/lib/,sockets clock) $(FAKE_SOURCES)) \
	$(KV_SAFE)

UNIT_TESTS += $(LIB_TESTS)
unit-lib: $(LIB_TESTS)
	@for test in $^; do $$test || exit; done
.PHONY: unit-lib

# The fuzzer of paxos-zookeeper uses the same sockets, in real time.
FUZZ_ZOOKEEPER := $(addprefix selftests/kmod/fuzz/,zookeeper zookeeper_make) \
	selftests/agent/lib/sockets $(FAKE_SOURCES) $(KV_SOURCES) $(ZOOKEEPER_SOURCES)

$(call safe,$(filter selftests/kmod/%,$(FUZZ_ZOOKEEPER))): \
	BASE_CFLAGS = $(CORE_CFLAGS) -Iuapi -Iagent -Iselftests/agent
$(B)/fuzz/fuzz-zookeeper: $(call safe,agent/gateway/arena-alone $(FUZZ_ZOOKEEPER))
$(B)/fuzz/fuzz-zookeeper: FUZZ_LIBS = -lcmocka $(ZOOKEEPER_LIBS) $(call wrap,$(SOCKET_WRAPS))
FUZZ_MORE += zookeeper
UNIT_TESTS += $(B)/fuzz/fuzz-zookeeper
