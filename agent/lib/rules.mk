# SPDX-License-Identifier: LGPL-2.1-or-later
LIB_SOURCES := $(filter-out %/module_missing.c,$(wildcard agent/lib/*.c))

$(call fast,agent/lib/%): MORE_CFLAGS = -fPIC -fno-semantic-interposition

# One object that exports only the interface. Our programs link it statically, so an
# upgrade never leaves a running daemon with another build's library. In a coverage
# build, it shares the symbols of the counters' runtime with the program.
$(call fast,agent/lib/whole): $(call fast,$(LIB_SOURCES))
$(call safe,agent/lib/whole): $(call safe,$(LIB_SOURCES))
$(call both,agent/lib/whole):
	$(call say,LD,$@)$(CC) -r -nostdlib -o $(@:.o=-all.o) $^ && \
		$(OBJCOPY) --wildcard --keep-global-symbol='paxos_*' \
			--keep-global-symbol='__llvm_profile_*' $(@:.o=-all.o) $@

# The same objects for applications. README.md says when the number changes.
LIB_SONAME := libpaxosclient.so.1
LIB_SHARED := $(B)/$(LIB_SONAME)
$(LIB_SHARED): $(call fast,$(LIB)) agent/lib/paxosclient.map
	$(call say,LD,$@)$(CC) $(CFLAGS) -shared -o $@ $(filter %.o,$^) -lmnl \
		-Wl,-soname,$(LIB_SONAME),--version-script,$(filter %.map,$^) \
		-Wl,--no-undefined,--no-undefined-version

UAPI_HEADERS := $(wildcard uapi/linux/*.h)
LIB_MAN = $(DESTDIR)$(PREFIX)/share/man/man3
LIB_DOC = $(DESTDIR)$(PREFIX)/share/doc/libpaxosclient-dev
# Every function in the NAME section of the manual gets a link to it.
LIB_PAGES = $(addsuffix .3,$(shell sed -n '/^\.SH NAME/,/^\.SH LIBRARY/p' \
	agent/lib/paxosclient.3 | grep -o 'paxos_[a-z_]*'))

install-lib: $(LIB_SHARED)
	install -d $(DESTDIR)$(LIBDIR)/pkgconfig $(DESTDIR)$(INCLUDEDIR)/linux \
		$(LIB_MAN) $(LIB_DOC)/examples
	install -m 644 $(LIB_SHARED) $(DESTDIR)$(LIBDIR)
	ln -sf $(LIB_SONAME) $(DESTDIR)$(LIBDIR)/libpaxosclient.so
	install -m 644 agent/lib/paxosclient.h $(DESTDIR)$(INCLUDEDIR)
	install -m 644 $(UAPI_HEADERS) $(DESTDIR)$(INCLUDEDIR)/linux
	install -m 644 agent/lib/examples/elect.c agent/lib/examples/jobs.py $(LIB_DOC)/examples
	sed -e '/^#/d; s|@PREFIX@|$(PREFIX)|; s|@VERSION@|$(VERSION)|' \
		-e 's|@LIBDIR@|$(LIBDIR:$(PREFIX)/%=$${prefix}/%)|' \
		-e 's|@INCLUDEDIR@|$(INCLUDEDIR:$(PREFIX)/%=$${prefix}/%)|' \
		agent/lib/paxosclient.pc.in >$(DESTDIR)$(LIBDIR)/pkgconfig/paxosclient.pc
	expand -t 4 agent/lib/examples/elect.c | sed '1d; s/\\/\\e/g; s/-/\\-/g' | \
		sed -e '/^\.\\" elect\.c$$/r /dev/stdin' -e 's|/usr/share|$(PREFIX)/share|' \
		agent/lib/paxosclient.3 >$(LIB_MAN)/paxosclient.3
	chmod 644 $(DESTDIR)$(LIBDIR)/pkgconfig/paxosclient.pc $(LIB_MAN)/paxosclient.3
	for page in $(LIB_PAGES); do ln -sf paxosclient.3 $(LIB_MAN)/$$page || exit; done

uninstall-lib:
	rm -f $(addprefix $(DESTDIR)$(LIBDIR)/,$(LIB_SONAME) libpaxosclient.so \
			pkgconfig/paxosclient.pc) \
		$(addprefix $(DESTDIR)$(INCLUDEDIR)/,paxosclient.h $(UAPI_HEADERS:uapi/%=%)) \
		$(addprefix $(LIB_MAN)/,paxosclient.3 $(LIB_PAGES)) \
		$(LIB_DOC)/examples/elect.c $(LIB_DOC)/examples/jobs.py
	for dir in $(LIB_DOC)/examples $(LIB_DOC); do \
		! [ -d $$dir ] || rmdir --ignore-fail-on-non-empty $$dir || exit; \
	done

.PHONY: install-lib uninstall-lib
