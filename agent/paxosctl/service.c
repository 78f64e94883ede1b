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
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "child.h"
#include "print.h"
#include "recipe.h"

const struct option_spec service_register_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "id", 0, "NAME", "which instance (default: this host's name)" },
	{ "ttl", 0, "TIME", "how long a dead host is listed (default: 10s)" },
	OPTION_END
};

const struct option_spec service_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	OPTION_END
};

const struct option_spec service_watch_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "from", 'r', "REVISION", "begin with this revision (default: now)" },
	{ "count", 'n', "N", "exit after N events" },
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
	struct child child;

	if (!service->check)
		return true;
	if (child_start(&child, service->check, 0))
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

static int enter(struct service *service)
{
	struct changed granted = { 0 }, put = { 0 };
	struct nl_msg *request;
	int result;

	result = change_lease(&service->store, PAXOS_KV_CMD_GRANT, service->ttl,
			      &granted);
	if (result)
		return result;
	request = store_request(&service->store, PAXOS_KV_CMD_TXN);
	item_put(request, PAXOS_KV_SECTION_THEN, 0, PAXOS_KV_OPERATION_PUT,
		 service->key, service->address, strlen(service->address),
		 granted.lease);
	result = store_change(&service->store, request, &put);
	if (result)
		return result;
	service->lease = granted.lease;
	service->put = put.revision;
	return EXIT_FINE;
}

static void take_there(struct nlattr **pair, void *arg)
{
	(void)pair;
	*(bool *)arg = true;
}

/*
 * Another process may have registered the same ID later. If the key went when
 * that process left, put it again. EXIT_ERROR: somebody deleted the key of this
 * process.
 */
static int list_again(struct service *service, uint64_t revision)
{
	struct changed changed = { 0 };
	struct nl_msg *request;
	bool there = false;

	if (store_known(&service->store, service->key, revision, take_there,
			&there) || there)
		return EXIT_FINE;
	if (store_deleted(&service->store, service->key, service->put))
		return wrong(service->store.arguments,
			     "it is not listed any more: its key was deleted");
	request = store_request(&service->store, PAXOS_KV_CMD_TXN);
	item_put(request, PAXOS_KV_SECTION_IF, PAXOS_KV_TARGET_VERSION,
		 PAXOS_KV_RELATION_EQUAL, service->key, NULL, 0, 0);
	item_put(request, PAXOS_KV_SECTION_THEN, 0, PAXOS_KV_OPERATION_PUT,
		 service->key, service->address, strlen(service->address),
		 service->lease);
	if (!store_change(&service->store, request, &changed) &&
	    changed.succeeded)
		service->put = changed.revision;
	return EXIT_FINE;
}

/* If this fails, it is tried again later. EXIT_ERROR: the service ends. */
static int renew(struct service *service)
{
	struct changed kept = { 0 };

	if (!service->lease) {
		if (!enter(service))
			complain("service: registered again");
		return EXIT_FINE;
	}
	if (!change_lease(&service->store, PAXOS_KV_CMD_KEEP, service->lease,
			  &kept))
		return list_again(service, kept.revision);
	if (kept.status == PAXOS_KV_STATUS_NO_LEASE)
		service->lease = 0;
	return EXIT_FINE;
}

static void leave(struct service *service)
{
	struct changed revoked = { 0 };

	if (service->lease)
		(void)change_lease(&service->store, PAXOS_KV_CMD_REVOKE,
				   service->lease, &revoked);
	service->lease = 0;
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
	service->store.timeout = service->ttl / 3;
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
	leave(service);
	return result;
}

int run_service_register(const struct arguments *arguments)
{
	const char *id = argument(arguments, "id");
	struct service service = {
		.address = arguments->operands[1],
		.check = arguments->n_operands > 2 ? arguments->operands + 2 :
						     NULL,
		.ttl = TTL_MS,
	};
	char host[NAME_LENGTH + 1] = "";
	int result;

	if (!id && gethostname(host, sizeof(host) - 1))
		return wrong(arguments, "this host has no name: give --id");
	if (!id)
		id = host;
	if (check_name(arguments, arguments->operands[0]) ||
	    check_name(arguments, id) ||
	    argument_ttl(arguments, "ttl", &service.ttl))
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

static void take_service(struct nlattr **pair, void *arg)
{
	struct nlattr *value = pair[PAXOS_KV_A_PAIR_VALUE];
	struct nlattr *attr = pair[PAXOS_KV_A_PAIR_KEY];
	const char *key = nla_data(attr), *slash;
	size_t length = nla_len(attr);

	(void)arg;
	if (length <= PREFIX)
		return;
	key += PREFIX;
	length -= PREFIX;
	slash = memchr(key, '/', length);
	if (!slash)
		return;
	if (print_json) {
		json_object(NULL);
		json_bytes("name", key, slash - key);
		json_bytes("id", slash + 1, key + length - slash - 1);
		json_bytes("address", nla_data(value), nla_len(value));
		json_number("revision",
			    nla_get_u64(pair[PAXOS_KV_A_PAIR_CREATE]));
		json_end();
		return;
	}
	print_escaped(key, slash - key);
	print("  ");
	print_escaped(slash + 1, key + length - slash - 1);
	print("  ");
	print_escaped(nla_data(value), nla_len(value));
	print("\n");
}

int run_service_list(const struct arguments *arguments)
{
	char key[RECIPE_KEY];
	uint64_t revision = 0;
	struct store store;
	int result;

	if (prefix_of(arguments, key) || store_open(arguments, &store))
		return EXIT_ERROR;
	result = store_each(&store, key, &revision, take_service, NULL);
	store_close(&store);
	return result;
}

int run_service_watch(const struct arguments *arguments)
{
	char key[RECIPE_KEY];

	return prefix_of(arguments, key) ? EXIT_ERROR :
					   watch_keys(arguments, key, false);
}
