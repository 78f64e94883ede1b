# SPDX-License-Identifier: GPL-2.0
# The manual is installed as one flat directory, so its pages may link only to each other.
MANUAL := $(wildcard agent/docs/*.md agent/docs/*.svg) $(call agent,*.conf)
MANUAL_DIR = $(DESTDIR)$(PREFIX)/share/doc/paxos
MANUAL_OVERVIEW = $(DESTDIR)$(PREFIX)/share/man/man7/paxos.7

install-manual:
	install -D -m 644 agent/docs/paxos.7 $(MANUAL_OVERVIEW)
	install -d $(MANUAL_DIR)
	install -m 644 $(MANUAL) $(MANUAL_DIR)
	install -m 644 agent/gateway/consul/dns/resolved.conf $(MANUAL_DIR)/consul-resolved.conf

uninstall-manual:
	rm -f $(addprefix $(MANUAL_DIR)/,$(notdir $(MANUAL)) consul-resolved.conf) $(MANUAL_OVERVIEW)

# For authors of kernel modules.
REFERENCE_DIR = $(DESTDIR)$(PREFIX)/share/doc/paxos-dev

install: install-reference
install-reference:
	install -d $(REFERENCE_DIR)
	LC_ALL=C awk -f scripts/reference.awk $(sort $(wildcard kmod/include/linux/*.h)) \
		$(sort $(wildcard kmod/*.c kmod/*/*.c kmod/kv/*/*.c)) >$(REFERENCE_DIR)/reference.md
	chmod 644 $(REFERENCE_DIR)/reference.md

uninstall: uninstall-reference
uninstall-reference:
	rm -f $(REFERENCE_DIR)/reference.md
	! [ -d $(REFERENCE_DIR) ] || rmdir --ignore-fail-on-non-empty $(REFERENCE_DIR)

.PHONY: install-manual uninstall-manual install-reference uninstall-reference
