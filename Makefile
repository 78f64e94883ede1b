# SPDX-License-Identifier: GPL-2.0
# The module, the agent, the tool and their tests. `make help` lists what there
# is to make. Everything that is built lands in build/.
VERSION := $(shell sed -n 's/^PAXOS_VERSION := //p' Kbuild)
B ?= build
V ?= 0
CC ?= gcc
# For a cross build, set CC and PKG_CONFIG. The compiler links, and knows its own objcopy and ar.
OBJCOPY ?= $(shell $(CC) -print-prog-name=objcopy)
ARCHIVER ?= $(shell $(CC) -print-prog-name=ar)
PKG_CONFIG ?= pkg-config
PREFIX ?= /usr
SYSCONFDIR ?= /etc
# Without multiarch, the compiler names a directory such as ../lib64.
LIBDIR ?= $(abspath $(PREFIX)/lib/$(or $(shell $(CC) -print-multiarch), \
	$(shell $(CC) -print-multi-os-directory)))
INCLUDEDIR ?= $(PREFIX)/include
DESTDIR ?=
KDIR ?= /lib/modules/$(shell uname -r)/build

ifeq ($(V),0)
say = @printf '  %-8s %s\n' "$(1)" "$(2)";
else
say =
endif

WARN := -Wall -Wextra -Werror -Wmissing-prototypes -Wstrict-prototypes -Wformat-security
CFLAGS ?= -O2 -g
# $(call if_known,OPTION): the option, if the compiler has it.
if_known = $(shell $(CC) $(1) -E -xc /dev/null >/dev/null 2>&1 && echo $(1))
# The programs are C23, for GCC 16. Debian's packages are built by Debian's compilers, of which
# the oldest, GCC 12, knows that standard by the name of its draft.
C23 := $(or $(call if_known,-std=gnu23),-std=gnu2x)
# An initialiser clears all of a union, and padding: such bytes go to disks and sockets.
ZERO_PADDING := $(call if_known,-fzero-init-padding-bits=all)
USER_CFLAGS = $(CFLAGS) $(C23) $(ZERO_PADDING) -D_GNU_SOURCE $(WARN) -Iuapi -Iagent \
	-DPAXOS_VERSION='"$(VERSION)"'
# The core outside the kernel, in the kernel's C11: shim headers stand in for linux/*.h.
# Callbacks, and cmocka's tests, need not use all that they are given; the kernel is built so, too.
CORE_INCLUDES := -Ikmod/shim -Ikmod
CORE_CFLAGS = $(CFLAGS) -std=gnu11 $(ZERO_PADDING) -D_GNU_SOURCE $(WARN) \
	-Wno-unused-parameter $(CORE_INCLUDES)
# Most tests take longer to compile than to run: -Og halves that time, and -g1, which is
# enough for files and lines in a report, saves another fifth. For variables in a
# debugger: make clean, then SAFE_DEBUG=-g.
SAFE_DEBUG ?= -g1
SANITIZE := -fsanitize=address,undefined -fno-sanitize-recover=all \
	-fno-omit-frame-pointer -Og -g0 $(SAFE_DEBUG)

# A source is compiled twice at most, for all programs together: as it is shipped in
# build/fast, and under ASan and UBSan in build/safe. These name the objects of sources,
# with or without .c, or of patterns, and the archives of libraries such as agent/base.a.
objects = $(addprefix $(B)/$(1)/,$(addsuffix .o,$(basename $(filter-out %.a,$(2)))) \
	$(filter %.a,$(2)))
fast = $(call objects,fast,$(1))
safe = $(call objects,safe,$(1))
both = $(call fast,$(1)) $(call safe,$(1))
# Rooms change these for their objects: USER_CFLAGS or CORE_CFLAGS, and what is added.
BASE_CFLAGS = $(USER_CFLAGS)
MORE_CFLAGS :=

# Recipes. $(call compile,FLAGS), $(call link,LIBRARIES), $(call link_safe,LIBRARIES)
define compile
@mkdir -p $(@D)
$(call say,CC,$@)$(CC) $(BASE_CFLAGS) $(MORE_CFLAGS) $(1) -MMD -MP -c -o $@ $<
endef
# Archives come last, so a test's own function replaces a library's.
inputs = $(filter-out %.a,$(1)) -Wl,--start-group $(filter %.a,$(1)) -Wl,--end-group
define link
@mkdir -p $(@D)
$(call say,LD,$@)$(CC) $(CFLAGS) -o $@ $(call inputs,$^) $(1)
endef
link_safe = $(call link,$(SANITIZE) $(1))
# Calls of these functions go to the test's __wrap_ ones.
wrap = $(1:%=-Wl,--wrap=%)
# $(call library,ARCHIVE,SOURCES). It depends on their directories, to notice a deleted source.
library = $(foreach kind,fast safe system, \
	$(eval $(call objects,$(kind),$(1)): $(call objects,$(kind),$(2)) $(sort $(dir $(2)))))
