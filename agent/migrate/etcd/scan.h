/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ETCD_SCAN_H
#define _PAXOS_MIGRATE_ETCD_SCAN_H

/* A view of a running cluster, read in pages. Nothing else may use @remote meanwhile. */

#include "remote.h"
#include "view.h"

/**
 * struct scan - a view, and where its reader is
 * @cluster: the cluster's id
 * @request: for the next page
 * @from: its key
 * @page: the current one, or NULL; @at: the next key in it
 * @read: keys so far
 */
struct scan {
	struct view view;
	struct remote *remote;
	uint64_t cluster;
	struct api_range_request request;
	struct buffer from;
	const struct api_range_response *page;
	size_t at;
	int64_t read;
};

/* Choose the current revision, and list the leases. */
void scan_open(struct scan *scan, struct remote *remote);
/* Start again at the first key, at the same revision. */
void scan_rewind(struct scan *scan);
/* List the leases again. */
void scan_leases(struct scan *scan);

/*
 * Read all keys into an array, each in an allocation of its own. Keys whose lease
 * has ended are left out. @each is called for the others.
 */
struct api_key_value **scan_all(struct scan *scan, size_t *n,
				void (*each)(const struct api_key_value *pair,
					     void *context),
				void *context);

#endif
