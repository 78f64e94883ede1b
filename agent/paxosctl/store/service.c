// SPDX-License-Identifier: GPL-2.0
/*
 * service: lists who offers what, and where, for as long as it is well.
 *
 *	service/NAME/ID		the address, under a lease
 *
 * register keeps the lease alive while it runs and its check succeeds. If the
 * check fails, the lease ends, and the key with it; once it succeeds again,
 * there is a new one.
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "base/argument.h"
#include "paxosctl/cli/child.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/subcommands.h"
#include "recipe.h"

const struct option_spec service_register_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "id", 0, "NAME", "which instance (default: this host's name)" },
	{ "ttl", 0, "TIME", "how long a dead host is listed (default: 10s)" },
	OPTION_END
};

const struct option_spec service_watch_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "from", 'r', "REVISION", "begin with this revision (default: now)" },
	{ "count", 'n', "N", "exit after N events" },
	OPTION_SERIALIZABLE,
	OPTION_END
};

/**
 * struct service - what is registered by this process
 * @check: a command whose exit status says whether the service is well, or NULL
 * @lease: the lease of @key; 0: the key does not exist
 * @put: the revision in which it was put there
 * @signals: signals that end it
 */
struct service {
	struct store store;
	const char *address;
	char **check;
	char key[RECIPE_KEY];
	uint32_t ttl;
	uint64_t lease;
	uint64_t put;
	sigset_t signals;
};

/* Wait for one of @signals; 0: none came within @ms. */
static int pause_for(const sigset_t *signals, uint64_t ms)
{
	const struct timespec left = {
		.tv_sec = ms / 1000,
		.tv_nsec = ms % 1000 * 1000000L,
	};
	int signal = sigtimedwait(signals, NULL, &left);

	return signal > 0 ? signal : 0;
}

/* Wait until @end. True: a signal came that ends the service. */
static bool rest(const struct service *service, uint64_t end)
{
	uint64_t now;
	int signal;

	while ((now = now_ms()) < end) {
		signal = pause_for(&service->signals, end - now);
		if (signal && signal != SIGCHLD)
			return true;
	}
	return false;
}

/*
 * Does the check succeed within a third of the lease? *ended: a signal came that
 * ends the service.
 */
static bool is_well(const struct service *service, bool *ended)
{
	uint64_t end = now_ms() + service->ttl / 3, now;
	int status = -1, signal;
	struct cgroup none = { 0 };
	struct child child = { 0 };

	if (!service->check)
		return true;
	if (child_start(&child, service->check, 0, &none))
		return false;
	while (!child_ended(&child, &status)) {
		now = now_ms();
		signal = now < end ? pause_for(&service->signals, end - now) : 0;
		*ended = signal && signal != SIGCHLD;
		if (now < end && !*ended)
			continue;
		child_kill(&child);
		status = -1;
		break;
	}
	child_release(&child);
	return WIFEXITED(status) && !WEXITSTATUS(status);
}

static struct paxos_item registration(const struct service *service,
				      uint64_t lease)
{
	return paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(service->key),
			 paxos_string(service->address), lease);
}

static int enter(struct service *service)
{
	struct store *store = &service->store;
	struct paxos_item put;
	int result;

	result = store_call(store, &(struct paxos_request){
		.op = PAXOS_OP_GRANT, .ttl = service->ttl,
		.space = paxos_string(service->key),	/* for a refusal to name */
	});
	if (result)
		return result;
	put = registration(service, store->result->lease);
	result = store_txn(store, &put, 1);
	if (result)
		return result;
	service->lease = put.number;
	service->put = store->result->revision;
	return EXIT_FINE;
}

/*
 * 1: the first change to the key was its deletion; 0: it was not, or the history is
 * gone; or the error that kept this from being known.
 */
static int was_deleted(const struct service *service)
{
	const struct paxos_result *events;

	events = paxos_call(service->store.client, &(struct paxos_request){
		.op = PAXOS_OP_WATCH,
		.flags = PAXOS_F_NOWAIT,
		.key = paxos_string(service->key),
		.revision = service->put + 1,
	});
	if (events->error && events->error != -ESTALE)
		return events->error;
	return events->n_pairs && !events->pairs->version;
}

/*
 * Another process may have registered the same ID later. If the key went when
 * that process left, put it again. EXIT_ERROR: somebody deleted the key of this
 * process.
 */
static int list_again(struct service *service, uint64_t revision)
{
	const struct paxos_item items[] = {
		paxos_if(PAXOS_KV_TARGET_VERSION, paxos_string(service->key),
			 PAXOS_KV_RELATION_EQUAL, 0),
		registration(service, service->lease),
	};
	struct store *store = &service->store;
	const struct paxos_result *known;
	int deleted;

	known = store_known(store, service->key, revision);
	if (store_complain(store, known->error, known->text) || known->n_pairs)
		return EXIT_FINE;
	deleted = was_deleted(service);
	if (deleted < 0)
		return EXIT_FINE;	/* the next renewal looks again */
	if (deleted)
		return wrong(store->arguments,
			     "it is not listed any more: its key was deleted");
	if (!store_txn(store, items, 2) && store->result->succeeded)
		service->put = store->result->revision;
	return EXIT_FINE;
}

