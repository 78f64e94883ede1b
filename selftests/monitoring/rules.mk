# SPDX-License-Identifier: GPL-2.0
# Each of these prints a daemon's metrics, with the daemon's own objects.
MONITORING_PAGES := $(addprefix $(B)/agent/monitoring/,paxosd_page dlm_page etcd_page)

$(B)/agent/monitoring/paxosd_page: $(addprefix $(B)/agent/, \
	paxosd/metrics_page.o paxosd/warnings.o common/standing.o common/netlink.o \
	common/module_missing.o common/say.o)
$(B)/agent/monitoring/dlm_page: $(B)/agent/dlm/status_page.o $(B)/agent/common/plain_text.o
$(B)/agent/monitoring/etcd_page: $(filter-out %/main.o,$(ETCD_SOURCES:%.c=$(B)/%.o)) \
	$(ETCD_COMMON:%=$(B)/agent/common/%.o)
$(MONITORING_PAGES): $(B)/agent/monitoring/%: selftests/monitoring/%.c
	@mkdir -p $(@D)
	$(call say,CC,$@)$(CC) $(USER_CFLAGS) $(PAXOSD_CFLAGS) -o $@ $^ $(ETCD_LIBS)

check-monitoring: $(MONITORING_PAGES)
	@selftests/monitoring/check.py $(<D)
metrics-table: $(MONITORING_PAGES)
	@selftests/monitoring/check.py $(<D) --write
.PHONY: check-monitoring metrics-table
