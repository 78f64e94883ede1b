// SPDX-License-Identifier: GPL-2.0
#include <crypt.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "base/base64.h"
#include "gateway/gateway.h"
#include "password.h"

#define COST	 10	/* etcd's default */
#define COST_MAX 14	/* about a second, for which other logins wait */
#define THREADS	 4
#define QUEUE	 128	/* of each thread */

enum auth_error auth_password_check(struct bytes password)
{
	if (password.length > AUTH_PASSWORD_MAX)
		return AUTH_PASSWORD_LONG;
	if (password.length && memchr(password.at, 0, password.length))
		return AUTH_PASSWORD_NUL;
	return AUTH_OK;
}

enum auth_error auth_password_import(struct auth_hashing *hashing, struct bytes text)
{
	char digits[3];
	size_t length;
	int end = 0;

	if (!base64_decode(hashing->hash, AUTH_HASH_LENGTH, (const char *)text.at, text.length,
			   NULL, &length, sodium_base64_VARIANT_ORIGINAL) ||
	    sscanf(hashing->hash, "$2%*1[aby]$%2[0-9]$%*53[./0-9A-Za-z]%n", digits, &end) != 1 ||
	    end != AUTH_HASH_LENGTH || atoi(digits) < 4 || atoi(digits) > COST_MAX)
		return AUTH_BAD_HASH;
	return AUTH_OK;
}

static void password_run(struct job *job)
{
	struct auth_hashing *hashing = (struct auth_hashing *)job;
	char salt[CRYPT_GENSALT_OUTPUT_SIZE];
	const char *hash = hashing->hash;
	struct crypt_data scratch = { 0 };

	if (!*hash)
		hash = crypt_gensalt_rn("$2a$", COST, NULL, 0, salt, sizeof(salt));
	if (hash)
		hash = crypt_rn(hashing->password, hash, &scratch, sizeof(scratch));
	hashing->matches = hash && !sodium_memcmp(hash, hashing->hash, AUTH_HASH_LENGTH);
	snprintf(hashing->hash, sizeof(hashing->hash), "%.60s", hash ?: "");
	sodium_memzero(hashing->password, sizeof(hashing->password));
}

/* Threads start when they are first needed, and use at most half of the CPUs. */
static struct worker *password_worker(struct gateway *gateway)
{
	static struct worker *workers[THREADS];
	static struct gauge queues[THREADS];
	static long turn;

	if (++turn == THREADS || turn >= sysconf(_SC_NPROCESSORS_ONLN) / 2)
		turn = 0;
	if (!workers[turn])
		workers[turn] = worker_new(gateway->event, "passwords", QUEUE);
	if (workers[turn])
		worker_measure(workers[turn], &refusal_gauge(&queues[turn], LIMIT_JOBS)->used);
	return workers[turn];
}

enum auth_error auth_password_hash(struct gateway *gateway, struct auth_hashing *hashing,
				   struct bytes password, struct bytes hash)
{
	struct worker *worker = password_worker(gateway);

	/* bcrypt ignores the rest of a long password. */
	if (password.length)
		snprintf(hashing->password, sizeof(hashing->password), "%.*s",
			 (int)password.length, password.at);
	if (hash.length == AUTH_HASH_LENGTH)
		memcpy(hashing->hash, hash.at, hash.length);
	hashing->job.run = password_run;
	return worker && !worker_add(worker, &hashing->job) ? AUTH_OK : AUTH_BUSY;
}