/* If this fails, it is tried again later. EXIT_ERROR: the service ends. */
static int renew(struct service *service)
{
	const struct paxos_request keep = {
		.op = PAXOS_OP_KEEP, .lease = service->lease,
	};

	if (!service->lease) {
		if (!enter(service))
			complain("service: registered again");
		return EXIT_FINE;
	}
	if (!store_call(&service->store, &keep))
		return list_again(service, service->store.result->revision);
	if (service->store.result->error == -EKEYEXPIRED)
		service->lease = 0;
	return EXIT_FINE;
}

/* Serve until a signal comes. */
static int serve(struct service *service)
{
	bool ended = false, was = true, well;
	int result;

	while (!ended && !is_well(service, &ended) && !ended) {
		if (was)
			complain("service: its check fails; it is not registered yet");
		was = false;
		ended = rest(service, now_ms() + service->ttl / 3);
	}
	result = ended ? EXIT_FINE : enter(service);
	if (result || ended)
		return result;
	paxos_client_set_timeout(service->store.client, service->ttl / 3);
	print("registered\n");
	if (print_flush())
		return EXIT_ERROR;
	for (was = true; !ended && !result; was = well) {
		ended = rest(service, now_ms() + service->ttl / 3);
		well = !ended && is_well(service, &ended);
		if (ended)
			break;
		if (well)
			result = renew(service);
		else if (was)
			complain("service: its check fails; its lease is not renewed");
	}
	if (service->lease)
		store_call(&service->store, &(struct paxos_request){
			.op = PAXOS_OP_REVOKE, .lease = service->lease,
		});
	return result;
}

int run_service_register(const struct arguments *arguments)
{
	const char *id = argument(arguments, "id");
	char *const address = arguments->operands[1];
	struct service service = {
		/* A URL or a connection string may have a password or a token. */
		.address = strpbrk(address, "@?=") ? argument_hide(address) : address,
		.check = arguments->n_operands > 2 ? arguments->operands + 2 :
						     NULL,
		.ttl = TTL_MS,
	};
	char host[PAXOS_NAME_MAX + 1] = "";
	int result;

	if (!id && gethostname(host, sizeof(host) - 1))
		return wrong(arguments, "this host has no name: give --id");
	if (!id)
		id = host;
	if (check_name(arguments, arguments->operands[0]) ||
	    check_name(arguments, id) ||
	    argument_time(arguments, "ttl", TTL_MIN_MS, &service.ttl))
		return EXIT_ERROR;
	snprintf(service.key, sizeof(service.key), PAXOS_KEYS_SERVICE "%s/%s",
		 arguments->operands[0], id);
	if (store_open(arguments, &service.store))
		return EXIT_ERROR;
	sigemptyset(&service.signals);
	sigaddset(&service.signals, SIGCHLD);
	sigaddset(&service.signals, SIGINT);
	sigaddset(&service.signals, SIGTERM);
	heed_hangup(&service.signals);
	sigprocmask(SIG_BLOCK, &service.signals, NULL);
	result = serve(&service);
	store_close(&service.store);
	return result;
}

/* The prefix of the services that are asked for. */
static int prefix_of(const struct arguments *arguments, char key[RECIPE_KEY])
{
	const char *name = arguments->n_operands ? arguments->operands[0] : "";

	if (*name && check_name(arguments, name))
		return EXIT_ERROR;
	snprintf(key, RECIPE_KEY, PAXOS_KEYS_SERVICE "%s%s", name, *name ? "/" : "");
	return EXIT_FINE;
}

#define PREFIX	(sizeof(PAXOS_KEYS_SERVICE) - 1)

static void take_service(const struct paxos_pair *pair, void *arg)
{
	const char *key = pair->key.at, *slash;
	size_t length = pair->key.length;

	(void)arg;
	if (length <= PREFIX)
		return;
	key += PREFIX;
	length -= PREFIX;
	slash = memchr(key, '/', length);
	if (!slash)
		return;
	if (print_json) {
		json_put_object(NULL);
		json_bytes("name", key, slash - key);
		json_bytes("id", slash + 1, key + length - slash - 1);
		json_bytes("address", pair->value.at, pair->value.length);
		json_number("revision", pair->create);
		json_end();
		return;
	}
	print_escaped(key, slash - key);
	print("  ");
	print_escaped(slash + 1, key + length - slash - 1);
	print("  ");
	print_escaped(pair->value.at, pair->value.length);
	print("\n");
}

int run_service_list(const struct arguments *arguments)
{
	char key[RECIPE_KEY];
	struct store store;
	int result;

	if (prefix_of(arguments, key) || store_open(arguments, &store))
		return EXIT_ERROR;
	result = store_each(&store, key, take_service, NULL);
	store_close(&store);
	return result;
}

int run_service_watch(const struct arguments *arguments)
{
	char key[RECIPE_KEY];

	return prefix_of(arguments, key) ? EXIT_ERROR :
					   watch_keys(arguments, key, false);
}
