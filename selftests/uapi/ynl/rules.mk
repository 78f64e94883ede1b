# SPDX-License-Identifier: GPL-2.0
# The kernel's own netlink clients, for selftests/net/ynl.sh. If this machine's archive
# does not have them (status 4), only that test fails.
$(B)/ynl/client: scripts/ynl $(wildcard selftests/uapi/ynl/* uapi/*.yaml uapi/linux/*.h)
	$(call say,YNL,$(@D))selftests/uapi/ynl/build $(@D) || [ $$? -eq 4 ]
ynl: $(B)/ynl/client
.PHONY: ynl
