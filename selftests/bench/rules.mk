# SPDX-License-Identifier: GPL-2.0
BENCH_OBJECTS := $(call fast,$(wildcard selftests/bench/*.c))
TEST_PROGRAMS += $(B)/selftests/bench/bench

$(BENCH_OBJECTS): BASE_CFLAGS = $(CORE_CFLAGS) -Iuapi
$(B)/selftests/bench/bench: $(BENCH_OBJECTS) $(CORE_FAST)
	$(call link,-lsodium -lmnl)

# The clients of etcd, ZooKeeper and Consul, which only their benchmarks make.
BENCH_CLIENT := $(wildcard selftests/bench/client/*.c) selftests/bench/place selftests/bench/samples
$(B)/bench-etcd: $(call fast,$(wildcard selftests/bench/etcd/*.c) $(BENCH_CLIENT))
	$(call link,-lnghttp2 -lgnutls)
$(call fast,selftests/bench/zookeeper/%): MORE_CFLAGS = -Wno-unused-parameter
$(B)/bench-zookeeper: $(call fast,$(wildcard selftests/bench/zookeeper/*.c) $(BENCH_CLIENT))
	$(call link,-lgnutls)
$(B)/bench-consul: $(call fast,$(wildcard selftests/bench/consul/*.c) $(BENCH_CLIENT) \
		$(HTTP_SOURCE))
	$(call link,-lgnutls -l$(HTTP_LIBRARY) -lsodium)

# The load of bench-latency.
$(call fast,selftests/bench/latency/%): MORE_CFLAGS = -Wno-unused-parameter -Iagent/lib
BENCH_LATENCY := $(call fast,$(wildcard selftests/bench/latency/*.c) $(LIB) \
	$(addprefix selftests/bench/,client/timing client/tally place samples))
$(B)/bench-latency: $(BENCH_LATENCY)
	$(call link,-lmnl -lcpg)
# The same without corosync, for bench-native.
$(B)/bench-library: $(filter-out %/cpg.o,$(BENCH_LATENCY))
	$(call link,-lmnl -Xlinker --defsym=cpg_operations=bare_operations)
$(B)/bench-meter: $(call fast,$(addprefix selftests/bench/,load/meter client/tally place samples))
	$(call link)

# Traces of heartbeats through paxosd's own failure detector.
DETECTOR_BENCH := $(B)/selftests/bench/detector/replay
TEST_PROGRAMS += $(DETECTOR_BENCH)

$(call fast,selftests/bench/detector/%): MORE_CFLAGS = $(PAXOSD_CFLAGS)
$(DETECTOR_BENCH): $(call fast,$(wildcard selftests/bench/detector/*.c) \
		agent/paxosd/membership/election/detector)
	$(call link,-lm)

bench-detector: $(DETECTOR_BENCH)
	@scripts/deps bench
	@$< $(<D) $(wildcard selftests/bench/detector/*.trace)
	@gnuplot -e "from='$(<D)'" selftests/bench/detector/plot.gp \
		>$(B)/detector.svg && echo "plot: $(B)/detector.svg"
.PHONY: bench-detector

# The store at scale, through the client library.
SCALE_OBJECTS := $(call fast,$(wildcard selftests/bench/scale/*.c))
TEST_PROGRAMS += $(B)/net/scale

$(SCALE_OBJECTS): BASE_CFLAGS = $(CORE_CFLAGS) -Iuapi -Iagent/lib
$(B)/net/scale: $(SCALE_OBJECTS) $(call fast,selftests/bench/genl selftests/bench/place $(LIB))
	$(call link,-lmnl)

# Direct I/O through dm-paxos.
TEST_PROGRAMS += $(B)/selftests/bench/volume/direct
$(B)/selftests/bench/volume/direct: $(call fast,selftests/bench/volume/direct selftests/bench/place)
	$(call link)

# Other traffic beside a floating address.
TEST_PROGRAMS += $(B)/selftests/bench/address/traffic
$(B)/selftests/bench/address/traffic: $(call fast,selftests/bench/address/traffic selftests/bench/place)
	$(call link)

$(B)/bench-queue: $(call fast,selftests/bench/queue/client $(LIB))
	$(call link,-lmnl)
TEST_PROGRAMS += $(B)/bench-queue
