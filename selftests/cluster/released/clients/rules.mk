# SPDX-License-Identifier: GPL-2.0
RELEASED_CLIENTS := selftests/cluster/released/clients
TEST_PROGRAMS += $(addprefix $(B)/net/,http_transcript zookeeper_transcript entries)

$(B)/net/http_transcript: $(call fast,$(addprefix $(RELEASED_CLIENTS)/,http transcript) \
	$(addprefix selftests/net/,genl chaos/clients/loopback))
	$(call link,-ljansson -lsodium -lmnl)

$(call fast,$(RELEASED_CLIENTS)/zookeeper): MORE_CFLAGS = -DTHREADED
$(B)/net/zookeeper_transcript: $(call fast,$(addprefix $(RELEASED_CLIENTS)/,zookeeper transcript))
	$(call link,-lzookeeper_mt -lsodium)

# Copied into the tree of a release, it uses that release's library.
$(B)/net/entries: $(call fast,$(RELEASED_CLIENTS)/entries) $(LIB_SHARED)
	$(call link,-Xlinker -rpath='$$ORIGIN/..')
