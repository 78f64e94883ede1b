# SPDX-License-Identifier: GPL-2.0
# The program under the sanitizers, for api_*.py. Each piece of an arena stands alone.
CONSUL_SAFE := $(call safe,agent/gateway/arena-alone $(CONSUL_SOURCES))
$(B)/gateway/paxos-consul: $(CONSUL_SAFE)
	$(call link_safe,$(CONSUL_LIBS))

# For client_size.py.
$(call fast,selftests/agent/gateway/consul/lookups): MORE_CFLAGS = -fPIC
$(B)/gateway/lookups.so: $(call fast,selftests/agent/gateway/consul/lookups)
	$(call link,-shared)

CONSUL_TESTS := $(B)/gateway/test_consul_files $(B)/gateway/test_consul_keys
UNIT_TESTS += $(CONSUL_TESTS)
$(CONSUL_TESTS): $(B)/gateway/%: $(call safe,selftests/agent/gateway/consul/%) $(CONSUL_SAFE)
	$(call link_safe,-lcmocka $(CONSUL_LIBS))

# In the way of selftests/kmod/fuzz, whose rules come first.
CONSUL_FUZZ := selftests/agent/gateway/consul/fuzz
FUZZ_MORE += consul filter hcl probe
UNIT_TESTS += $(addprefix $(B)/fuzz/fuzz-,consul filter hcl probe)

$(call safe,$(CONSUL_FUZZ)/% selftests/agent/gateway/consul/test_consul_keys): \
	BASE_CFLAGS = $(CORE_CFLAGS) -Iuapi -Iagent -Iselftests/agent
$(B)/fuzz/fuzz-filter: $(call safe,$(CONSUL_FUZZ)/filter $(wildcard agent/gateway/consul/filter/*.c) \
	$(addprefix agent/gateway/,arena-alone buffer consul/body pool))
$(B)/fuzz/fuzz-filter: FUZZ_LIBS = -ljansson -lpcre2-8

$(B)/fuzz/fuzz-hcl: $(call safe,$(CONSUL_FUZZ)/hcl $(wildcard agent/gateway/consul/hcl/*.c) \
	agent/gateway/buffer agent/gateway/consul/body)
$(B)/fuzz/fuzz-hcl: FUZZ_LIBS = -ljansson

$(B)/fuzz/fuzz-probe: $(call safe,$(CONSUL_FUZZ)/probe agent/gateway/buffer \
	$(filter-out %/main.c,$(CONSUL_PROBE_SOURCES)))
$(B)/fuzz/fuzz-probe: FUZZ_LIBS = $(CONSUL_PROBE_LIBS) \
	$(call wrap,curl_easy_getinfo curl_easy_setopt curl_multi_add_handle)

# selftests/agent/lib adds the fake kernel and its clock. outside.c has the other stand-ins.
CONSUL_WRAPS := sd_event_now sd_event_add_time sd_event_add_time_relative \
	sd_event_source_set_time paths_list paths_open_in broker_send accept4 randombytes_buf say_about
$(B)/fuzz/fuzz-consul: $(call safe,$(addprefix $(CONSUL_FUZZ)/,consul dns host make outside)) \
	$(CONSUL_SAFE)
$(B)/fuzz/fuzz-consul: FUZZ_LIBS = -lcmocka -lldns $(CONSUL_LIBS) \
	$(call wrap,$(LIB_WRAPS) $(CONSUL_WRAPS))
$(call safe,$(CONSUL_FUZZ)/make): MORE_CFLAGS = -Wno-missing-field-initializers
