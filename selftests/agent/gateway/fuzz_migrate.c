// SPDX-License-Identifier: GPL-2.0
/*
 * Part of the target gateway: paxos-etcd-migrate imports from a fake etcd. If that is sound, the
 * import must succeed. If its answers are impossible, the import may exit instead. What it
 * restores must be what etcd holds, and no name may escape its quotes in the script for users.
 */
#include <inttypes.h>
#include <regex.h>
#include <setjmp.h>
#include <sys/mman.h>
#include <unistd.h>
#include "base/scratch.h"
#include "fuzz_migrate.h"
#include "gateway/etcd/auth/messages.h"
#include "migrate/etcd/commands.h"
#include "migrate/etcd/image.h"
#include "migrate/show.h"
#include "migrate/etcd/target.h"
#include "migrate/etcd/v2.h"
#include "gateway/store/space.h"
#include "../../kmod/fuzz/text.h"

#define PREFIX	 "etcd/"
#define KEYS	 24
#define LEASES	 4
#define NAMES	 3
#define BLOCKS	 1024
#define TTL_MOST 9000000000	/* etcd's limit */

enum { EXITED = 1, RESTORED };

/* @sound: a real etcd could answer so, and paxos can store it. @at: the next key to send. */
static struct etcd {
	struct api_response_header header;
	struct api_key_value pairs[KEYS];
	struct api_lease_status leases[LEASES];
	struct bytes names[NAMES];
	struct auth_permission permission;
	int64_t ttls[LEASES], count;
	size_t n_pairs, n_leases, n_names, page, at;
	uint8_t keys[KEYS][KV_LONG_KEY_MAX + 1];
	bool sound;
} etcd;

/* The program leaves its memory to exit(), so this file keeps a list of it. */
static __thread bool importing;
static void *blocks[BLOCKS];
static size_t n_blocks;
static int scratch, spare;
static jmp_buf end;

void *__real_malloc(size_t size);
void *__wrap_malloc(size_t size);
void *__real_calloc(size_t n, size_t size);
void *__wrap_calloc(size_t n, size_t size);
void __real_free(void *memory);
void __wrap_free(void *memory);
void __wrap_errx(int status, const char *format, ...);
void __wrap_warnx(const char *format, ...);

static void *remember(void *memory)
{
	if (importing) {
		must(n_blocks < BLOCKS, "an import takes too much memory");
		blocks[n_blocks++] = memory;
	}
	return memory;
}

void *__wrap_malloc(size_t size)
{
	return remember(__real_malloc(size));
}

void *__wrap_calloc(size_t n, size_t size)
{
	return importing && n > 1 << 20 ? NULL : remember(__real_calloc(n, size));
}

void __wrap_free(void *memory)
{
	size_t i;

	for (i = 0; importing && i < n_blocks; i++)
		if (blocks[i] == memory)
			blocks[i] = NULL;
	__real_free(memory);
}

void __wrap_errx(int status, const char *format, ...)
{
	must(importing && status && !etcd.sound, format);
	longjmp(end, EXITED);
}

void __wrap_warnx(const char *format, ...)
{
}

void *needed(void *memory)
{
	if (!memory)
		__wrap_errx(EXIT_FAILURE, "out of memory");
	return memory;
}

void show(const char *format, ...)
{
}

void show_phase(const char *name)
{
}

void show_progress(uint64_t done, uint64_t total)
{
}

const char *show_bytes(struct bytes bytes)
{
	return "";
}

int scratch_open(void)
{
	return scratch;
}

const char *target_prefix(const char *path)
{
	return PREFIX;
}

void target_check(const char *config)
{
}

void v2_check(const struct remote *remote, bool allowed)
{
}

void remote_open(struct remote *remote, const struct access *access)
{
	*remote = (struct remote){ .name = "etcd", .auth = true };
}

