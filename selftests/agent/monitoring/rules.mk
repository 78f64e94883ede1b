# SPDX-License-Identifier: GPL-2.0
# Each of these prints a daemon's metrics, with the daemon's own objects.
MONITORING_PAGES := $(addprefix $(B)/agent/monitoring/,paxosd_page dlm_page etcd_page \
	zookeeper_page consul_page)

$(B)/agent/monitoring/paxosd_page: $(call fast,agent/paxosd/control/metrics_page \
	agent/paxosd/runtime/warnings $(MEMBER))
$(B)/agent/monitoring/dlm_page: $(call fast,agent/dlm/status_page $(BASE))
$(B)/agent/monitoring/etcd_page: $(call fast,$(ETCD_SOURCES))
$(B)/agent/monitoring/zookeeper_page: $(call fast,$(ZOOKEEPER_SOURCES))
$(B)/agent/monitoring/consul_page: $(call fast,$(CONSUL_SOURCES))
$(call fast,selftests/agent/monitoring/%): MORE_CFLAGS = $(PAXOSD_CFLAGS) $(CORE_INCLUDES)
$(MONITORING_PAGES): $(B)/agent/%: $(call fast,selftests/agent/%)
	$(call link,$(ETCD_LIBS) $(CONSUL_LIBS) $(ZOOKEEPER_LIBS))

check-monitoring: $(MONITORING_PAGES)
	@selftests/agent/monitoring/check.py $(<D)
metrics-table: $(MONITORING_PAGES)
	@selftests/agent/monitoring/check.py $(<D) --write
.PHONY: check-monitoring metrics-table
