# SPDX-License-Identifier: GPL-2.0
# Unit tests of paxos-dlm: who is in a lockspace, and its configuration.
UNIT_TESTS += $(B)/selftests/view/test_view

$(B)/selftests/view/test_view: selftests/view/test_view.c selftests/view/hosts.c \
		agent/dlm/view.c agent/dlm/view.h selftests/view/hosts.h
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(SANITIZE) -Iselftests/view -o $@ \
		$(filter %.c,$^) -lcmocka

UNIT_TESTS += $(B)/selftests/view/test_settings

$(B)/selftests/view/test_settings: selftests/view/test_settings.c \
		agent/dlm/settings.c agent/common/config_lines.c \
		agent/common/config_table.c \
		agent/common/plain_text.c $(DLM_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(SANITIZE) -o $@ $(filter %.c,$^) \
		-lcmocka -lsodium

UNIT_TESTS += $(B)/selftests/view/test_metrics

$(B)/selftests/view/test_metrics: selftests/view/test_metrics.c \
		agent/dlm/status_page.c agent/common/plain_text.c $(DLM_HEADERS)
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(SANITIZE) -o $@ $(filter %.c,$^) \
		-lcmocka -lsodium