static void *answer_range(const struct api_range_request *request)
{
	static struct api_range_response response;
	size_t n;

	response = (struct api_range_response){ .header = &etcd.header, .count = etcd.count };
	if (request->count_only)
		return &response;
	if (request->key.at == request->range_end.at)
		etcd.at = 0;
	else if (etcd.sound)
		must(space_order(&request->key, &etcd.pairs[etcd.at - 1].key) > 0 &&
		     space_order(&request->key, &etcd.pairs[etcd.at].key) <= 0,
		     "a page starts at the wrong key");
	n = etcd.n_pairs - etcd.at < etcd.page ? etcd.n_pairs - etcd.at : etcd.page;
	response.kvs = (struct list){ etcd.pairs + etcd.at, n };
	etcd.at += n;
	response.more = etcd.at < etcd.n_pairs;
	return &response;
}

/* 0 if the lease has ended. */
static int64_t ttl_of(int64_t id)
{
	size_t i;

	for (i = 0; i < etcd.n_leases; i++)
		if (etcd.leases[i].id == id)
			return etcd.ttls[i] > 0 ? etcd.ttls[i] : 0;
	return 0;
}

void *remote_call(struct remote *remote, const struct rpc *rpc, const void *request)
{
	const struct api_lease_time_to_live_request *lease = request;
	static struct api_lease_time_to_live_response ttl;
	static struct api_lease_leases_response leases;
	static struct auth_response auth;

	if (rpc->request == &api_range_request)
		return answer_range(request);
	if (rpc->response == &api_lease_time_to_live_response) {
		ttl.granted_ttl = ttl_of(lease->id);
		return &ttl;
	}
	leases.leases = (struct list){ etcd.leases, etcd.n_leases };
	auth.names = (struct list){ etcd.names, etcd.n_names };
	auth.permissions = (struct list){ &etcd.permission, 1 };
	return rpc->response == &api_lease_leases_response ? (void *)&leases : &auth;
}

void *remote_try(struct remote *remote, const struct rpc *rpc, const void *request)
{
	return remote_call(remote, rpc, request);
}

void remote_fail(const struct remote *remote, const struct rpc *rpc)
{
	abort();
}

void target_restore(const char *config, int fd)
{
	const struct api_key_value *pair, *copy;
	static struct image image;
	size_t i;

	etcd.sound = true;
	image_load(&image, fd, PREFIX);
	for (pair = etcd.pairs; pair < etcd.pairs + etcd.n_pairs; pair++) {
		if (pair->lease && !ttl_of(pair->lease))
			continue;
		copy = image.view.next(&image.view);
		must(copy && !space_order(&copy->key, &pair->key) &&
		     !space_order(&copy->value, &pair->value) && copy->lease == pair->lease &&
		     copy->create_revision == pair->create_revision &&
		     copy->mod_revision == pair->mod_revision && copy->version == pair->version,
		     "a key is missing or differs");
	}
	must(!image.view.next(&image.view), "a key is made up");
	for (i = 0; i < etcd.n_leases; i++) {
		const struct lease *lease = view_lease(&image.view, etcd.leases[i].id);

		must((lease ? lease->ttl : 0) == ttl_of(etcd.leases[i].id), "a lease differs");
	}
	longjmp(end, RESTORED);
}

static void make_pair(size_t i, struct input *input)
{
	static const size_t lengths[] = { KV_KEY_MAX, KV_KEY_MAX + 1, KV_LONG_KEY_MAX };
	struct api_key_value *pair = &etcd.pairs[i];
	size_t length = 1 + choose(input, 3);

	if (rarely(input, 16))
		length = PICK(input, lengths) - strlen(PREFIX);
	memset(etcd.keys[i], choose(input, 256), sizeof(etcd.keys[i]));
	etcd.keys[i][0] = i * 11;
	pair->key = (struct bytes){ etcd.keys[i], length };
	pair->value = verbatim(input, 8);
	pair->mod_revision = etcd.header.revision - choose(input, 4);
	pair->version = 1 + choose(input, 3);
	pair->create_revision = pair->mod_revision - (pair->version - 1);
	pair->lease = choose(input, 2) ? PICK(input, etcd.leases).id : 0;
}