$(B)/%.a:
	$(call say,AR,$@)rm -f $@ && $(ARCHIVER) rcsT $@ $(filter %.o,$^)

CORE_SOURCES := $(wildcard kmod/core/*.c)
KV_SOURCES := $(wildcard kmod/kv/core/*.c)
CORE_FAST := $(call fast,$(CORE_SOURCES))
CORE_SAFE := $(call safe,$(CORE_SOURCES))
KV_FAST := $(call fast,$(KV_SOURCES))
KV_SAFE := $(call safe,$(KV_SOURCES))
# The client library, as our own programs link it: see agent/lib/rules.mk.
LIB := agent/lib/whole agent/lib/module_missing
$(call both,kmod/%): BASE_CFLAGS = $(CORE_CFLAGS)
# Only what simulations spend their time in is optimised.
$(call safe,kmod/% agent/paxosd/membership/election/% agent/paxosd/peer/heartbeat \
	selftests/agent/paxosd/electorate \
	selftests/kmod/kv/model selftests/kmod/sim/settle): SANITIZE += -O2

help:
	@sed -n 's/^## //p' Makefile
## all               paxosd, paxosctl, paxos-dlm, paxos-failover, paxos-etcd, paxos-etcd-migrate,
##                   paxos-zookeeper, paxos-zookeeper-import, paxos-consul, paxos-consul-probe,
##                   paxos-access and libpaxosclient (the default). A gateway whose library
##                   is missing is left out; with REQUIRE_ALL=1 that is an error
## programs          these, and what tests them
## module            the kernel modules, for the running kernel (KDIR)
## install           programs, library, headers, manual and units (DESTDIR, PREFIX, LIBDIR);
##                   uninstall
## module_install    the modules, for that kernel only
## dkms-install      the modules for every kernel, through dkms (KVER, DESTDIR); dkms-uninstall
## deb               Debian packages of all this, in build/deb; ARCH=arm64 cross-builds them
## dist              a tarball of the last commit, in build; needs a git checkout
## demo              five hosts agree, die and come back, in a virtual machine
## demo-gfs2         three share a disk with GFS2; one loses power, one its network
## demo-patroni      three run PostgreSQL with Patroni; the primary loses its power
## check             the tests that a user needs; `scripts/check --help` to choose others
## lint              warnings, sparse, checkpatch, shellcheck and the like
## check-release     the tiers check, ci and release, with fresh seeds (hours; as root).
##                   It resumes; MINUTES limits one call, WITHOUT excludes suites
## check-lives       in the same way, over 10,000 fresh lives of simulated clusters;
##                   check-extra: these, other long searches, and all mutants
## check-net         the namespace tests, with reduced counts and without variants;
##                   check-612, check-new: on 6.12, on the newest kernel
## check-operating   those of clusters that wear out, lose hosts, move and are restored
## check-system      lives of whole clusters on a simulated machine (SEED, MINUTES)
## check-chaos       faults, operations and clients, all at once (SEED, MINUTES, SCHEDULE)
## check-long        those that wait for long time-outs, and larger groups of the explorer
## soak              ten minutes at full rate: memory and disk end flat
## check-kasan       the module's tests on a kernel with KASAN, lockdep and kmemleak
## check-crash       three virtual machines whose power is cut
## check-fence       fencing with the default lease, in virtual time
## check-dlm         three that share GFS2, and lose power, network and daemons;
##                   check-dlm-long: what takes longer;
##                   check-dlm-kernels: also its short form on 6.12 and the newest kernel;
##                   check-dlm-new: one machine mounts GFS2 on the newest kernel
## check-storage     GFS2, OCFS2, shared LVM, clustered MD and volumes in a complete Debian
## check-volume      three that share an ext4 volume, whose holder fails 30 times
## check-etcd        paxos-etcd, with etcd's own tests and clients
## check-zookeeper   paxos-zookeeper, with ZooKeeper's clients and against ZooKeeper
## check-consul      paxos-consul, with Consul's clients and against Consul;
##                   needs micromamba
## check-kubernetes  Kubernetes's control plane and storage tests on paxos-etcd;
##                   needs micromamba
## check-upgrade     three that get this build after the last release, under load
## check-releases    the last release's programs on today's modules, the reverse, and
##                   its kernel consumers with today's headers
## check-deb         builds the packages in several ways, and compares and checks them
## check-debian      the packages in complete Debian 12 and 13, installed, updated and
##                   removed as an administrator does
## check-fresh       make demo and make check on fresh Debian 12 and 13, in chroots
## check-monitoring  the alert rules, and the table that metrics-table writes
## coverage          the lines of agent/ that tests reach; TESTS selects them (check ci)
## mutants           the simulator must catch each broken rule of the core
## unit, fuzz        unit tests; the fuzzers
## bench             instructions and commits a second; bench-detector,
##                   bench-failover: how fast and how wrong failures are noticed;
##                   bench-dlm: how soon others write after a host has died;
##                   bench-etcd: paxos-etcd against etcd;
##                   bench-zookeeper: paxos-zookeeper against ZooKeeper;
##                   bench-consul: paxos-consul against Consul; needs micromamba;
##                   bench-latency: from every host, with delay, loss and short queues;
##                   bench-load: cost and fairness with many clients;
##                   bench-native: writes at the speed of this machine, without a guest;
##                   bench-keepalived: a floating address against keepalived;
##                   bench-queue: a queue against beanstalkd;
##                   bench-volume: dm-paxos against dm-linear;
##                   bench-store: the store at a million keys

# What hosts get is PROGRAMS. Rooms add what tests run beside it to
# TEST_PROGRAMS, and what is a test to UNIT_TESTS.
PROGRAMS := $(B)/paxosd $(B)/paxosctl
TEST_PROGRAMS :=
UNIT_TESTS :=
# $(call agent,NAME): the files of that name in the rooms of agent/.
agent = $(wildcard agent/*/$(1) agent/gateway/*/$(1))
# $(call selftests,NAME): the same in selftests/.
selftests = $(wildcard $(addsuffix /$(1),selftests/* selftests/*/* selftests/*/*/*))
# Those of selftests/kmod come first: the others add to the fuzzers.
KMOD_RULES := $(sort $(filter selftests/kmod/%,$(call selftests,rules.mk)))
# In the order of agent/README.md: each uses only those before it.
AGENT_ROOMS := lib base member snapshot resource fence paxosd paxosctl dlm failover access \
	gateway gateway/etcd gateway/zookeeper gateway/consul migrate docs
