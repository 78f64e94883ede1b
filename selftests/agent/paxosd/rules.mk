# SPDX-License-Identifier: GPL-2.0
# Unit tests of agent/paxosd: one program a subject, linked with all of the
# agent but its main(). What a test wants to fail is wrapped by the linker.
AGENT_TESTS := $(patsubst selftests/agent/paxosd/%.c,$(B)/selftests/agent/paxosd/%, \
	$(wildcard selftests/agent/paxosd/test_*.c))
AGENT_WRAPS := pwrite pread fdatasync fsync fallocate renameat2 unlinkat getaddrinfo \
	pwritev2 fstatfs fcntl

$(call safe,selftests/agent/paxosd/%): MORE_CFLAGS = $(PAXOSD_CFLAGS)
$(AGENT_TESTS): $(B)/%: $(call safe,% $(addprefix selftests/agent/paxosd/,disk electorate \
		resolver) $(filter-out %/main.c,$(PAXOSD_SOURCES)))
	$(call link_safe,$(call wrap,$(AGENT_WRAPS)) -lcmocka $(PAXOSD_LIBS))

$(B)/selftests/agent/paxosd/test_warnings: AGENT_WRAPS += say_about
$(B)/selftests/agent/paxosd/test_wal_fill: AGENT_WRAPS += pthread_create pthread_join \
	sem_wait
$(B)/selftests/agent/paxosd/test_wal_summary: AGENT_WRAPS += segment_load
# These play the kernel and the clock, too.
$(B)/selftests/agent/paxosd/test_snapshot_large: AGENT_WRAPS += consumer_pull agent_now \
	say_about fstatvfs clock_gettime
$(B)/selftests/agent/paxosd/test_generation: AGENT_WRAPS += group_get
$(B)/selftests/agent/paxosd/test_disk_thread: AGENT_WRAPS += netlink_fd log_space_keep \
	log_space_begin group_records group_pull netlink_port group_disk_error
$(B)/selftests/agent/paxosd/test_snapshot_thread: AGENT_WRAPS += quiet_wait netlink_port \
	netlink_begin netlink_ask group_get consumer_list consumer_begin_snapshot consumer_pull \
	consumer_end_snapshot consumer_report consumer_verdict consumer_feed kv_lookup \
	verdict_judge say_about gap_look quiet_wake
$(B)/selftests/agent/paxosd/test_snapshot_fetch: AGENT_WRAPS += connection_send \
	connection_receive
$(B)/selftests/agent/paxosd/test_scrub: AGENT_WRAPS += poll netlink_open group_get
$(B)/selftests/agent/paxosd/test_peers: AGENT_WRAPS += netlink_open route_receive \
	connection_open connection_greet connection_send connection_receive
$(B)/selftests/agent/paxosd/test_log_server: AGENT_WRAPS += send agent_now
$(B)/selftests/agent/paxosd/test_log_space: AGENT_WRAPS += group_checkpoint group_space fstatvfs \
	netlink_port agent_now

UNIT_TESTS += $(AGENT_TESTS)

unit-agent: $(AGENT_TESTS)
	@for test in $^; do $$test || exit; done
.PHONY: unit-agent