static void make_etcd(struct input *input)
{
	static const int64_t ttls[] = { 1, 0, 60, INT32_MAX, TTL_MOST };
	size_t i;

	memset(&etcd, 0, sizeof(etcd));
	etcd.sound = true;
	etcd.header.revision = 7 + (INT64_C(1) << choose(input, 48));
	etcd.page = 1 + choose(input, 16);
	etcd.n_leases = choose(input, LEASES + 1);
	for (i = 0; i < LEASES; i++) {
		etcd.leases[i].id = i % 2 ? INT64_MAX - i / 2 : 1 + i;
		etcd.ttls[i] = PICK(input, ttls);
	}
	etcd.n_names = choose(input, NAMES + 1);
	for (i = 0; i < etcd.n_names; i++)
		etcd.names[i] = verbatim(input, 8);
	etcd.permission.type = choose(input, 4);
	etcd.permission.key = verbatim(input, 4);
	etcd.permission.range_end = verbatim(input, 4);
	etcd.n_pairs = choose(input, KEYS + 1);
	etcd.count = etcd.n_pairs;
	for (i = 0; i < etcd.n_pairs; i++)
		make_pair(i, input);
}

static void spoil_etcd(struct input *input)
{
	static const int64_t values[] = { 0, 1, 2, 8, -1, -2, INT64_MAX, INT64_MIN };
	struct api_key_value *pair = &etcd.pairs[choose(input, etcd.n_pairs ?: 1)];
	int64_t *const numbers[] = {
		&pair->create_revision, &pair->mod_revision, &pair->version, &pair->lease,
		&etcd.header.revision, &etcd.count, &etcd.leases[0].id, &etcd.leases[1].id,
		&etcd.ttls[0],
	};
	int64_t *number = PICK(input, numbers);

	etcd.sound = false;
	if (choose(input, 4))
		*number = PICK(input, values);
	else if (choose(input, 2))
		pair->key = PICK(input, etcd.pairs).key;
	else
		pair->key = (struct bytes){ etcd.keys[0], KV_LONG_KEY_MAX - choose(input, 8) };
}

/* Each line is a command with quoted words, in which bash finds nothing but escaped bytes. */
static void check_script(char *script)
{
	static regex_t form;
	const char *line;

	if (!form.re_nsub)
		must(!regcomp(&form, "^(#.*|set -e|etcdctl( [a-z-]+| \\$'([^'\\]|\\\\x[0-9a-f]{2}|'\"\\$\\{zero_byte\\?}\"\\$')*')+)$",
			      REG_EXTENDED | REG_NOSUB), "cannot compile a pattern");
	while ((line = strsep(&script, "\n")))
		must(!*line || !regexec(&form, line, 0, NULL, 0), "a name escapes its quotes");
}

static void import(void)
{
	importing = true;
	if (!setjmp(end))
		run_import(&(struct options){ .allow_no_auth = true });
	importing = false;
	while (n_blocks)
		free(blocks[--n_blocks]);
}

void fuzz_migrate(const uint8_t *bytes, size_t size)
{
	struct input input = { bytes, bytes + size };
	FILE *const output = stdout;
	unsigned int faults = choose(&input, 4);
	size_t length;
	char *script;

	make_etcd(&input);
	while (faults-- > 1)
		spoil_etcd(&input);
	scratch = memfd_create("scratch", 0);
	/* The number of the reader's copy, which stays open if the program exits. */
	spare = dup(scratch);
	close(spare);
	stdout = open_memstream(&script, &length);
	import();
	fclose(stdout);
	stdout = output;
	check_script(script);
	free(script);
	close(spare);
	close(scratch);
}