include agent/libraries.mk $(AGENT_ROOMS:%=agent/%/rules.mk) $(KMOD_RULES) \
	$(sort $(filter-out $(KMOD_RULES),$(call selftests,rules.mk)))

$(B)/fast/%.o: %.c Makefile
	$(call compile)
$(B)/safe/%.o: %.c Makefile
	$(call compile,$(SANITIZE))
# They print the version.
$(call both,agent/paxosctl/main agent/base/daemon): Kbuild
-include $(shell find $(B)/fast $(B)/safe -name '*.d' 2>/dev/null)
.SUFFIXES:
# Objects are kept, also those that only a pattern names.
.SECONDARY:

# Before anything is compiled. Packages set REQUIRE_ALL, and the tests need everything, too.
ifneq ($(filter all programs install install-programs,$(or $(MAKECMDGOALS),all)),)
$(call check_libraries,$(REQUIRE_ALL)$(filter programs,$(MAKECMDGOALS)))
endif

all: $(call built,$(PROGRAMS)) $(LIB_SHARED)

programs: all $(TEST_PROGRAMS)

module:
	@[ -e $(KDIR)/Makefile ] || { \
		echo "There are no headers of this kernel in $(KDIR):" \
			"apt install linux-headers-$$(uname -r)" >&2; exit 1; }
	$(MAKE) -C $(KDIR) M=$(CURDIR) modules

# For selftests/manifest: the unit tests, and sources of tests that no rule builds.
list-unit:
	@echo $(UNIT_TESTS:$(B)/%=%) $(foreach source,$(call selftests,test_*.c), \
		$(if $(filter %/$(notdir $(source:.c=)),$(UNIT_TESTS)),,$(source)))

CHECK = scripts/check $(WITHOUT:%=--without %)
LEDGER ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/paxos/ledger
check:
	@$(CHECK) check $(ALSO)
check-release: WHAT = check ci release
check-lives: WHAT = lives
check-extra: WHAT = extra
check-release check-lives check-extra:
	@PAXOS_QEMU=$${PAXOS_QEMU-$$(scripts/qemu)} && export PAXOS_QEMU && \
		PAXOS_SEED=$${PAXOS_SEED:-$$(date +%s)} $(CHECK) --ledger "$(LEDGER)" \
		$(MINUTES:%=--budget %) $(WHAT)

