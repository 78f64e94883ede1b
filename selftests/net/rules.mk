# SPDX-License-Identifier: GPL-2.0
# What the namespace tests need beside the tools.
NET_HELPERS := $(addprefix $(B)/net/,burst failover flood glance herald nlsend nlfuzz logwrites notified journaled recorder kv_burst kv_recorder udplisten)
NET_HELPERS += $(B)/net/kv_churn
TEST_PROGRAMS += $(NET_HELPERS)

$(B)/net/flood: selftests/net/flood.c $(CORE_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(CORE_CFLAGS) -o $@ $< -lsodium

# With the agent's own log.
NET_WAL := $(patsubst %,$(B)/agent/paxosd/wal/%.o,wal segment read format index trim)
$(B)/net/logwrites: selftests/net/logwrites.c $(NET_WAL) $(PAXOSD_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(PAXOSD_CFLAGS) -o $@ \
		$(filter %.c %.o,$^) -lsodium -lisal

# With the agent's own heartbeats.
NET_HERALD := common/address common/config common/config_keys common/config_lines \
	common/config_names common/whole_file common/plain_text paxosd/election/heartbeat
$(B)/net/herald: selftests/net/herald.c $(NET_HERALD:%=$(B)/agent/%.o) $(PAXOSD_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(PAXOSD_CFLAGS) -Iagent -o $@ \
		$(filter %.c %.o,$^) -lsodium

$(B)/net/nlfuzz: $(addprefix selftests/net/,nlfuzz_message.c nlfuzz_answer.c nlfuzz.h)
$(B)/net/nlfuzz $(B)/net/nlsend: selftests/net/family.h selftests/net/families.h
$(B)/net/recorder $(B)/net/kv_recorder: selftests/net/recording.c \
		selftests/net/recording.h
$(B)/net/%: selftests/net/%.c selftests/net/genl.c selftests/net/genl.h \
		uapi/linux/paxos.h uapi/linux/paxos_kv.h
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) -o $@ $(filter %.c,$^) -lmnl
