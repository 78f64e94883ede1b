# SPDX-License-Identifier: GPL-2.0
# Unit tests of the client library, on the fake kernel.
LIB_TESTS := $(patsubst %.c,$(B)/%,$(wildcard selftests/agent/lib/test_*.c))
LIB_WRAPS := $(addprefix mnl_socket_,open2 bind setsockopt get_fd sendto close) setsockopt \
	getsockopt sendmsg recv clock_gettime timerfd_create timerfd_settime epoll_wait close

$(LIB_TESTS): $(B)/%: $(call safe,% $(addprefix selftests/agent/lib/,harness sockets clock) \
		$(FAKE_SOURCES) $(LIB)) $(KV_SAFE)
	$(call link_safe,-lcmocka -lmnl -lsystemd $(call wrap,$(LIB_WRAPS)))
$(B)/selftests/agent/lib/test_gateway: $(call safe,agent/gateway/store)
$(B)/selftests/agent/lib/test_dlm: $(call safe,agent/dlm/store)

UNIT_TESTS += $(LIB_TESTS)
unit-lib: $(LIB_TESTS)
	@for test in $^; do $$test || exit; done
.PHONY: unit-lib