# What these targets give to scripts/check.
CHECKS := unit lint soak $(addprefix check-,net 612 new operating long kasan crash upgrade \
	releases fence dlm dlm-long dlm-kernels dlm-new storage etcd zookeeper consul kubernetes \
	deb debian fresh volume)
unit: WHAT = unit
lint: WHAT = lint
soak: WHAT = --kernel own net-full/soak
soak: export V = 1
check-net: WHAT = net net-smp
check-612: WHAT = --kernel 6.12 module-full net net-smp
check-new: WHAT = --kernel new module-full net net-smp
check-operating: WHAT = operating
check-long: WHAT = long model/check-explore-long
check-kasan: WHAT = net-kasan net-kasan-smp
check-crash: WHAT = crash
check-upgrade: WHAT = upgrade
check-releases: WHAT = released consumers symbols
check-fence: WHAT = fence fence-chipset fence-random
check-dlm: WHAT = dlm/full
check-dlm-long: WHAT = dlm/long
check-dlm-kernels: WHAT = dlm/full dlm-single dlm/takeover dlm-kernels
check-dlm-new: WHAT = --kernel new dlm-single
check-volume: WHAT = volume-hosts/30
check-storage: WHAT = storage
check-etcd: WHAT = etcd-native etcd-anonymous etcd-lists/80 etcd-replicas etcd-migrate \
	etcd/all etcd/patroni
check-zookeeper: WHAT = $$(scripts/check --list check ci | awk '/zookeeper/ { print $$2 }') \
	zookeeper-hosts/all zookeeper-patroni
check-consul: WHAT = $$(scripts/check --list check ci | awk '/consul/ { print $$2 }') \
	consul-patroni
check-kubernetes: WHAT = kubernetes kubernetes-storage
check-deb: WHAT = deb
check-debian: WHAT = debian-packages debian-gateways
check-fresh: WHAT = fresh
$(CHECKS):
	@$(CHECK) $(WHAT)
check-chaos:
	@scripts/deps build test vm
	@selftests/net/chaos/run $(SEED:%=--seed %) $(MINUTES:%=--minutes %) \
		$(SCHEDULE:%=--schedule %)
coverage:
	@scripts/coverage $(WITHOUT:%=--without %) $(or $(TESTS),check ci)

demo:
	@scripts/demo
demo-gfs2:
	@selftests/agent/dlm/demo
demo-patroni:
	@selftests/agent/gateway/patroni/demo
bench:
	@scripts/bench
bench-failover:
	@scripts/bench-failover
bench-dlm:
	@selftests/agent/dlm/bench
bench-latency bench-load bench-native:
	@scripts/$@
bench-store:
	@scripts/bench-store
bench-volume:
	@scripts/vm --icount -- selftests/bench/volume/guest.sh
bench-keepalived:
	@scripts/deps vm bench
	@scripts/vm --virtual 0 --no-memcg --with /usr/sbin/keepalived -- selftests/bench/keepalived.sh
bench-queue:
	@scripts/deps vm bench
	@scripts/vm --icount --mem 1536 --with /usr/bin/beanstalkd -- \
		selftests/bench/queue/guest.sh $(DISK_US)
bench-etcd:
	@scripts/bench --etcd
bench-zookeeper:
	@scripts/bench-zookeeper
bench-consul:
	@scripts/bench-consul

# What names them is changed when it is installed.
PLACES = s|/usr/\(s\?bin/paxos\)|$(PREFIX)/\1|; s|/etc/paxos|$(SYSCONFDIR)/paxos|
GENERATOR = $(PREFIX)/lib/systemd/system-generators/paxosd-generator
UNITS = $(call agent,*.service) $(call agent,*.socket) $(call agent,*.timer)
MONITORING := alerts.yml compatibility.yml dashboard.json

install: install-programs install-manual install-lib

