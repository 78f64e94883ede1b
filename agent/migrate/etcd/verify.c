// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <inttypes.h>
#include <stdlib.h>
#include "commands.h"
#include "migrate/show.h"
#include "scan.h"

int run_verify(const struct options *options)
{
	static struct remote from, to;
	static struct scan source, copy;
	uint64_t found;

	remote_open(&from, &options->source);
	remote_open(&to, &options->destination);
	/* The copy first: a lease that has expired there has expired in the source, too. */
	scan_open(&copy, &to);
	scan_open(&source, &from);
	if (source.cluster == copy.cluster)
		errx(EXIT_FAILURE, "%s and %s belong to the same cluster", from.name, to.name);
	show_phase("verifying keys");
	found = view_compare(&source.view, &copy.view, COMPARE_VALUES | COMPARE_REVISIONS);
	if (copy.view.revision < source.view.revision) {
		show("revision: %" PRId64 " in %s, but only %" PRId64 " in %s",
		     source.view.revision, from.name, copy.view.revision, to.name);
		found++;
	}
	if (from.auth && !to.auth) {
		show("authentication: only enabled in %s", from.name);
		found++;
	}
	if (found)
		errx(EXIT_DIFFERENT, "differences: %" PRIu64, found);
	show("verified %" PRId64 " keys and %zu leases", source.view.count,
	     source.view.n_leases);
	return EXIT_SUCCESS;
}
