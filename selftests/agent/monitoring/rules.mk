# SPDX-License-Identifier: GPL-2.0
# Each of these prints a daemon's metrics, with the daemon's own objects.
MONITORING_PAGES := $(addprefix $(B)/agent/monitoring/,paxosd_page dlm_page etcd_page \
	zookeeper_page consul_page)

$(B)/agent/monitoring/paxosd_page: $(call fast,$(addprefix agent/,paxosd/control/metrics_page \
	paxosd/base/warnings common/metrics_page common/standing \
	common/group_state common/netlink lib/module_missing common/say))
$(B)/agent/monitoring/dlm_page: $(call fast,agent/dlm/status_page agent/common/metrics_page)
$(B)/agent/monitoring/etcd_page: $(call fast,$(filter-out %/main,$(ETCD_SOURCES)))
$(B)/agent/monitoring/zookeeper_page: $(call fast,$(filter-out %/main,$(ZOOKEEPER_SOURCES)))
$(B)/agent/monitoring/consul_page: $(call fast,$(filter-out %/main,$(CONSUL_SOURCES)))
$(call fast,selftests/agent/monitoring/%): MORE_CFLAGS = $(PAXOSD_CFLAGS)
$(MONITORING_PAGES): $(B)/agent/%: $(call fast,selftests/agent/%)
	$(call link,$(ETCD_LIBS) $(CONSUL_LIBS) $(ZOOKEEPER_LIBS) $(call wrap,census_nodes))

check-monitoring: $(MONITORING_PAGES)
	@selftests/agent/monitoring/check.py $(<D)
metrics-table: $(MONITORING_PAGES)
	@selftests/agent/monitoring/check.py $(<D) --write
.PHONY: check-monitoring metrics-table