install-programs: $(call built,$(PROGRAMS))
	install -d $(DESTDIR)$(PREFIX)/bin $(DESTDIR)$(PREFIX)/sbin \
		$(DESTDIR)$(PREFIX)/share/man/man5 \
		$(DESTDIR)$(PREFIX)/share/man/man8 \
		$(DESTDIR)$(PREFIX)/share/bash-completion/completions \
		$(DESTDIR)$(PREFIX)/share/paxos \
		$(DESTDIR)$(PREFIX)/lib/systemd/system \
		$(DESTDIR)$(PREFIX)/lib/systemd/system-generators \
		$(DESTDIR)$(PREFIX)/lib/sysusers.d \
		$(DESTDIR)$(PREFIX)/lib/udev/rules.d \
		$(DESTDIR)$(PREFIX)/lib/modules-load.d
	install -d -m 700 $(DESTDIR)$(SYSCONFDIR)/paxos
	install -m 755 $(filter-out %/paxosctl,$^) $(DESTDIR)$(PREFIX)/sbin
	install -m 755 $(filter %/paxosctl,$^) $(DESTDIR)$(PREFIX)/bin
	cd $(DESTDIR)$(PREFIX) && { [ sbin -ef bin ] || ln -sf ../bin/paxosctl sbin; }
	install -m 644 $(call built,$(call agent,*.5)) $(DESTDIR)$(PREFIX)/share/man/man5
	install -m 644 $(call built,$(call agent,*.8)) $(DESTDIR)$(PREFIX)/share/man/man8
	for tool in paxosctl paxosd; do \
		install -m 644 agent/$$tool/completion/$$tool.bash \
			$(DESTDIR)$(PREFIX)/share/bash-completion/completions/$$tool || \
			exit; \
	done
	install -m 644 agent/dlm/51-paxos-dlm.rules $(DESTDIR)$(PREFIX)/lib/udev/rules.d
	install -m 644 $(addprefix agent/monitoring/,$(MONITORING)) $(DESTDIR)$(PREFIX)/share/paxos
	for unit in $(call built,$(UNITS)); do \
		sed '$(PLACES)' $$unit \
			>$(DESTDIR)$(PREFIX)/lib/systemd/system/$${unit##*/} || exit; \
	done
	sed '$(PLACES)' agent/paxosd/paxosd-generator >$(DESTDIR)$(GENERATOR)
	chmod 755 $(DESTDIR)$(GENERATOR)
	echo paxos >$(DESTDIR)$(PREFIX)/lib/modules-load.d/paxos.conf
	install -m 644 agent/gateway/paxos.sysusers $(DESTDIR)$(PREFIX)/lib/sysusers.d/paxos.conf
	$(if $(DESTDIR)$(filter-out /usr /usr/local,$(PREFIX)),,-systemd-sysusers paxos.conf)

# An ARCH in the environment is meant for the kernel, which has other names.
deb:
	@scripts/deb $(if $(filter command,$(origin ARCH)),--arch $(ARCH))

dist:
	@mkdir -p $(B)
	@git cat-file -e HEAD:./Kbuild 2>/dev/null || { \
		echo "make dist needs a git checkout of paxos" >&2; exit 1; }
	git archive --prefix=paxos-$(VERSION)/ -o $(B)/paxos-$(VERSION).tar.gz HEAD

dkms-install dkms-uninstall:
	@DESTDIR='$(DESTDIR)' scripts/dkms $(@:dkms-%=%) $(KVER)

# The configuration and the state stay: they are not ours to lose.
uninstall: uninstall-manual uninstall-lib
	rm -f $(addprefix $(DESTDIR)$(PREFIX)/, \
		bin/paxosctl $(addprefix sbin/,$(notdir $(PROGRAMS))) \
		$(addprefix share/man/man5/,$(notdir $(call agent,*.5))) \
		$(addprefix share/man/man8/,$(notdir $(call agent,*.8))) \
		$(addprefix share/bash-completion/completions/,paxosctl paxosd) \
		$(addprefix lib/systemd/system/,$(notdir $(UNITS))) \
		$(addprefix share/paxos/,$(MONITORING)) lib/udev/rules.d/51-paxos-dlm.rules \
		lib/modules-load.d/paxos.conf lib/sysusers.d/paxos.conf) \
		$(DESTDIR)$(GENERATOR)
	for dir in $(addprefix $(DESTDIR)$(PREFIX)/share/,doc/paxos paxos); do \
		! [ -d $$dir ] || rmdir --ignore-fail-on-non-empty $$dir || exit; \
	done

# Of the running kernel, or of the one that KDIR names.
module_install: module
	$(MAKE) -C $(KDIR) M=$(CURDIR) modules_install

clean:
	rm -rf $(B)

.DEFAULT_GOAL := all
.PHONY: all help programs module install install-programs uninstall module_install deb \
	dist dkms-install dkms-uninstall \
	list-unit check check-release check-lives check-extra check-chaos $(CHECKS) \
	coverage demo demo-gfs2 demo-patroni \
	bench bench-failover bench-keepalived bench-dlm bench-etcd bench-zookeeper bench-consul bench-store \
	bench-latency bench-load bench-native bench-queue bench-volume clean
