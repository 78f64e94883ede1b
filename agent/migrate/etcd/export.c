// SPDX-License-Identifier: GPL-2.0
/*
 * etcd's API cannot set revisions, so every key gets new ones. If the destination
 * starts above the source's revision, they are all higher than any that a client
 * has seen.
 */

#include <err.h>
#include <inttypes.h>
#include <stdlib.h>
#include "commands.h"
#include "gateway/store/space.h"
#include "migrate/show.h"
#include "scan.h"
#include "users.h"

#define BATCH_KEYS	128		/* etcd's default --max-txn-ops */
#define BATCH_BYTES	(1 << 20)	/* well below its --max-request-bytes */
#define BUMP_MARGIN	1000000000	/* the source goes on while the user works */

static const struct rpc grant = {
	"/etcdserverpb.Lease/LeaseGrant", &api_lease_grant_request, &api_lease_grant_response
};
static const struct rpc txn = {
	"/etcdserverpb.KV/Txn", &api_txn_request, &api_txn_response
};

static void check_destination(const struct scan *source, const struct scan *copy,
			      bool allow_older)
{
	const struct view *view = &copy->view;

	if (source->cluster == copy->cluster)
		errx(EXIT_FAILURE, "%s and %s belong to the same cluster",
		     source->view.name, view->name);
	if (view->count || view->n_leases)
		errx(EXIT_FAILURE, "%s is not empty: it has %" PRId64 " keys and %zu leases",
		     view->name, view->count, view->n_leases);
	if (view->revision <= source->view.revision && !allow_older)
		errx(EXIT_FAILURE,
		     "%s is at revision %" PRId64 ", but clients have seen %" PRId64 ". So that revisions do not go backwards, first recreate it from a snapshot of itself, as paxos-etcd-migrate(8) describes:\n"
		     "  etcdutl snapshot restore empty.db --bump-revision %" PRId64 " --mark-compacted ...",
		     view->name, view->revision, source->view.revision,
		     source->view.revision + BUMP_MARGIN);
}

static void grant_leases(const struct view *source, struct remote *to)
{
	size_t i;

	show_phase("granting leases");
	for (i = 0; i < source->n_leases; i++) {
		const struct api_lease_grant_request request = {
			.id = source->leases[i].id,
			.ttl = source->leases[i].ttl,
		};

		remote_call(to, &grant, &request);
		show_progress(i + 1, source->n_leases);
	}
}

static int creation_order(const void *a, const void *b)
{
	const struct api_key_value *one = *(void *const *)a, *other = *(void *const *)b;

	if (one->create_revision != other->create_revision)
		return one->create_revision < other->create_revision ? -1 : 1;
	return space_order(&one->key, &other->key);
}

/*
 * How many of the @n @pairs go into one transaction. Locks, elections and queues are
 * ordered by create revision, so keys share one only if they do in the source.
 */
static size_t batch_size(struct api_key_value *const *pairs, size_t n)
{
	size_t i, bytes = 0;

	for (i = 0; i < n && i < BATCH_KEYS; i++) {
		bytes += pairs[i]->key.length + pairs[i]->value.length;
		if (i && (bytes > BATCH_BYTES ||
			  pairs[i]->create_revision != pairs[0]->create_revision))
			break;
	}
	return i;
}

static bool put_batch(const struct view *source, struct remote *to,
		      struct api_key_value *const *pairs, size_t n)
{
	struct api_request_op operations[BATCH_KEYS];
	struct api_put_request puts[BATCH_KEYS];
	size_t i, taken = 0;

	for (i = 0; i < n; i++) {
		if (view_expired(source, pairs[i]))
			continue;
		puts[taken] = (struct api_put_request){
			.key = pairs[i]->key,
			.value = pairs[i]->value,
			.lease = pairs[i]->lease,
		};
		operations[taken] = (struct api_request_op){ .request_put = &puts[taken] };
		taken++;
	}
	return remote_try(to, &txn, &(struct api_txn_request){ .success = { operations, taken } });
}

static void put_keys(struct scan *source, struct remote *to,
		     struct api_key_value **pairs, size_t n)
{
	size_t done, size;
	bool put;

	qsort(pairs, n, sizeof(*pairs), creation_order);
	show_phase("writing keys");
	for (done = 0; done < n; done += size) {
		size = batch_size(pairs + done, n - done);
		put = put_batch(&source->view, to, pairs + done, size);
		/* A lease has expired meanwhile. It should have in the source, too. */
		if (!put && to->client.status == GRPC_NOT_FOUND) {
			scan_leases(source);
			show_phase("writing keys");
			put = put_batch(&source->view, to, pairs + done, size);
		}
		if (!put) {
			warnx("cannot write the keys from '%s' on", show_bytes(pairs[done]->key));
			remote_fail(to, &txn);
		}
		show_progress(done + size, n);
	}
}

/* A transaction without compares never runs its failure branch, but etcd checks its size. */
static void check_largest(struct remote *to, struct api_key_value *const *pairs, size_t n)
{
	struct api_put_request put = { 0 };
	struct api_request_op operation = { .request_put = &put };

	for (; n--; pairs++)
		if ((*pairs)->key.length + (*pairs)->value.length > put.key.length + put.value.length)
			put = (struct api_put_request){ .key = (*pairs)->key, .value = (*pairs)->value };
	if (put.key.length &&
	    !remote_try(to, &txn, &(struct api_txn_request){ .failure = { &operation, 1 } })) {
		warnx("the largest key, '%s', is refused; nothing was written", show_bytes(put.key));
		remote_fail(to, &txn);
	}
}

static void warn_incomplete(int status, void *name)
{
	if (status)
		warnx("%s may hold an incomplete copy. Recreate it before you try again",
		      (const char *)name);
}

int run_export(const struct options *options)
{
	static struct remote from, to;
	static struct scan source, copy;
	struct api_key_value **pairs;
	size_t n;

	remote_open(&from, &options->source);
	remote_open(&to, &options->destination);
	scan_open(&source, &from);
	scan_open(&copy, &to);
	check_destination(&source, &copy, options->allow_older);
	if (!to.auth)
		users_check(&from, options->allow_no_auth);
	pairs = scan_all(&source, &n, NULL, NULL);
	check_largest(&to, pairs, n);
	if (options->dry_run) {
		show("would have exported %zu keys and %zu leases", n, source.view.n_leases);
		return EXIT_SUCCESS;
	}

	on_exit(warn_incomplete, (void *)to.name);
	grant_leases(&source.view, &to);
	put_keys(&source, &to, pairs, n);

	/* Against the source as it is now, so that writes to it are noticed. */
	scan_open(&copy, &to);
	scan_open(&source, &from);
	show_phase("verifying keys");
	if (view_compare(&source.view, &copy.view, COMPARE_VALUES))
		errx(EXIT_DIFFERENT, "the copy differs from %s. Are all clients of both stopped?",
		     from.name);
	show("verified %" PRId64 " keys and %zu leases. %s is at revision %" PRId64,
	     source.view.count, source.view.n_leases, to.name, copy.view.revision);
	if (!to.auth)
		users_remind(&from);
	return EXIT_SUCCESS;
}
